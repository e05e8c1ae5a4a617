/**
 * Finds what a peer lacks from its tips, and reads it: the chains of several authors, merged into log order. Core.
 *
 * The log grows between two batches, so this keeps positions in the log instead of an open range scan.
 */
import { bytesKey, type PubKey } from "@lattice/model";
import { partitionPoint } from "@lattice/model/internal/partition-point";
import { CHAIN_POSITIONS_MAX, CHAIN_STEP_COUNT } from "../base/limits.ts";
import type { Tip } from "../base/tips.ts";
import type { WitnessLog } from "../log/log.ts";
import type { OfferedLog } from "../log/offered-log.ts";
import { toBatches, type Batch } from "../log/outgoing.ts";

/** The end of an author's chain. */
export interface Missing {
  readonly author: PubKey;
  readonly fromSeq: number;
}

/** Each batch is read when it is asked for. */
export type Batches = Generator<Batch, undefined>;

/**
 * What a peer with the tips `theirs` lacks, per author:
 * - This node has the peer's tips: what follows them.
 * - The peer has nothing: the whole chain.
 * - This node does not have one of the peer's tips: nothing. Either the peer is ahead, or the author forked, which the
 *   reconciliation will find. Without a reconciliation, `overlapCount` starts that many writes before the shorter chain ends.
 *   It also does if this node has a fork, whose other branch need not follow the peer's tips.
 */
export function missingAt(
  theirs: readonly Tip[],
  log: Pick<OfferedLog, "tips" | "holds">,
  overlapCount = 0,
): Missing[] {
  const theirsByAuthor = Map.groupBy(theirs, ({ author }) => bytesKey(author));
  const mineByAuthor = Map.groupBy(log.tips(), ({ author }) => bytesKey(author));
  const missing: Missing[] = [];
  for (const [key, mine] of mineByAuthor) {
    const { author } = mine[0]!;
    const their = theirsByAuthor.get(key);
    // The genesis, of seq 0, is what both started from.
    if (their === undefined) missing.push({ author, fromSeq: 1 });
    else if (isSame(mine, their)) continue;
    else if (their.every((tip) => log.holds(tip)) && (overlapCount === 0 || mine.length === 1))
      missing.push({ author, fromSeq: leastSeqOf(their) + 1 });
    else if (overlapCount > 0)
      missing.push({ author, fromSeq: Math.max(1, leastSeqOf([...mine, ...their]) + 1 - overlapCount) });
  }
  return missing;
}

/** The tips are not spread into the arguments of a call, because a peer may repeat one as often as it likes. */
function leastSeqOf(tips: readonly Tip[]): number {
  return tips.reduce((least, { seq }) => Math.min(least, seq), Infinity);
}

/** Takes linear time, because an author that forks can have any number of tips. */
function isSame(mine: readonly Tip[], theirs: readonly Tip[]): boolean {
  if (mine.length !== theirs.length) return false;
  const ids = new Set(theirs.map(({ id }) => bytesKey(id)));
  return mine.every(({ id }) => ids.has(bytesKey(id)));
}

/** Skips records that are withheld at the moment when they would be sent. */
export function offeredBatches(
  { log, offered }: { log: WitnessLog; offered: OfferedLog },
  positions: Iterable<number>,
): Batches {
  return toBatches(log, onlyOffered(offered, positions));
}

function* onlyOffered(offered: OfferedLog, positions: Iterable<number>): Iterable<number> {
  for (const wseq of positions) if (offered.isOfferedAt(wseq)) yield wseq;
}

/**
 * Yields the positions of the missing records up to `untilWseq` in log order. A fork's branches may have been witnessed out of
 * sequence; they are in log order only within each step.
 */
export function* missingPositions(
  log: WitnessLog,
  missing: readonly Missing[],
  untilWseq: number,
): Iterable<number> {
  const stepCount = Math.max(1, Math.min(CHAIN_STEP_COUNT, Math.floor(CHAIN_POSITIONS_MAX / missing.length)));
  // Sorted in descending order, so that `pop` returns the next one.
  const chains = missing
    .map((start) => new Chain(log, start, { untilWseq, stepCount }))
    .filter((chain) => chain.nextWseq !== undefined)
    .toSorted((a, b) => b.nextWseq! - a.nextWseq!);
  const firstWseq = chains.at(-1)?.nextWseq ?? Infinity;
  // A peer that is new, or was offline, lacks the whole end of the log.
  if (leastCountOf(log, missing) === log.head.wseq - firstWseq + 1) {
    for (let wseq = firstWseq; wseq <= untilWseq; wseq++) yield wseq;
    return;
  }
  for (let chain = chains.pop(); chain !== undefined; chain = chains.pop()) {
    yield chain.nextWseq!;
    chain.advance();
    if (chain.nextWseq !== undefined) chains.splice(indexFor(chains, chain.nextWseq), 0, chain);
  }
}

/** Counts the missing records, but only one branch of a fork. */
function leastCountOf(log: WitnessLog, missing: readonly Missing[]): number {
  return missing.reduce((sum, { author, fromSeq }) => {
    const [tip] = log.tipsOf(author);
    return sum + Math.max(0, (tip?.seq ?? 0) - Math.max(1, fromSeq) + 1);
  }, 0);
}

/** Returns where to insert a chain into `chains`, which is in descending order. */
function indexFor(chains: readonly Chain[], wseq: number): number {
  return partitionPoint(0, chains.length, (at) => chains[at]!.nextWseq! > wseq);
}

/** The missing records of one author. Looks up the positions of `stepCount` records at a time. */
class Chain {
  readonly #log: WitnessLog;
  readonly #author: PubKey;
  readonly #limits: { readonly untilWseq: number; readonly stepCount: number };
  #lastSeq: number;
  /** 0 if no record with the number `#lastSeq` has been read yet. */
  #lastWseq = 0;
  #places: number[] = [];

  constructor(log: WitnessLog, start: Missing, limits: { untilWseq: number; stepCount: number }) {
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
