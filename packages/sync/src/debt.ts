/**
 * Reads what this node owes a peer after comparing frontiers: the chains of several authors, merged into log
 * order.
 *
 * The log grows between two batches, so this keeps positions in the log instead of an open range scan.
 */
import type { PubKey } from "@lattice/model";
import type { WitnessLog } from "@lattice/kernel";
import type { Owed } from "./frontier.ts";
import { DEBT_PLACES_MAX, DEBT_STEP_COUNT } from "./limits.ts";

/**
 * Yields the positions of the owed records up to `untilWseq` in log order. A fork's branches may have been witnessed out of
 * sequence; they are in log order only within each step.
 */
export function* owedPositions(log: WitnessLog, owed: readonly Owed[], untilWseq: number): Iterable<number> {
  const stepCount = Math.max(1, Math.min(DEBT_STEP_COUNT, Math.floor(DEBT_PLACES_MAX / owed.length)));
  // Sorted in descending order, so that `pop` returns the next one.
  const chains = owed
    .map((start) => new Chain(log, start, { untilWseq, stepCount }))
    .filter((chain) => chain.nextWseq !== undefined)
    .toSorted((a, b) => b.nextWseq! - a.nextWseq!);
  const firstWseq = chains.at(-1)?.nextWseq ?? Infinity;
  // A peer that is new, or was offline, lacks the whole end of the log.
  if (leastCountOf(log, owed) === log.head.wseq - firstWseq + 1) {
    for (let wseq = firstWseq; wseq <= untilWseq; wseq++) yield wseq;
    return;
  }
  for (let chain = chains.pop(); chain !== undefined; chain = chains.pop()) {
    yield chain.nextWseq!;
    chain.advance();
    if (chain.nextWseq !== undefined) chains.splice(placeOf(chains, chain.nextWseq), 0, chain);
  }
}

/** Counts the owed records, but only one branch of a fork. */
function leastCountOf(log: WitnessLog, owed: readonly Owed[]): number {
  return owed.reduce((sum, { author, fromSeq }) => {
    const [tip] = log.tipsOf(author);
    return sum + Math.max(0, (tip?.seq ?? 0) - Math.max(1, fromSeq) + 1);
  }, 0);
}

/** Returns where to insert a chain into `chains`, which is in descending order. */
function placeOf(chains: readonly Chain[], wseq: number): number {
  let low = 0;
  let high = chains.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (chains[middle]!.nextWseq! > wseq) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The owed records of one author. Looks up the positions of `stepCount` records at a time. */
class Chain {
  readonly #log: WitnessLog;
  readonly #author: PubKey;
  readonly #limits: { readonly untilWseq: number; readonly stepCount: number };
  #lastSeq: number;
  /** 0 if no record with the number `#lastSeq` has been read yet. */
  #lastWseq = 0;
  #places: number[] = [];

  constructor(log: WitnessLog, start: Owed, limits: { untilWseq: number; stepCount: number }) {
    this.#log = log;
    this.#author = start.author;
    this.#lastSeq = start.fromSeq;
    this.#limits = limits;
    this.#step();
  }

  get nextWseq(): number | undefined {
    return this.#places.at(-1);
  }

  advance(): void {
    this.#places.pop();
    if (this.#places.length === 0) this.#step();
  }

  #step(): void {
    for (const { seq, wseq } of this.#log.chain(this.#author, this.#lastSeq)) {
      if (seq === this.#lastSeq && wseq <= this.#lastWseq) continue;
      this.#lastSeq = seq;
      this.#lastWseq = wseq;
      if (wseq <= this.#limits.untilWseq) this.#places.push(wseq);
      if (this.#places.length === this.#limits.stepCount) break;
    }
    this.#places.sort((a, b) => b - a);
  }
}
