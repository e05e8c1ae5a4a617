/**
 * Answers who holds a store, its children and its files. Commands, the API and pages all ask here. Service.
 *
 * There is no server that has everything: a member may keep only some child stores, and only some files. Data is safe
 * only if another member holds it too. Receipts say that for writes, and members are asked about files. This class joins
 * both, over a store and all below it.
 *
 * `report` says what is known, which can be old, with a copy status for each holder. `wait` waits for more copies.
 * A step that gives up a copy must not rely on either: it goes through `CopyGuard`.
 */
import type { FileGroup, Files, StoreFiles } from "@lattice/files";
import type { Store, Tip } from "@lattice/kernel";
import {
  bytesKey,
  equalBytes,
  LatticeError,
  reasonOf,
  steadyNow,
  withTimeout,
  type FileRef,
  type PubKey,
} from "@lattice/model";
import type { Member } from "@lattice/systemstore";
import { CONFIRM_MS } from "../../../limits.ts";
import { syncWithPeer } from "../../../sessions/peer-sync.ts";
import type { Holdings } from "../receipts/holdings.ts";
import type { Repairs } from "../../../stores/repairs.ts";
import { catchUp, type CatchUpPorts } from "./catch-up.ts";
import { CopyWait, type Waited, type WaitOptions } from "./copy-wait.ts";
import { familyOf, type Family, type OpenPart } from "./family.ts";
import type { HolderChanges, HolderListener } from "./holder-changes.ts";
import { copyStatusOf, type PartFacts, type CopyStatus } from "./copy-status.ts";

export interface CustodyOptions extends CatchUpPorts {
  readonly repairs: Repairs;
  readonly holdings: Holdings;
  readonly holderChanges: HolderChanges;
  /** What keepers have said about their space. See `Quotas`. */
  readonly quotas: {
    isFull(stores: readonly Store[], keeper: PubKey): boolean;
    outageOf(stores: readonly Store[], keeper: PubKey): string | undefined;
  };
  readonly files?: Files | undefined;
}

export interface CustodyReport extends Pick<Family, "closed" | "absent"> {
  /** One for each other member, and for each keeper. */
  readonly copyStatuses: readonly CopyStatus[];
  /** See `StoreHoldings`. It is about the top store alone. */
  readonly stableFrontier: readonly Tip[];
  /** The top store comes first. */
  readonly parts: readonly PartReport[];
  /** The sums over all parts. */
  readonly unconfirmedCount: number;
  readonly onlyHereFileCount: number;
  /** Whether some files or stores cannot be counted, so that they may exist only on this node. */
  readonly isUncounted: boolean;
}

export interface PartReport extends OpenPart, PartFacts, FileCounts {
  /** See `Holdings`. */
  readonly unconfirmedCount: number;
  /** Whether `copies` has every other member. */
  readonly isHeardFromAll: boolean;
  /** Whether one connected member or keeper had the same writes in the last comparison. */
  readonly isInSync: boolean;
}

interface FileCounts extends Pick<PartFacts, "fileCount" | "heldFileCounts" | "filesProblem"> {
  /** The files that are complete here, and that no other member is known to hold. */
  readonly onlyHereFileCount: number;
  /** Whether some files here have no other holders than members that have just come back, and may have lost them. */
  readonly hasDoubtedFiles: boolean;
  /** The files that are not complete here. This includes the lost ones. */
  readonly absentFileCount: number;
  /** How many of those each member or keeper is known to hold, by `bytesKey`. */
  readonly heldAbsentCounts: ReadonlyMap<string, number>;
  /** The files that were complete here, and are damaged or missing now. */
  readonly lostFileCount: number;
}

interface ReportOptions {
  /** A member is away after this much silence. */
  readonly awayMs?: number | undefined;
  /** Is called before each store, for a caller that lets other work run. */
  readonly pause?: (() => unknown) | undefined;
}

