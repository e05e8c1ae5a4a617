/**
 * One wait of `Custody.wait`, for one store. It waits until enough members hold the writes, and then until they
 * hold the files, because a write is worth nothing without its file. Both steps share one time limit.
 *
 * The writes that count are the *entrusted* ones: this node's own, and those whose author no longer holds them.
 */
import type { Files, StoreFiles } from "@lattice/files";
import type { Store } from "@lattice/kernel";
import { equalBytes, steadyNow, type Clock, type FileRef, type PubKey } from "@lattice/model";
import type { Holdings } from "../receipts/holdings.ts";
import type { WaitLimit } from "../receipts/receipts.ts";

export interface WaitOptions {
  /** How many more members must hold something if these do. They include this node. */
  readonly shortfall: (holders: readonly PubKey[]) => number;
  /**
   * `family`: all entrusted writes and all files on this node, in the store and below it. `write`: for a write of a moment
   * ago, only the store's own writes, and its files without a second copy.
   */
  readonly scope: "family" | "write";
  /** For the root of a team, the child with its data. Each scope covers it too. */
  readonly data?: Store;
  /** Further files of the top store, or of `data`. */
  readonly files?: readonly FileRef[];
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
}

/** The state of one store at the end of a wait. */
export interface Waited {
  /** What too few members hold; undefined if enough hold everything. */
  readonly short: "writes" | "files" | undefined;
  /** The members that hold what `short` names, or everything if it is undefined. This node comes first. */
  readonly holders: readonly PubKey[];
  /** The members that have no room for the files. */
  readonly full: readonly PubKey[];
  /** Files that are not on this node, and that too few others are known to hold. The wait does not cover them. */
  readonly uncoveredFileCount: number;
}

interface Ports {
  readonly clock: Clock;
  readonly holdings: Holdings;
  readonly files?: Files | undefined;
}

export class CopyWait {
  readonly #store: Store;
  readonly #wish: WaitOptions;
  readonly #ports: Ports;
  readonly #endMs: number;
  /** Nobody needs to keep a child in which nothing is entrusted to this node. */
  readonly #hasWrites: boolean;

  constructor(store: Store, wish: WaitOptions & { readonly isTop: boolean }, ports: Ports) {
    this.#store = store;
    this.#wish = wish;
    this.#ports = ports;
    this.#endMs = steadyNow(ports.clock) + wish.timeoutMs;
    this.#hasWrites = wish.isTop || ports.holdings.entrusted(store).length > 0;
  }

  async run(): Promise<Waited> {
    const writers = await this.#writers(() => true);
    if (this.#hasWrites && this.#shortfall(writers) > 0) return this.#result(writers, { short: "writes" });
    const files = this.#shortfall([]) === 0 ? undefined : await this.#ports.files?.ifUsed(this.#store);
    return files === undefined ? this.#result(writers) : await this.#waitForFiles(files, writers);
  }

  async #waitForFiles(files: StoreFiles, writers: readonly PubKey[]): Promise<Waited> {
    const { copies, replicator } = files;
    const { scope, files: named = [] } = this.#wish;
    const shortfall = (others: readonly PubKey[]): number => this.#shortfall(others);
    await this.#store.state?.rebuilt();
    if (scope === "family" && files.isUncounted) return this.#result([], { short: "files" });
    if (scope === "family") await copies.surveyAll();
    const groups = await copies.groups();
    const covered = groups.filter(
      ({ isHere, holders }) => isHere && (scope === "family" || holders.length === 0),
    );
    const wanted = [
      ...named,
      ...covered.flatMap((group) => (shortfall(copies.reliable(group.holders)) > 0 ? group.files : [])),
    ];
    const replication =
      wanted.length === 0 ? undefined : await replicator.replicate(wanted, { ...this.#limit(), shortfall });
    if (replication?.isDone === false)
      return this.#result(replication.holders, { short: "files", full: replication.full });
    const hasFiles = (key: PubKey): boolean =>
      copies.lackedBy(key, named).length === 0 && covered.every((group) => copies.holdsGroup(key, group));
    // A member that has just fetched the files may not have confirmed the writes yet.
    const isLate = shortfall(replication?.holders.filter(hasFiles) ?? []) === 0;
    const uncovered = groups
      .flatMap((group) =>
        scope === "family" && !group.isHere && group.holders.length < 2 ? group.files : [],
      )
      .filter(({ hash }) => !named.some((file) => equalBytes(file.hash, hash)));
    const holders = isLate ? await this.#writers(hasFiles) : writers.filter(hasFiles);
    return this.#result(holders, { uncoveredFileCount: uncovered.length });
  }

  /** Waits for enough other members that hold the writes and pass the test. */
  async #writers(test: (member: PubKey) => boolean): Promise<PubKey[]> {
    const { holdings } = this.#ports;
    const store = this.#store;
    const chosen = (keys: readonly PubKey[]): PubKey[] =>
      keys.filter((key) => !equalBytes(key, store.author) && test(key));
    if (!this.#hasWrites)
      return chosen(holdings.of(store).members.flatMap(({ key, isAbsent }) => (isAbsent ? [] : [key])));
    return chosen(
      await holdings.wait(store, (holders) => this.#shortfall(chosen(holders)) === 0, this.#limit()),
    );
  }

  #shortfall(others: readonly PubKey[]): number {
    return this.#wish.shortfall([this.#store.author, ...others]);
  }

  #limit(): WaitLimit {
    return { timeoutMs: Math.max(1, this.#endMs - steadyNow(this.#ports.clock)), signal: this.#wish.signal };
  }

  #result(others: readonly PubKey[], rest: Partial<Waited> = {}): Waited {
    return {
      short: undefined,
      holders: [this.#store.author, ...others],
      full: [],
      uncoveredFileCount: 0,
      ...rest,
    };
  }
}
