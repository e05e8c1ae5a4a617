/**
 * Writes checkpoints: when an admin asks for one, and once in each window if this node has written the last (pruning.md §4).
 * Service. Every method that returns a promise needs the store's turn.
 */
import {
  advice,
  equalBytes,
  hlcToMs,
  idTimestamp,
  LatticeError,
  reason,
  toHex,
  withTimeout,
  type Clock,
  type Hash,
  type PubKey,
  type Random,
} from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { assertAdmin } from "@lattice/kernel/internal";
import {
  archivesOf,
  checkpointName,
  checkpointOp,
  copyArchivedSnapshot,
  coveredEnd,
  forgetDeleted,
  writeSnapshot,
  type Checkpoint,
  type SnapshotSource,
} from "@lattice/kernel/internal/pruning";
import { CHECKPOINT_BYTES_MIN, FIRST_SYNCS_MAX, SYNC_WAIT_MS } from "../../limits.ts";
import type { Connector } from "../../sessions/connector.ts";
import { syncWithPeer } from "../../sessions/peer-sync.ts";
import type { StoreCatalog } from "../../stores/store-catalog.ts";
import type { ChildCuts } from "../members/child-cuts.ts";
import type { ArchiveKeeper } from "./archive-keeper.ts";
import { isOnlyHolder, type HolderSources } from "./is-only-holder.ts";
import { shortName, START, type KnownCheckpoints } from "./known-checkpoints.ts";
import type { Switches } from "./switches.ts";

export interface CheckpointerOptions extends HolderSources {
  readonly clock: Clock;
  readonly random: Random;
  readonly catalog: StoreCatalog;
  readonly connector: Connector;
  readonly childCuts: ChildCuts;
  readonly known: KnownCheckpoints;
  readonly switches: Switches;
  readonly archives: ArchiveKeeper;
  readonly pruningLimits?: PruningLimits | undefined;
}

/** Simulations lower these, so that short runs meet the rare cases. */
export interface PruningLimits {
  readonly spansMax?: number;
  readonly checkpointBytesMin?: number;
}

export interface CheckpointRequest {
  /** The start of the name of the checkpoint to build on, or `start`. Default: the one that the store is on. */
  readonly from?: string | undefined;
  /** Covers the whole log, and lets every member delete its archives soon. */
  readonly isErasure?: boolean | undefined;
  /** Runs when nothing speaks against the checkpoint any more. An erasure covers what it writes. */
  readonly before?: ((store: Store) => Promise<unknown>) | undefined;
  readonly signal?: AbortSignal | undefined;
}

type Put = Parameters<SnapshotSource>[0];

export class Checkpointer {
  readonly #options: CheckpointerOptions;

  constructor(options: CheckpointerOptions) {
    this.#options = options;
  }

  /** The member that writes checkpoints unasked: the author of the present one, or else the store's creator. */
  of(store: Store): PubKey | undefined {
    const { known, catalog } = this.#options;
    if (store.history.snapshot !== undefined) return known.own(store)?.author;
    const parent = catalog.parentOf(catalog.entryOf(store)!.row)?.store;
    return parent?.system.child(store.genesisHash)?.addedBy as PubKey | undefined;
  }

