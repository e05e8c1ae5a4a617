import type { Store } from "@lattice/kernel";
import { checkOptions, equalBytes, idText, LatticeError } from "@lattice/model";
import type { ByteStream } from "./carrier.ts";
import { dial, greet } from "./dial.ts";
import { assertStore, unfitError } from "./refusals.ts";
import { runSession } from "./session.ts";

/** Options of `syncStore`. */
export interface SyncOptions {
  /**
   * Whether to go on passing new writes in both directions, until this store is closed. Closing it first sends its
   * remaining writes. Any other end is an error. Default: false.
   */
  readonly live?: boolean;
  /** Ends the sync with `cancelled`. */
  readonly signal?: AbortSignal | undefined;
}

/** The result of `syncStore`. */
export interface Synced {
  /** The author of the other copy. */
  readonly peer: string;
  /**
   * Whether both copies had the same writes after catching up. It can be false while one is being written.
   * After a live sync, it is true only if this copy has no write that is newer than the last comparison.
   */
  readonly same: boolean;
  /** The number of writes that were sent. */
  readonly sent: number;
  /** The number of writes that were new to this copy. */
  readonly received: number;
}

/**
 * Syncs a store with the copy that `serveStore` serves at the other end of a stream, and closes the stream. Throws
 * `permission-denied` unless each copy knows the other's author as a member, `unavailable` if the stream ends
 * early, and `failed-precondition` if a wrong clock has kept writes back, or if the code of the two copies gives the same
 * writes different results. What has arrived stays, so the next call continues from there.
 */
export async function syncStore(
  store: Store,
  stream: ByteStream,
  options: SyncOptions = {},
): Promise<Synced> {
  assertStore("syncStore", store);
  checkOptions("syncStore", options, { live: "boolean?", signal: "signal?" });
  return await dial(stream, options.signal, async (link) => {
    const unfit = unfitError(store);
    if (unfit !== undefined) throw unfit;
    const { body } = store.history.genesis.intention;
    const { peer, genesis } = await greet(link, store);
    if (!equalBytes(genesis.body, body))
      throw new LatticeError(
        "failed-precondition",
        "the peer has another store: make a copy of it with copyStore, before any openStore in that directory",
      );
    const mode = options.live === true ? "live" : "once";
    const { difference, ...result } = await runSession(store, link, { peer, mode });
    if (difference !== undefined) throw difference;
    return { peer: idText(peer), ...result };
  });
}
