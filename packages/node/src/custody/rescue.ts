/** Fetches what only one member holds, before that member is removed. Service. */
import type { Files, Reference } from "@lattice/files";
import type { Store } from "@lattice/kernel";
import { bytesKey, type Clock, type PubKey } from "@lattice/model";
import type { Connector } from "../connector.ts";
import { syncWithPeer } from "../peer-sync.ts";
import type { Holdings } from "../receipts/holdings.ts";
import type { Receipts } from "../receipts/receipts.ts";
import type { Entry, StoreCatalog } from "../store-catalog.ts";
import type { Stores } from "../stores.ts";
import { familyOf, type AbsentPart, type OpenPart } from "./family.ts";
import type { Handover } from "./handover.ts";
import type { Risk } from "./risk.ts";

export interface RescueOptions {
  readonly clock: Clock;
  readonly catalog: StoreCatalog;
  readonly stores: Stores;
  readonly holdings: Holdings;
  readonly connector: Connector;
  readonly receipts: Receipts;
  readonly handover: Handover;
  readonly files?: Files | undefined;
}

export interface Rescued {
  /** What this node has fetched and now holds. */
  readonly fetched: Risk[];
  /** What it could not fetch. */
  readonly risks: Risk[];
}

interface Wish {
  readonly member: PubKey;
  readonly signal: AbortSignal;
}

export class Rescue {
  readonly #options: RescueOptions;

  constructor(options: RescueOptions) {
    this.#options = options;
  }

  /** Returns what only the member may hold. Fetches nothing, so that includes every child that is not here. */
  async plan(root: Store, wish: Wish): Promise<Risk[]> {
    const { open } = familyOf(this.#options.catalog, root);
    const ofFiles = await Promise.all(
      open.map(async ({ store, path }) => filesRisk(path, await this.#filesAtRisk(store, wish))),
    );
    return [...this.#storesAtRisk(root), ...ofFiles.flat()];
  }

  /**
   * Fetches all that it can, and calls `remove` if nothing is left at risk. A child that this node does not keep is here
   * only for that time, unless nobody else has it.
   */
  async run(root: Store, wish: Wish, remove: () => Promise<void>): Promise<Rescued> {
    const { catalog, stores, handover } = this.#options;
    const borrowed: Entry[] = [];
    const rescued: Rescued = { fetched: [], risks: [] };
    try {
      await this.#fetchStores(root, wish, borrowed);
      for (const part of familyOf(catalog, root).open) await this.#fetchFiles(part, wish, rescued);
      rescued.risks.unshift(...this.#storesAtRisk(root));
      if (rescued.risks.length === 0) await remove();
    } finally {
      for (const { row } of borrowed.toReversed()) {
        const entry = catalog.get(row.id);
        if (entry === undefined) continue;
        const risks = await handover.release(entry, { letGo: () => stores.remove(catalog.subtree(entry)) });
        if (risks.length > 0) rescued.fetched.push({ path: catalog.pathOf(entry), kind: "store" });
      }
    }
    return rescued;
  }

  /** Goes down level by level, because only a child knows its own children. */
  async #fetchStores(root: Store, wish: Wish, borrowed: Entry[]): Promise<void> {
    const { catalog, stores, holdings } = this.#options;
    const tried = new Set<string>();
    const isNew = (hash: Uint8Array): boolean => tried.size < tried.add(bytesKey(hash)).size;
    for (let count = -1; count < tried.size;) {
      count = tried.size;
      const borrow = async ({ parent, genesisHash }: AbsentPart): Promise<void> => {
        const listed = parent.system.child(genesisHash);
        if (listed === undefined) return;
        const genesis = { body: listed.genesisBody, signature: listed.genesisSignature };
        // It stays among the risks.
        const entry = await stores.adopt(parent, genesis).catch(() => undefined);
        if (entry?.store !== undefined) borrowed.push(entry);
      };
      await Promise.all(
        familyOf(catalog, root)
          .absent.filter(({ genesisHash }) => isNew(genesisHash))
          .map(borrow),
      );
      const behind = familyOf(catalog, root).open.filter(
        ({ store }) => holdings.isBehind(store) && isNew(store.id),
      );
      await Promise.all(behind.map(({ store }) => this.#sync(root, store, wish)));
    }
  }

  async #sync(root: Store, store: Store, { signal }: Wish): Promise<void> {
    const { connector, clock } = this.#options;
    connector.retryNow(store);
    await Promise.all(
      connector.sessions(root).map(({ peer }) => syncWithPeer(store, peer, { clock, connector, signal })),
    );
    signal.throwIfAborted();
  }

  async #fetchFiles({ store, path }: OpenPart, wish: Wish, { fetched, risks }: Rescued): Promise<void> {
    const wanted = await this.#filesAtRisk(store, wish);
    if (wanted.length === 0) return;
    const { fetcher } = await this.#options.files!.of(store);
    const left: Reference[] = [];
    for (const reference of wanted) {
      const how = { signal: wish.signal, isPassive: true, keepsReserve: true };
      if (!(await fetcher.tryFetch(reference.file, how))) left.push(reference);
    }
    fetched.push(...filesRisk(path, [...new Set(wanted).difference(new Set(left))]));
    risks.push(...filesRisk(path, left));
  }

  #storesAtRisk(root: Store): Risk[] {
    const { open, closed, absent } = familyOf(this.#options.catalog, root);
    const empty = open.filter(({ store }) => this.#options.holdings.isBehind(store));
    return [...absent, ...closed, ...empty].map(({ path }) => ({ path, kind: "store" }));
  }

  /** The files that are not here, that no other member confirms now, and that the member does not deny. */
  async #filesAtRisk(store: Store, { member, signal }: Wish): Promise<Reference[]> {
    const { files: all, connector, receipts } = this.#options;
    if (all === undefined || store.type.files === undefined || receipts.isAbsent(store, member)) return [];
    await store.rebuilt();
    const files = await all.of(store);
    const { copies } = files;
    const references = files.references();
    const here = new Set(await copies.here());
    const absent = references.map(({ file }) => file).filter((file) => !here.has(file));
    const rest = await copies.unconfirmed(absent, { vouch: false, except: member, signal });
    const isAsked = rest.length > 0 && connector.session(store, member) !== undefined;
    const atRisk = new Set(rest).difference(new Set(isAsked ? (await copies.ask(member, rest)).lacked : []));
    return references.filter(({ file }) => atRisk.has(file));
  }
}

function filesRisk(path: string, files: readonly Reference[]): Risk[] {
  return files.length === 0 ? [] : [{ path, kind: "files", files }];
}
