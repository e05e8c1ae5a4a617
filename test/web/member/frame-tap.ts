import { afterAll, beforeAll, vi } from "vitest";
import { continueChannel, type Channel } from "../../../packages/net/src/index.ts";
import { Libp2pTransport } from "../../../packages/net/src/libp2p/libp2p-transport.ts";

/** Collects the frames that transports of this process receive, after they have decrypted them. Must be called in a `describe`. */
export function tapFrames(): Uint8Array[] {
  const received: Uint8Array[] = [];
  const tap = (channel: Channel): Channel => {
    const frames = channel.frames[Symbol.asyncIterator]();
    const next = async () => {
      const frame = await frames.next();
      if (frame.done !== true) received.push(new Uint8Array(frame.value));
      return frame;
    };
    return continueChannel(channel, { next });
  };
  beforeAll(() => {
    const { prototype } = Libp2pTransport;
    const { handle, open } = Object.getOwnPropertyDescriptors(prototype);
    vi.spyOn(prototype, "handle").mockImplementation(function (this: Libp2pTransport, protocol, accept) {
      handle.value!.call(this, protocol, (channel) => accept(tap(channel)));
    });
    vi.spyOn(prototype, "open").mockImplementation(async function (this: Libp2pTransport, ...given) {
      return tap(await open.value!.apply(this, given));
    });
  });
  afterAll(() => void vi.restoreAllMocks());
  return received;
}
