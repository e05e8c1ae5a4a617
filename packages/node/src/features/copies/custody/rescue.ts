/**
 * Fetches what only one member holds, before that member is removed. Service.
 *
 * A removed member gets no more sessions, so a child store or a file that only it has would be gone for good. A rescue
 * fetches these first, and lets the removal go ahead only if nothing is left at risk. It may have to borrow child stores
 * that this node does not keep, and gives them up again if another member confirms that it holds them.
 */
import type { Files, Reference } from "@lattice/files";
import type { Store, Tip } from "@lattice/kernel";
import { bytesKey, equalBytes, withTimeout, type PubKey } from "@lattice/model";
import { CONFIRM_MS } from "../../../limits.ts";
import type { Holdings } from "../receipts/holdings.ts";
import type { Entry } from "../../../stores/store-catalog.ts";
import type { Stores } from "../../../stores/stores.ts";
import { syncAcrossSwitches, type CatchUpPorts } from "./catch-up.ts";
import { familyOf, type AbsentPart, type OpenPart } from "./family.ts";
import type { CopyGuard } from "./copy-guard.ts";
import type { Risk } from "./risk.ts";

export interface RescueOptions extends CatchUpPorts {
  readonly stores: Stores;
  readonly holdings: Holdings;
  readonly copyGuard: CopyGuard;
  readonly files?: Files | undefined;
}

export interface Rescued {
  /** What this node has fetched and now holds. */
  readonly fetched: Risk[];
  /** What it could not fetch. */
  readonly risks: Risk[];
}

interface RescueRequest {
  /** The devices that are about to be removed. */
  readonly members: readonly PubKey[];
  readonly signal: AbortSignal;
}

export class Rescue {
  readonly #options: RescueOptions;
  /** Rescues run one at a time. Otherwise two removals at once would each rely on the copy of the other removed member. */
  #running: Promise<unknown> = Promise.resolve();

  constructor(options: RescueOptions) {
    this.#options = options;
  }

