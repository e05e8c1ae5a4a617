/**
 * A map for values that come and go quickly, such as requests in progress. It iterates in the order of insertion.
 *
 * Under such churn, V8's `Map` keeps moving to new tables. Each old table links to the next and keeps its values. Once one
 * of them counts as long-lived, all later values survive until a full collection. Here, an old table holds only empty cells.
 */
export class TransientMap<K, V extends object> {
  readonly #cells = new Map<K, { value: V | undefined }>();

  get size(): number {
    return this.#cells.size;
  }

  get(key: K): V | undefined {
    return this.#cells.get(key)?.value;
  }

  set(key: K, value: V): void {
    const cell = this.#cells.get(key);
    if (cell === undefined) this.#cells.set(key, { value });
    else cell.value = value;
  }

  /** Removes the value and returns it. */
  take(key: K): V | undefined {
    const cell = this.#cells.get(key);
    if (cell === undefined) return undefined;
    const { value } = cell;
    cell.value = undefined;
    this.#cells.delete(key);
    return value;
  }

  /** Removes all values and returns them. */
  takeAll(): V[] {
    return [...this.#cells.keys()].map((key) => this.take(key)!);
  }

  *values(): Generator<V> {
    for (const { value } of this.#cells.values()) yield value!;
  }

  *[Symbol.iterator](): Generator<readonly [K, V]> {
    for (const [key, { value }] of this.#cells) yield [key, value!];
  }
}
