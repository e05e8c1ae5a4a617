/**
 * Sends items to many listeners, each with a bounded queue. If a listener lags, its queue is replaced by one
 * item that marks the gap.
 */
export interface BroadcastOptions<T> {
  /** The most items that one listener's queue can hold. */
  readonly pendingMax: number;
  /** Returns the item that replaces all dropped ones, including `latest`. */
  readonly gap: (latest: T) => T;
}

export class Broadcast<T> {
  readonly #options: BroadcastOptions<T>;
  readonly #listeners = new Set<Listener<T>>();

  constructor(options: BroadcastOptions<T>) {
    this.#options = options;
  }

  get hasListeners(): boolean {
    return this.#listeners.size > 0;
  }

  publish(item: T): void {
    for (const listener of this.#listeners) listener.push(item);
  }

  /** Yields what is published from now on, until the signal aborts. */
  subscribe(signal: AbortSignal): AsyncIterable<T> {
    const listener = new Listener(this.#options, () => this.#listeners.delete(listener));
    if (signal.aborted) listener.end();
    else {
      this.#listeners.add(listener);
      signal.addEventListener("abort", () => listener.end(), { once: true });
    }
    return listener;
  }

  /** Ends all listeners. */
  close(): void {
    for (const listener of [...this.#listeners]) listener.end();
  }
}

class Listener<T> implements AsyncIterableIterator<T> {
  readonly #options: BroadcastOptions<T>;
  readonly #onEnd: () => void;
  #queue: T[] = [];
  #wake: (() => void) | undefined;
  #hasEnded = false;

  constructor(options: BroadcastOptions<T>, onEnd: () => void) {
    this.#options = options;
    this.#onEnd = onEnd;
  }

  push(item: T): void {
    if (this.#queue.length >= this.#options.pendingMax) this.#queue = [this.#options.gap(item)];
    else this.#queue.push(item);
    this.#wake?.();
  }

  end(): void {
    this.#hasEnded = true;
    this.#onEnd();
    this.#wake?.();
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async next(): Promise<IteratorResult<T>> {
    while (this.#queue.length === 0 && !this.#hasEnded) {
      await new Promise<void>((resolve) => (this.#wake = resolve));
    }
    if (this.#hasEnded) return { done: true, value: undefined };
    return { done: false, value: this.#queue.shift()! };
  }

  return(): Promise<IteratorResult<T>> {
    this.end();
    return Promise.resolve({ done: true, value: undefined });
  }
}
