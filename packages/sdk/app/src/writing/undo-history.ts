/**
 * The two stacks behind `team.undo()` and `team.redo()`. `Writer` records each write of this open team here.
 *
 * The node answers each write with its *inverse*: the changes that take it back. So a step is exact, even for rows and
 * fields that this app has never loaded. An undo writes the inverses of a step, and the inverse of that write becomes
 * the step for redo.
 *
 * Writes are recorded at once, but undos and redos wait for the node and run one after another. So the app can call
 * `undo()` and write again before the undo runs. Each call therefore gets a number, and acts only on the steps of
 * earlier calls.
 *
 * Each undo has a *scope*, which is a set of tables. It skips the steps that have changed none of them.
 */
import { UNDO_PAUSE_MS, UNDO_STEP_COUNT_MAX } from "../limits.ts";
import type { UndoStep } from "./undo-step.ts";

/** The value of `team.history`, for enabling the buttons of undo and redo. */
export interface UndoState {
  /** Whether `team.undo()` has a step to take back. */
  readonly canUndo: boolean;
  /** Whether `team.redo()` has a step to repeat. A new write ends that, unless it is refused. */
  readonly canRedo: boolean;
  /** The step that `undo` would take back. */
  readonly nextUndo?: UndoStep;
  /** The step that `redo` would repeat. */
  readonly nextRedo?: UndoStep;
  /** Set if the last undo or redo has changed nothing, because of a conflict or of newer work. A new step ends it. */
  readonly hadNoEffect?: true;
}

export type Direction = "undo" | "redo";

/** The stored names of some tables. */
export type Scope = ReadonlySet<string>;

/** Changes of rows, or edits of a rich text. Only the `Subject` of their step looks into them. */
type Changes = readonly unknown[];

/** What a step has changed, and how that is taken back. The step for its redo has the same subject. */
export interface Subject<Change = unknown> {
  /** The stored names of the tables. */
  readonly tables: readonly string[];
  readonly description: UndoStep;
  /** Writes changes, and resolves with their inverse. */
  write(changes: readonly Change[]): Promise<Reverted<Change>>;
}

export interface Reverted<Change> {
  readonly undo: readonly Change[];
  /** Whether `undo` may be empty although nothing has stood in the way. */
  readonly isComplete: boolean;
}

/** What one undo takes back: a write, a transaction, or all writes of typing without a pause. */
interface Step {
  readonly subject: Subject;
  /** One for each write, the latest first. They never reject: the inverse of a failed write is empty. */
  inverses: Promise<Changes>[];
  /** Names the row and the fields, if the writes are typing. */
  readonly typingTarget: string | undefined;
  /**
   * The time of the step's latest write, which `record` sets. It matters only for typing, so a step that an undo or
   * redo has made keeps 0.
   */
  lastMs: number;
  /** The number of the write, undo or redo that has put the step on its stack. See `#callCount`. */
  readonly call: number;
}

export interface UndoOptions {
  /** Is called when a state may have changed. */
  readonly onChange: () => void;
}

export class UndoHistory {
  readonly #options: UndoOptions;
  /** The steps to undo, the latest last. */
  readonly #done: Step[] = [];
  /** The steps to redo, the next one last. */
  readonly #undone: Step[] = [];
  /** The end of the queue of undos and redos. It never rejects. */
  #queue: Promise<unknown> = Promise.resolve();
  /** Counts new steps, undos and redos, and so gives each its number. */
  #callCount = 0;
  /** The `call` of the latest step of which the node has accepted a write. */
  #lastWriteCall = 0;
  /** The inverses of the writes that the node has not answered. Each write ends redo, unless it is refused. */
  readonly #pending = new Set<Promise<Changes>>();
  /** The step of the last undo or redo, if that has changed nothing. */
  #withoutEffect: Step | undefined;

  constructor(options: UndoOptions) {
    this.#options = options;
  }