  /** Returns what only the member may hold. Fetches nothing, so that includes every child that is not here. */
  async plan(root: Store, request: RescueRequest): Promise<Risk[]> {
    const { open } = familyOf(this.#options.catalog, root);
    const ofFiles = await Promise.all(
      open.map(async ({ store, path }) =>
        filesRisk(path, await this.#filesAtRisk(store, request, { attest: false })),
      ),
    );
    return [...this.#storesAtRisk(root, request), ...ofFiles.flat()];
  }

  /**
   * Fetches all that it can, and calls `remove` if nothing is left at risk. A child that this node does not keep is here
   * only for that time, unless nobody else has it.
   */
  run(root: Store, request: RescueRequest, remove: () => Promise<void>): Promise<Rescued> {
    const running = this.#running.then(() => this.#run(root, request, remove));
    this.#running = Promise.allSettled([running]);
    return running;
  }

  async #run(root: Store, request: RescueRequest, remove: () => Promise<void>): Promise<Rescued> {
    const { catalog, stores, copyGuard } = this.#options;
    const borrowed: Entry[] = [];
    const rescued: Rescued = { fetched: [], risks: [] };
    try {
      await this.#fetchStores(root, request, borrowed);
      // A child that switches to a snapshot meanwhile opens as a new `Store`, with other files.
      const seen = new Set<Store>();
      const next = () => familyOf(catalog, root).open.find(({ store }) => seen.size < seen.add(store).size);
      for (let part = next(); part !== undefined; part = next())
        await this.#fetchFiles(part, request, rescued);
      rescued.risks.unshift(...this.#storesAtRisk(root, request));
      if (rescued.risks.length === 0) await remove();
    } finally {
      for (const { row } of borrowed.toReversed()) {
        const entry = catalog.get(row.id);
        if (entry === undefined) continue;
        const path = catalog.pathOf(entry);
        const letGo = (): Promise<void> => stores.remove(catalog.subtree(entry));
        // The member is removed already, so an error here only leaves the copy.
        const risks = await copyGuard.release(entry, { letGo }).catch(() => undefined);
        if (risks?.length !== 0) rescued.fetched.push({ path, kind: "store" });
      }
    }
    return rescued;
  }

  /** Goes down level by level, because only a child knows its own children. */
  async #fetchStores(root: Store, request: RescueRequest, borrowed: Entry[]): Promise<void> {
    const { catalog, adoption, holdings, membership, connector, clock } = this.#options;
    const { members, signal } = request;
    // A keeper may have confirmed writes that the revocation would cut.
    const sources = [...members, ...membership.keepersOf(root)];
    const tried = new Set<string>();
    const isNew = (hash: Uint8Array): boolean => tried.size < tried.add(bytesKey(hash)).size;
    const borrow = async ({ parent, genesisHash }: AbsentPart): Promise<void> => {
      const listed = parent.system.child(genesisHash);
      if (listed === undefined || catalog.byGenesis(genesisHash) !== undefined) return;
      const genesis = { body: listed.genesisBody, signature: listed.genesisSignature };
      // After an error, it stays among the risks.
      const entry = await adoption.adopt(parent, genesis).catch(() => undefined);
      if (entry !== undefined) borrowed.push(entry);
    };
    const sync = async (store: Store): Promise<void> => {
      const online = connector.sessions(root).map(({ peer }) => peer);
      const ahead = holdings.ahead(store);
      const peers = online.filter(
        (peer) => holdings.isBehind(store) || isAmong(sources, peer) || ahead.has(bytesKey(peer)),
      );
      if (store !== root) connector.retrySoon(store);
      await syncAcrossSwitches(store, peers, { ...this.#options, signal });
    };
    // This node may have started a moment ago.
    for (const peer of sources) connector.redial(peer, { hasNewRoute: false });
    await withTimeout({ clock, timeoutMs: CONFIRM_MS, signal }, (over) =>
      Promise.all(sources.map((peer) => connector.attempt(root, peer, over))),
    );
    // A child that has just been synced may list further children, so this repeats until a round finds nothing new.
    let triedBefore: number;
    do {
      triedBefore = tried.size;
      await Promise.all(
        familyOf(catalog, root)
          .absent.filter(({ genesisHash }) => isNew(genesisHash))
          .map(borrow),
      );
      await Promise.all(
        familyOf(catalog, root)
          .open.filter(({ store }) => isNew(store.id))
          .map(({ store }) => sync(store)),
      );
      signal.throwIfAborted();
    } while (tried.size > triedBefore);
  }

  async #fetchFiles(
    { store, path }: OpenPart,
    request: RescueRequest,
    { fetched, risks }: Rescued,
  ): Promise<void> {
    const wanted = await this.#filesAtRisk(store, request, { attest: true });
    if (wanted.length === 0) return;
    const { fetcher } = await this.#options.files!.of(store);
    const left: Reference[] = [];
    for (const reference of wanted) {
      const how = { signal: request.signal, isPassive: true, keepsReserve: true };
      if (!(await fetcher.tryFetch(reference.file, how))) left.push(reference);
    }
    fetched.push(...filesRisk(path, [...new Set(wanted).difference(new Set(left))]));
    risks.push(...filesRisk(path, left));
  }

  #storesAtRisk(root: Store, { members }: RescueRequest): Risk[] {
    const { open, closed, absent } = familyOf(this.#options.catalog, root);
    const isApart = (store: Store): boolean =>
      members.some((member) => this.#options.connector.session(store, member)?.apart !== undefined);
    const { empty = [], begun = [] } = Object.groupBy(open, ({ store }) =>
      this.#options.holdings.isBehind(store) || isApart(store) ? "empty" : "begun",
    );
    return [
      ...[...absent, ...closed, ...empty].map(({ path }): Risk => ({ path, kind: "store" })),
      ...begun
        .filter(({ store }) => this.#holdsAlone(store, members))
        .map(({ path }): Risk => ({ path, kind: "writes" })),
    ];
  }

  /**
   * Whether the member's receipt names writes of others that no other member is known to have. Its own writes do not
   * count, because the revocation cuts them anyway.
   */
  #holdsAlone(store: Store, members: readonly PubKey[]): boolean {
    const { membership, receipts } = this.#options;
    const lacked = members
      .flatMap((member) => receipts.of(store, member)?.tips ?? [])
      .filter((tip) => !isAmong(members, tip.author) && !store.history.holds(tip));
    if (lacked.length === 0) return false;
    const others = membership
      .peersOf(store)
      .filter((peer) => !isAmong(members, peer) && !receipts.isAbsent(store, peer));
    const isHeldBy = (peer: PubKey, { author, seq }: Tip): boolean =>
      equalBytes(peer, author) ||
      receipts.of(store, peer)?.tips.some((tip) => equalBytes(tip.author, author) && tip.seq >= seq) === true;
    return lacked.some((tip) => !others.some((peer) => isHeldBy(peer, tip)));
  }

  /** The files that are not here, that the member does not deny, and that no other member confirms now. */
  async #filesAtRisk(
    store: Store,
    { members, signal }: RescueRequest,
    { attest }: { attest: boolean },
  ): Promise<Reference[]> {
    const { files: all, connector, receipts } = this.#options;
    const holders = members.filter((member) => !receipts.hasNothingLeft(store, member));
    if (all === undefined || store.type.files === undefined || holders.length === 0) return [];
    await store.state?.rebuilt();
    const files = await all.of(store);
    const { copies } = files;
    const references = files.references();
    const here = new Set((await copies.here()).map(({ hash }) => bytesKey(hash)));
    const absent = references.map(({ file }) => file).filter(({ hash }) => !here.has(bytesKey(hash)));
    const denialsOf = async (member: PubKey): Promise<ReadonlySet<Reference["file"]>> => {
      const isAsked = absent.length > 0 && connector.session(store, member)?.isLive === true;
      return new Set(isAsked ? (await copies.ask(member, absent)).lacked : []);
    };
    const denials = await Promise.all(holders.map(denialsOf));
    const held = absent.filter((file) => !denials.every((denied) => denied.has(file)));
    const atRisk = new Set(await copies.unconfirmed(held, { attest, except: members, signal }));
    return references.filter(({ file }) => atRisk.has(file));
  }
}

function isAmong(members: readonly PubKey[], key: PubKey): boolean {
  return members.some((member) => equalBytes(member, key));
}

function filesRisk(path: string, files: readonly Reference[]): Risk[] {
  return files.length === 0 ? [] : [{ path, kind: "files", files }];
}
