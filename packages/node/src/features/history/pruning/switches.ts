/**
 * Moves each store to the best checkpoint that a connected member has (pruning.md §5). Service.
 *
 * Two nodes on different checkpoints are *apart*: their session exchanges no writes. The one on the worse
 * checkpoint fetches the other's snapshot and *switches*: it replaces the store's files, and opens it as a new
 * `Store`. This is level-triggered: after any event, `follow` looks at the sessions that are apart.
 */
import {
  advice,
  bytesKey,
  idTimestamp,
  LatticeError,
  raceSignal,
  reason,
  reasonOf,
  steadyNow,
  withTimeout,
  type Clock,
  type PubKey,
  type Reason,
  type StoreId,
} from "@lattice/model";
import type { Store } from "@lattice/kernel";
import {
  copiedSnapshot,
  isBetter,
  replacedBy,
  switchStore,
  type Checkpoint,
  type SnapshotSource,
} from "@lattice/kernel/internal/pruning";
import type { SessionPort } from "@lattice/sync";
import { REFUSED_SWITCH_MS, SWITCH_RETRY_MS, SYNC_WAIT_MS } from "../../../limits.ts";
import type { Keeping } from "../../../keeping.ts";
import type { Repairs } from "../../../stores/repairs.ts";
import type { MaintenanceTasks } from "../../../stores/maintenance-tasks.ts";
import type { Rebuilds } from "../recovery/rebuilds.ts";
import type { KnownCheckpoints } from "./known-checkpoints.ts";
import { snapshotsOf } from "./snapshot-extensions.ts";
import type { Turns } from "../../../turns.ts";
import type { SessionPorts } from "../../../sessions/session-ports.ts";

export interface SwitchesOptions extends SessionPorts {
  readonly self: PubKey;
  readonly rebuilds: Rebuilds;
  readonly repairs: Repairs;
  readonly maintenance: MaintenanceTasks;
  readonly known: KnownCheckpoints;
  readonly turns: Turns;
  readonly keeping?: Keeping | undefined;
}

/** Why this node has not switched to a better checkpoint. */
export interface FailedSwitch {
  readonly checkpoint: Checkpoint;
  readonly problem: Reason;
  /** It does not cover what this node's checkpoint does, and the archives cannot make up for that. */
  readonly isRival: boolean;
  /** Only this peer is at fault, if it is set. */
  readonly peer: PubKey | undefined;
  /** The earliest time of the next attempt, by the steady clock. */
  readonly retryMs: number;
}

/** Each part counts twice: when it has arrived, and when the state has read it. */
export interface SnapshotProgress {
  done: number;
  total: number;
}

export class Switches {
  readonly #options: SwitchesOptions;
  /** A switch makes a new `Store`, so the failures end with it. */
  readonly #failures = new WeakMap<Store, Map<string, FailedSwitch>>();
  readonly #following = new WeakSet<Store>();
  /** By the `bytesKey` of the id, because the store closes near the end. */
  readonly #progress = new Map<string, SnapshotProgress>();

  constructor(options: SwitchesOptions) {
    this.#options = options;
  }

