/** One run of a command: the pending ops that it depends on, and the ops that it has submitted. */
import { isEtcdError } from "@lattice/etcd-proto";
import type { StoreOutcome } from "./store-request.ts";

/** Another op took the position. Never leaves the runner. */
export class Overtaken extends Error {
  override readonly name = "Overtaken";
}

export class CommandRun {
  #generation: number;
  #seenSeq = 0;
  #submittedSeq = 0;
  readonly #outcomes: Promise<StoreOutcome>[] = [];

  constructor(generation: number) {
    this.#generation = generation;
  }

  /** The runner's generation to which the pending ops that the command saw belong. */
  get generation(): number {
    return this.#generation;
  }

  /** The last op that was pending while the command read the store, or 0. */
  get seenSeq(): number {
    return this.#seenSeq;
  }

  get hasSubmitted(): boolean {
    return this.#outcomes.length > 0;
  }

  /** Whether the outcome of its own ops already decides about everything that the command saw. */
  get isDecidedByOps(): boolean {
    return this.hasSubmitted && this.#seenSeq <= this.#submittedSeq;
  }

  saw(seq: number): void {
    this.#seenSeq = Math.max(this.#seenSeq, seq);
  }

  submitted(seq: number, outcome: Promise<StoreOutcome>): void {
    this.#submittedSeq = seq;
    this.#outcomes.push(outcome);
  }

  /** An op of the command was applied, so all earlier ones are certain, even if the leader has changed. */
  applied({ seq, generation }: { readonly seq: number; readonly generation: number }): void {
    if (this.#seenSeq <= seq) this.#generation = generation;
  }

  /** Waits for the outcomes of all its ops. */
  async mayHaveWritten(): Promise<boolean> {
    const outcomes = await Promise.allSettled(this.#outcomes);
    return outcomes.some((each) =>
      each.status === "fulfilled" ? each.value.kind === "applied" : !invitesRetry(each.reason),
    );
  }
}

/** The runner repeats a command that was overtaken, and clients repeat one that found no leader. */
export function invitesRetry(error: unknown): boolean {
  return error instanceof Overtaken || isEtcdError(error, "noLeader");
}
