/**
 * The part of a log that the state at a time depends on, and whether it is still the same. Driver.
 *
 * A record *matters* if it is dated up to that time, or if it is a system op, which can change the verdict on earlier writes.
 * The members of a child's root matter too.
 */
import { equalBytes, type Hlc } from "@lattice/model";
import type { Pacer } from "../base/pacer.ts";
import { StepBudget } from "../base/step-budget.ts";
import { stateOf } from "../driver/state.ts";
import type { Store } from "../driver/store.ts";
import type { LogHead, Witnessed } from "../log/records.ts";
import { decodeOps } from "../state/decode-ops.ts";

/** The work must start again: a write that matters has arrived, the log was rewritten, or the members of the root changed. */
export class Outdated extends Error {}

export class Basis {
  readonly store: Store;
  /** Writes of the store type with a greater timestamp do not count. */
  readonly until: Hlc;
  /** Neither do these writes, by `bytesKey` of their ids. */
  readonly without: ReadonlySet<string> | undefined;
  readonly #refoldCount: number;
  /** Later records have not been looked at. */
  #head: LogHead;

  constructor(store: Store, until: Hlc, without?: ReadonlySet<string>) {
    this.store = store;
    this.until = until;
    this.without = without;
    this.#refoldCount = store.replica.projection.refoldCount;
    this.#head = store.log.head;
  }

  /** Returns the position of the last record that matters. */
  findEnd(pacer: Pacer): Promise<number> {
    return this.#lastThatMatters({ after: 0, upTo: this.#head.wseq }, pacer);
  }

  /** Throws `Outdated` unless a new replay would give the same state. Reads each new record only once. */
  async confirm(pacer: Pacer): Promise<void> {
    this.#assertIntact();
    const known = this.#head;
    const { head } = this.store.log;
    const last = await this.#lastThatMatters({ after: known.wseq, upTo: head.wseq }, pacer, head);
    if (last > known.wseq) throw new Outdated();
    if (head.wseq > this.#head.wseq) this.#head = head;
  }

  /** Runs one step of long work on the log, after other work has had its turn. Throws `Outdated`. */
  async step<T>(pacer: Pacer, body: () => T, head: LogHead = this.#head): Promise<T> {
    await pacer.pause();
    await stateOf(this.store).parts.whenReadable({});
    this.#assertIntact(head);
    return body();
  }

  /** Returns `after` if no later record matters. */
  async #lastThatMatters(
    { after, upTo }: { after: number; upTo: number },
    pacer: Pacer,
    head?: LogHead,
  ): Promise<number> {
    let wseq = upTo;
    const findInStep = (): boolean => {
      for (const budget = new StepBudget(); wseq > after && !budget.isSpent; wseq--) {
        const record = this.store.log.at(wseq);
        if (this.#matters(record)) return true;
        budget.spendOnRow(record.intention.body.length);
      }
      return wseq === after;
    };
    if (upTo > after) while (!(await this.step(pacer, findInStep, head)));
    return wseq;
  }

  #matters({ intention }: Witnessed): boolean {
    return intention.timestamp <= this.until || decodeOps(intention)?.op.oneofKind === "system";
  }

  #assertIntact({ wseq, chainHash }: LogHead = this.#head): void {
    const { log, replica } = this.store;
    const isSameLog = log.head.wseq >= wseq && equalBytes(log.chainHashAt(wseq), chainHash);
    if (!isSameLog || replica.projection.refoldCount !== this.#refoldCount) throw new Outdated();
  }
}
