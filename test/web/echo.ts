/** For both a page and a node. */
import type { Channel } from "../../packages/net/src/browser.ts";

export const ECHO = "/test/echo/1";
const FRAME_BYTES = 300_000;

export function echo(channel: Channel): void {
  const run = async (): Promise<void> => {
    for await (const frame of channel.frames) await channel.send(frame);
    await channel.close();
  };
  run().catch(() => channel.abort());
}

/** Throws unless the same bytes come back. */
export async function exchange(channel: Channel, bytes: number): Promise<void> {
  const data = new Uint8Array(bytes).map((_, at) => at % 251);
  const send = async (): Promise<void> => {
    for (let at = 0; at < bytes; at += FRAME_BYTES) await channel.send(data.subarray(at, at + FRAME_BYTES));
    await channel.close();
  };
  const receive = async (): Promise<void> => {
    let at = 0;
    for await (const frame of channel.frames)
      if (!frame.every((byte) => byte === data[at++])) throw new Error(`byte ${at} has changed`);
    if (at !== bytes) throw new Error(`${at} of ${bytes} bytes came back`);
  };
  await Promise.all([send(), receive()]);
}
