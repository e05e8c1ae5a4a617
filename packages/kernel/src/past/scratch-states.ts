/**
 * Shares the replayed states of several stores between calls, and bounds their number. Driver.
 *
 * Invariants
 *  1. At most `PAST_STATE_COUNT_MAX` states exist, including those being replayed or removed. Other calls wait.
 *  2. A replay stops when no call waits for it.
 *  3. Each store keeps at most one unused state, for `PAST_KEPT_MS`. No state outlives its store.
 */
import type { Hlc } from "@lattice/model";
import { raceSignal } from "@lattice/model/internal/waiting";
import type { StateReader } from "@lattice/store";
import { PAST_STATE_COUNT_MAX } from "../base/limits.ts";
import { stateOf } from "../driver/state.ts";
import type { Store } from "../driver/store.ts";
import { Basis, Outdated } from "./basis.ts";
import { SharedScratch } from "./shared-scratch.ts";

interface Wanted {
  readonly store: Store;
  readonly until: Hlc;
  /** As in `Basis`. Calls share a state only if they pass the very same set, or none. */
  readonly without?: ReadonlySet<string>;
  readonly signal: AbortSignal | undefined;
}

export class ScratchStates {
  readonly #all = new Set<SharedScratch>();
  /** Resolves when a state becomes unused or is gone. */
  #change = Promise.withResolvers<void>();

  /** Calls `use` with the state at a timestamp. That state does not change until `use` has ended. */
  async with<T>(wanted: Wanted, use: (read: StateReader) => Promise<T>): Promise<T> {
    for (;;) {
      await stateOf(wanted.store).parts.whenReadable(wanted);
      const scratch = this.#find(wanted) ?? this.#start(wanted);
      if (scratch === undefined) {
        await this.#makeRoom(wanted.signal);
        continue;
      }
      try {
        return await scratch.lend(use, wanted.signal);
      } catch (error) {
        if (!(error instanceof Outdated)) throw error;
      } finally {
        if (scratch.isUnused) this.#keepOnly(scratch);
      }
    }
  }

  #find({ store, until, without }: Wanted): SharedScratch | undefined {
    return [...this.#all].find(
      ({ basis, isRetired }) =>
        basis.store === store && basis.until === until && basis.without === without && !isRetired,
    );
  }

  #start({ store, until, without }: Wanted): SharedScratch | undefined {
    if (this.#all.size >= PAST_STATE_COUNT_MAX) return undefined;
    const scratch = new SharedScratch(new Basis(store, until, without), () => {
      this.#all.delete(scratch);
      this.#announce();
    });
    this.#all.add(scratch);
    return scratch;
  }

  async #makeRoom(signal: AbortSignal | undefined): Promise<void> {
    [...this.#all].find(({ isUnused }) => isUnused)?.retire();
    await raceSignal(this.#change.promise, { signal });
  }

  #keepOnly(kept: SharedScratch): void {
    for (const other of this.#all)
      if (other !== kept && other.basis.store === kept.basis.store && other.isUnused) other.retire();
    this.#announce();
  }

  #announce(): void {
    this.#change.resolve();
    this.#change = Promise.withResolvers();
  }
}
