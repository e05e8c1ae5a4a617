/**
 * Undo and redo of own writes. The node answers each write with the changes that take it back, so a step is exact, even for
 * rows and fields that this app has never loaded.
 */
import type { rowsV1 } from "@lattice/rows/client";
import { UNDO_PAUSE_MS, UNDO_STEP_COUNT_MAX } from "../limits.ts";

export interface UndoState {
  readonly canUndo: boolean;
  readonly canRedo: boolean;
}

type Changes = readonly rowsV1.Change[];

interface Step {
  /** One for each write, the latest first. */
  inverses: Promise<Changes>[];
  /** Names the fields, if the writes are typing. */
  readonly typing: string | undefined;
  lastMs: number;
  /** The number of the call that has made the step. */
  readonly call: number;
}

export interface UndoOptions {
  /** Writes changes, and resolves to those that take them back. */
  readonly write: (changes: Changes) => Promise<Changes>;
  readonly onChange: () => void;
}

export class UndoHistory {
  readonly #options: UndoOptions;
  readonly #done: Step[] = [];
  readonly #undone: Step[] = [];
  #turn: Promise<unknown> = Promise.resolve();
  /** Counts writes, undos and redos. An undo runs a little later, and must not take back a write that was made after its call. */
  #callCount = 0;
  #lastWriteCall = 0;
  /** Writes that the node has not answered. Each ends redo, unless it is refused. */
  readonly #pending = new Set<Promise<Changes>>();

  constructor(options: UndoOptions) {
    this.#options = options;
  }

  get state(): UndoState {
    return { canUndo: this.#done.length > 0, canRedo: this.#undone.length > 0 && this.#pending.size === 0 };
  }

  /** Resolves when all undos and redos so far are on disk or have failed. */
  get idle(): Promise<unknown> {
    return this.#turn;
  }

  /** A write that fails or changes nothing leaves no step. Does not call `onChange`, because the write is not sent yet. */
  record(inverse: Promise<Changes>, typing: string | undefined): void {
    const last = this.#done.at(-1);
    const nowMs = Date.now();
    const continues = typing !== undefined && last?.typing === typing && nowMs - last.lastMs < UNDO_PAUSE_MS;
    const step =
      continues && last.call === this.#callCount
        ? last
        : { inverses: [], typing, lastMs: 0, call: ++this.#callCount };
    if (step !== last && this.#done.push(step) > UNDO_STEP_COUNT_MAX) this.#done.shift();
    const settle = (changes: Changes): Changes => {
      this.#pending.delete(settled);
      if (changes.length === 0) this.#drop(step, settled);
      return changes;
    };
    const settled: Promise<Changes> = inverse.then(
      (changes) => {
        this.#lastWriteCall = Math.max(this.#lastWriteCall, step.call);
        this.#undone.splice(0, this.#undone.findLastIndex(({ call }) => call < step.call) + 1);
        return settle(changes);
      },
      // The caller of the write gets its error.
      () => settle([]),
    );
    this.#pending.add(settled);
    step.inverses.unshift(settled);
    step.lastMs = nowMs;
  }

  /** Resolves to whether there was a step. */
  undo(): Promise<boolean> {
    return this.#inTurn(this.#done, this.#undone);
  }

  redo(): Promise<boolean> {
    return this.#inTurn(this.#undone, this.#done);
  }

  #inTurn(from: Step[], to: Step[]): Promise<boolean> {
    const call = ++this.#callCount;
    const moved = this.#turn.then(() => this.#move(from, to, call));
    // The caller gets the error. The next step must run all the same.
    this.#turn = moved.catch(() => undefined);
    return moved;
  }

  async #move(from: Step[], to: Step[], call: number): Promise<boolean> {
    if (from === this.#undone && this.#pending.size > 0) await Promise.all(this.#pending);
    const at = from.findLastIndex((step) => step.call < call);
    if (at < 0) return false;
    const step = from.splice(at, 1)[0]!;
    try {
      const changes = (await Promise.all(step.inverses)).flat();
      if (changes.length === 0) return await this.#move(from, to, call);
      const inverse = await this.#options.write(changes);
      const isOutdated = to === this.#undone && this.#lastWriteCall > call;
      if (inverse.length > 0 && !isOutdated)
        to.push({ inverses: [Promise.resolve(inverse)], typing: undefined, lastMs: 0, call });
      return true;
    } catch (error) {
      // A step that can never be written, such as one that is too large, would hide all earlier ones.
      if ((error as { retry?: boolean }).retry === true) from.splice(at, 0, step);
      throw error;
    } finally {
      this.#options.onChange();
    }
  }

  #drop(step: Step, inverse: Promise<Changes>): void {
    step.inverses = step.inverses.filter((each) => each !== inverse);
    if (step.inverses.length === 0 && this.#done.includes(step))
      this.#done.splice(this.#done.indexOf(step), 1);
    this.#options.onChange();
  }
}
