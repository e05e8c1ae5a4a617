/**
 * A map that can be iterated in the order of its keys. Keys are byte strings in text form (`bytesKey`), which
 * sorts like the bytes.
 *
 * Lookups and changes use a hash map, so their cost does not depend on the size. The sorted keys are updated
 * only when a range needs them: a few changes are inserted one by one, many are merged at once. Writes alone
 * never cause sorting.
 *
 * Invariants:
 * 1. The keys of the map are those in `#sorted` but not in `#removed`, plus those in `#added`. No key is in
 *    both groups.
 */
import { assert } from "@lattice/model";
import type { KeyBounds } from "./key-bounds.ts";
import { SortedKeys } from "./sorted-keys.ts";

export class SortedMap<V> {
  readonly #values = new Map<string, V>();
  readonly #sorted = new SortedKeys();
  readonly #added = new Set<string>();
  readonly #removed = new Set<string>();
  #changes = 0;

  get size(): number {
    return this.#values.size;
  }

  get changeCount(): number {
    return this.#changes;
  }

  get(key: string): V | undefined {
    return this.#values.get(key);
  }

  has(key: string): boolean {
    return this.#values.has(key);
  }

  set(key: string, value: V): void {
    this.#changes += 1;
    const before = this.#values.size;
    this.#values.set(key, value);
    if (this.#values.size > before) this.#added.add(key);
  }

  delete(key: string): boolean {
    if (!this.#values.delete(key)) return false;
    this.#changes += 1;
    if (!this.#added.delete(key)) this.#removed.add(key);
    return true;
  }

  /** Undoes a change. `undefined` means that the key did not exist. */
  restore(key: string, before: V | undefined): void {
    if (before === undefined) this.delete(key);
    else this.set(key, before);
  }

  /** In no particular order. */
  values(): IterableIterator<V> {
    return this.#values.values();
  }

  /** Iterates over all entries in no particular order. */
  unordered(): IterableIterator<[key: string, value: V]> {
    return this.#values.entries();
  }

  /** Iterates over all entries in order. */
  *entries(): Generator<[key: string, value: V]> {
    yield* this.range({
      lower: undefined,
      lowerIncluded: true,
      upper: undefined,
      upperIncluded: true,
      reverse: false,
    });
  }

  /** Throws if it is continued after a change to the map. */
  *range(bounds: KeyBounds): Generator<[key: string, value: V]> {
    this.#settle();
    const changes = this.#changes;
    for (const run of this.#sorted.runs(bounds)) {
      for (const key of run) {
        yield [key, this.#values.get(key)!];
        assert(changes === this.#changes, "a range is not continued after a write to its table");
      }
    }
  }

  #settle(): void {
    if (this.#added.size + this.#removed.size === 0) return;
    this.#sorted.change(this.#added, this.#removed);
    this.#added.clear();
    this.#removed.clear();
  }
}
