/**
 * Finds the writes that an archive has or covers, and the present log neither has nor covers (pruning.md §6). Driver.
 *
 * After a switch to a rival, some writes wait for parents that only another member's archive has. A forged snapshot can leave
 * them waiting for ever. And a joined span can cover a forked write that its snapshot has never seen.
 */
import { equalBytes, utf8 } from "@lattice/model";
import type { Storage } from "@lattice/storage";
import type { Tip } from "../base/tips.ts";
import type { Store } from "../driver/store.ts";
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

/** A write that a span covers by its number and time. It is in the snapshot only if it precedes the span's last write. */
export interface Claim {
  readonly write: Tip;
  readonly last: Tip;
}

/** What the new log's spans claim about the chains that end in these tips. */
export function claimsOn(tips: readonly Tip[], fresh: WitnessLog): Claim[] {
  const lineage = new Lineage(fresh);
  return tips.flatMap((tip) => {
    const write = tip.seq > 0 && fresh.holds(tip) ? lineage.lastCovered(tip) : undefined;
    const last = write && fresh.coverage!.spanOf(write)!.last;
    return write && last && !equalBytes(write.id, last.id) ? { write, last } : [];
  });
}

/** Returns the claims that this log cannot prove. */
export function unprovenBy(log: WitnessLog, claims: readonly Claim[]): Claim[] {
  const isHere = (tip: Tip): boolean => {
    const found = log.get(tip.id)?.intention;
    return log.coverage!.covers(tip) || (found?.seq === tip.seq && equalBytes(found.author, tip.author));
  };
  const lineage = new Lineage(log);
  return claims.filter(
    ({ write, last }) => !(isHere(write) && isHere(last) && lineage.precedes(write, last)),
  );
}

export async function noteUnproven(old: Storage): Promise<void> {
  old.transaction((table) => table("meta").put(UNPROVEN_KEY, Uint8Array.of(1)));
  await old.flush();
}
