/** Creates new stores: root stores, and children of other stores. */
import { assertAdmin, cipherOf } from "@lattice/kernel/internal";
import {
  decodeIntention,
  FUTURE_MS_MAX,
  HybridClock,
  LatticeError,
  storeIdOf,
  reason,
  reasonOf,
  withOutcome,
  type Clock,
  type Hash,
  type Intention,
  type IntentionId,
  type Random,
  type Signer,
  type StoreId,
} from "@lattice/model";
import { createGenesis, type Store } from "@lattice/kernel";
import { weaver } from "@lattice/proto";
import type { StoreType } from "@lattice/store";
import { describeVoid } from "@lattice/systemstore";
import type { ClockRepair } from "../../health/clocks/clock-repair.ts";
import { foundWithPhrase, type Founding, type Newcomer } from "../people/enrolment.ts";
import type { Adoption } from "../../../stores/adoption.ts";
import { derivedGenesis } from "../../../stores/derived-genesis.ts";
import type { Drafts, MarkDraft } from "../../../stores/drafts.ts";
import type { Listings } from "../../../stores/listings.ts";
import type { NewStore } from "../../../stores/new-store.ts";
import type { NodeName } from "../../../stores/node-name.ts";
import type { RootClocks } from "../../../stores/clocks/root-clocks.ts";
import type { Entry, StoreCatalog } from "../../../stores/store-catalog.ts";
import { checkStoreName } from "../../../stores/store-name.ts";
import type { Stores } from "../../../stores/stores.ts";
import type { Upgrades } from "../../health/upgrade/upgrade.ts";
import type { ClockWarnings } from "../../health/clocks/clock-warnings.ts";

export interface StoreFactoryOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly signer: Signer;
  readonly catalog: StoreCatalog;
  readonly clocks: RootClocks;
  readonly stores: Stores;
  readonly adoption: Adoption;
  readonly drafts: Drafts;
  readonly listings: Listings;
  readonly upgrades: Upgrades;
  readonly name: NodeName;
  readonly people: { readonly newcomer: Newcomer; readonly firstLevel: number };
  /** See `Encryption`. */
  readonly encryption: {
    typeOf(plain: StoreType): StoreType;
    disguise(parent: Store, name: string): string;
    found(root: Store): Promise<void>;
  };
  readonly account: { isRoot(store: Store): boolean };
  readonly clockRepair: ClockRepair;
  readonly clockWarnings: ClockWarnings;
}

/** With a `founding`, the caller has made the genesis of a root. */
type Wanted = NewStore & { readonly founding?: Founding };

export type CreateStore = (wanted: Wanted) => Promise<Entry>;

export class StoreFactory {
  readonly #options: StoreFactoryOptions;

  constructor(options: StoreFactoryOptions) {
    this.#options = options;
  }

  async create(wanted: NewStore): Promise<Entry> {
    checkStoreName(wanted.name);
    checkWindow(wanted);
    if (wanted.parent !== undefined) return await this.#create(wanted);
    return await this.draft((create) => create(wanted));
  }

  /** Returns the child with a derived id, and creates it unless the parent lists it. See `derivedGenesis`. */
  async ensureChild({
    name,
    type: typeName,
    parent,
    windowMs,
  }: NewStore & { readonly parent: Store }): Promise<Entry> {
    const { catalog, stores, adoption, upgrades, clockRepair } = this.#options;
    checkStoreName(name);
    parent.gate.assert("use");
    await clockRepair.notice();
    const encryption = cipherOf(parent) && this.#options.encryption;
    const child = {
      parent: parent.history.genesis.intention,
      // Two devices can found one account while apart, each with another first key.
      name: encryption && !this.#options.account.isRoot(parent) ? encryption.disguise(parent, name) : name,
      type: encryption?.typeOf(stores.type(typeName)) ?? stores.type(typeName),
      generation: 0,
      windowMs,
    };
    let genesis = derivedGenesis(child);
    while (isDestroyed(catalog.rootOf(parent)?.store, genesis.hash))
      genesis = derivedGenesis({ ...child, generation: ++child.generation });
    const isListed = (): boolean => parent.system.child(genesis.hash) !== undefined;
    const isNew = !isListed();
    if (isNew) {
      assertAdmin(parent, "create a child store");
      const childAdd = { genesisBody: genesis.body, genesisSignature: genesis.signature!, alias: name };
      const submitted = await parent.submitSystem({ oneofKind: "childAdd", childAdd });
      // If another call was first, this op has no effect, which is fine.
      if (!isListed()) assertAccepted(parent, submitted);
    }
    // Unlike a new store, this one may have earlier writes of this node.
    const entry = await adoption.adopt(parent, genesis);
    await upgrades.followRoots();
    const { store } = entry;
    if (
      isNew &&
      store !== undefined &&
      !store.gate.check("system-write") &&
      !upgrades.needsFirstLayout(parent, child.type)
    )
      await upgrades.raiseLayout(store);
    return entry;
  }

