/** Frontiers: the latest intention that a node holds of each author (weaver.md §6). Pure. */
import { bytesKey, LatticeError, type IntentionId, type PubKey } from "@lattice/model";
import type { OfferedLog, Tip } from "@lattice/kernel";
import type { sync } from "@lattice/proto";
import type { Frame } from "./frames.ts";
import { FRONTIER_COUNT_MAX, FRONTIER_PART_COUNT } from "./limits.ts";

export interface Owed {
  readonly author: PubKey;
  readonly fromSeq: number;
}

/**
 * The frames that announce `tips`. There may be more of them than a peer accepts, since a member that forks can create any
 * number. The peer then sends the chains of the authors left out from the start.
 */
export function toFrontierFrames(tips: readonly Tip[]): Frame[] {
  const count = Math.min(tips.length, FRONTIER_COUNT_MAX);
  const frames: Frame[] = [];
  for (let at = 0; at === 0 || at < count; at += FRONTIER_PART_COUNT) {
    const end = Math.min(at + FRONTIER_PART_COUNT, count);
    frames.push({ oneofKind: "frontier", frontier: { tips: tips.slice(at, end), last: end === count } });
  }
  return frames;
}

/** Adds one part of the peer's frontier to `tips`. */
export function appendTips(tips: Tip[], part: readonly sync.Tip[]): void {
  if (tips.length + part.length > FRONTIER_COUNT_MAX) {
    throw new LatticeError("invalid-argument", "the peer announced too many authors");
  }
  // Copies, since a view would keep the whole frame in memory.
  for (const { author, seq, id } of part) {
    tips.push({ author: new Uint8Array(author) as PubKey, seq, id: new Uint8Array(id) as IntentionId });
  }
}

/**
 * The intentions that this node has to send to a peer with the frontier `theirs`, per author:
 * - This node has the peer's tips: what follows them.
 * - The peer has nothing: the whole chain.
 * - This node does not have one of the peer's tips: nothing. Either the peer is ahead, or the author forked, which the
 *   reconciliation will find.
 */
export function owedTo(theirs: readonly Tip[], log: Pick<OfferedLog, "tips" | "has">): Owed[] {
  const theirsByAuthor = Map.groupBy(theirs, ({ author }) => bytesKey(author));
  const mineByAuthor = Map.groupBy(log.tips(), ({ author }) => bytesKey(author));
  const owed: Owed[] = [];
  for (const [key, mine] of mineByAuthor) {
    const { author } = mine[0]!;
    const their = theirsByAuthor.get(key);
    // The genesis, of seq 0, is what both started from.
    if (their === undefined) owed.push({ author, fromSeq: 1 });
    else if (!isSame(mine, their) && their.every(({ id }) => log.has(id))) {
      // Not spread into the arguments of a call: a peer may repeat a tip as often as it likes.
      owed.push({ author, fromSeq: their.reduce((least, { seq }) => Math.min(least, seq), Infinity) + 1 });
    }
  }
  return owed;
}

/** In time with their number: an author who forks has as many tips as it likes. */
function isSame(mine: readonly Tip[], theirs: readonly Tip[]): boolean {
  if (mine.length !== theirs.length) return false;
  const ids = new Set(theirs.map(({ id }) => bytesKey(id)));
  return mine.every(({ id }) => ids.has(bytesKey(id)));
}