  /** Syncs the root and the store with the connected members. Returns whether one has answered, or there is none. */
  async syncFirst(store: Store, signal?: AbortSignal): Promise<boolean> {
    const { catalog, connector, clock } = this.#options;
    const root = catalog.openRootOf(store);
    if (isOnlyHolder(store, this.#options)) return true;
    const sync = async (each: Store, peer: PubKey, over: AbortSignal): Promise<void> => {
      const { error } = await syncWithPeer(each, peer, { clock, connector, signal: over });
      if (error !== "") throw new LatticeError("unavailable", error);
    };
    const syncBoth = async (peer: PubKey, over: AbortSignal): Promise<boolean> => {
      await sync(root, peer, over);
      if (connector.session(store, peer)?.apart === undefined) await sync(store, peer, over);
      return true;
    };
    // The first answer is enough, because a session may lead to a member that has just died.
    const peers = connector.sessions(store).slice(0, FIRST_SYNCS_MAX);
    return await withTimeout({ clock, timeoutMs: SYNC_WAIT_MS, signal }, (over) =>
      Promise.any(peers.map(({ peer }) => syncBoth(peer, over))).catch(() =>
        isOnlyHolder(store, this.#options),
      ),
    );
  }

  /** Whether this node should write a checkpoint now, as far as it can tell without a sync. */
  async isDue(store: Store): Promise<boolean> {
    const { clock, known, switches, catalog, pruningLimits } = this.#options;
    const [own, root, author] = [known.own(store), catalog.rootOf(store)?.store, this.of(store)];
    if (root === undefined || author === undefined || catalog.isDraft(store.id)) return false;
    const takesOver = !equalBytes(author, store.author);
    if (takesOver && !this.#isWithKeeper(store)) return false;
    if (!store.roster.can(store.author, "admin") || own?.counts === false) return false;
    if ([root, store].some(({ gate }) => gate.check("automatic-write") ?? gate.check("read"))) return false;
    const isOvertaken = (other: Checkpoint): boolean =>
      switches.isWanted(store, other) && (other.isErasure || !equalBytes(other.author, store.author));
    if (known.of(store)?.all().some(isOvertaken) !== false) return false;
    // The checkpointer may be a page whose browser has deleted its data. Another admin waits one more window.
    const untilMs = clock.now() - (takesOver ? 2 : 1) * store.history.windowMs!;
    if (own !== undefined && hlcToMs(idTimestamp(own.id)) > untilMs) return false;
    const bytesMax = Math.max(
      store.history.snapshot?.bytes ?? 0,
      pruningLimits?.checkpointBytesMin ?? CHECKPOINT_BYTES_MIN,
    );
    return (await coveredEnd(store, { untilMs, bytesMax })).bytes >= bytesMax;
  }

  /** Writes a checkpoint and switches to it. Afterwards, the store is open as a new `Store`. */
  async write(store: Store, request: CheckpointRequest): Promise<void> {
    const { known, switches, catalog, random } = this.#options;
    const { isErasure = false, before, signal } = request;
    const root = catalog.openRootOf(store);
    await this.#assertPossible(store, root);
    const { basis, archive } = await this.#chooseBasis(store, request);
    const missed = known.of(store)!.erasuresMissedBy(basis);
    if (!isErasure && missed.some(({ position }) => position > (basis?.erasure ?? 0)))
      throw new LatticeError(
        "failed-precondition",
        reason`this checkpoint would undo an erasure: ${advice("erase", "erase the past")} instead, or revoke that erasure's author as of before it`,
      );
    await before?.(store);
    if (isErasure) await forgetDeleted(store, signal);
    const make = (put: Put, watched: AbortSignal): Promise<Hash> =>
      archive === undefined
        ? this.#snapshot(store, { put, isErasure, signal: watched })
        : copyArchivedSnapshot(archivesOf(store.place!), archive, { put, type: store.type });
    const source =
      (watched: AbortSignal): SnapshotSource =>
      async (put) => {
        const snapshot = await make(put, watched);
        const checkpoint = {
          store: store.genesisHash,
          snapshot,
          basis: basis?.name ?? new Uint8Array(0),
          isErasure,
          repeats: isErasure ? missed.map(({ name }) => name) : [],
          nonce: random.bytes(16),
        };
        // A root that was closed meanwhile has judged nobody. It then refuses this write.
        assertAdmin(root, "write a checkpoint");
        await root.submitNote(checkpointOp(checkpoint));
        return { name: checkpointName(store.author, checkpoint), snapshot };
      };
    await switches.run(store, source, signal);
  }

  #isWithKeeper(store: Store): boolean {
    const { connector, membership } = this.#options;
    return membership.keepersOf(store).some((keeper) => connector.session(store, keeper)?.isLive === true);
  }

  async #snapshot(
    store: Store,
    { put, isErasure, signal }: { put: Put; isErasure: boolean; signal: AbortSignal },
  ): Promise<Hash> {
    const { clock, pruningLimits } = this.#options;
    const untilMs = isErasure ? Infinity : clock.now() - store.history.windowMs!;
    const covered = await coveredEnd(store, { untilMs, signal });
    return await writeSnapshot(store, {
      ...covered,
      put,
      signal,
      spansMax: pruningLimits?.spansMax,
      nowMs: clock.now(),
    });
  }

  async #assertPossible(store: Store, root: Store): Promise<void> {
    const { childCuts } = this.#options;
    assertAdmin(store, "write a checkpoint");
    await Promise.all([root.state?.rebuilt(), store.state?.rebuilt()]);
    store.gate.assert("read");
    for (const { gate } of [root, store]) gate.assert("system-write");
    if (store.history.unsent.waitMs() > 0)
      throw new LatticeError(
        "failed-precondition",
        "this node's writes are dated ahead, and a checkpoint would make that final: correct the clock",
      );
    await childCuts.follow(store);
    if (childCuts.lacksCut(store))
      throw new LatticeError(
        "failed-precondition",
        reason`a revocation has not reached this store yet: ${advice("sync", "sync the store")} with the admin who wrote it`,
      );
  }

  /** `archive` is set if the basis is not the store's own checkpoint. */
  async #chooseBasis(
    store: Store,
    { from, isErasure }: CheckpointRequest,
  ): Promise<{ basis: Checkpoint | undefined; archive?: number }> {
    const { known, archives } = this.#options;
    const [own, ownName] = [known.own(store), store.history.snapshot?.ref.name];
    const isNamed = (name: Uint8Array | undefined): boolean =>
      name === undefined
        ? from === START
        : from !== undefined && from.length >= 4 && toHex(name).startsWith(from.toLowerCase());
    if (isNamed(ownName) || (from === undefined && own?.counts !== false)) return { basis: own };
    const all = await archives.review(store);
    const found = all.findLast(({ checkpoint }) => isNamed(checkpoint?.name));
    if (found !== undefined && isErasure !== true)
      return { basis: known.of(store)!.get(found.checkpoint?.name), archive: found.switchedMs };
    const names = [
      ...new Set([...all.map(({ checkpoint }) => checkpoint?.name), ownName].map(shortName)),
    ].join(", ");
    throw new LatticeError(
      from === undefined ? "failed-precondition" : "not-found",
      from === undefined
        ? reason`a revocation has cut this store's checkpoint: first ${advice("prune", "prune from the checkpoint that you trust", "CHECKPOINT")}; this node has ${names}`
        : `this node cannot build on ${from}; it has ${names}`,
    );
  }
}
