/**
 * Recognizes intentions of this node that another copy of this log has sent. Core.
 *
 * A backup from a time when the clock was ahead may contain writes that were later redated and sent. After
 * the backup is restored, peers send these back with other timestamps. To recognize them, this gives the
 * local writes the same timestamps and compares ids.
 */
import {
  bytesKey,
  decodeIntention,
  equalBytes,
  verifyIntention,
  vouchesForPrev,
  type Intention,
  type PubKey,
} from "@lattice/model";
import type { Offered } from "../ingest/ingest-context.ts";
import type { Witnessed } from "../log/records.ts";
import type { Redater } from "./redater.ts";

export type Replacement = ReturnType<Redater["redate"]>;

/** Returns this node's own intentions by sequence number, if a signature of this node proves them. */
export function ownAmong(offered: readonly Offered[], self: PubKey): Map<number, Intention> {
  const own = new Map<number, Intention>();
  const vouched = new Set<string>();
  for (const { body, signature } of offered.toReversed()) {
    const intention = decodeIntention(body);
    if (typeof intention === "string" || !equalBytes(intention.author, self)) continue;
    const isSigned = signature !== undefined && verifyIntention(self, intention.hash, signature);
    if (!isSigned && !vouched.has(bytesKey(intention.id))) continue;
    own.set(intention.seq, intention);
    if (vouchesForPrev(intention)) vouched.add(bytesKey(intention.storePrev));
  }
  return own;
}

/**
 * Compares `tail`, the log from this node's first unsent write, with what peers sent. Returns a replacement for each
 * own intention by its position in the log, and the number of those that were sent. Others dated beyond `after` move by as much as
 * the last of these, also where it forks. Returns undefined if the chains fork before any redated write.
 */
export function matchSent(
  tail: readonly Witnessed[],
  sent: ReadonlyMap<number, Intention>,
  { redater, after }: { readonly redater: Redater; readonly after: bigint },
): { replacements: Map<number, Replacement>; sentCount: number } | undefined {
  const replacements = new Map<number, Replacement>();
  let sentCount = 0;
  let shift = 0n;
  let hasMoved = false;
  for (const record of tail) {
    const { author, seq, timestamp } = record.intention;
    if (!equalBytes(author, redater.author)) {
      redater.keep(record.intention);
      continue;
    }
    const twin = sentCount === replacements.size ? sent.get(seq) : undefined;
    const match = twin && redater.redateTo(record.intention, record, twin.timestamp);
    if (match !== undefined && equalBytes(match.intention.id, twin!.id)) {
      shift = timestamp - twin!.timestamp;
      hasMoved ||= shift !== 0n;
      replacements.set(record.wseq, match);
      sentCount += 1;
    } else if (twin !== undefined && !hasMoved) return undefined;
    else
      replacements.set(record.wseq, redater.redate(record.intention, record, timestamp > after ? shift : 0n));
  }
  return sentCount === 0 ? undefined : { replacements, sentCount };
}
