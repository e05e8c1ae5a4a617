/**
 * Finds the writes that an archive has or covers, and the present log neither has nor covers (pruning.md §6). Driver.
 *
 * After a switch to a rival, some writes wait for parents that only another member's archive has. A forged snapshot can leave
 * them waiting for ever. And a joined span can cover a forked write that its snapshot has never seen.
 */
import { equalBytes, idHash, idTimestamp, makeId, utf8, ZERO_ID, type PubKey } from "@lattice/model";
import type { Storage } from "@lattice/storage";
import type { Tip } from "../base/tips.ts";
import type { Store } from "../driver/store.ts";
import { prevOf } from "../log/citations.ts";
import type { Span } from "../log/coverage.ts";
import { Lineage } from "../log/lineage.ts";
import { WitnessLog } from "../log/log.ts";
import type { CheckpointRef } from "../log/snapshot.ts";
import { SoundRecords } from "../repair/sound-records.ts";

/** A row of an archive's `meta`. */
const UNPROVEN_KEY = utf8("unproven");

export interface ArchiveReview {
  /** Undefined if the archive begins at the genesis. */
  readonly checkpoint: CheckpointRef | undefined;
  /** The greatest timestamp that its snapshot covers. */
  readonly since: bigint;
  /** The latest writes that it has or covers. Everything else precedes one of them. */
  readonly tips: readonly (Tip & { readonly isCovered: boolean })[];
  /** The last write of each branch in its snapshot. */
  readonly coveredTips: readonly Tip[];
  /** Whether it has all that the next snapshot covers. If the node was behind at the switch, it shows only part of the past. */
  readonly isWhole: boolean;
  /** Whether the checkpoint that has replaced it may wrongly cover a write of this node. */
  readonly hasUnproven: boolean;
}

/** `next` are the `coveredTips` of the log that has replaced it. */
export function reviewArchive(archive: Storage, next: readonly Tip[]): ArchiveReview {
  const log = new WitnessLog(archive);
  const coverage = log.coverage!;
  return {
    checkpoint: log.snapshot?.ref,
    since: coverage.latest,
    tips: log.tips().map((tip) => ({ ...tip, isCovered: coverage.covers(tip) })),
    coveredTips: coverage.tips(),
    isWhole: next.every((tip) => log.holds(tip)),
    hasUnproven: archive.table("meta").has(UNPROVEN_KEY),
  };
}

/** Offers the store all writes of an archive that it does not cover. Those with missing parents float, or are dropped. */
export async function offerArchive(archive: Storage, store: Store, signal?: AbortSignal): Promise<void> {
  const records = new SoundRecords(() => undefined, store.log.coverage);
  const pacer = store.pacer(signal);
  for (let hasMore = true; hasMore; await pacer.pause()) {
    hasMore = records.read(archive);
    if (!hasMore) records.end(0);
    for (const batch of records.batches.splice(0)) await store.ingest(batch);
  }
}

type Logs = Readonly<Record<"old" | "fresh", WitnessLog>>;

/** A write that a span covers by its number and time. It is in the snapshot only if it precedes the span's last write. */
export interface Claim {
  readonly write: Tip;
  readonly last: Tip;
  /** Whether the old log has the write itself. It may have come after an older snapshot, whose spans then prove nothing. */
  readonly isInLog: boolean;
}

/** What the new log's spans claim about the chains that end in these tips. */
export function claimsOn(tips: readonly Tip[], logs: Logs): Claim[] {
  const lineage = new Lineage(logs.fresh);
  const held = tips.filter((tip) => tip.seq > 0 && logs.fresh.holds(tip));
  return held.flatMap((tip) => claimOn(lineage.lastCovered(tip), logs));
}

/** The same for the write before each span. A snapshot's author can have had a write without it, if an earlier span hid it. */
export function claimsBeforeSpans(author: PubKey, logs: Logs): Claim[] {
  return logs.fresh.coverage!.spans(author).flatMap((span) => claimOn(writeBefore(span, logs.old), logs));
}

function claimOn(write: Tip | undefined, { old, fresh: { coverage } }: Logs): Claim[] {
  const last = write && (coverage!.branchOf(write) ?? coverage!.spanOf(write))?.last;
  return last && !equalBytes(write.id, last.id) ? [{ write, last, isInLog: old.has(write.id) }] : [];
}

/** Undefined unless the log has the first write of the span, or covers the one before it. */
function writeBefore(span: Span, log: WitnessLog): Tip | undefined {
  const { firstSeq, firstTime, prevTime, last } = span;
  for (const { seq, wseq } of log.chain(last.author, firstSeq)) {
    if (seq !== firstSeq) break;
    const { intention } = log.at(wseq);
    if (intention.timestamp === firstTime) return prevOf(intention);
  }
  const around = log.coverage!.before(span)?.last;
  if (around === undefined || idTimestamp(around.id) === prevTime) return around;
  // Inside a span, number and time identify a write.
  return { author: last.author, seq: firstSeq - 1, id: makeId(prevTime, idHash(ZERO_ID)) };
}

/** Returns the claims that this log cannot prove. It must know `last` by its id, because its own spans may hide that write. */
export function unprovenBy(log: WitnessLog, claims: readonly Claim[]): Claim[] {
  const isHere = (tip: Tip, needsId: boolean): boolean => {
    const found = log.get(tip.id)?.intention;
    const span = log.coverage!.branchOf(tip);
    if (span !== undefined) return !needsId || equalBytes(span.last.id, tip.id);
    return !log.coverage!.covers(tip) && found?.seq === tip.seq && equalBytes(found.author, tip.author);
  };
  const lineage = new Lineage(log);
  return claims.filter(
    ({ write, last, isInLog }) =>
      !(isHere(write, isInLog) && isHere(last, true) && lineage.precedes(write, last)),
  );
}

export async function noteUnproven(old: Storage): Promise<void> {
  old.transaction((table) => table("meta").put(UNPROVEN_KEY, Uint8Array.of(1)));
  await old.flush();
}
