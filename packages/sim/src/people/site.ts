/**
 * One copy of the root and its child. Several devices share it, as if they were always in sync, because a copy for each device
 * would make a plan many times slower.
 */
import { openStoreAt, rebuildStore, type Offered, type Store } from "@lattice/kernel";
import { RootRoles, Roster } from "@lattice/kernel/internal";
import { kvstore } from "@lattice/kvstore";
import { HybridClock, sha256, storeIdOf, type Clock, type IntentionId, type Signer } from "@lattice/model";
import { chainEndOf, signChain, systemStep, type Step } from "@lattice/node/internal/people";
import { SimDisk } from "../disk/sim-disk.ts";
import { simPlace } from "../disk/sim-place.ts";
import type { Prng } from "../prng.ts";
import { signerOf } from "../prune/crew.ts";
import type { Scheduler } from "../scheduler.ts";
import { Violation } from "../violation.ts";
import type { Chronicle } from "./chronicle.ts";

export interface Geneses {
  readonly root: Offered;
  readonly child: Offered;
}

interface SiteOptions {
  readonly name: string;
  readonly scheduler: Scheduler;
  readonly clock: Clock;
  readonly random: Prng;
  readonly chronicle: Chronicle;
}

export class Site {
  readonly #options: SiteOptions;
  /** The length of the root's log when the child last read its roles. */
  #followedCount = 0;
  readonly name: string;
  readonly roles = new RootRoles(() => this.root.system);
  root!: Store;
  child!: Store;

  constructor(options: SiteOptions) {
    this.#options = options;
    this.name = options.name;
  }

  async open(geneses: Geneses): Promise<this> {
    const { name, clock, random } = this.#options;
    const disk = new SimDisk({ ...this.#options, owner: name });
    const ports = { signer: signerOf(name), clock, hlc: new HybridClock(clock), random, type: kvstore };
    const at = (genesis: Offered) => ({
      ...ports,
      genesis,
      place: simPlace({ disk, isAlive: () => true }, storeIdOf(sha256(genesis.body))),
    });
    this.root = await openStoreAt(at(geneses.root));
    this.child = await openStoreAt({ ...at(geneses.child), roles: this.roles });
    // The site's own key is not a member, and writes nothing.
    for (const { gate } of [this.root, this.child]) gate.set("not-writer", undefined);
    return this;
  }

  /** Copies the root's log into a new one, and computes the state again. */
  async rebuild(): Promise<void> {
    const { name, clock, random } = this.#options;
    const { root: store } = this;
    const ports = { place: store.place!, type: kvstore, clock };
    await rebuildStore(ports.place, random, { ...ports, live: { store, close: () => store.close() } });
    this.root = await openStoreAt({ ...ports, signer: signerOf(name), random });
  }

  /** Lets both states catch up with the members. */
  async settle(): Promise<void> {
    const count = this.root.log.head.wseq;
    if (count !== this.#followedCount) await this.child.reconsider({ rolesChanged: true });
    this.#followedCount = count;
    for (const { state } of [this.root, this.child]) await state!.rebuilt();
  }

  /** Takes intentions that are new to the world. */
  take(store: Store, chain: readonly Offered[]): ReturnType<Store["ingest"]> {
    for (const signed of chain) this.#options.chronicle.add(signed);
    return store.ingest(chain);
  }

  /** Writes as an honest node does: after everything that it has, and citing its heads. */
  async write(store: Store, signer: Signer, steps: readonly Step[]): Promise<IntentionId[]> {
    const { clock, chronicle } = this.#options;
    const end = chainEndOf(store, signer.publicKey, clock.now());
    const afterRoot = this.root.log.head.maxTimestamp + 1n;
    const timestamp = end.timestamp > afterRoot ? end.timestamp : afterRoot;
    const chain = signChain(signer, steps, {
      storeId: store.id,
      end: { ...end, grants: [...store.log.heads()], timestamp },
    });
    const ids = chain.map((signed) => chronicle.add(signed).intention.id);
    await store.ingest(chain);
    return ids;
  }

  /** The store as a device sees it. The ops of one turn arrive together, so that the members are settled only once. */
  view(store: Store, signer: Signer): Store {
    let batch: { steps: Step[]; ids: Promise<IntentionId[]> } | undefined;
    const flush = async (): Promise<IntentionId[]> => {
      const { steps } = batch!;
      batch = undefined;
      const ids = await this.write(store, signer, steps);
      if (!ids.every((id) => store.log.has(id)))
        throw new Violation("sets", `${this.name} does not take the ops of a member`);
      return ids;
    };
    const own = {
      author: signer.publicKey,
      roster: new Roster(signer.publicKey, store.system, store.outerRoles),
      ingest: (chain: readonly Offered[]) => this.take(store, chain),
      submitSystem: async (...[op, options]: Parameters<Store["submitSystem"]>) => {
        batch ??= { steps: [], ids: Promise.resolve().then(flush) };
        const at = batch.steps.push(systemStep(op, options?.cites)) - 1;
        return { id: (await batch.ids)[at] };
      },
    };
    return new Proxy(store, { get: (_, name): unknown => Reflect.get(name in own ? own : store, name) });
  }
}
