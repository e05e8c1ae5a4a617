import { bytesKey, compareBytes, equalBytes, type IntentionId } from "@lattice/model";
import type { Coverage } from "../log/coverage.ts";
import type { Witnessed } from "../log/records.ts";

/** The intentions of a log that no other one cites, in memory. Core. */
export class Heads {
  /** Kept apart, because it is usually the only one, and the next intention continues it. */
  #latest: IntentionId | undefined;
  readonly #others: Map<string, IntentionId>;

  constructor(ids: readonly IntentionId[]) {
    this.#others = new Map(ids.map((id) => [bytesKey(id), id]));
  }

  sorted(): IntentionId[] {
    const latest = this.#latest === undefined ? [] : [this.#latest];
    return this.#others.size === 0 ? latest : [...this.#others.values(), ...latest].sort(compareBytes);
  }

  advance(appended: readonly Witnessed[], coverage?: Coverage): void {
    for (const { intention } of appended) {
      const { storePrev, condition } = coverage?.linksOf(intention) ?? intention;
      this.#remove(storePrev);
      for (const parent of condition) this.#remove(parent);
      if (this.#latest !== undefined) this.#others.set(bytesKey(this.#latest), this.#latest);
      this.#latest = intention.id;
    }
  }

  #remove(id: IntentionId): void {
    if (this.#latest !== undefined && equalBytes(this.#latest, id)) this.#latest = undefined;
    else this.#others.delete(bytesKey(id));
  }
}
