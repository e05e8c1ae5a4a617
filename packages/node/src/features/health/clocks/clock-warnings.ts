/** Explains what a wrong clock does to the writes of a store: this machine's clock, or that of an earlier writer. */
import { advice, coded, durationText, FUTURE_MS_MAX, reason, type Reason } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import type { NodeFeature } from "../../../feature.ts";
import { WAIT_MS_MAX } from "../../../limits.ts";
import type { Membership } from "../../../stores/membership.ts";
import type { StoreCatalog } from "../../../stores/store-catalog.ts";
import { clockText, type ClockDifference } from "../../../stores/clocks/clock-check.ts";
import type { ClockRepair } from "./clock-repair.ts";
import type { RootClocks } from "../../../stores/clocks/root-clocks.ts";

interface ClockWarningsOptions {
  readonly catalog: StoreCatalog;
  readonly clocks: RootClocks;
  readonly membership: Membership;
  readonly clockRepair: ClockRepair;
}

export class ClockWarnings implements NodeFeature {
  readonly #options: ClockWarningsOptions;

  constructor(options: ClockWarningsOptions) {
    this.#options = options;
  }

  /** A wrong clock concerns all stores, so `ofNode` reports it once. */
  findings(store: Store): Reason[] {
    return this.#waitOf(store);
  }

  warnings(store: Store): Reason[] {
    const difference = this.#differenceOf(store);
    return difference === undefined ? this.#waitOf(store) : [this.#text(store, difference)];
  }

  ofNode(): Reason[] {
    const clock = this.#clock();
    return clock === undefined ? [] : [this.#text(clock.store, clock.difference)];
  }

  /** How far this machine's clock is ahead of the others; negative if it is behind, 0 if they agree. */
  aheadMs(): number {
    return this.#clock()?.difference.aheadMs ?? 0;
  }

  /** Uses the store in which most members disagree with this machine's clock. */
  #clock(): { store: Store; difference: ClockDifference } | undefined {
    return this.#options.catalog
      .open()
      .flatMap((store) => {
        const difference = this.#differenceOf(store);
        return difference === undefined ? [] : { store, difference };
      })
      .toSorted((a, b) => b.difference.peers.length - a.difference.peers.length)[0];
  }

  #differenceOf(store: Store): ClockDifference | undefined {
    return this.#options.clocks.checkOf(store)?.difference();
  }

  /** Warns if others have a write that is dated ahead, because all later writes must come after it. */
  #waitOf(store: Store): Reason[] {
    const waitMs = store.history.unsent.waitMs();
    if (waitMs <= 0) return [];
    // This machine's clock may be the reason, which has its own warning. Or the writes are about to be redated.
    const isClockRight = this.#options.clocks.checkOf(store)?.isRight === true;
    if (!isClockRight || this.#options.clockRepair.isRepairable(store)) return [];
    const ahead = durationText(waitMs + FUTURE_MS_MAX);
    const remedy =
      waitMs > WAIT_MS_MAX
        ? reason`; ${advice("copy-with-right-time", "copying it makes")} a new store with the right time`
        : "";
    const wait = `others see what is written here in ${durationText(waitMs)}`;
    return [
      coded(
        "writes-delayed",
        { waitMs },
        reason`${wait}, since an earlier write is dated ${ahead} ahead${remedy}`,
      ),
    ];
  }

  #text(store: Store, difference: ClockDifference): Reason {
    const text = clockText(difference, (peer) => this.#options.membership.labelOf(store, peer));
    return coded("clock-wrong", { aheadMs: difference.aheadMs }, text);
  }
}
