/** The answering side of one channel. It checks before every answer that the peer may read the store. */
import type { Clock, PubKey } from "@lattice/model";
import type { Channel } from "@lattice/net";
import { SERVE_IDLE_MS } from "../limits.ts";
import { decodeRequest, type FileRequest } from "./protocol.ts";
import { Timer } from "../timers.ts";

export type Frames = Iterable<Uint8Array> | AsyncIterable<Uint8Array>;

export interface Served {
  /** Returns the frames of the answer; undefined if the peer may not read the store. */
  answer(peer: PubKey, request: FileRequest): Promise<Frames | undefined>;
}

interface ServeOptions {
  readonly clock: Clock;
  /** Undefined if this node lacks the store, or the peer may not read it. The peer cannot tell which. */
  readonly find: (genesisHash: Uint8Array) => Promise<Served> | undefined;
}

/** Never rejects. */
export async function serveChannel(channel: Channel, { clock, find }: ServeOptions): Promise<void> {
  const idle = new Timer(clock, () => channel.abort());
  let served: Served | undefined;
  try {
    idle.start(SERVE_IDLE_MS);
    for await (const frame of channel.frames) {
      if (served === undefined) {
        served = await find(frame);
        if (served === undefined) return;
        continue;
      }
      const request = decodeRequest(frame);
      const frames = request && (await served.answer(channel.peer, request));
      if (frames === undefined) return;
      for await (const each of frames) {
        await channel.send(each);
        idle.restart(SERVE_IDLE_MS);
      }
    }
  } catch {
    // The peer asks another member.
  } finally {
    idle.stop();
    channel.abort();
  }
}
