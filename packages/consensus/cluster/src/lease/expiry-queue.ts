/** Returns the earliest item first. An item that is added twice is returned twice. */
import TinyQueue from "tinyqueue";

interface Due<T> {
  readonly item: T;
  readonly atMs: number;
}

export class ExpiryQueue<T> {
  #heap = emptyHeap<T>();

  /** Infinity if the queue is empty. */
  get firstAtMs(): number {
    return this.#heap.peek()?.atMs ?? Infinity;
  }

  clear(): void {
    this.#heap = emptyHeap();
  }

  add(item: T, atMs: number): void {
    this.#heap.push({ item, atMs });
  }

  /** The queue must not be empty. */
  takeFirst(): T {
    return this.#heap.pop()!.item;
  }
}

function emptyHeap<T>(): TinyQueue<Due<T>> {
  return new TinyQueue<Due<T>>([], (a, b) => a.atMs - b.atMs);
}
