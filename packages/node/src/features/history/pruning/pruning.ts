/**
 * Keeps the history of stores with a window small, and erases it on request (docs/use/history.md, pruning.md).
 * Service.
 *
 * An admin's node writes a *checkpoint* into the root: an op that names a snapshot of a child's old writes. Each
 * node then *switches* the child to a log that begins at that snapshot, which opens it as a new `Store`. The old
 * log stays for a while as an *archive*. This class is the entry, and gives the work on each store one turn at a
 * time. Its parts do the rest:
 *
 *   KnownCheckpoints  reads the checkpoints          Disputes          finds those that hinder a revocation
 *   Checkpointer      writes them                    GoingBack         returns to an earlier one
 *   Switches          follows those of others        ArchiveRetention  keeps and deletes the archives
 */
import {
  advice,
  hlcToMs,
  idTimestamp,
  LatticeError,
  reason,
  reasonOf,
  withTimeout,
  type Hash,
  type PubKey,
  type Reason,
  type StoreId,
} from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { assertAdmin } from "@lattice/kernel/internal";
import { copiedSnapshot, lineOf, replacedBy, type Checkpoint } from "@lattice/kernel/internal/pruning";
import type { Storage } from "@lattice/storage";
import type { SessionExtension, SessionPort, SyncSession } from "@lattice/sync";
import type { Logged } from "../../../error-log.ts";
import type { NodeFeature } from "../../../feature.ts";
import { DIAL_WAIT_MS, TEND_MS_MAX, TENDS_PER_WINDOW } from "../../../limits.ts";
import { ArchiveRetention, type ArchiveRetentionOptions } from "./archive-retention.ts";
import { ArchiveSources } from "./archive-sources.ts";
import { Disputes, trustedBefore } from "./disputes.ts";
import { ErasedFiles } from "./erased-files.ts";
import { GoingBack } from "./going-back.ts";
import { Checkpointer, type CheckpointerOptions, type CheckpointRequest } from "./checkpointer.ts";
import { KnownCheckpoints, shortName } from "./known-checkpoints.ts";
import { membersApart, otherProblems, syncProblems, type FindingSources } from "./pruning-findings.ts";
import { audit } from "./snapshot-audit.ts";
import { extendWithSnapshots } from "./snapshot-extensions.ts";
import { Switches, type SnapshotProgress, type SwitchesOptions } from "./switches.ts";
import { Turns } from "../../../turns.ts";

/** The options of the parts that `Pruning` makes itself. */
type Own = "known" | "turns" | "switches" | "disputes";
export type PruningOptions = Omit<SwitchesOptions & ArchiveRetentionOptions & CheckpointerOptions, Own> & {
  readonly logged: Logged;
};

export interface PruneRequest extends Pick<CheckpointRequest, "isErasure" | "before" | "signal"> {
  /** The start of the name of the checkpoint to build on, or `start`. Default: the one that the store is on. */
  readonly from?: string | undefined;
  /** The start of the name of a rival that gives way. */
  readonly replace?: string | undefined;
  /** Whether to go on if no other member can be reached, or if writes may be lost for good. */
  readonly force?: boolean | undefined;
}

/** A store after `undo`. */
export interface Undone {
  readonly store: Store;
  /** Whether no checkpoint stands in the way of a revocation now. */
  readonly isSound: boolean;
  /** What was done, or what stays. */
  readonly lines: Reason[];
}

/** A snapshot that does not come from a peer. */
export interface OfferedSnapshot {
  /** Runs in the store's turn. Returns the checkpoint to switch to, if any. */
  choose(store: Store): Checkpoint | undefined;
  get(index: number, signal: AbortSignal): Promise<Uint8Array>;
}

export interface WindowStatus {
  readonly windowMs: number;
  /** The short name of the checkpoint that the log begins at, or `start`. */
  readonly checkpoint: string;
  /** When it was written; 0 if there is none, or if the root lacks it. */
  readonly checkpointMs: number;
  readonly checkpointer: PubKey | undefined;
  readonly coveredCount: number;
  readonly archiveCount: number;
  /** How long this node keeps archives, if its owner has chosen that. */
  readonly keepMs: number | undefined;
  /** When the archives from before an erasure are deleted; undefined if there are none. */
  readonly erasedUntilMs: number | undefined;
  /** Whether they stay for longer, until a person does what a finding says. */
  readonly isErasureHeld: boolean;
}

export class Pruning implements NodeFeature {
  readonly #options: PruningOptions;
  readonly #parts: FindingSources;
  readonly #sources: ArchiveSources;
  readonly #goingBack: GoingBack;
  readonly #turns = new Turns();
  /** Has exactly the attached stores with a window. */
  readonly #cancelTimers = new Map<Store, () => void>();

