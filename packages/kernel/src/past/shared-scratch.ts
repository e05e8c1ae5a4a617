/**
 * One scratch state and the calls that use it. Driver.
 *
 *   replaying ──► ready ──► retired ──► gone
 *
 * A retired state accepts no new call, and is removed when its last call ends. Closing the store removes it at once.
 */
import { LatticeError } from "@lattice/model";
import { raceSignal } from "@lattice/model/internal/waiting";
import type { StateReader } from "@lattice/store";
import { PAST_KEPT_MS } from "../base/limits.ts";
import { stateOf } from "../driver/state.ts";
import { Outdated, type Basis } from "./basis.ts";
import { replay, type Scratch } from "./replay.ts";

export class SharedScratch {
  readonly basis: Basis;
  readonly #scratch: Promise<Scratch>;
  readonly #stop = new AbortController();
  readonly #onGone: () => void;
  readonly #forgetStore: () => void;
  #phase: "replaying" | "ready" | "retired" = "replaying";
  #userCount = 0;
  #cancelExpiry: (() => void) | undefined;
  #removal: Promise<void> | undefined;

  /** Starts the replay. `lend` must be called next. */
  constructor(basis: Basis, onGone: () => void) {
    this.basis = basis;
    this.#onGone = onGone;
    this.#scratch = replay(basis, basis.store.pacer(this.#stop.signal));
    this.#scratch.then(
      () => (this.#phase = this.isRetired ? "retired" : "ready"),
      // The calls that wait get the error.
      () => this.retire(),
    );
    this.#forgetStore = basis.store.beforeClose(() => this.#remove());
  }

  get isRetired(): boolean {
    return this.#phase === "retired";
  }

  /** Whether it is only kept for a later call. */
  get isUnused(): boolean {
    return this.#phase === "ready" && this.#userCount === 0;
  }

  /** Throws `Outdated`, without calling `body`, if the state lacks something that the store had before this call. */
  async lend<T>(body: (read: StateReader) => Promise<T>, signal: AbortSignal | undefined): Promise<T> {
    this.#cancelExpiry?.();
    this.#userCount += 1;
    try {
      await this.basis.confirm(this.basis.store.pacer(signal));
      const { read } = await raceSignal(this.#scratch, { signal });
      this.#stop.signal.throwIfAborted();
      return await body(read);
    } catch (error) {
      if (error instanceof Outdated || LatticeError.from(error).code === "corrupt") this.retire();
      throw error;
    } finally {
      this.#userCount -= 1;
      if (this.isUnused) this.#expireLater();
      else if (this.#userCount === 0) this.retire();
    }
  }

  retire(): void {
    this.#phase = "retired";
    if (this.#userCount === 0) void this.#remove();
  }

  #expireLater(): void {
    this.#cancelExpiry = stateOf(this.basis.store).parts.clock.after(PAST_KEPT_MS, () => this.retire());
  }

  #remove(): Promise<void> {
    this.#phase = "retired";
    this.#cancelExpiry?.();
    this.#stop.abort(new LatticeError("closed", "the store is closed"));
    this.#removal ??= this.#scratch
      .then((scratch) => scratch.discard())
      // A replay that fails removes its own file. Any file that stays is removed when the store opens again.
      .catch(() => undefined)
      .finally(() => {
        this.#forgetStore();
        this.#onGone();
      });
    return this.#removal;
  }
}
