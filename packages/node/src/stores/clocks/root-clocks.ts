/**
 * The clocks of a node's stores. A root store and all stores below it share one, so that writes to a child
 * are dated after everything seen in the root.
 */
import { bytesKey, HybridClock, type Clock } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { ClockCheck } from "./clock-check.ts";
import type { StoreRow } from "../inventory.ts";
import type { StoreCatalog } from "../store-catalog.ts";

export interface RootClock {
  readonly hlc: HybridClock;
  readonly check: ClockCheck;
}

export class RootClocks {
  readonly #catalog: StoreCatalog;
  readonly #clock: Clock;
  readonly #clocks = new Map<string, RootClock>();

  constructor(options: { catalog: StoreCatalog; clock: Clock }) {
    this.#catalog = options.catalog;
    this.#clock = options.clock;
  }

  /** Creates the clock on the first call. */
  of(row: Pick<StoreRow, "genesisHash" | "parentHash">): RootClock {
    let top = row.genesisHash;
    let { parentHash } = row;
    while (parentHash !== undefined) {
      top = parentHash;
      parentHash = this.#catalog.byGenesis(parentHash)?.row.parentHash;
    }
    const known = this.#clocks.get(bytesKey(top));
    const own = known ?? { hlc: new HybridClock(this.#clock), check: new ClockCheck(this.#clock) };
    this.#clocks.set(bytesKey(top), own);
    return own;
  }

  /** Undefined if the node no longer lists the store. */
  checkOf(store: Store): ClockCheck | undefined {
    const entry = this.#catalog.entryOf(store);
    return entry && this.of(entry.row).check;
  }
}
