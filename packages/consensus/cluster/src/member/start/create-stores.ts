import { LatticeError } from "@lattice/model";
import { pause } from "@lattice/model/internal/waiting";
import { type MonotonicClock } from "@lattice/raft-node";
import type { StoreHost } from "../../store/store-host.ts";
import type { Log } from "../options.ts";

const RETRY_MS = 500;

export interface CreateStoresOptions {
  /** Store types by store name. */
  readonly wanted: Readonly<Record<string, string>>;
  readonly stores: Pick<StoreHost, "rows" | "create">;
  readonly clock: MonotonicClock;
  readonly log: Log;
  /** Aborted when the member stops. */
  readonly signal: AbortSignal;
}

/**
 * Creates the wanted stores that do not exist yet. Retries while the cluster cannot create them. Logs each
 * error once.
 */
export async function createStores({
  wanted,
  stores,
  clock,
  log,
  signal,
}: CreateStoresOptions): Promise<void> {
  for (const [name, type] of Object.entries(wanted)) {
    let logged = "";
    while (!signal.aborted && !stores.rows().some((row) => row.name === name)) {
      try {
        await stores.create(name, type);
      } catch (error) {
        if (error instanceof LatticeError) {
          if (error.message !== logged) log("error", error.message);
          logged = error.message;
          // This error passes when all members have loaded the same module. Others are final.
          if (error.code !== "failed-precondition") break;
        }
      }
      await pause(clock, RETRY_MS);
    }
  }
}