type DialOptions = Pick<WaitOptions, "shortfall" | "timeoutMs" | "signal">;

const NO_FILES = {
  fileCount: 0,
  heldFileCounts: new Map(),
  onlyHereFileCount: 0,
  hasDoubtedFiles: false,
  absentFileCount: 0,
  heldAbsentCounts: new Map(),
  lostFileCount: 0,
};

export class Custody {
  readonly #options: CustodyOptions;

  constructor(options: CustodyOptions) {
    this.#options = options;
  }

  async report(top: Store, { awayMs, pause }: ReportOptions = {}): Promise<CustodyReport> {
    const { catalog, holdings, membership, quotas } = this.#options;
    const { open, closed, absent } = familyOf(catalog, top);
    const otherCount = membership.holdersOf(top).filter(({ key }) => !equalBytes(key, top.author)).length;
    const parts: PartReport[] = [];
    for (const part of open) {
      await pause?.();
      parts.push(this.#withWrites({ ...part, ...(await this.#countFiles(part.store)) }, otherCount));
    }
    const { members, stableFrontier } = holdings.of(top, { awayMs });
    const elsewhere = [...closed, ...absent].map(({ path }) => path);
    const stores = [catalog.rootOf(top)?.store ?? top, ...open.map(({ store }) => store)];
    const copyStatuses = members.map((holder) => {
      const isKeeper = membership.isKeeper(top, holder.key);
      const isFull = isKeeper && quotas.isFull(stores, holder.key);
      const outage = isFull ? quotas.outageOf(stores, holder.key) : undefined;
      return { ...copyStatusOf(holder, { parts, elsewhere, isKeeper, isFull }), ...(outage && { outage }) };
    });
    return {
      copyStatuses,
      stableFrontier,
      parts,
      closed,
      absent,
      unconfirmedCount: parts.reduce((sum, part) => sum + part.unconfirmedCount, 0),
      onlyHereFileCount: parts.reduce((sum, part) => sum + part.onlyHereFileCount, 0),
      isUncounted: closed.length > 0 || parts.some(({ filesProblem }) => filesProblem !== ""),
    };
  }

  /** See `PartReport`. */
  isInSync(store: Store): boolean {
    return this.#options.connector.sessions(store).some(({ isSame }) => isSame);
  }

  /** See the function `catchUp`. */
  catchUp(top: Store, signal: AbortSignal): Promise<boolean> {
    return catchUp(top, { ...this.#options, signal });
  }

  #withWrites(part: OpenPart & FileCounts, otherCount: number): PartReport {
    const { holdings, connector } = this.#options;
    const { store } = part;
    holdings.poll(store);
    const copies = holdings.copies(store);
    return {
      ...part,
      copies,
      writeCount: store.history.local.summary().count - 1 + (store.history.snapshot?.coverage.count ?? 0),
      unconfirmedCount: holdings.unconfirmedCount(store),
      aheadMembers: holdings.ahead(store),
      apartMembers: new Set(
        connector.sessions(store).flatMap(({ peer, apart }) => (apart ? bytesKey(peer) : [])),
      ),
      isFetching: holdings.isBehind(store),
      isHeardFromAll: copies.size === otherCount,
      isInSync: this.isInSync(store),
    };
  }

  /** The other members that are known to hold each file. If one has none, this asks the members, and listeners hear of their answers. */
  async fileHolders(store: Store, wanted: readonly FileRef[]): Promise<PubKey[][]> {
    const files = wanted.length === 0 ? undefined : await this.#options.files?.of(store);
    if (files === undefined) return wanted.map(() => []);
    const members = files.copies.storeHolders();
    const holders = wanted.map((file) => files.copies.holdersOf(file, members));
    void files.copies.survey(wanted.filter((_, at) => holders[at]!.length === 0));
    return holders;
  }

  /** Splits the present members by whether they are known to hold a write, and also the content of its file. */
  async holdersOf(store: Store, write: Tip, file?: FileRef): Promise<{ have: Member[]; lack: Member[] }> {
    const { holdings } = this.#options;
    const withFile = file && (await this.#contentHolders(store, file));
    holdings.poll(store);
    const holders = new Set(holdings.holdersOf(store, write).map(bytesKey));
    const { have = [], lack = [] } = Object.groupBy(this.#options.membership.holdersOf(store), ({ key }) =>
      holders.has(bytesKey(key)) && withFile?.has(bytesKey(key)) !== false ? "have" : "lack",
    );
    return { have, lack };
  }

  /** See `HolderChanges.listen`. */
  listen(store: Store, listener: HolderListener): () => void {
    return this.#options.holderChanges.listen(store, listener);
  }

  /** Gives connected members a moment to confirm recent writes, and to say which files they hold. */
  async refresh(top: Store): Promise<void> {
    const { catalog, holdings } = this.#options;
    const refreshing = familyOf(catalog, top).open.map(async ({ store }) => {
      await holdings.refresh(store);
      await this.#surveyFiles(store);
    });
    await Promise.all(refreshing);
  }

  /** Like `refresh`, for the files alone. */
  async refreshFiles(top: Store): Promise<void> {
    await Promise.all(familyOf(this.#options.catalog, top).open.map(({ store }) => this.#surveyFiles(store)));
  }

  async #surveyFiles(store: Store): Promise<void> {
    // `report` says what is wrong with the files.
    const files = await this.#filesOf(store).catch(() => undefined);
    await files?.copies.surveyAll();
  }

  /** Call this before relying on `report`, because a member that has come back may have lost what it has confirmed. */
  async renewReceipts(top: Store, options: DialOptions): Promise<void> {
    const { catalog, holdings } = this.#options;
    const renewing = familyOf(catalog, top).open.map(async ({ store }) => {
      await this.#dialKeepers(store, options);
      await holdings.renewStale(store, options.signal);
    });
    await Promise.all(renewing);
  }

  /** Waits until enough members hold the data, or the time is up. Returns the open stores, the top one first. */
  async wait(top: Store, options: WaitOptions): Promise<(OpenPart & Waited)[]> {
    const { open } = familyOf(this.#options.catalog, top);
    const { scope, data = top, files = [] } = options;
    const parts = open.filter(({ store }, at) => scope === "family" || at === 0 || store === data);
    const waiting = parts.map(async (part) => {
      const wish = { ...options, files: part.store === data ? files : [], isTop: part.store === top };
      return { ...part, ...(await this.#waitAcrossSwitches(part.store, wish)) };
    });
    return await Promise.all(waiting);
  }

  /** A switch ends the wait in the store that it closes. The rest of the time then goes to the new one. */
  async #waitAcrossSwitches(
    first: Store,
    wish: WaitOptions & { readonly isTop: boolean },
  ): Promise<Waited & { store: Store }> {
    const { clock, repairs } = this.#options;
    const endMs = steadyNow(clock) + wish.timeoutMs;
    return await repairs.acrossSwitches(first, async (store) => {
      if (wish.scope === "family")
        await Promise.all([this.#meetAfterSwitch(store, wish), this.#dialKeepers(store, wish)]);
      const waited = await new CopyWait(
        store,
        { ...wish, timeoutMs: endMs - steadyNow(clock) },
        this.#options,
      ).run();
      // A closed store refers to no files, so even a success proves nothing.
      if (repairs.isReplaced(store))
        throw new LatticeError("closed", "the store was closed during the wait: wait again");
      return { ...waited, store };
    });
  }

  /**
   * Dials the keepers whose old receipts would end a wait. One may be back from a restore, and the next dial may be a
   * minute away.
   */
  async #dialKeepers(store: Store, { shortfall, timeoutMs, signal }: DialOptions): Promise<void> {
    const { clock, connector, holdings, membership } = this.#options;
    if (membership.keepersOf(store).every((keeper) => connector.session(store, keeper))) return;
    const confirmers = holdings.confirmers(store);
    const away = confirmers.filter(
      (key) => membership.isKeeper(store, key) && !connector.session(store, key),
    );
    if (away.length === 0) return;
    const { fileCount, heldFileCounts } = await this.#countFiles(store);
    const hasAllFiles = (key: PubKey): boolean => (heldFileCounts.get(bytesKey(key)) ?? 0) === fileCount;
    const otherHolders = confirmers.filter((key) => !away.includes(key) && hasAllFiles(key));
    if (shortfall([store.author, ...otherHolders]) === 0) return;

    connector.retrySoon(store);
    await withTimeout({ clock, timeoutMs: Math.min(timeoutMs / 2, CONFIRM_MS), signal }, (over) =>
      Promise.all(away.map((keeper) => connector.attempt(store, keeper, over))),
    );
  }

  /** Receipts do not name a checkpoint. Only a session shows that a connected holder has yet to get this one. */
  async #meetAfterSwitch(store: Store, { timeoutMs, signal }: WaitOptions): Promise<void> {
    const { clock, catalog, connector, receipts } = this.#options;
    if (store.history.snapshot === undefined) return;
    const peers = connector.sessions(catalog.openRootOf(store)).map(({ peer }) => peer);
    const isUnmet = (peer: PubKey): boolean =>
      connector.session(store, peer)?.isLive !== true && !receipts.isAbsent(store, peer);
    await withTimeout({ clock, timeoutMs: Math.min(timeoutMs, CONFIRM_MS), signal }, (over) =>
      Promise.all(
        peers.filter(isUnmet).map((peer) => syncWithPeer(store, peer, { clock, connector, signal: over })),
      ),
    );
  }

  /** By `bytesKey`, this node included. Asks first, because members fetch and drop content without telling everybody. */
  async #contentHolders(store: Store, file: FileRef): Promise<Set<string>> {
    const files = await this.#filesOf(store);
    if (files === undefined) return new Set();
    await files.copies.survey([file]);
    const own = (await files.copies.isHere(file)) ? [store.author] : [];
    return new Set([...own, ...files.copies.holdersOf(file)].map(bytesKey));
  }

  /** A directory of files that cannot be read must not hide the rest of a report. */
  async #countFiles(store: Store): Promise<FileCounts> {
    try {
      const files = await this.#filesOf(store);
      if (files === undefined) return { ...NO_FILES, filesProblem: "" };
      const groups = await files.copies.groups();
      const absent = groups.filter(({ isHere }) => !isHere);
      return {
        fileCount: countOf(groups),
        heldFileCounts: countByHolder(groups),
        onlyHereFileCount: countOf(groups.filter(({ isHere, holders }) => isHere && holders.length === 0)),
        hasDoubtedFiles: groups.some(
          ({ isHere, holders }) =>
            isHere && holders.length > 0 && files.copies.reliable(holders).length === 0,
        ),
        absentFileCount: countOf(absent),
        heldAbsentCounts: countByHolder(absent),
        lostFileCount: countOf(absent.filter(({ isLost }) => isLost)),
        filesProblem: files.isUncounted ? "the state is incomplete" : "",
      };
    } catch (error) {
      return { ...NO_FILES, filesProblem: reasonOf(error) };
    }
  }

  async #filesOf(store: Store): Promise<StoreFiles | undefined> {
    return await this.#options.files?.ifUsed(store);
  }
}

function countOf(groups: readonly FileGroup<PubKey>[]): number {
  return groups.reduce((sum, { files }) => sum + files.length, 0);
}

/** By `bytesKey`. */
function countByHolder(groups: readonly FileGroup<PubKey>[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { files, holders } of groups)
    for (const key of holders.map(bytesKey)) counts.set(key, (counts.get(key) ?? 0) + files.length);
  return counts;
}
