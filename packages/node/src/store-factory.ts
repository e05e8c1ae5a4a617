/** Creates new stores: root stores, children of other stores, and copies. */
import {
  decodeIntention,
  FUTURE_MS_MAX,
  HybridClock,
  LatticeError,
  storeIdOf,
  type Clock,
  type Intention,
  type Random,
  type Signer,
} from "@lattice/model";
import type { Files } from "@lattice/files";
import { createGenesis, type Store } from "@lattice/kernel";
import { describeVoid } from "@lattice/systemstore";
import type { ClockRepair } from "./clock-repair.ts";
import { copyStore, type Copy, type CopyRequest } from "./copy/copy-store.ts";
import type { Drafts, MarkDraft } from "./drafts.ts";
import type { Lifecycle } from "./lifecycle.ts";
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
  readonly drafts: Drafts;
  readonly lifecycle: Lifecycle;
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

  async create(wanted: NewStore): Promise<Entry> {
    if (wanted.parent !== undefined) return await this.#create(wanted);
    return await this.#options.drafts.build((mark) => this.#create(wanted, mark));
  }

  /** See `copyStore`. */
  copy(from: Store, request: CopyRequest): Promise<Copy> {
    const { catalog, lifecycle, files, drafts } = this.#options;
    return copyStore(from, request, {
      catalog,
      lifecycle,
      files,
      draft: (build) => drafts.build((mark) => build((wanted) => this.#create(wanted, mark))),
    });
  }

  async #create({ name, type: typeName, parent }: NewStore, mark?: MarkDraft): Promise<Entry> {
    const { signer, random, stores, upgrades, clockRepair } = this.#options;
    const type = stores.type(typeName);
    if (parent !== undefined && parent.replica.whyArchived !== "")
      throw new LatticeError("failed-precondition", parent.replica.whyArchived);
    await clockRepair.notice();
    const hlc = this.#clockOfGenesis(parent);
    const genesis = createGenesis({ type, signer, hlc, random, parent: parent?.genesisHash });
    if (mark !== undefined) await mark(storeIdOf((decodeIntention(genesis.body) as Intention).hash));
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
