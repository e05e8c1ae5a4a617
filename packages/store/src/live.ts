/**
 * Values that stay current, for user interfaces. `subscribe` and `getSnapshot` are all that React, Svelte or Vue need.
 */
import type { LatticeError } from "@lattice/model/errors";

export interface Snapshot<Value> {
  /** Empty until `isReady`. Parts that have not changed are the same objects as before. */
  readonly value: Value;
  /** Whether the first state is complete. It then stays true while anybody subscribes. */
  readonly isReady: boolean;
  /** Set while the value cannot be kept current, for example because the store is closed. */
  readonly error: LatticeError | undefined;
}

/** A value that changes over time, such as the result of a query. The functions need no `this`. */
export interface Live<Value, Shot extends Snapshot<Value> = Snapshot<Value>> {
  /** Returns the same object until something changes. */
  readonly getSnapshot: () => Shot;
  /** Keeps the value current, and calls the listener after each change, until the returned function is called. */
  readonly subscribe: (listener: (snapshot: Shot) => void) => () => void;
  /** Resolves to the value as soon as it is ready, and rejects after an error. While it waits, each call returns the same promise. */
  readonly ready: () => Promise<Value>;
}

export interface LiveSource<Shot> {
  /** Must return the same object until something changes. */
  read(): Shot;
  /** Keeps the source current until the returned function is called. `onChange` may be called without a change. */
  watch(onChange: () => void): () => void;
}

export function liveOf<Shot extends Snapshot<unknown>>(source: LiveSource<Shot>): Live<Shot["value"], Shot> {
  let waiting: Promise<Shot["value"]> | undefined;
  const subscribe = (listener: (snapshot: Shot) => void): (() => void) => {
    let last: Shot | undefined;
    const stop = source.watch(() => {
      if (last !== undefined && source.read() !== last) listener((last = source.read()));
    });
    last = source.read();
    return stop;
  };
  const wait = async (): Promise<Shot["value"]> => {
    let wake = (): void => undefined;
    const stop = source.watch(() => wake());
    try {
      for (;;) {
        const { value, isReady, error } = source.read();
        if (error !== undefined) throw error;
        if (isReady) return value;
        await new Promise<void>((resolve) => (wake = resolve));
      }
    } finally {
      stop();
    }
  };
  return {
    getSnapshot: () => source.read(),
    subscribe,
    ready: () => (waiting ??= wait().finally(() => (waiting = undefined))),
  };
}

/** The callbacks of a source. */
export class Listeners {
  readonly #callbacks = new Set<{ readonly call: () => void }>();

  add(call: () => void): () => void {
    const entry = { call };
    this.#callbacks.add(entry);
    return () => void this.#callbacks.delete(entry);
  }

  /** A callback that throws stops neither the others nor the caller. Its error becomes an uncaught one. */
  notify(): void {
    for (const { call } of this.#callbacks) {
      try {
        call();
      } catch (error) {
        queueMicrotask(() => {
          throw error;
        });
      }
    }
  }
}
