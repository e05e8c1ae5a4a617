/**
 * Replaces intentions at the end of a log in one transaction. Core.
 *
 * A replacement has the same author, sequence number and parents, or the replacements of these parents. So
 * positions, chains and forks stay the same, and only ids and values derived from them are rewritten. No
 * other node may ever have received the originals.
 */
import {
  assert,
  concatBytes,
  equalBytes,
  idTimestamp,
  u64be,
  ZERO_ID,
  type Intention,
  type IntentionId,
} from "@lattice/model";
import type { Storage, Table } from "@lattice/storage";
import type { WitnessLog } from "./log.ts";
import { HEAD_KEY, chainHashAfter, encodeLogHead, encodeWitness, type Witnessed } from "./records.ts";

type Replacement = Pick<Witnessed, "intention" | "signature">;

export interface Replaced {
  readonly before: Intention;
  readonly after: Intention;
}

/**
 * Calls `replace` for each record from `fromWseq` on, in the order of the log; undefined keeps the record.
 * The caller must reload the log afterwards.
 */
export function replaceInLog(
  storage: Storage,
  log: WitnessLog,
  options: {
    fromWseq: number;
    /** The upper limit for the times at which records were witnessed. */
    nowMs: number;
    replace: (record: Witnessed) => Replacement | undefined;
  },
): Replaced[] {
  const { fromWseq, nowMs, replace } = options;
  const { head } = log;
  return storage.transaction((table) => {
    const replaced: Replaced[] = [];
    const setSum = head.setSum.clone();
    let chainHash = log.chainHashAt(fromWseq - 1);
    for (let wseq = fromWseq; wseq <= head.wseq; wseq++) {
      const record = log.at(wseq);
      const replacement = replace(record);
      const { intention, signature } = replacement ?? record;
      const wallMs = Math.min(record.wallMs, nowMs);
      chainHash = chainHashAfter(chainHash, intention.hash, wallMs);
      const { body } = intention;
      table("witness").put(u64be(wseq), encodeWitness({ wallMs, signature, chainHash, body }));
      if (equalBytes(intention.id, record.intention.id)) continue;
      assert(intention.seq === record.intention.seq, "a replacement keeps its sequence number");
      assert(equalBytes(intention.author, record.intention.author), "a replacement keeps its author");
      setSum.remove(record.intention.hash);
      setSum.add(intention.hash);
      rename(table, record, intention.id);
      replaced.push({ before: record.intention, after: intention });
    }
    const maxTimestamp = idTimestamp(lastKey(table("index")));
    table("meta").put(HEAD_KEY, encodeLogHead({ wseq: head.wseq, chainHash, setSum, maxTimestamp }));
    return replaced;
  });
}

function rename(table: (name: string) => Table, record: Witnessed, newId: IntentionId): void {
  const { id, author } = record.intention;
  const index = table("index");
  const heads = table("heads");
  const tips = table("tips");
  index.put(newId, u64be(record.wseq));
  index.delete(id);
  if (heads.delete(id)) heads.put(newId, new Uint8Array(0));
  const main = tips.get(author);
  if (main !== undefined && equalBytes(main.subarray(8, 8 + id.length), id))
    tips.put(author, concatBytes(main.subarray(0, 8), newId, main.subarray(8 + id.length)));
  const branch = tips.get(concatBytes(author, id));
  if (branch === undefined) return;
  tips.delete(concatBytes(author, id));
  tips.put(concatBytes(author, newId), concatBytes(branch.subarray(0, 8), newId));
}

function lastKey(index: Table): IntentionId {
  for (const [key] of index.range({ reverse: true, limit: 1 })) return key as IntentionId;
  return ZERO_ID;
}