  /** The stores that `build` creates appear when it resolves, or never. */
  async draft<T>(build: (create: CreateStore) => Promise<T>): Promise<T> {
    const { drafts, listings } = this.#options;
    const ids: StoreId[] = [];
    const create = async (wanted: Wanted, mark: MarkDraft): Promise<Entry> => {
      const entry = await this.#create(wanted, mark);
      ids.push(entry.row.id);
      return entry;
    };
    const built = await drafts.build((mark) => build((wanted) => create(wanted, mark)));
    for (const id of ids) await listings.complete(id);
    return built;
  }

  async #create(given: Wanted, mark?: MarkDraft): Promise<Entry> {
    const { name, type: typeName, parent, windowMs } = given;
    const { signer, random, stores, upgrades, clockRepair, catalog, listings } = this.#options;
    const encryption = isEncrypted(given) ? this.#options.encryption : undefined;
    const type = encryption?.typeOf(stores.type(typeName)) ?? stores.type(typeName);
    parent?.gate.assert("use");
    await clockRepair.notice();
    if (parent !== undefined) assertAdmin(parent, "create a child store");
    const hlc = this.#clockOfGenesis(parent);
    const schema = parent && upgrades.needsFirstLayout(parent, type) ? 1 : undefined;
    const wanted = { type, hlc, random, parent: parent?.genesisHash, windowMs, schema };
    const { phraseKey, ...founder } = this.#options.people.newcomer;
    const founding =
      given.founding === undefined && parent === undefined && phraseKey
        ? foundWithPhrase(wanted, {
            ...founder,
            phraseKey,
            level: this.#options.people.firstLevel,
            ...(encryption && { name: "", personName: "" }),
          })
        : given.founding;
    const genesis = founding?.genesis ?? createGenesis({ ...wanted, signer });
    const id = storeIdOf((decodeIntention(genesis.body) as Intention).hash);
    // Other members must not see a draft, so a parent that they have lists it only when it is complete.
    const isListedLater = mark !== undefined && parent !== undefined && !catalog.isDraft(parent.id);
    if (isListedLater) parent.gate.assert("system-write");
    if (mark !== undefined) await mark(id);
    if (isListedLater) await listings.defer(id, name);
    else if (parent !== undefined) {
      const { body, signature } = genesis;
      const childAdd = { genesisBody: body, genesisSignature: signature!, alias: name };
      // The parent comes first: other nodes would never find a child that it does not list.
      assertAccepted(parent, await parent.submitSystem({ oneofKind: "childAdd", childAdd }));
    }
    const entry = await stores.begin(genesis, { inviter: undefined }).catch((error: unknown) => {
      // The parent lists the child already, so a retry would create a second one.
      throw parent === undefined || isListedLater
        ? error
        : withOutcome(
            error,
            "written",
            reason`the store is created, but not open here yet: ${reasonOf(error)}`,
          );
    });
    if (founding !== undefined) await founding.admit(entry.store!);
    if (parent === undefined && encryption !== undefined) await encryption.found(entry.store!);
    if (parent === undefined && name !== "") {
      await entry.store!.submitSystem({ oneofKind: "setName", setName: { name } });
    }
    if (parent === undefined) await this.#options.name.publish(entry.store!);
    // The new store does not wait like the others, because it cannot have earlier writes.
    else await Promise.all([upgrades.followRoot(entry.store!), upgrades.followRoots()]);
    return entry;
  }

  #clockOfGenesis(parent: Store | undefined): HybridClock {
    const { clock, catalog, clocks } = this.#options;
    const aheadMs = this.#options.clockWarnings.aheadMs();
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

export function checkWindow({ parent, windowMs }: Partial<Pick<NewStore, "parent" | "windowMs">>): void {
  if (parent !== undefined || windowMs === undefined) return;
  throw new LatticeError(
    "invalid-argument",
    "a root store keeps its whole history: give the window to a child store",
  );
}

function isDestroyed(root: Store | undefined, child: Hash): boolean {
  return (
    root?.system.hasLevelOps() === true && root.system.statusOf(child)?.status === weaver.Status.DESTROYED
  );
}

function isEncrypted({ parent, isEncrypted: isWanted = false }: NewStore): boolean {
  if (parent === undefined) return isWanted;
  if (!isWanted || cipherOf(parent) !== undefined) return cipherOf(parent) !== undefined;
  throw new LatticeError(
    "invalid-argument",
    "a child is encrypted only if its root is: create an encrypted root",
  );
}

/** Throws if the op was rejected. Nodes write system ops before they judge them, so that all judge alike. */
function assertAccepted({ system }: Store, { id }: { readonly id: IntentionId }): void {
  const reason = system.voidReason(id) ?? "";
  if (reason !== "") throw new LatticeError("permission-denied", describeVoid(reason));
}
