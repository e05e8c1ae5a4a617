/** The accepting end of a session. The peer's hello names the store. */
import { STORE_LEVEL } from "@lattice/kernel";
import { LatticeError, type Clock } from "@lattice/model";
import type { sync } from "@lattice/proto";
import type { SyncChannel } from "./channel.ts";
import { decodeFrame, encodeFrame, type Frame } from "./frames.ts";
import { HELLO_WAIT_MS } from "./limits.ts";
import { REMOVED } from "./refusal.ts";

export interface AcceptOptions {
  readonly clock: Clock;
  /** Returns a promise if the answer must wait. */
  readonly whenReady?: (hello: sync.Hello) => Promise<void> | undefined;
  /**
   * Takes over the session. Returns false if this node does not have the store or the peer is not a member.
   * The peer gets the same answer in both cases, so that strangers cannot probe for stores.
   */
  readonly admit: (hello: sync.Hello, rest: { frames: AsyncIterator<Uint8Array>; first: Frame }) => boolean;
  /** A former member may learn why it is refused, and so may a peer that one has admitted. Returns undefined for others. */
  readonly whyRemoved?: (hello: sync.Hello) => string | undefined;
}

/** Resolves once the hello is handled. Never rejects. */
export async function acceptSession(channel: SyncChannel, options: AcceptOptions): Promise<void> {
  const cancel = options.clock.after(HELLO_WAIT_MS, () => channel.abort());
  try {
    const frames = channel.frames[Symbol.asyncIterator]();
    const next = await frames.next();
    cancel();
    if (next.done === true) return;
    const first = decodeFrame(next.value);
    if (first.oneofKind !== "hello")
      throw new LatticeError("invalid-argument", "the peer did not start with a hello");
    const waiting = options.whenReady?.(first.hello);
    if (waiting !== undefined) await waiting;
    if (options.admit(first.hello, { frames, first })) return;
    // While a channel has a reader, it keeps what the peer sends and waits for it to close.
    await frames.return?.();
    await refuse(channel, options.whyRemoved?.(first.hello));
  } catch {
    // The peer is gone, or does not speak the protocol. It may be a stranger, so it learns nothing.
    cancel();
    channel.abort();
  }
}

async function refuse(channel: SyncChannel, whyRemoved: string | undefined): Promise<void> {
  const refused = !whyRemoved
    ? { code: "permission-denied", message: "no such store, or you are not a member of it" }
    : { code: REMOVED, message: whyRemoved };
  await channel.send(encodeFrame({ oneofKind: "refused", refused: { ...refused, level: STORE_LEVEL } }));
  await channel.close();
}
