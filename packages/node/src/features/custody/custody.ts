/**
 * Answers who holds a store, its children and its files. Commands, the API and pages all ask here. Service.
 *
 * There is no server that has everything: a member may keep only some child stores, and only some files. Data is safe
 * only if another member holds it too. Receipts say that for writes, and members are asked about files. This class joins
 * both, over a store and all below it.
 *
 * `report` says what is known, which can be old. `wait` waits for more copies. A step that gives up a copy must not rely
 * on either: it goes through `Handover`.
 */
import type { Files, StoreFiles } from "@lattice/files";
import type { Store, Tip } from "@lattice/kernel";
import {
  bytesKey,
  LatticeError,
  reasonOf,
  steadyNow,
  type Clock,
  type FileRef,
  type PubKey,
  type Reason,
} from "@lattice/model";
import type { Member } from "@lattice/systemstore";
import type { Copy, Holdings, StoreHoldings } from "../receipts/holdings.ts";
import { childrenOf } from "../../stores/child-stores.ts";
import type { Membership } from "../../stores/membership.ts";
import type { Repairs } from "../../stores/repairs.ts";
import type { StoreCatalog } from "../../stores/store-catalog.ts";
import { CopyWait, type Waited, type WaitOptions } from "./copy-wait.ts";
import { familyOf, type Family, type OpenPart } from "./family.ts";
import type { HolderChanges, HolderListener } from "./holder-changes.ts";

export interface CustodyOptions {
  readonly clock: Clock;
  readonly catalog: StoreCatalog;
  readonly membership: Membership;
  readonly repairs: Repairs;
  readonly holdings: Holdings;
  readonly holderChanges: HolderChanges;
  readonly files?: Files | undefined;
}

export interface CustodyReport extends Pick<Family, "closed" | "absent"> {
  /** Of the top store alone. */
  readonly holdings: StoreHoldings;
  /** The top store comes first. */
  readonly parts: readonly PartReport[];
  /** The sums over all parts. */
  readonly unconfirmedCount: number;
  readonly onlyHereFileCount: number;
}

export interface PartReport extends OpenPart, FileCounts {
  /** See `Holdings`. */
  readonly unconfirmedCount: number;
  readonly copies: ReadonlyMap<string, Copy>;
  /** Whether `copies` has every other member. */
  readonly isHeardFromAll: boolean;
}

export interface SingleReport extends PartReport {
  /** See `Holdings.ahead`. */
  readonly aheadMembers: ReadonlySet<string>;
  /** The paths of its children that this node does not have. */
  readonly absentChildren: readonly string[];
}

interface FileCounts {
  /** They are complete here, and no other member is known to hold them. */
  readonly onlyHereFileCount: number;
  /** They are not complete here. This includes the lost ones. */
  readonly absentFileCount: number;
  /** They were complete here, and are damaged or missing now. */
  readonly lostFileCount: number;
  /** Why the files cannot be counted; empty if they can. */
  readonly filesProblem: Reason;
}

export class Custody {
  readonly #options: CustodyOptions;

  constructor(options: CustodyOptions) {
    this.#options = options;
  }

  /** A member is away after `awayMs` of silence. */
  async report(top: Store, how: { awayMs?: number | undefined } = {}): Promise<CustodyReport> {
    const { catalog, holdings } = this.#options;
    const { open, closed, absent } = familyOf(catalog, top);
    const counts = await Promise.all(open.map(({ store }) => this.#countFiles(store)));
    const ofTop = holdings.of(top, how);
    const parts = open.map((part, at) => this.#withWrites({ ...part, ...counts[at]! }, ofTop.members.length));
    return {
      holdings: ofTop,
      parts,
      closed,
      absent,
      unconfirmedCount: parts.reduce((sum, part) => sum + part.unconfirmedCount, 0),
      onlyHereFileCount: parts.reduce((sum, part) => sum + part.onlyHereFileCount, 0),
    };
  }

  /** Reports one store without those below it, for a caller that pauses between stores. `otherCount` counts the other members. */
  async reportPart(store: Store, otherCount: number): Promise<SingleReport> {
    const { catalog, holdings } = this.#options;
    const counts = await this.#countFiles(store);
    const entry = catalog.entryOf(store);
    if (entry === undefined) throw new LatticeError("closed", "the store was closed");
    return {
      ...this.#withWrites({ store, path: catalog.pathOf(entry), ...counts }, otherCount),
      aheadMembers: holdings.ahead(store),
      absentChildren: childrenOf(entry, catalog).flatMap((child) =>
        child.entry || child.status === "destroyed" ? [] : child.path,
      ),
    };
  }

  #withWrites(part: OpenPart & FileCounts, otherCount: number): PartReport {
    const { holdings } = this.#options;
    holdings.poll(part.store);
    const [unconfirmedCount, copies] = [holdings.unconfirmedCount(part.store), holdings.copies(part.store)];
    return { ...part, unconfirmedCount, copies, isHeardFromAll: copies.size === otherCount };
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
      // `report` says what is wrong with the files.
      const files = await this.#filesOf(store).catch(() => undefined);
      await files?.copies.survey(files.referenced());
    });
    await Promise.all(refreshing);
  }

  /** Waits until enough members hold the data, or the time is up. Returns the open stores, the top one first. */
  async wait(top: Store, options: WaitOptions): Promise<(OpenPart & Waited)[]> {
    const { open } = familyOf(this.#options.catalog, top);
    const waiting = (options.scope === "family" ? open : open.slice(0, 1)).map(async (part) => {
      const wish = part.store === top ? { ...options, isTop: true } : { ...options, files: [], isTop: false };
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
      const here = (await files?.copies.here()) ?? [];
      return {
        onlyHereFileCount: (await files?.copies.onlyHere(here))?.length ?? 0,
        absentFileCount: Math.max(0, (files?.referenced().length ?? 0) - here.length),
        lostFileCount: (await files?.audit.lost())?.length ?? 0,
        filesProblem: files?.isUncounted === true ? "the state is incomplete" : "",
      };
    } catch (error) {
      return { onlyHereFileCount: 0, absentFileCount: 0, lostFileCount: 0, filesProblem: reasonOf(error) };
    }
  }

  async #filesOf(store: Store): Promise<StoreFiles | undefined> {
    return await this.#options.files?.ifUsed(store);
  }
}
