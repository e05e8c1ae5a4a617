/**
 * Applies committed entries to the state machine. If the machine pauses, the rest runs one step per turn of the event
 * loop, and later entries queue up. So Raft never waits for a long request.
 *
 * Queued requests are answered early if the machine can foresee their results. This is linearizable: such a request
 * is committed, so its position in the order is fixed, and every later read barrier waits until it is applied.
 */
import { LatticeError } from "@lattice/model";
import { EntryKind, NO_INDEX, type Entry, type EntryId, type LogIndex } from "@lattice/raft";
import { committedOf } from "./committed.ts";
import { APPLY_BYTES, FORECAST_PER_STEP } from "./limits.ts";
import type { MonotonicClock } from "./time/monotonic-clock.ts";
import type { Proposals } from "./proposals.ts";
import { decodeGroups, type RequestGroup } from "./request-group.ts";
import type { ApplyPause, Committed, ResultForecast, StateMachine } from "./state-machine.ts";

export interface QueuedEntry {
  readonly entry: Entry;
  readonly groups: readonly RequestGroup[];
  readonly committed: Committed;
}

type Results<Result> = readonly (readonly Result[])[];

export interface ApplierOptions<Result> {
  readonly machine: Pick<StateMachine<Result>, "apply" | "applyInSteps" | "preview">;
  readonly proposals: Pick<Proposals<Result>, "awaits" | "committed" | "answerEarly">;
  readonly clock: MonotonicClock;
  readonly queued: (entry: QueuedEntry) => void;
  readonly applied: (entries: readonly QueuedEntry[], results: Results<Result>) => void;
  /** Called if a step after a pause throws. */
  readonly failed: (error: LatticeError) => void;
}

/** The position of a request: its entry, and its number there. */
interface Position {
  index: number;
  at: number;
}

/** The first entries of the queue, which the machine is applying. */
interface Run<Result> {
  readonly count: number;
  readonly steps: Iterator<ApplyPause<Result>, Results<Result>>;
  /** The first request whose result has not been passed on. */
  readonly next: Position;
}

const NO_REQUESTS: readonly Uint8Array[] = [];

export class Applier<Result> {
  readonly #options: ApplierOptions<Result>;
  #queue: QueuedEntry[] = [];
  #run: Run<Result> | undefined;
  /** `predict` is undefined once it has met a request that it cannot compute. */
  #forecast: { predict: ResultForecast<Result> | undefined; readonly next: Position } | undefined;
  #previewed: number = NO_INDEX;
  #waiting: ({ readonly index: number } & PromiseWithResolvers<void>)[] = [];
  #fault: LatticeError | undefined;
  /** The last entry with a request that was answered before it was applied. */
  answeredIndex: LogIndex = NO_INDEX;

  constructor(options: ApplierOptions<Result>) {
    this.#options = options;
  }

  /** Runs the first step at once if the queue is empty. Throws if that fails. */
  add(entries: readonly Entry[]): void {
    const isIdle = this.#queue.length === 0;
    for (const entry of entries) {
      const groups = entry.kind === EntryKind.DATA ? decodeGroups(entry.data) : [];
      this.#queue.push({ entry, groups, committed: committedOf(entry, groups) });
      this.#options.queued(this.#queue.at(-1)!);
    }
    if (isIdle) this.#step();
    else this.#preview({ index: entries[0]!.index, at: 0 });
  }

