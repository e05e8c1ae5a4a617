/** Sends the last writes of a live session while its store closes. Driver. */
import { decodeFrame, type Frame, type SyncSession } from "@lattice/sync";
import { HAND_ON_STALL_MS } from "./limits.ts";

/** Waits until the peer has answered a comparison, which it does after it has saved all that was sent. */
export async function handOn(session: SyncSession): Promise<void> {
  let { sent } = session;
  const timer = setInterval(() => {
    if (session.sent === sent) session.close();
    sent = session.sent;
  }, HAND_ON_STALL_MS);
  // If the session ends first, its result says that the copies differ.
  await session.syncNow().catch(() => undefined);
  clearInterval(timer);
}

/** Once the store is closing, this drops the frames that would end the session before `handOn` is done. */
export async function* framesFor(
  session: SyncSession,
  frames: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, undefined> {
  for await (const bytes of frames)
    if (session.store.isOpen || !disturbs(session, decodeFrame(bytes))) yield bytes;
}

function disturbs(session: SyncSession, { oneofKind }: Frame): boolean {
  const { history } = session.store;
  // While writes are left, a fingerprint belongs to an earlier comparison.
  if (oneofKind === "fingerprint") return session.unsentCount > 0 || !history.isDurable(history.end);
  // A closing store refuses both.
  return oneofKind === "batch" || oneofKind === "reconcile";
}