  constructor(options: PruningOptions) {
    const known = new KnownCheckpoints(options);
    const switches = new Switches({ ...options, known, turns: this.#turns });
    const disputes = new Disputes({ ...options, known });
    const archives = new ArchiveRetention({ ...options, known, disputes });
    const checkpointer = new Checkpointer({ ...options, known, switches, disputes });
    const parts = { ...options, known, switches, disputes, archives, checkpointer };
    const sources = new ArchiveSources(parts);
    this.#sources = sources;
    this.#options = options;
    this.#parts = parts;
    this.#goingBack = new GoingBack({ ...parts, sources, turns: this.#turns, open: (id) => this.#open(id) });
  }

  /** Writes a checkpoint now. Resolves with the store as it is open afterwards. */
  async prune(given: Store, request: PruneRequest = {}): Promise<Store> {
    const { checkpointer, known, disputes } = this.#parts;
    const { from, replace, force = false, signal } = request;
    assertWindow(given);
    const { store, isSynced } = await this.#sync(given, signal);
    if (!isSynced && !force)
      throw new LatticeError(
        "unavailable",
        reason`no other member is reachable, and a checkpoint that misses a later one can split the team: connect to one, or ${advice("force", "force it")}`,
        { details: { alone: "true" } },
      );
    const own = known.own(store);
    const basis = from === undefined ? undefined : known.named(store, from);
    const rival = replace === undefined ? undefined : known.named(store, replace);
    if (replace !== undefined && (rival === undefined || lineOf(own).includes(rival)))
      throw new LatticeError(
        "invalid-argument",
        `${replace} is not a rival: this node's checkpoint builds on it`,
      );
    // Members on a later checkpoint that is cut may need to hear that somebody has its writes.
    const isReturn =
      basis !== own || (disputes.of(store) === undefined && disputes.stray(store) !== undefined);
    if (from !== undefined && isReturn) {
      await this.#goingBack.run(store, { basis, accepts: force ? "any" : "own", signal });
      await this.#goingBack.finish(store, signal);
    } else
      await this.#turns.take(store.id, () =>
        checkpointer.write(this.#open(store.id), { ...request, rival, accepts: from !== undefined }),
      );
    return await this.settled(store);
  }

  /** Like `prune` with `isErasure`, and also says what the erasure may leave. */
  async erase(
    given: Store,
    request: Pick<PruneRequest, "before" | "force" | "signal"> = {},
  ): Promise<{ store: Store; warnings: string[] }> {
    const files = new ErasedFiles(this.#options);
    const before = async (store: Store): Promise<void> => {
      await files.read(store, request.signal);
      await request.before?.(store);
    };
    const store = await this.prune(given, { ...request, isErasure: true, before });
    return { store, warnings: await files.warnings(store) };
  }

  /** After a revocation, goes back as far as that needs and whole archives allow. Does not throw if it cannot. */
  async undo(first: Store, signal?: AbortSignal): Promise<Undone> {
    const { disputes, known } = this.#parts;
    const isDue = (store: Store): boolean => (disputes.of(store) ?? disputes.stray(store)) !== undefined;
    if (!first.isOpen || !isDue(first)) return { store: first, isSound: true, lines: [] };
    const lines: Reason[] = [];
    try {
      assertAdmin(first, "go back to an earlier checkpoint");
      let { store } = await this.#sync(first, signal);
      for (let count = known.of(store)!.all().length; count > 0 && isDue(store); count--) {
        const basis = (disputes.of(store) ?? { earlier: trustedBefore(disputes.stray(store)!) }).earlier;
        // This node has everything, and the members on the cut checkpoint follow its next one.
        if (!disputes.of(store) && (basis?.position ?? 0) < (known.own(store)?.position ?? 0)) break;
        store = await this.#goingBack.run(store, { basis, accepts: "whole", signal });
        lines[0] =
          "it has gone back to before a checkpoint that stood in the way of the cut, and has all other writes again";
      }
      await this.#goingBack.finish(store, signal);
    } catch (error) {
      lines.push(reason`it cannot go back now: ${reasonOf(error)}`);
    }
    const store = this.#options.catalog.get(first.id)?.store ?? first;
    if (!store.isOpen) return { store, isSound: false, lines };
    return { store, isSound: disputes.of(store) === undefined, lines: [...this.findings(store), ...lines] };
  }

  /** Waits for a switch that is due or under way. Resolves with the store as it is open then. */
  async settled(store: Store): Promise<Store> {
    if (store.history.windowMs === undefined) return store;
    await this.#parts.switches.follow(store);
    await this.#turns.idle(store.id);
    return this.#open(store.id);
  }

  /** Resolves at a moment at which no store is closed for a switch. */
  whenIdle(): Promise<void> {
    return this.#turns.idle();
  }

  /** See `ArchiveRetention.read`. The store does not switch meanwhile. */
  readArchive<T>(store: Store, atMs: number, use: (archive: Storage) => Promise<T>): Promise<T> {
    return this.#turns.take(store.id, () => this.#parts.archives.read(store, atMs, use));
  }

  /** Compares the snapshot with the writes that it has replaced, and the checkpoint with those of the connected members. */
  verify({ id }: Store, signal?: AbortSignal): Promise<{ problems: Reason[]; warnings: Reason[] }> {
    return this.#turns.take(id, async () => {
      const store = this.#open(id);
      const forgery = await audit(store, { ...this.#options, ...this.#parts }, signal);
      return {
        problems: [...(forgery === undefined ? [] : [forgery]), ...syncProblems(store, this.#parts)],
        warnings: membersApart(store, this.#parts),
      };
    });
  }

  /** Checks the parts like those of a peer. Throws as `switchStore` does. */
  switchTo(id: StoreId, offered: OfferedSnapshot): Promise<void> {
    return this.#turns.take(id, async () => {
      const store = this.#open(id);
      const checkpoint = offered.choose(store);
      if (checkpoint === undefined) return;
      await this.#parts.switches.run(
        store,
        (signal) => copiedSnapshot(checkpoint, (index) => offered.get(index, signal)),
        { replaces: replacedBy(checkpoint) },
      );
      await this.#parts.archives.review(this.#open(id));
    });
  }

  /** Undefined if the root does not have a checkpoint of the store with this name. */
  checkpoint(store: Store, name: Uint8Array | undefined): Checkpoint | undefined {
    return store.history.windowMs === undefined ? undefined : this.#parts.known.of(store)?.get(name);
  }

  /** Like `checkpoint`, for a child that need not be on this node. */
  hasCheckpoint(root: Store, child: Hash, name: Uint8Array): boolean {
    return this.#parts.known.below(root, child)?.get(name) !== undefined;
  }

  /** See `Switches.progress`. */
  progress(id: StoreId): SnapshotProgress | undefined {
    return this.#parts.switches.progress(id);
  }

  /** See `Switches.isWanted`. */
  isWanted(store: Store, checkpoint: Checkpoint): boolean {
    return this.#parts.switches.isWanted(store, checkpoint);
  }

  /** What the logs of the store and its root lack, so that they alone cannot restore it. */
  gapOf(store: Store): "checkpoint" | "archived-writes" | undefined {
    const { known, archives } = this.#parts;
    if (store.history.snapshot === undefined) return undefined;
    if (known.own(store) === undefined) return "checkpoint";
    return archives.list(store).some(({ lacked }) => lacked.length > 0) ? "archived-writes" : undefined;
  }

  /** `keepMs` may be infinite. Undefined stands for the store's window. */
  async keepArchives(store: Store, keepMs: number | undefined): Promise<void> {
    assertWindow(store);
    await this.#parts.archives.setKeepMs(store.id, keepMs);
    await this.#turns.take(store.id, () => this.#parts.archives.deleteExpired(this.#open(store.id)));
  }

  /** The one admin's device that looks after a child store unasked; see `Checkpointer.of`. */
  caretakerOf(store: Store): PubKey | undefined {
    return this.#parts.checkpointer.of(store);
  }

  /** Undefined for a store without a window. */
  status(store: Store): WindowStatus | undefined {
    const { known, archives, checkpointer } = this.#parts;
    const { windowMs, snapshot } = store.history;
    if (windowMs === undefined) return undefined;
    const own = known.own(store);
    return {
      windowMs,
      checkpoint: shortName(snapshot?.ref.name),
      checkpointMs: own === undefined ? 0 : hlcToMs(idTimestamp(own.id)),
      checkpointer: checkpointer.of(store),
      coveredCount: snapshot?.coverage.count ?? 0,
      archiveCount: archives.list(store).length,
      keepMs: archives.keepMs(store.id),
      erasedUntilMs: archives.erasedUntilMs(store),
      isErasureHeld: archives.isErasureHeld(store),
    };
  }

  attach(store: Store): void {
    if (store.history.windowMs === undefined) return;
    this.#inTurn(store, () => this.#parts.archives.deleteExpired(store));
    this.#schedule(store);
  }

  detach(store: Store): void {
    this.#cancelTimers.get(store)?.();
    this.#cancelTimers.delete(store);
  }

  stop(): Promise<void> {
    for (const store of this.#cancelTimers.keys()) this.detach(store);
    return this.#turns.idle();
  }

  extend(session: SessionPort): SessionExtension[] {
    return extendWithSnapshots(session, (checkpoint, index) =>
      this.#turns.take(session.store.id, () => this.#sources.serve(session, checkpoint, index)),
    );
  }

  onHello({ store, apart }: SyncSession): Promise<void> | undefined {
    return apart && this.#parts.switches.follow(store);
  }

  onSystemChanged(store: Store): Promise<void> | undefined {
    return this.#cancelTimers.has(store) ? this.#parts.switches.follow(store) : undefined;
  }

  onTick(): Promise<unknown> {
    return Promise.all(Array.from(this.#cancelTimers.keys(), (store) => this.#parts.switches.follow(store)));
  }

  onSessionSame({ store }: SyncSession): void {
    const { archives } = this.#parts;
    if (this.#turns.isTaken(store.id) || !this.#cancelTimers.has(store)) return;
    if (archives.list(store).some(({ lacked }) => lacked.length > 0))
      this.#inTurn(store, () => archives.offerLacked(store));
  }

  findings(store: Store): Reason[] {
    if (store.history.windowMs === undefined) return [];
    return [syncProblems, membersApart, otherProblems].flatMap((find) => find(store, this.#parts));
  }

  warnings(store: Store): Reason[] {
    return store.history.windowMs === undefined ? [] : syncProblems(store, this.#parts);
  }

  #schedule(store: Store): void {
    const delayMs = Math.min(store.history.windowMs! / TENDS_PER_WINDOW, TEND_MS_MAX);
    const tend = (): void => {
      this.#schedule(store);
      if (!this.#turns.isTaken(store.id)) this.#inTurn(store, () => this.#tend(store));
    };
    this.#cancelTimers.set(store, this.#options.clock.after(delayMs, tend));
  }

  /** The periodic work on a store: deletes old archives, and writes or follows a checkpoint. */
  async #tend(store: Store): Promise<void> {
    const { archives, checkpointer, switches } = this.#parts;
    await archives.deleteExpired(store);
    const mayWrite = async (): Promise<boolean> => store.isOpen && (await checkpointer.isDue(store));
    // The sync may bring a checkpoint or a revocation, so this asks again after it.
    const isDue = (await mayWrite()) && (await checkpointer.syncFirst(store)) && (await mayWrite());
    if (isDue) await checkpointer.write(store, {});
    else switches.follow(store).catch(this.#options.logged("follow a checkpoint"));
  }

  /** Resolves with the store as it is open after the switches that a sync has brought. */
  async #sync(given: Store, signal: AbortSignal | undefined): Promise<{ store: Store; isSynced: boolean }> {
    for (let store = await this.settled(given); ;) {
      this.#options.connector.retryNow(store);
      const isSynced = await this.#syncFirst(store, signal);
      const next = await this.settled(store);
      if (next === store) return { store, isSynced };
      store = next;
    }
  }

  /** Also waits for a first session, because the node may just have started. */
  async #syncFirst(store: Store, signal: AbortSignal | undefined): Promise<boolean> {
    const { connector, membership, clock } = this.#options;
    const peers = membership.peersOf(store);
    if (connector.sessions(store).length === 0 && peers.length > 0) {
      const attempt = async (peer: PubKey, over: AbortSignal): Promise<void> => {
        if ((await connector.attempt(store, peer, over)) === undefined) throw new Error("unreachable");
      };
      await withTimeout({ clock, timeoutMs: DIAL_WAIT_MS, signal }, (over) =>
        // The caller sees that there is no session.
        Promise.any(peers.map((peer) => attempt(peer, over))).catch(() => undefined),
      );
    }
    return await this.#parts.checkpointer.syncFirst(store, signal);
  }

  /** Work in the background. It is skipped if the store has closed, and the next timer repeats what has failed. */
  #inTurn(store: Store, work: () => Promise<void>): void {
    this.#turns
      .take(store.id, async () => (store.isOpen && this.#cancelTimers.has(store) ? work() : undefined))
      .catch((error: unknown) => {
        const { code } = LatticeError.from(error);
        if (store.isOpen && code !== "failed-precondition" && code !== "unavailable")
          this.#options.logged("prune a store")(error);
      });
  }

  #open(id: StoreId): Store {
    const entry = this.#options.catalog.get(id);
    if (entry?.store !== undefined) return entry.store;
    throw new LatticeError(
      "failed-precondition",
      reason`the store is not open: ${entry?.problem ?? "it was deleted"}`,
    );
  }
}

function assertWindow({ history }: Store): void {
  if (history.windowMs !== undefined) return;
  throw new LatticeError(
    "failed-precondition",
    reason`this store keeps its whole history, because it has no window: ${advice("copy-with-window", "copy it into a store with one")}; the original keeps its past until every device has deleted it`,
  );
}
