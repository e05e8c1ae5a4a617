/**
 * Answers in constant time whether one intention is an ancestor of another, for store types with `tracksSeen`. Core.
 *
 * It works on positions in this node's log, so its rows differ between nodes, but its answers do not. A record is a *barrier* if
 * all earlier records are its ancestors. Barriers have no row. Any other record has
 *
 *   floor    its latest ancestor that is a barrier
 *   chain    the position that began its run of one author's records, each the only successor of the one before
 *   seen     for each chain above the floor, the last record that is an ancestor
 */
import { concatBytes, parentsOf, readSeqBe, u64be, writeU64be, type IntentionId } from "@lattice/model";
import type { Table } from "@lattice/storage";
import { SEEN_CHAINS_MAX } from "../base/limits.ts";
import type { WitnessLog } from "../log/log.ts";
import type { Witnessed } from "../log/records.ts";

/** Holds the last indexed position and the number of heads up to there. */
const CURSOR = Uint8Array.of(0);
const HEAD = Uint8Array.of(1);
const PAST = Uint8Array.of(2);
const NOTHING = new Uint8Array(0);

interface Past {
  readonly chain: number;
  readonly floor: number;
  /** Undefined if there are too many chains, which takes an author that forks on purpose. Questions then walk the log. */
  readonly seen: ReadonlyMap<number, number> | undefined;
}

export class SeenIndex {
  readonly #table: Table;
  readonly #log: WitnessLog;

  constructor(table: Table, log: WitnessLog) {
    this.#table = table;
    this.#log = log;
  }

  /** Indexes the log up to this position. A caller that has the record there passes it, to save reading it again. */
  advance(toWseq: number, last?: Witnessed): void {
    const [wseq = 0, heads = 0] = numbersOf(this.#table.get(CURSOR) ?? NOTHING);
    if (wseq >= toWseq) return;
    let headCount = heads;
    for (let at = wseq + 1; at < toWseq; at++) headCount = this.#add(this.#log.at(at), headCount);
    headCount = this.#add(last ?? this.#log.at(toWseq), headCount);
    this.#table.put(CURSOR, rowOf([toWseq, headCount]));
  }

  /** Whether `id` is an ancestor of the indexed record at `wseq`. */
  hasSeen(wseq: number, id: IntentionId): boolean {
    const target = this.#log.wseqOf(id) ?? Infinity;
    if (target >= wseq) return false;
    const chain = this.#pastOf(target)?.chain;
    // The loop of a set also visits what is added meanwhile.
    const pending = new Set([wseq]);
    for (const at of pending) {
      const past = this.#pastOf(at);
      if (at === target || past === undefined || target <= past.floor) return true;
      if (chain === undefined) continue;
      if (past.seen === undefined) {
        for (const parent of this.#parentsOf(this.#log.at(at))) if (parent >= target) pending.add(parent);
      } else if ((past.seen.get(chain) ?? 0) >= target) return true;
    }
    return false;
  }

  /** Returns the new number of heads. */
  #add(record: Witnessed, headCount: number): number {
    const parents = this.#parentsOf(record);
    const cited = parents.filter((parent) => this.#table.delete(keyOf(HEAD, parent)));
    this.#table.put(keyOf(HEAD, record.wseq), NOTHING);
    if (cited.length < headCount) {
      const { chain, floor, seen } = { chain: this.#chainOf(record), ...this.#merge(parents) };
      const pairs = [...(seen ?? [])].flat();
      this.#table.put(keyOf(PAST, record.wseq), rowOf([chain, floor, Number(seen !== undefined), ...pairs]));
    }
    return headCount - cited.length + 1;
  }

  #merge(parents: readonly number[]): Omit<Past, "chain"> {
    const pasts = parents.map((wseq) => ({ wseq, past: this.#pastOf(wseq) }));
    const floor = Math.max(...pasts.map(({ wseq, past }) => past?.floor ?? wseq));
    const seen = new Map<number, number>();
    for (const { wseq, past } of pasts) {
      if (past === undefined || wseq <= floor) continue;
      if (past.seen === undefined) return { floor, seen: undefined };
      for (const [chain, last] of [...past.seen, [past.chain, wseq] as const])
        if (last > (seen.get(chain) ?? floor)) seen.set(chain, last);
    }
    return { floor, seen: seen.size > SEEN_CHAINS_MAX ? undefined : seen };
  }

  #chainOf({ wseq, intention: { author, storePrev } }: Witnessed): number {
    if (this.#log.isForkedAt(author, storePrev)) return wseq;
    return this.#pastOf(this.#log.wseqOfHeld(storePrev))?.chain ?? wseq;
  }

  #parentsOf({ intention }: Witnessed): number[] {
    return parentsOf(intention).flatMap((id) => this.#log.wseqOf(id) ?? []);
  }

  /** Undefined for a barrier. */
  #pastOf(wseq: number): Past | undefined {
    const row = this.#table.get(keyOf(PAST, wseq));
    if (row === undefined) return undefined;
    const [chain = 0, floor = 0, isComplete, ...pairs] = numbersOf(row);
    const seen = new Map<number, number>();
    for (let at = 0; at < pairs.length; at += 2) seen.set(pairs[at]!, pairs[at + 1]!);
    return { chain, floor, seen: isComplete === 1 ? seen : undefined };
  }
}

function keyOf(prefix: Uint8Array, wseq: number): Uint8Array {
  return concatBytes(prefix, u64be(wseq));
}

function rowOf(numbers: readonly number[]): Uint8Array {
  const row = new Uint8Array(8 * numbers.length);
  numbers.forEach((number, at) => writeU64be(row, number, 8 * at));
  return row;
}

function numbersOf(row: Uint8Array): number[] {
  // This runs for each write, and `Array.from` is several times slower.
  const numbers: number[] = [];
  for (let at = 0; at + 8 <= row.length; at += 8) numbers.push(readSeqBe(row, at));
  return numbers;
}
