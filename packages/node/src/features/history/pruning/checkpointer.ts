/**
 * Writes checkpoints: when an admin asks for one, and once in each window if this node has written the last
 * (pruning.md §4). Service.
 *
 * A checkpoint is an op in the root that names a snapshot of a child's old writes. It makes their verdicts final,
 * so most of this file checks that no revocation or erasure speaks against it. A caller that writes one must have
 * the store's turn, which is the lock that `Pruning` has for each store.
 */
import {
  advice,
  equalBytes,
  hlcToMs,
  idTimestamp,
  LatticeError,
  reason,
  withTimeout,
  type Hash,
  type PubKey,
  type Random,
} from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { assertAdmin } from "@lattice/kernel/internal";
import {
  checkpointName,
  checkpointOp,
  coveredEnd,
  forgetDeleted,
  lineOf,
  writeSnapshot,
  type Checkpoint,
  type SnapshotSource,
} from "@lattice/kernel/internal/pruning";
import { shortForm } from "@lattice/model/internal/short-form";
import { compareRanks, rankOf, type Rank } from "@lattice/systemstore";
import { CHECKPOINT_BYTES_MIN, FIRST_SYNCS_MAX, SYNC_WAIT_MS } from "../../../limits.ts";
import { syncWithPeer } from "../../../sessions/peer-sync.ts";
import type { ChildCuts } from "../../membership/members/child-cuts.ts";
import { recentlyMissed } from "../../membership/members/missed-writes.ts";
import { revocationsIn } from "../../membership/members/revocations.ts";
import { disputeText, mustEraseAgain, type Disputes } from "./disputes.ts";
import { isOnlyHolder, type HolderSources } from "./is-only-holder.ts";
import type { KnownCheckpoints } from "./known-checkpoints.ts";
import type { Switches } from "./switches.ts";
import type { SessionPorts } from "../../../sessions/session-ports.ts";

export interface CheckpointerOptions extends SessionPorts, HolderSources {
  readonly random: Random;
  readonly childCuts: ChildCuts;
  readonly known: KnownCheckpoints;
  readonly switches: Switches;
  readonly disputes: Disputes;
  readonly pruningLimits?: PruningLimits | undefined;
}

/** Simulations lower these, so that short runs meet the rare cases. */
export interface PruningLimits {
  readonly spansMax?: number;
  readonly checkpointBytesMin?: number;
}

export interface CheckpointRequest {
  /** Builds on the store's checkpoint even if that is disputed, which makes it final. */
  readonly accepts?: boolean | undefined;
  /** Makes the writes final that a revocation has cut unseen. */
  readonly force?: boolean | undefined;
  /** A rival whose nodes must switch, also if they lose writes. */
  readonly rival?: Checkpoint | undefined;
  /** Covers the whole log, and lets every member delete its archives soon. */
  readonly isErasure?: boolean | undefined;
  /** Runs when nothing speaks against the checkpoint any more. An erasure covers what it writes. */
  readonly before?: ((store: Store) => Promise<unknown>) | undefined;
  readonly signal?: AbortSignal | undefined;
}

const NONCE_BYTES = 16;

type Put = Parameters<SnapshotSource>[0];

/** What differs between checkpoints. `make` puts the snapshot, and resolves with its hash. */
interface Draft extends Pick<Checkpoint, "basis" | "isErasure" | "isReturn" | "replaces"> {
  readonly make: (put: Put, signal: AbortSignal) => Promise<Hash>;
  readonly signal: AbortSignal | undefined;
}

export class Checkpointer {
  readonly #options: CheckpointerOptions;

  constructor(options: CheckpointerOptions) {
    this.#options = options;
  }

  /**
   * The member that writes checkpoints unasked: the author of the present one, or else the store's creator. If that is no longer an
   * admin, it is the admin with the highest rank that keeps the store.
   */
  of(store: Store): PubKey | undefined {
    const { known, catalog, membership, receipts } = this.#options;
    const parent = catalog.parentOf(catalog.entryOf(store)!.row)?.store;
    const last = store.history.snapshot
      ? known.own(store)?.author
      : (parent?.system.child(store.genesisHash)?.addedBy as PubKey | undefined);
    if (last === undefined || store.roster.can(last, "admin")) return last;
    const members = membership.of(store);
    const rank = (key: PubKey): Rank => rankOf(members.standingOf(key)!);
    const heirs = members
      .memberKeys()
      .filter((key) => store.roster.can(key, "admin") && !receipts.isAbsent(store, key));
    return heirs.sort((a, b) => compareRanks(rank(b), rank(a)))[0] ?? last;
  }

