/** Relates the cursors of a feed to the writes that a node has applied. Core; no I/O. */
import { compareBytes, sha256Parts } from "@lattice/model";
import type { AppliedWrites } from "../context.ts";
import { clocksOf, deviceOf, type Clocks } from "./clocks.ts";
import { DIGEST_BYTES, ID_START_BYTES, storeTagOf, type CursorTip, type FeedCursor } from "./feed-cursor.ts";

type End = Omit<FeedCursor, "digest">;
/** All streams of a store share this. */
const endByApplied = new WeakMap<AppliedWrites, End>();

/** The cursor that covers all applied writes. `viewDigest` is the digest of a `FeedView`. */
export function cursorAt(applied: AppliedWrites, viewDigest: Uint8Array): FeedCursor {
  if (!endByApplied.has(applied)) endByApplied.set(applied, endOf(applied));
  const digest = sha256Parts(applied.pastDigest, viewDigest).subarray(0, DIGEST_BYTES);
  return { ...endByApplied.get(applied)!, digest };
}

function endOf({ storeId, latest }: AppliedWrites): End {
  const tips = new Map<string, CursorTip>();
  // Of the branches of a fork, the latest gives the id, because the digest has the others. The longest gives the seq.
  for (const { author, id, seq } of latest.toSorted((a, b) => compareBytes(a.id, b.id))) {
    const device = deviceOf(author);
    tips.set(device, {
      seq: Math.max(seq, tips.get(device)?.seq ?? 0),
      idStart: id.subarray(0, ID_START_BYTES),
    });
  }
  return { store: storeTagOf(storeId), clocks: clocksOf(latest), tips };
}

/**
 * A node lacks a write of a cursor if it lags, if it was restored from a backup, or if the write was redated. In the
 * last case, the cursor's clock is in the future, and would cover new items. But a redated write keeps its place in its
 * chain, so the clock goes back to the one that is there now. A node that lags has no write there.
 */
export function fitted(
  cursor: FeedCursor,
  { latest, hasWrite, clockAt }: AppliedWrites,
  end: Clocks,
): { readonly since: FeedCursor; readonly lacksWrite: boolean } {
  const authors = new Map(latest.map(({ author }) => [deviceOf(author), author]));
  const clocks = new Map(cursor.clocks);
  let lacksWrite = false;
  for (const [device, clock] of cursor.clocks) {
    const author = authors.get(device);
    const { seq, idStart } = cursor.tips.get(device)!;
    if (author !== undefined && clock <= end.get(device)! && hasWrite(author, idStart)) continue;
    lacksWrite = true;
    const present = author && clockAt(author, seq);
    if (present !== undefined && present < clock) clocks.set(device, present);
  }
  return { since: { ...cursor, clocks }, lacksWrite };
}
