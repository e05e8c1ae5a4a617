/**
 * Answers a message range by range. Core of both `Initiator` and `respond`.
 *
 * Invariants
 *  1. An answer covers every id. If there is no room to answer all ranges, one fingerprint covers everything that is left.
 *  2. Ranges are answered in ascending order, and the first one always fits. So each message settles the lowest range that
 *     differs or makes it several times smaller (in ids of the side that splits it), and nothing below it comes up again. Settled
 *     ranges above it can come up again if the fingerprint of (1) covers them.
 *  3. The work is limited to `RANGES_MAX` ranges of the message and to what fits into one frame; see `ItemSource`.
 */
import { assert, equalBytes, type IntentionId } from "@lattice/model";
import { boundBetween, type Bound } from "./bound.ts";
import { fingerprintOf } from "./fingerprint.ts";
import type { ItemSource } from "./item-source.ts";
import { RANGES_MAX } from "./limits.ts";
import { readRanges } from "./message-reader.ts";
import type { MessageWriter } from "./message-writer.ts";

export interface PeerList {
  readonly from: Bound;
  readonly to: Bound;
  /** All hashes that the peer has in [from, to), concatenated. */
  readonly hashes: Uint8Array;
}

/** How a side answers a list. The two sides differ only in this. */
export interface Side {
  readonly hasRoom: boolean;
  /**
   * Writes the answer. Returns the bound at which it ran out of room, or undefined if it covered the whole
   * range.
   */
  takeList(list: PeerList, out: MessageWriter): Bound;
}

/** Writes the answer to a message of this version. Throws `invalid-argument` if the message is malformed. */
export function answer(source: ItemSource, side: Side, message: Uint8Array, out: MessageWriter): void {
  let from: Bound;
  let rangeCount = 0;
  for (const range of readRanges(message)) {
    if (!out.hasRoom || !side.hasRoom || ++rangeCount > RANGES_MAX) return answerRest(source, from, out);
    if (range.mode === "skip") {
      out.skip(range.to);
    } else if (range.mode === "fingerprint") {
      answerFingerprint(source, { from, to: range.to, fingerprint: range.fingerprint }, out);
    } else {
      const cut = side.takeList({ from, to: range.to, hashes: range.hashes }, out);
      if (cut !== undefined) return answerRest(source, cut, out);
    }
    from = range.to;
  }
}

function answerRest(source: ItemSource, from: Bound, out: MessageWriter): void {
  out.fingerprint(undefined, fingerprintOf(source.sum(from, undefined)));
}

interface PeerFingerprint {
  readonly from: Bound;
  readonly to: Bound;
  readonly fingerprint: Uint8Array;
}

function answerFingerprint(source: ItemSource, theirs: PeerFingerprint, out: MessageWriter): void {
  const { from, to, fingerprint } = theirs;
  const ours = source.sum(from, to);
  if (equalBytes(fingerprintOf(ours), fingerprint)) out.skip(to);
  else split(source, { from, to, count: ours.count }, out);
}

interface OwnRange {
  readonly from: Bound;
  readonly to: Bound;
  /** Number of this side's ids in the range. */
  readonly count: number;
}

/** Lists the ids of a short range. Sends fingerprints of the parts of a long one. */
export function split(source: ItemSource, range: OwnRange, out: MessageWriter): void {
  const { to, count } = range;
  const { bucketCount } = out;
  if (count < 2 * bucketCount) {
    out.list(to, [...source.ids(range.from, to)]);
    return;
  }
  let { from } = range;
  for (let bucket = 0; bucket < bucketCount; bucket++) {
    const size = Math.floor(count / bucketCount) + (bucket < count % bucketCount ? 1 : 0);
    const end = bucket === bucketCount - 1 ? to : boundAfter(source, { from, to, count: size });
    out.fingerprint(end, fingerprintOf(source.sum(from, end)));
    from = end;
  }
}

/** Returns a bound after the first `count` ids of a range that has more. */
function boundAfter(source: ItemSource, { from, to, count }: OwnRange): IntentionId {
  const last = source.nth(from, to, count - 1);
  const next = source.nth(from, to, count);
  assert(last !== undefined && next !== undefined, "a source does not change within a call");
  return boundBetween(last, next);
}