  /** The last failure for each checkpoint that is still better than this store's. */
  failures(store: Store): FailedSwitch[] {
    const all = [...(this.#failures.get(store)?.values() ?? [])];
    return all.filter(({ checkpoint }) =>
      this.isWanted(store, this.#options.known.of(store)?.get(checkpoint.name)),
    );
  }

  /** Undefined unless the store is fetching a snapshot. */
  progress(id: StoreId): SnapshotProgress | undefined {
    return this.#progress.get(bytesKey(id));
  }

  /** Whether the store should switch to this checkpoint if it can. */
  isWanted(store: Store, other: Checkpoint | undefined): other is Checkpoint {
    const own = this.#options.known.own(store);
    // A root from a backup may lack this store's checkpoint, and know only earlier ones.
    const coveredUntil = own === undefined ? (store.history.snapshot?.coverage.latest ?? 0n) : 0n;
    return other !== undefined && isBetter(other, own) && idTimestamp(other.id) > coveredUntil;
  }

  /** Notes a switch that fails. Rejects only if the store or its root cannot be read. */
  async follow(store: Store): Promise<void> {
    const { turns } = this.#options;
    if (this.#following.has(store) || this.#best(store) === undefined) return;
    this.#following.add(store);
    await turns.take(store.id, async () => {
      try {
        for (let next = this.#best(store); next !== undefined; next = this.#best(store))
          await this.#fetch(store, next);
      } finally {
        this.#following.delete(store);
      }
    });
  }

  /** Replaces the files of a store, which is then open as a new `Store`. The caller must have the store's turn. */
  async run(
    store: Store,
    source: (signal: AbortSignal) => SnapshotSource,
    {
      signal,
      ...choices
    }: { signal?: AbortSignal | undefined; replaces: readonly Uint8Array[]; onStep?: () => void },
  ): Promise<void> {
    const { self, rebuilds, maintenance } = this.#options;
    if (!this.#isReady(store))
      throw new LatticeError(
        "unavailable",
        reason`the store is being rebuilt: ${advice("retry", "try again")} when that has ended`,
      );
    await maintenance.run({ kind: "rebuild", storeId: store.id, signal }, (watched) =>
      rebuilds.replace(store.id, watched, (place, random, options) =>
        switchStore(place, random, { ...options, ...choices, self, source: source(watched.signal!) }),
      ),
    );
  }

  #isReady(store: Store): boolean {
    const { catalog, repairs } = this.#options;
    const entry = catalog.entryOf(store);
    return store.isOpen && entry?.store === store && entry.isDeleting !== true && !repairs.of(store.id);
  }

  #best(store: Store): { session: SessionPort; checkpoint: Checkpoint } | undefined {
    const { connector, known, clock } = this.#options;
    if (!this.#isReady(store)) return undefined;
    let best: { session: SessionPort; checkpoint: Checkpoint } | undefined;
    for (const session of connector.sessions(store)) {
      const checkpoint =
        session.apart && !session.isClosed ? known.of(store)?.get(session.apart.checkpoint) : undefined;
      if (!this.isWanted(store, checkpoint) || (best && !isBetter(checkpoint, best.checkpoint))) continue;
      // A failure concerns either the checkpoint from any peer, or only from this one.
      const failures = [undefined, session.peer].map((peer) =>
        this.#failures.get(store)?.get(keyOf(checkpoint, peer)),
      );
      if (failures.every((failed) => (failed?.retryMs ?? 0) <= steadyNow(clock)))
        best = { session, checkpoint };
    }
    return best;
  }

  async #fetch(
    store: Store,
    { session, checkpoint }: { session: SessionPort; checkpoint: Checkpoint },
  ): Promise<void> {
    const { clock } = this.#options;
    let roomBytes = this.#options.keeping?.snapshotBytesMax(store) ?? Infinity;
    const take = async (index: number, signal: AbortSignal): Promise<Uint8Array> => {
      const part = await fetchPart(session, index, { clock, signal });
      roomBytes -= part.length;
      if (roomBytes >= 0) return part;
      throw new LatticeError("resource-exhausted", "the snapshot does not fit into the quota");
    };
    const progress = { done: 0, total: 1 };
    const onStep = (): void => {
      progress.done = Math.min(progress.done + 1, progress.total);
    };
    const onPut = (partCount: number): void => {
      progress.total = 2 * partCount;
      onStep();
    };
    this.#progress.set(bytesKey(store.id), progress);
    try {
      await this.run(store, (signal) => copiedSnapshot(checkpoint, (index) => take(index, signal), onPut), {
        onStep,
        replaces: replacedBy(checkpoint),
      });
    } catch (error) {
      const { code, details } = LatticeError.from(error);
      if (session.isClosed && code === "unavailable") return;
      const peer = ["invalid-argument", "timeout", "unavailable"].includes(code) ? session.peer : undefined;
      const retryMs =
        steadyNow(clock) +
        (code === "invalid-argument" || details["rival"] ? REFUSED_SWITCH_MS : SWITCH_RETRY_MS);
      const failures = this.#failures.get(store) ?? new Map<string, FailedSwitch>();
      const failed = { checkpoint, problem: reasonOf(error), isRival: "rival" in details, peer, retryMs };
      this.#failures.set(store, failures.set(keyOf(checkpoint, peer), failed));
    } finally {
      this.#progress.delete(bytesKey(store.id));
    }
  }
}

/** See `SnapshotExtension.fetch`. */
export function fetchPart(
  session: SessionPort,
  index: number,
  { clock, signal, archive }: { clock: Clock; signal: AbortSignal; archive?: Uint8Array },
): Promise<Uint8Array> {
  return withTimeout({ clock, timeoutMs: SYNC_WAIT_MS, signal }, (over) =>
    answerInTime(snapshotsOf(session).fetch(index, archive), over),
  );
}

/** Rejects with a timeout when `over` aborts before the peer has answered. */
export function answerInTime<T>(answer: Promise<T>, over: AbortSignal): Promise<T> {
  const errorOf = (): Error => new LatticeError("timeout", "the peer did not send its snapshot in time");
  return raceSignal(answer, { signal: over, errorOf });
}

function keyOf({ name }: Checkpoint, peer: PubKey | undefined): string {
  return bytesKey(name) + (peer === undefined ? "" : bytesKey(peer));
}
