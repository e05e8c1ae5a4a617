/**
 * Starts the moves of data from a team's root store into its *data child* (data-child.md). Service.
 *
 * Users see only the data in that child, but programs of release 0.6 could write to the root. A move starts when both
 * stores have opened, and after each change of either. `moveData` does the copying. A root without data costs one look
 * at the sizes of its tables.
 */
import type { Files } from "@lattice/files";
import type { Store } from "@lattice/kernel";
import {
  advice,
  bytesKey,
  equalBytes,
  LatticeError,
  reason,
  type PubKey,
  type Reason,
  type StoreId,
} from "@lattice/model";
import type { Logged } from "../../../../error-log.ts";
import type { NodeFeature } from "../../../../feature.ts";
import type { StoreCatalog } from "../../../../stores/store-catalog.ts";
import { fetchFiles } from "../../../history/copy/copy-files.ts";
import { hasUnmovedData } from "../../../history/copy/move-notes.ts";
import { dataChildOf, hasNoData } from "../data-store.ts";
import { canMove, turnOf } from "./data-move-rules.ts";
import { moveData, type TeamStores } from "./move-data.ts";

interface DataMoverPorts {
  readonly catalog: StoreCatalog;
  readonly files: Files | undefined;
  readonly partialJoins: { isPartial(store: Store): boolean };
  readonly pruning: { caretakerOf(store: Store): PubKey | undefined };
  readonly logged: Logged;
}

const UNMOVED =
  "some data that Lattice 0.6 has written to this team does not show yet: it appears when an admin's updated node has synced with this one";

export class DataMover implements NodeFeature {
  readonly #ports: DataMoverPorts;
  readonly #stopping = new AbortController();
  /** The stores for which `whenMoved` was called. Only the first call starts a move; after that, only changes do. */
  readonly #awaitedStores = new WeakSet<Store>();
  /** The latest move of each root that has not ended. The collections here go by the `bytesKey` of a store's id. */
  readonly #latestMoves = new Map<string, { isQueued: boolean; readonly done: Promise<void> }>();
  readonly #rootsToRetry = new Map<string, StoreId>();
  readonly #rootsFetchingFiles = new Set<string>();
  readonly #childrenLackingData = new Set<string>();

  constructor(ports: DataMoverPorts) {
    this.#ports = ports;
  }

