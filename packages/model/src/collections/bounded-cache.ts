/** Results of a pure function. A full cache starts again empty, which is cheaper than tracking each use. */
export class BoundedCache<V> {
  readonly #countMax: number;
  readonly #values = new Map<string, V>();

  constructor(countMax: number) {
    this.#countMax = countMax;
  }

  getOrCompute(key: string, compute: () => V): V {
    const known = this.#values.get(key);
    if (known !== undefined || this.#values.has(key)) return known as V;
    const value = compute();
    this.set(key, value);
    return value;
  }

  set(key: string, value: V): void {
    if (this.#values.size >= this.#countMax) this.#values.clear();
    this.#values.set(key, value);
  }
}
