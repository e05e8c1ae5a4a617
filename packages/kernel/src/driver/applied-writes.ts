/** Describes the writes that a state has, for the cursors of streams; see `AppliedWrites`. */
import {
  bytesKey,
  concatBytes,
  equalBytes,
  idTimestamp,
  makeId,
  readU64be,
  sha256All,
  storeIdOf,
  type Hash,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import { weaver } from "@lattice/proto";
import type { AppliedWrites } from "@lattice/store";
import type { Tip } from "../base/tips.ts";
import type { WitnessLog } from "../log/log.ts";
import { PoisonReason } from "../state/poison-reasons.ts";
import type { Projection } from "../state/projection.ts";

/** Each step of a projection makes a new cursor object, also a step that only applies a new standing. */
const latestByCursor = new WeakMap<
  object,
  { readonly version: Uint8Array; readonly applied: AppliedWrites }
>();

/** Every stream asks after each change, so all get one answer for one state. */
export function appliedWrites(log: WitnessLog, projection: Projection): AppliedWrites {
  const version = concatBytes(log.chainHashAt(log.head.wseq), projection.cuts() ?? new Uint8Array());
  const known = latestByCursor.get(projection.cursor);
  if (known !== undefined && equalBytes(known.version, version)) return known.applied;
  const applied = describe(log, projection);
  latestByCursor.set(projection.cursor, { version, applied });
  return applied;
}

function describe(log: WitnessLog, projection: Projection): AppliedWrites {
  const { wseq } = projection.cursor;
  const tips = log.tips();
  const latest = wseq === log.head.wseq ? tips : tips.flatMap((tip) => lastUpTo(log, tip, wseq));
  // A checkpoint forgets which writes were cut. Revocations and tips outlast it, so they count too.
  const parts = [projection.cuts() ?? new Uint8Array()];
  for (const [index, { author, id }] of tips.entries()) {
    // Tips are sorted by author and time. Only writes on the latest branch are beyond all clocks of their author.
    const next = tips[index + 1];
    if (next !== undefined && equalBytes(next.author, author)) {
      // If the state lacks a part of the fork, the digest must change again when it gets that.
      parts.push(id, Uint8Array.of(Number(latest.includes(tips[index]!) && latest.includes(next))));
      continue;
    }
    const standing = projection.appliedStandingOf(author);
    if (standing?.revocations.length) parts.push(weaver.Standing.toBinary(standing));
  }
  return {
    storeId: storeIdOf(log.at(1).intention.hash),
    latest,
    pastDigest: sha256All(parts),
    waiting: () => waiting(log, projection),
    clockAt: (author, seq) => clockAt(log, author, seq),
    hasWrite: (author, idStart) => hasWrite(log, author, idStart),
  };
}

type Waiting = readonly { readonly author: PubKey; readonly id: IntentionId }[];
const waitingByProjection = new WeakMap<
  Projection,
  { readonly cuts: Uint8Array; readonly firsts: Waiting }
>();

function waiting(log: WitnessLog, projection: Projection): Waiting {
  const cuts = projection.cuts();
  if (cuts === undefined) return [];
  const known = waitingByProjection.get(projection);
  if (known !== undefined && equalBytes(known.cuts, cuts)) return known.firsts;
  const byAuthor = new Map<string, Waiting[number]>();
  for (const id of projection.poisonedIds(PoisonReason.locked, PoisonReason.schemaAboveAgreed)) {
    const author = log.get(id)?.intention.author;
    if (author !== undefined && !byAuthor.has(bytesKey(author)))
      byAuthor.set(bytesKey(author), { author, id });
  }
  const firsts = [...byAuthor.values()];
  waitingByProjection.set(projection, { cuts, firsts });
  return firsts;
}

/** The log can be ahead of the state. This goes back from a tip to what the state has of its author. */
function lastUpTo(log: WitnessLog, tip: Tip, wseq: number): Tip[] {
  if ((log.wseqOf(tip.id) ?? 0) <= wseq) return [tip];
  for (const at of log.chainBackwards(tip.author, { firstSeq: 1, before: { seq: tip.seq, wseq: 0 } }))
    if (at.wseq <= wseq) return [log.at(at.wseq).intention];
  return log.coverage?.spans(tip.author).map(({ last }) => last) ?? [];
}

function clockAt(log: WitnessLog, author: PubKey, seq: number): bigint | undefined {
  if (log.tipsOf(author).length !== 1) return undefined;
  for (const { wseq } of log.chainBackwards(author, { firstSeq: seq, before: { seq: seq + 1, wseq: 0 } }))
    return log.at(wseq).intention.timestamp;
  return undefined;
}

function hasWrite(log: WitnessLog, author: PubKey, idStart: Uint8Array): boolean {
  const clock = readU64be(idStart);
  const isMeant = (id: Uint8Array): boolean => equalBytes(id.subarray(0, idStart.length), idStart);
  for (const id of log.ids(makeId(clock, new Uint8Array() as Hash))) {
    if (idTimestamp(id) !== clock) break;
    if (isMeant(id) && equalBytes(log.get(id)!.intention.author, author)) return true;
  }
  // A span keeps only the id of its last write.
  const spans = log.coverage?.spans(author) ?? [];
  return spans.some(
    ({ firstTime, last }) => isMeant(last.id) || (firstTime <= clock && clock < idTimestamp(last.id)),
  );
}
