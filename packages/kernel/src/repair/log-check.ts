/** Checks a log in steps, up to the end that it had at the start. It may grow meanwhile. Core. */
import {
  bytesKey,
  concatBytes,
  equalBytes,
  idHash,
  isGenesis,
  SetSum,
  verifyIntention,
  type Hash,
  type Intention,
  type IntentionId,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { shortHash } from "@lattice/model/internal/short-form";
import { isAtCovered, type Coverage } from "../log/coverage.ts";
import type { WitnessLog } from "../log/log.ts";
import { chainHashAfter, EMPTY_HEAD, type LogHead, type Witnessed } from "../log/records.ts";
import { StepBudget } from "../base/step-budget.ts";

/** The rows in which a log sums up its records. */
interface Summary {
  readonly head: LogHead;
  readonly heads: readonly string[];
  readonly tips: readonly string[];
  readonly forks: readonly string[];
}

export class LogCheck {
  readonly #log: WitnessLog;
  readonly #summary: Summary;
  readonly #dag: Dag;
  #chainHash: Hash = EMPTY_HEAD.chainHash;
  /** The number of checked records. */
  wseq = 0;
  /** The size of their bodies. */
  bytes = 0;

  /** Throws `corrupt` if a row is unreadable, and so does `step`. */
  constructor(log: WitnessLog) {
    this.#log = log;
    this.#dag = new Dag(log.coverage);
    this.#summary = {
      head: log.head,
      heads: log.heads().map(bytesKey),
      tips: log.tips().map(({ author, id }) => tipKey(author, id)),
      forks: log.forks().map(({ author, storePrev }) => tipKey(author, storePrev)),
    };
  }

  get isDone(): boolean {
    return this.wseq === this.#summary.head.wseq;
  }

  /** Adds one line for each problem. */
  step(problems: Reason[]): void {
    const budget = new StepBudget();
    while (!this.isDone && !budget.isSpent) {
      const record = this.#log.at(++this.wseq);
      this.#check(record, problems);
      this.bytes += record.intention.body.length;
      budget.spendOnRow(record.intention.body.length);
      if (record.signature !== undefined) budget.spendOnSignature();
    }
    if (this.isDone && problems.length === 0) problems.push(...this.#dag.faultsOf(this.#summary));
  }

  #check(record: Witnessed, problems: Reason[]): void {
    const { wseq, intention, wallMs, signature, chainHash } = record;
    if (signature !== undefined && !verifyIntention(intention.author, intention.hash, signature))
      problems.push(`witness ${wseq}: the signature does not fit the record`);
    this.#dag.add(intention);
    const fault = equalBytes(chainHash, chainHashAfter(this.#chainHash, intention.hash, wallMs))
      ? indexFault(this.#log, record)
      : `witness ${wseq}: the chain hash does not fit the record`;
    if (fault !== undefined) problems.push(fault);
    this.#chainHash = chainHash;
  }
}

function indexFault(log: WitnessLog, { intention, wseq }: Witnessed): string | undefined {
  const name = (): string => shortHash(idHash(intention.id));
  if (log.wseqOf(intention.id) !== wseq) return `index: ${name()} does not point to witness ${wseq}`;
  for (const entry of log.chain(intention.author, intention.seq)) {
    if (entry.seq !== intention.seq) break;
    if (entry.wseq === wseq) return undefined;
  }
  return `chain: ${name()} (seq ${intention.seq}) is missing`;
}

/** Computes the heads, tips, forks and sums that the log should have. */
class Dag {
  readonly #heads = new Set<string>();
  readonly #tips = new Set<string>();
  readonly #forks = new Set<string>();
  readonly #authors = new Set<string>();
  readonly #sum = new SetSum();
  readonly #coverage: Coverage | undefined;
  #maxTimestamp = 0n;

  constructor(coverage: Coverage | undefined) {
    this.#coverage = coverage;
  }

  add(intention: Intention): void {
    const { author, id, hash, timestamp } = intention;
    const { storePrev, condition } = this.#coverage?.linksOf(intention) ?? intention;
    for (const parent of [storePrev, ...condition]) this.#heads.delete(bytesKey(parent));
    this.#heads.add(bytesKey(id));
    const isFirst = !this.#authors.has(bytesKey(author));
    const isOnTip = this.#tips.delete(tipKey(author, storePrev));
    if (!isFirst && !isOnTip && !isAtCovered(this.#coverage, intention))
      this.#forks.add(tipKey(author, storePrev));
    this.#authors.add(bytesKey(author));
    this.#tips.add(tipKey(author, id));
    this.#sum.add(hash);
    if (timestamp > this.#maxTimestamp) this.#maxTimestamp = timestamp;
    if (isGenesis(intention) && this.#coverage !== undefined) this.#addCovered(this.#coverage, id);
  }

  #addCovered(coverage: Coverage, genesis: IntentionId): void {
    for (const { author, id } of coverage.tips()) {
      this.#heads.delete(bytesKey(genesis));
      this.#tips.delete(tipKey(author, genesis));
      this.#heads.add(bytesKey(id));
      this.#tips.add(tipKey(author, id));
      this.#authors.add(bytesKey(author));
    }
    if (coverage.latest > this.#maxTimestamp) this.#maxTimestamp = coverage.latest;
  }

  faultsOf({ head, heads, tips, forks }: Summary): string[] {
    const faults: string[] = [];
    if (!isSame(this.#heads, heads)) faults.push("heads: not those of the log");
    if (!isSame(this.#tips, tips)) faults.push("tips: not those of the log");
    if (!isSame(this.#forks, forks)) faults.push("forks: not those of the log");
    const isHead = this.#sum.equals(head.setSum) && this.#maxTimestamp === head.maxTimestamp;
    if (!isHead) faults.push("meta head: not that of the log");
    return faults;
  }
}

function tipKey(author: PubKey, id: IntentionId): string {
  return bytesKey(concatBytes(author, id));
}

function isSame(expected: ReadonlySet<string>, found: readonly string[]): boolean {
  return expected.size === found.length && found.every((each) => expected.has(each));
}
