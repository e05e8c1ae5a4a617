/** Creates new stores: root stores, children of other stores, and copies. */
import {
  FUTURE_MS_MAX,
  HybridClock,
  LatticeError,
  type Clock,
  type Random,
  type Signer,
} from "@lattice/model";
import type { Files } from "@lattice/files";
import { createGenesis, type Store } from "@lattice/kernel";
import { describeVoid } from "@lattice/systemstore";
import type { ClockRepair } from "./clock-repair.ts";
import { copyStore } from "./copy-store.ts";
import type { NodeName } from "./node-name.ts";
import type { RootClocks } from "./root-clocks.ts";
import type { Entry, StoreCatalog } from "./store-catalog.ts";
import type { Stores } from "./stores.ts";
import type { Upgrades } from "./upgrade.ts";
import type { Warnings } from "./warnings.ts";

export interface StoreFactoryOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly signer: Signer;
  readonly catalog: StoreCatalog;
  readonly clocks: RootClocks;
  readonly stores: Stores;
  readonly upgrades: Upgrades;
  readonly name: NodeName;
  readonly clockRepair: ClockRepair;
  readonly warnings: Warnings;
  readonly files?: Files | undefined;
}

export interface NewStore {
  readonly name: string;
  readonly type: string;
  /** Undefined for a root store. */
  readonly parent: Store | undefined;
}

export class StoreFactory {
  readonly #options: StoreFactoryOptions;

  constructor(options: StoreFactoryOptions) {
    this.#options = options;
  }

  async create({ name, type: typeName, parent }: NewStore): Promise<Entry> {
    const { signer, random, stores, upgrades, clockRepair } = this.#options;
    const type = stores.type(typeName);
    if (parent !== undefined && parent.replica.whyArchived !== "")
      throw new LatticeError("failed-precondition", parent.replica.whyArchived);
    await clockRepair.notice();
    const hlc = this.#clockOfGenesis(parent);
    const genesis = createGenesis({ type, signer, hlc, random, parent: parent?.genesisHash });
    if (parent !== undefined) {
      const { body, signature } = genesis;
      const childAdd = { genesisBody: body, genesisSignature: signature!, alias: name };
      // The parent comes first: other nodes would never find a child that it does not list.
      await parent.submitSystem({ oneofKind: "childAdd", childAdd });
      assertAccepted(parent);
    }
    const entry = await stores.begin(genesis, { inviter: undefined });
    if (parent === undefined && name !== "") {
      await entry.store!.submitSystem({ oneofKind: "setName", setName: { name } });
    }
    if (parent === undefined) await this.#options.name.publish(entry.store!);
    else await upgrades.followRoots();
    return entry;
  }

  /** See `copyStore`. */
  async copy(from: Store, { name, signal }: { name: string; signal?: AbortSignal }): Promise<Entry> {
    const { catalog } = this.#options;
    const copy = await copyStore(from, name, {
      create: async (wanted) => (await this.create(wanted)).store!,
      childrenOf: (store) => catalog.childrenOf(store),
      copyFiles: (source, target) => this.#options.files?.copy(source, target, signal),
      signal,
    });
    return catalog.entryOf(copy)!;
  }

  #clockOfGenesis(parent: Store | undefined): HybridClock {
    const { clock, catalog, clocks } = this.#options;
    const aheadMs = this.#options.warnings.clockAheadMs();
    // A genesis can never be redated, unlike later writes, so its time must be one that other members accept.
    if (aheadMs > FUTURE_MS_MAX)
      return new HybridClock({
        now: () => clock.now() - aheadMs,
        after: (ms, callback) => clock.after(ms, callback),
      });
    const above = parent && catalog.entryOf(parent);
    // A new root store does not share the clock of another one, which may be far ahead.
    return above ? clocks.of(above.row).hlc : new HybridClock(clock);
  }
}

/** Throws if the last op was rejected. Nodes write system ops before they judge them, so that all judge alike. */
function assertAccepted(store: Store): void {
  const reason = store.system.voidReason(store.replica.ownTip().id);
  if (reason !== undefined && reason !== "")
    throw new LatticeError("permission-denied", describeVoid(reason));
}