  /**
   * Calls on a team's data wait for this, so that they miss nothing that is about to move. It never waits for other
   * nodes, and never rejects. Undefined if no move runs.
   */
  whenMoved(store: Store): Promise<void> | undefined {
    const isFirst = !this.#awaitedStores.has(store);
    if (!isFirst && this.#latestMoves.size === 0) return undefined;
    this.#awaitedStores.add(store);
    const root = this.#ports.catalog.rootOf(store)?.row.id;
    if (root !== undefined && isFirst) this.#request(root);
    return root && this.#latestMoves.get(bytesKey(root))?.done;
  }

  attach(store: Store): void {
    // `witnessed` reports new writes in the log.
    if (store.parent === undefined) store.listen({ witnessed: () => this.#request(store.id) });
  }

  onStarted(): void {
    for (const store of this.#ports.catalog.open()) if (store.parent === undefined) this.#request(store.id);
  }

  onSystemChanged(store: Store): void {
    const root = this.#ports.catalog.rootOf(store);
    if (root !== undefined) this.#request(root.row.id);
  }

  /** A sync has ended, so an unfinished move may now have the files or the schema that it has lacked. */
  onSessionSame(): void {
    this.onTick();
  }

  onTick(): void {
    for (const root of [...this.#rootsToRetry.values()]) this.#request(root);
  }

  warnings(store: Store): Reason[] {
    const lacking = this.#childrenLackingData;
    return lacking.size > 0 && lacking.has(bytesKey(store.id)) ? [UNMOVED] : [];
  }

  /** The lasting problems that the store's status shows. For a root, that is the data which no move can copy. */
  findings(store: Store): Reason[] {
    if (store.parent !== undefined) return this.warnings(store);
    const team = this.#teamWithData(store.id);
    if (team === undefined) return [];
    // A type that can move may still leave some data out, such as "3 rows in circles".
    const what = canMove(store.type) ? store.type.notRecreated?.(store.state!.tables) : "data";
    if (what === undefined) return [];
    return [
      `its root store has ${what} that the team does not show: to read that, copy the root store into the team`,
    ];
  }

  /** Whether a root has data of a type that no node can move. */
  hasImmovableData(root: Store): boolean {
    return !canMove(root.type) && this.#teamWithData(root.id) !== undefined;
  }

  /**
   * Throws if the store is a data child whose root has data. Erasing the child's past does not erase that data, because
   * a root keeps its whole history.
   */
  assertErased(store: Store): void {
    const root = this.#ports.catalog.rootOf(store);
    const team = root && this.#teamWithData(root.row.id);
    if (team === undefined || !equalBytes(team.child.id, store.id)) return;
    throw new LatticeError(
      "failed-precondition",
      reason`the past is erased, except for the data that Lattice 0.6 has written beside the team's own, which all members keep: to be rid of that too, leave this team behind, and ${advice("copy-store", "make your own copy of it")}`,
    );
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.all([...this.#latestMoves.values()].map(({ done }) => done));
  }

  /** The moves of one root never overlap. All requests that arrive during a move share one further move. */
  #request(root: StoreId): void {
    if (this.#stopping.signal.aborted || this.#teamWithData(root) === undefined) return;
    const key = bytesKey(root);
    const latest = this.#latestMoves.get(key);
    if (latest?.isQueued === true) return;
    const run = async (): Promise<void> => {
      await latest?.done;
      move.isQueued = false;
      const isDone = await this.#move(root).catch((error: unknown) => {
        if (!this.#stopping.signal.aborted) this.#ports.logged("move the data of a root")(error);
        return false;
      });
      if (isDone) this.#rootsToRetry.delete(key);
      else this.#rootsToRetry.set(key, root);
      if (this.#latestMoves.get(key) === move) this.#latestMoves.delete(key);
    };
    const move = { isQueued: true, done: run() };
    this.#latestMoves.set(key, move);
  }

  /** Resolves with false if the move must be tried again, even if neither store changes. */
  async #move(id: StoreId): Promise<boolean> {
    const team = this.#teamWithData(id);
    if (team === undefined || !canMove(team.root.type)) return true;
    const isDone = await this.#moveOwnShare(team);
    const { root, child } = team;
    if (!root.isOpen || !child.isOpen) return isDone;
    if (hasUnmovedData(root, child)) this.#childrenLackingData.add(bytesKey(child.id));
    else this.#childrenLackingData.delete(bytesKey(child.id));
    return isDone;
  }

  /**
   * Resolves like `#move`. It waits while a store is partly fetched, because the child may then lack
   * the records of earlier moves, whose writes would move again.
   */
  async #moveOwnShare(team: TeamStores): Promise<boolean> {
    const { files, partialJoins, pruning } = this.#ports;
    const { root, child } = team;
    // A type either *merges* values into the child, or repeats each write there. Two nodes that repeat a write while
    // apart would double it. So only the *caretaker*, the one device that prunes the child, may repeat.
    const caretaker = pruning.caretakerOf(child);
    const turn = turnOf({
      mayWrite: child.roster.can(child.author, "write"),
      isPartial: partialJoins.isPartial(root) || partialJoins.isPartial(child),
      merges: root.type.loadMove !== undefined,
      isCaretaker: caretaker !== undefined && equalBytes(caretaker, child.author),
    });
    const isLeftToOthers = turn === "never";
    if (turn !== "now") return isLeftToOthers;
    const outcome = await moveData(team, { files, signal: this.#stopping.signal });
    if (outcome === "lacks-files")
      void this.#fetchFilesAndRetry(root).catch(this.#ports.logged("fetch the files of a root"));
    return outcome === "done";
  }

  /** Calls do not wait for this, because a file's holder may be offline. */
  async #fetchFilesAndRetry(root: Store): Promise<void> {
    const key = bytesKey(root.id);
    if (this.#rootsFetchingFiles.has(key)) return;
    const { signal } = this.#stopping;
    this.#rootsFetchingFiles.add(key);
    try {
      const lost = await fetchFiles(await this.#ports.files!.of(root), signal);
      if (lost.length === 0) this.#request(root.id);
    } catch (error) {
      if (!signal.aborted && root.isOpen) throw error;
    } finally {
      this.#rootsFetchingFiles.delete(key);
    }
  }

  /**
   * Undefined unless both stores are open, and the root has data. A *draft*, which is still being created, is skipped.
   */
  #teamWithData(id: StoreId): TeamStores | undefined {
    const { catalog } = this.#ports;
    const entry = catalog.get(id);
    const child = entry && dataChildOf(catalog, entry)?.store;
    const root = entry?.store;
    if (root?.state === undefined || child?.isOpen !== true || catalog.isDraft(id)) return undefined;
    const { tables } = root.state;
    // A state that is being rebuilt does not show its data yet, but the log does.
    const hasData = root.gate.find("rebuilding")
      ? !hasNoData(root)
      : root.type.tables.some((name) => tables.table(name).count() > 0);
    return hasData ? { root, child } : undefined;
  }
}