  /** Syncs the root and the store with the connected members. Returns whether one has answered, or there is none. */
  async syncFirst(store: Store, signal?: AbortSignal): Promise<boolean> {
    const { catalog, connector, clock } = this.#options;
    const root = catalog.openRootOf(store);
    if (isOnlyHolder(store, this.#options)) return true;
    const sync = async (each: Store, peer: PubKey, over: AbortSignal): Promise<void> => {
      const outcome = await syncWithPeer(each, peer, { clock, connector, signal: over });
      if (outcome.kind === "failed") throw new LatticeError("unavailable", outcome.error);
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
    const own = known.own(store);
    const root = catalog.rootOf(store)?.store;
    const author = this.of(store);
    if (root === undefined || author === undefined || catalog.isDraft(store.id)) return false;
    const takesOver = !equalBytes(author, store.author);
    if (takesOver && !this.#isWithKeeper(store)) return false;
    if (!store.roster.can(store.author, "admin") || this.#options.disputes.of(store)) return false;
    if (mustEraseAgain(own) || recentlyMissed(store, root.system, clock.now()).length > 0) return false;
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
    const { known, childCuts } = this.#options;
    const { isErasure = false, rival, before, signal } = request;
    await this.#assertPossible(store);
    if (request.accepts !== true) this.#assertUndisputed(store);
    await childCuts.follow(store, { isUrgent: true });
    if (childCuts.lacksCut(store))
      throw new LatticeError(
        "failed-precondition",
        reason`a revocation has not reached this store yet: ${advice("sync", "sync the store")} with the admin who wrote it`,
      );
    await store.state?.rebuilt();
    if (request.force !== true) this.#assertNothingMissed(store);
    const basis = known.own(store);
    if (!isErasure && this.#undoesErasure(store, basis)) throw undoesErasure();
    await before?.(store);
    if (isErasure) await forgetDeleted(store, signal);
    const line = lineOf(basis);
    await this.#commit(store, {
      basis,
      isErasure,
      isReturn: false,
      replaces: lineOf(rival).flatMap((each) => (line.includes(each) ? [] : each.name)),
      make: (put, watched) => this.#snapshot(store, { put, isErasure, signal: watched }),
      signal,
    });
  }

  /**
   * Like `write`, with the snapshot of an earlier checkpoint. Only a dispute justifies undoing an erasure that counts. The new
   * checkpoint is then marked as an erasure itself, or nobody would follow it.
   */
  async goBack(
    store: Store,
    { copy: make, ...request }: Pick<Draft, "basis" | "replaces" | "signal"> & { copy: Draft["make"] },
  ): Promise<void> {
    await this.#assertPossible(store);
    const isErasure = this.#undoesErasure(store, request.basis);
    if (isErasure && this.#options.disputes.of(store) === undefined) throw undoesErasure();
    await this.#commit(store, { ...request, isErasure, isReturn: true, make });
  }

  async #commit(store: Store, { basis, isErasure, isReturn, replaces, make, signal }: Draft): Promise<void> {
    const { known, switches, catalog, random } = this.#options;
    const root = catalog.openRootOf(store);
    const repeats = isErasure
      ? known
          .of(store)!
          .erasuresMissedBy(basis)
          .map(({ name }) => name)
      : [];
    const revokedCount = revocationsIn(root.system).size;
    const source =
      (watched: AbortSignal): SnapshotSource =>
      async (put) => {
        const snapshot = await make(put, watched);
        const checkpoint = {
          store: store.genesisHash,
          snapshot,
          basis: basis?.name ?? new Uint8Array(0),
          isErasure,
          repeats,
          nonce: random.bytes(NONCE_BYTES),
          replaces: [...replaces],
          isReturn,
        };
        // A root that was closed meanwhile has judged nobody. It then refuses this write.
        assertAdmin(root, "write a checkpoint");
        // Other nodes take a checkpoint to have applied each revocation before it.
        if (revocationsIn(root.system).size > revokedCount)
          throw new LatticeError(
            "unavailable",
            reason`a revocation has arrived during the checkpoint: ${advice("retry", "try again")}`,
          );
        await root.submitNote(checkpointOp(checkpoint));
        return { name: checkpointName(store.author, checkpoint), snapshot };
      };
    await switches.run(store, source, { signal, replaces });
  }

  #undoesErasure(store: Store, basis: Checkpoint | undefined): boolean {
    const missed = this.#options.known.of(store)!.erasuresMissedBy(basis);
    return missed.some(({ position }) => position > (basis?.erasure ?? 0));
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

  async #assertPossible(store: Store): Promise<void> {
    const root = this.#options.catalog.openRootOf(store);
    assertAdmin(store, "write a checkpoint");
    await Promise.all([root.state?.rebuilt(), store.state?.rebuilt()]);
    store.gate.assert("read");
    for (const { gate } of [root, store]) gate.assert("system-write");
    if (store.history.unsent.waitMs() > 0)
      throw new LatticeError(
        "failed-precondition",
        "this node's writes are dated ahead, and a checkpoint would make that final: correct the clock",
      );
  }

  #assertUndisputed(store: Store): void {
    const { disputes, known, membership } = this.#options;
    const dispute = disputes.of(store);
    if (dispute === undefined) return;
    const label = (member: PubKey): string => membership.labelOf(store, member);
    throw new LatticeError("failed-precondition", disputeText(dispute, known.own(store)!, label));
  }

  #assertNothingMissed(store: Store): void {
    const { clock, membership } = this.#options;
    const [missed] = recentlyMissed(store, membership.of(store), clock.now());
    if (missed === undefined) return;
    const keep = advice("keep-writes", "keep them", shortForm(missed.member));
    throw new LatticeError(
      "failed-precondition",
      reason`a revocation has cut writes of ${membership.labelOf(store, missed.member)} unseen, and a checkpoint can make that final: first ${keep}, or ${advice("force", "force it")}`,
    );
  }
}

function undoesErasure(): LatticeError {
  return new LatticeError(
    "failed-precondition",
    reason`this checkpoint would undo an erasure: ${advice("erase", "erase the past")} instead, or revoke that erasure's author as of before it`,
  );
}
