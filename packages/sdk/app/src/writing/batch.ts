/**
 * The changes of rows that `Writer` sends to the node as one write: a single call such as `insert`, a transaction, or
 * the latest value of a field that somebody is typing into.
 *
 * Several calls of the app can share a batch. Each gets a promise that settles with the node's one reply.
 */
import type { rowsV1 } from "@lattice/rows/client";

export class Batch {
  readonly changes: rowsV1.Change[] = [];
  /**
   * Live queries show the changes before the node has them. Each of these functions takes one change out of them again.
   */
  readonly hiders: (() => void)[] = [];
  /** Resolves, when the write is on disk, with the changes that would undo it. */
  readonly reply = Promise.withResolvers<rowsV1.Change[]>();
  /**
   * Set only for typing: the JSON of the values that the typed fields had before this batch. If the page closes before
   * the write, its next start writes each field only if it still has that value.
   */
  replacedFields: string | undefined;
  /** The app's name for a transaction, which its step of undo gets. */
  name: string | undefined;
  /** Stands in for an empty inverse, if the batch must be a step of undo even then. */
  fallbackInverse: rowsV1.Change[] = [];
  /** Each promise that the app has got rejects by itself, so `markHandled` must know them all. */
  readonly #promisesOfApp: Promise<unknown>[] = [];
  #written: Promise<void> | undefined;

  /** One promise for all keystrokes of the batch, so that a failure is one rejection and not one for each key. */
  get written(): Promise<void> {
    this.#written ??= this.promise(undefined);
    return this.#written;
  }

  /** Returns a new promise for the app, which resolves with `result` when the write is on disk. */
  promise<Result>(result: Result): Promise<Result> {
    const promise = this.reply.promise.then(() => result);
    this.#promisesOfApp.push(promise);
    return promise;
  }

  /** Stops showing the changes, because the node has reported or refused them, or newer typing replaces them. */
  hide(): void {
    for (const hide of this.hiders.splice(0)) hide();
  }

  /** Keeps the promises so far from becoming unhandled rejections. A caller who awaits one still gets the error. */
  markHandled(): void {
    // The error reaches the app through a listener of `team.onError`, or through the promise of the transaction.
    for (const promise of [this.reply.promise, ...this.#promisesOfApp]) promise.catch(() => undefined);
  }
}
