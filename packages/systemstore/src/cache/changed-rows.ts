/**
 * Notes which rows of a table are written, so that a cache needs to read only those again. Core.
 *
 * Invariant: a list is complete. Any change that does not come through `track`, such as a rollback, shows in the
 * table's version, and then there is no list.
 */
import { bytesKey } from "@lattice/model";
import type { StateTable } from "@lattice/store";

export class ChangedRows {
  readonly #version: () => unknown;
  #keys: Set<string> | undefined;
  /** The version up to which `#keys` is complete. */
  #knownVersion: unknown;

  constructor(version: () => unknown) {
    this.#version = version;
  }

  /** The result reads and writes like `table`. */
  track(table: StateTable): StateTable {
    return {
      get: (key) => table.get(key),
      has: (key) => table.has(key),
      range: (range) => table.range(range),
      count: () => table.count(),
      put: (key, value) => this.#note(key, () => table.put(key, value)),
      delete: (key) => this.#note(key, () => table.delete(key)),
    };
  }

  /** The `bytesKey` of each row that was written since the last call. Undefined if any row may have changed. */
  take(): ReadonlySet<string> | undefined {
    const version = this.#version();
    const keys = version !== undefined && version === this.#knownVersion ? this.#keys : undefined;
    this.#keys = new Set();
    this.#knownVersion = version;
    return keys;
  }

  #note<T>(key: Uint8Array, write: () => T): T {
    if (this.#version() !== this.#knownVersion) this.#keys = undefined;
    this.#keys?.add(bytesKey(key));
    const result = write();
    this.#knownVersion = this.#version();
    return result;
  }
}
