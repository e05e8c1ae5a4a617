/**
 * The ops that streams of a store have missed. After a restart, thousands of streams resume at once. They start one per
 * turn of the event loop, and share the decoded ops until the last one has started.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import type { Op } from "@lattice/store";
import { StepTurns } from "../services/step-turns.ts";
import { readOp } from "./compose-op.ts";
import { SHARED_OP_BYTES_MAX } from "./limits.ts";
import type { StoreState } from "./store-state.ts";

export class ResumedOps {
  readonly #state: StoreState;
  readonly #turns = new StepTurns();
  /** By sequence number. Undefined for an invalid op. */
  readonly #shared = new Map<number, Op<unknown> | undefined>();
  #sharedBytes = 0;
  #startingCount = 0;

  constructor(state: StoreState) {
    this.#state = state;
  }

  /** Resolves when a stream may start. */
  async turn(): Promise<void> {
    this.#startingCount += 1;
    await this.#turns.next();
    void nextTurn().then(() => this.#started());
  }

  *from(first: number): Generator<Op<unknown>> {
    const last = this.#state.row.seq;
    for (let seq = first; seq <= last; seq++) {
      if (!this.#shared.has(seq)) seq = yield* this.#read(seq);
      const op = this.#shared.get(seq);
      if (op !== undefined) yield op;
    }
  }

  /** Reads up to the next shared op, and returns its sequence number. */
  *#read(from: number): Generator<Op<unknown>, number> {
    for (const sequenced of this.#state.sequencedOps({ from })) {
      if (this.#shared.has(sequenced.seq)) return sequenced.seq;
      const op = readOp(this.#state.type, sequenced);
      if (this.#startingCount > 1 && this.#sharedBytes < SHARED_OP_BYTES_MAX) {
        this.#shared.set(sequenced.seq, op);
        this.#sharedBytes += sequenced.payload.length;
      }
      if (op !== undefined) yield op;
    }
    return Infinity;
  }

  #started(): void {
    if (--this.#startingCount > 0) return;
    this.#shared.clear();
    this.#sharedBytes = 0;
  }
}