  stateOf(scope: Scope): UndoState {
    const toUndo = this.#done.findLast((step) => isIn(step, scope));
    const toRedo = this.#pending.size === 0 ? this.#undone.findLast((step) => isIn(step, scope)) : undefined;
    return {
      canUndo: toUndo !== undefined,
      canRedo: toRedo !== undefined,
      ...(toUndo && { nextUndo: toUndo.subject.description }),
      ...(toRedo && { nextRedo: toRedo.subject.description }),
      ...(this.#withoutEffect && isIn(this.#withoutEffect, scope) && { hadNoEffect: true }),
    };
  }

  /** Resolves when all undos and redos so far are on disk or have failed. */
  get idle(): Promise<unknown> {
    return this.#queue;
  }

  /**
   * Adds a write, given the promise of its inverse. If it fails or changes nothing, it leaves no step. This does not
   * call `onChange`, and the writer does so later: the write is not sent yet, so a write by a listener would overtake
   * it. Returns whether the write has begun a new step.
   */
  record<Change>(
    reply: Promise<readonly Change[]>,
    subject: Subject<Change>,
    typingTarget?: string,
  ): boolean {
    const nowMs = Date.now();
    const continued = this.#stepToContinue(typingTarget, nowMs);
    const step = continued ?? this.#addStep(subject, typingTarget);

    // This runs only when the node has answered, so `inverse` is defined by then.
    const settle = (changes: Changes): Changes => {
      this.#pending.delete(inverse);
      if (changes.length === 0) this.#removeWrite(step, inverse);
      return changes;
    };
    const inverse: Promise<Changes> = reply.then(
      (changes) => {
        this.#endRedoBefore(step);
        return settle(changes);
      },
      // The caller of the write gets its error.
      () => settle([]),
    );
    this.#pending.add(inverse);
    step.inverses.unshift(inverse);
    step.lastMs = nowMs;
    return continued === undefined;
  }

  /** Undoes or redoes one step, after all earlier undos and redos. Resolves to whether there was a step. */
  move(direction: Direction, scope: Scope): Promise<boolean> {
    this.#callCount += 1;
    const call = this.#callCount;
    // Only the answers to the earlier writes show whether there is still something to redo. An undo waits only for the
    // writes of its own step.
    const earlierWrites = direction === "redo" ? [...this.#pending] : [];
    const moved = this.#queue.then(async () => {
      if (earlierWrites.length > 0) await Promise.all(earlierWrites);
      return await this.#moveNow(direction, call, scope);
    });
    // The caller gets the error. The next undo or redo must still run.
    this.#queue = moved.catch(() => undefined);
    return moved;
  }

  /**
   * Returns the latest step if a write continues its typing: into the same fields, soon enough, and with no call in
   * between.
   */
  #stepToContinue(typingTarget: string | undefined, nowMs: number): Step | undefined {
    const last = this.#done.at(-1);
    if (typingTarget === undefined || last?.typingTarget !== typingTarget) return undefined;
    return nowMs - last.lastMs < UNDO_PAUSE_MS && last.call === this.#callCount ? last : undefined;
  }

  #addStep(subject: Subject, typingTarget: string | undefined): Step {
    this.#callCount += 1;
    this.#withoutEffect = undefined;
    const step: Step = { subject, inverses: [], typingTarget, lastMs: 0, call: this.#callCount };
    this.#done.push(step);
    if (this.#done.length > UNDO_STEP_COUNT_MAX) this.#done.shift();
    return step;
  }

  /** The node has accepted a write of `step`, so what was undone before that step can no longer be redone. */
  #endRedoBefore(step: Step): void {
    this.#lastWriteCall = Math.max(this.#lastWriteCall, step.call);
    const earlierCount = this.#undone.findLastIndex(({ call }) => call < step.call) + 1;
    this.#undone.splice(0, earlierCount);
  }

  /** Forgets a write that had no effect, and also its step if that has no other write. */
  #removeWrite(step: Step, inverse: Promise<Changes>): void {
    step.inverses = step.inverses.filter((each) => each !== inverse);
    // An undo may have taken the step off the stack already, or the limit on steps may have dropped it.
    if (step.inverses.length === 0 && this.#done.includes(step))
      this.#done.splice(this.#done.indexOf(step), 1);
    this.#options.onChange();
  }

  async #moveNow(direction: Direction, call: number, scope: Scope): Promise<boolean> {
    const isUndo = direction === "undo";
    const from = isUndo ? this.#done : this.#undone;
    const to = isUndo ? this.#undone : this.#done;

    // The steps of later calls may lie on top, and must stay.
    const at = from.findLastIndex((step) => step.call < call && isIn(step, scope));
    if (at < 0) return false;
    const step = from.splice(at, 1)[0]!;

    const changes = (await Promise.all(step.inverses)).flat();
    // The step's writes have turned out to have no effect, so the step before it is the one to move.
    if (changes.length === 0) return await this.#moveNow(direction, call, scope);

    try {
      const { subject } = step;
      const { undo: inverse, isComplete } = await subject.write(changes);
      this.#withoutEffect = inverse.length > 0 || isComplete ? undefined : step;
      // A write that was made after this call ends redo, even if the node has accepted it before this undo.
      const hasLaterWriteEndedRedo = isUndo && this.#lastWriteCall > call;
      if (inverse.length > 0 && !hasLaterWriteEndedRedo)
        insertStep(to, {
          subject,
          inverses: [Promise.resolve(inverse)],
          typingTarget: undefined,
          lastMs: 0,
          call,
        });
      return true;
    } catch (error) {
      // The step goes back only after a temporary error. A step that can never be written, for example because it is
      // too large, would block all earlier steps.
      if ((error as { retry?: boolean }).retry === true) insertStep(from, step);
      throw error;
    } finally {
      this.#options.onChange();
    }
  }
}

function isIn({ subject }: Step, scope: Scope): boolean {
  return subject.tables.some((table) => scope.has(table));
}

/** Keeps a stack in the order of the calls, because the app can write while an undo or a redo waits for the node. */
function insertStep(stack: Step[], step: Step): void {
  stack.splice(stack.findLastIndex(({ call }) => call < step.call) + 1, 0, step);
}
