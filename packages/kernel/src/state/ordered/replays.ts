/**
 * Decides when an ordered type replays its journal after late writes, and how much of that one step of the projection does. Core.
 *
 * The type records all writes before it replays, so a merge costs one replay. Until that has ended, the cursor says so.
 */
import { REPLAY_SLICE_BYTES } from "../../base/limits.ts";
import { StepBudget } from "../../base/step-budget.ts";
import type { WitnessLog } from "../../log/log.ts";
import type { Cursor } from "../cursor.ts";
import { isPartOfMerge, needsLongReplay } from "./late-writes.ts";

interface ReplaysOptions {
  readonly log: WitnessLog;
  readonly isOrdered: boolean;
  readonly cursor: () => Cursor;
  /** The last record of the log that the projection takes. */
  readonly endWseq: () => number;
  /** Whether the state can be read, and waits for no update. */
  readonly mayDefer: () => boolean;
  /** See `AppliedStandings.isReapplying`. */
  readonly isReapplying: () => boolean;
}

/** The part of a `ProjectionStep` that a replay needs. */
interface Step {
  readonly wseq: number;
  readonly missingSchema: number | undefined;
  readonly hasReapplied: boolean;
  settle(budget?: StepBudget): boolean;
}

export class Replays {
  readonly #options: ReplaysOptions;
  #isDeferring = false;

  constructor(options: ReplaysOptions) {
    this.#options = options;
  }

  get isUnfinished(): boolean {
    return this.#options.cursor().isReplaying === true;
  }

  /** Whether late writes stay in the log for now, so that more can share their replay. Readers see the state without them. */
  get isDeferring(): boolean {
    return this.#isDeferring;
  }

  /** Decides whether the new records of the log are deferred. If they are not, neither are those before them. */
  considerDeferral(): void {
    const { log, isOrdered, cursor, endWseq, mayDefer } = this.#options;
    if (!isOrdered) return;
    const { systemWseq: afterWseq, latestOp } = cursor();
    const lastWseq = endWseq();
    if (afterWseq >= lastWseq) return;
    this.#isDeferring = mayDefer() && isPartOfMerge(log, { afterWseq, lastWseq, latestOp });
  }

  /** The state then counts as being rebuilt, until it has the deferred writes. */
  endDeferral(): void {
    this.#isDeferring = false;
  }

  /** Lets the type replay. Returns whether some of that is left for later steps, which `mustFinish` rules out. */
  settle(step: Step, { mustFinish }: { mustFinish: boolean }): boolean {
    const { log, isOrdered, cursor, endWseq, isReapplying } = this.#options;
    if (!isOrdered) return false;
    if (mustFinish) return step.settle();
    const hasMore = step.missingSchema === undefined && step.wseq < endWseq();
    if (hasMore || isReapplying()) return true;
    const { wseq: afterWseq, latestOp } = cursor();
    const isLong =
      this.isUnfinished ||
      step.hasReapplied ||
      needsLongReplay(log, { afterWseq, lastWseq: step.wseq, latestOp });
    return step.settle(isLong ? new StepBudget(REPLAY_SLICE_BYTES) : undefined);
  }
}