  /** Resolves when the queue has no entry up to `index`. Returns undefined if that is so now. */
  until(index: number): Promise<void> | undefined {
    if (this.#fault !== undefined) return Promise.reject(this.#fault);
    if (this.#isPast(index)) return undefined;
    const waiter = { index, ...Promise.withResolvers<void>() };
    this.#waiting.push(waiter);
    return waiter.promise;
  }

  #step(): void {
    try {
      const run = (this.#run ??= this.#begin());
      const step = run.steps.next();
      if (step.done === true) this.#end(run, step.value);
      else this.#paused(run, step.value);
    } catch (error) {
      this.#fault = LatticeError.from(error);
      // A forecast fails while the machine is paused. Checkpoints would wait for the rest forever.
      this.#run?.steps.return?.();
      for (const { reject } of this.#waiting.splice(0)) reject(this.#fault);
      throw error;
    }
    if (this.#queue.length > 0) this.#options.clock.after(0, this.#stepLater);
  }

  readonly #stepLater = (): void => {
    try {
      this.#step();
    } catch (error) {
      this.#options.failed(LatticeError.from(error));
    }
  };

  #begin(): Run<Result> {
    const { machine, proposals } = this.#options;
    const committed: Committed[] = [];
    let bytes = 0;
    for (const each of this.#queue) {
      if (bytes > APPLY_BYTES) break;
      committed.push(each.committed);
      bytes += each.entry.data.length;
    }
    const isAwaited = ({ index }: EntryId, at: number) => proposals.awaits(this.#at(index)!.groups, at);
    const steps = machine.applyInSteps?.(committed, isAwaited) ?? {
      next: () => ({ done: true, value: machine.apply(committed) }),
    };
    return { count: committed.length, steps, next: { index: committed[0]!.id.index, at: 0 } };
  }

  #end({ count }: Run<Result>, results: Results<Result>): void {
    this.#run = undefined;
    const entries = this.#queue.splice(0, count);
    this.#options.applied(entries, results);
    if (this.#queue.length === 0) this.#forecast = undefined;
    else this.#preview({ index: this.#queue[0]!.entry.index, at: 0 });
    if (this.#waiting.length === 0) return;
    for (const { index, resolve } of this.#waiting) if (this.#isPast(index)) resolve();
    this.#waiting = this.#waiting.filter(({ index }) => !this.#isPast(index));
  }

  #paused({ next }: Run<Result>, { results, forecast }: ApplyPause<Result>): void {
    const first = this.#queue[0]!.entry.index;
    for (; ; next.index += 1, next.at = 0) {
      const known = results[next.index - first]!;
      for (; next.at < known.length; next.at++)
        this.#options.proposals.answerEarly(this.#at(next.index)!.groups, next.at, known[next.at]!);
      if (next.index - first === results.length - 1) break;
    }
    this.#preview(next);
    // A forecast is valid only while it is ahead of the machine.
    if (this.#forecast !== undefined && !isAfter(this.#forecast.next, next)) this.#forecast = undefined;
    if (this.#forecast === undefined) {
      const predict = forecast();
      this.#forecast = predict && { predict, next: { index: next.index, at: next.at + 1 } };
    }
    this.#predict();
  }

  #preview(from: Position): void {
    const { machine, proposals } = this.#options;
    const last = this.#queue.at(-1)!.entry.index;
    for (let index = Math.max(from.index, this.#previewed + 1); index <= last; index++) {
      const { groups, committed } = this.#at(index)!;
      const requests = requestsIn(committed);
      for (let at = index === from.index ? from.at : 0; at < requests.length; at++) {
        const result = machine.preview?.(requests[at]!, committed.id);
        if (result === undefined) proposals.committed(groups, at);
        else proposals.answerEarly(groups, at, result);
      }
    }
    this.#previewed = last;
  }

  #predict(): void {
    const forecast = this.#forecast;
    for (let left = FORECAST_PER_STEP; left > 0 && forecast?.predict !== undefined; left--) {
      const { next } = forecast;
      const queued = this.#at(next.index);
      if (queued === undefined || queued.committed.kind === "membership") return;
      const request = requestsIn(queued.committed)[next.at];
      if (request === undefined) {
        Object.assign(next, { index: next.index + 1, at: 0 });
        continue;
      }
      const known = forecast.predict(request, queued.committed.id);
      if (known === "unknown") {
        forecast.predict = undefined;
        return;
      }
      if (known !== "skipped" && this.#options.proposals.answerEarly(queued.groups, next.at, known.result))
        this.answeredIndex = queued.entry.index;
      next.at += 1;
    }
  }

  #isPast(index: number): boolean {
    return this.#queue.length === 0 || index < this.#queue[0]!.entry.index;
  }

  #at(index: number): QueuedEntry | undefined {
    return this.#queue[index - this.#queue[0]!.entry.index];
  }
}

function requestsIn(committed: Committed): readonly Uint8Array[] {
  return committed.kind === "requests" ? committed.requests : NO_REQUESTS;
}

function isAfter(a: Position, b: Position): boolean {
  return a.index > b.index || (a.index === b.index && a.at > b.at);
}
