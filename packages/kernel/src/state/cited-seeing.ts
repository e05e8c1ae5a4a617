/**
 * Answers `hasSeen` in a store with a window, where the DAG may have lost the way to an ancestor (pruning.md §2). Core.
 *
 * A write has seen what it cites, and everything before that in the same chain. The snapshot records the author and sequence
 * number of the covered ids that the rows still name, in the table `seen`: id → author ‖ seq u64.
 */
import {
  concatBytes,
  equalBytes,
  ID_BYTES,
  PUBKEY_BYTES,
  readSeqBe,
  u64be,
  type Intention,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import type { TableReader } from "@lattice/storage";
import type { Seeing } from "@lattice/store";
import type { Tip } from "../base/tips.ts";
import { citationsOf, prevOf } from "../log/citations.ts";
import { Lineage } from "../log/lineage.ts";
import type { WitnessLog } from "../log/log.ts";

export function citedSeeing(intention: Intention, log: WitnessLog, seen: TableReader): Seeing {
  const lineage = new Lineage(log);
  let tips: readonly Tip[] | undefined;
  return {
    hasSeen: (id) => {
      const write = findWrite(id, log, seen);
      if (write === undefined || write.seq === 0) return write !== undefined;
      tips ??= [prevOf(intention), ...citationsOf(intention)];
      return tips.some((tip) => equalBytes(tip.author, write.author) && lineage.precedes(write, tip));
    },
  };
}

/** Returns undefined unless the write is in the log or in the table. */
export function findWrite(id: Uint8Array, log: WitnessLog, seen: TableReader): Tip | undefined {
  if (id.length !== ID_BYTES) return undefined;
  const row = seen.get(id);
  const write = row?.length === PUBKEY_BYTES + 8 && {
    author: row.subarray(0, PUBKEY_BYTES) as PubKey,
    seq: readSeqBe(row, PUBKEY_BYTES),
    id: id as IntentionId,
  };
  // A forged snapshot can have rows for writes that it does not cover.
  return write && log.coverage!.covers(write) ? write : log.get(id as IntentionId)?.intention;
}

export function encodeSeen({ author, seq }: Tip): Uint8Array {
  return concatBytes(author, u64be(seq));
}
