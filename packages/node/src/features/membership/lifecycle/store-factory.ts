/**
 * Creates new stores: root stores, and children of other stores (weaver.md §7). Service.
 *
 * A *root* has no parent, and holds the members. Every store begins with its *genesis*, the first write, whose hash
 * gives its id. A child also needs an op in its parent that lists it. There are two special cases:
 *
 * - A *draft* is hidden until it is complete, so a failure or a crash leaves nothing behind. Every new root is one, and
 *   so are the stores of a copy.
 * - A *derived* child has a genesis that follows from its parent, name and type. So admins who create it while apart
 *   get the same store.
 */
import { assertAdmin, cipherOf, isBuiltIn, raiseToNewest } from "@lattice/kernel/internal";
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
import { createGenesis, type Offered, type Store } from "@lattice/kernel";
import { weaver } from "@lattice/proto";
import type { StoreType } from "@lattice/store";
import { describeVoid } from "@lattice/systemstore";
import type { Features } from "../../../feature.ts";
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
  readonly name: NodeName;
  readonly people: { readonly profile: Newcomer };
  readonly encryption: {
    /** Returns the encrypted form of a store type. */
    typeOf(plain: StoreType): StoreType;
    /**
     * Returns a text that all members derive alike from a name, with the root's first encryption key. Nobody else can
     * use that text to confirm a guess of the name.
     */
    disguise(parent: Store, name: string): string;
    /** Gives a new root its first encryption key. */
    found(root: Store): Promise<void>;
  };
  readonly account: { isRoot(store: Store): boolean };
  readonly features: Features;
  readonly clockRepair: ClockRepair;
  readonly clockWarnings: ClockWarnings;
}

/**
 * With a `founding`, the caller has made the genesis of a root, which a recovery key has signed. An *account*, the
 * store that lists a person's teams, does that, because its genesis follows from its recovery phrase.
 */
type StoreRequest = NewStore & { readonly founding?: Founding | undefined };

type NewChild = NewStore & { readonly parent: Store };

export type CreateStore = (wanted: StoreRequest) => Promise<Entry>;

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

  /**
   * Returns the derived child with this name, and creates it unless the parent lists it. Only the creation needs an
   * admin.
   */
  async ensureChild({ name, type: typeName, parent, windowMs }: NewChild): Promise<Entry> {
    const { adoption, clockRepair, features } = this.#options;
    checkStoreName(name);
    parent.gate.assert("use");
    // If the clock of this machine has been set, the node must deal with that before it dates a write.
    await clockRepair.notice();

    const genesis = this.#deriveChild({ name, type: typeName, parent, windowMs });
    const isListed = (): boolean => parent.system.child(genesis.hash) !== undefined;
    const isCreating = !isListed();
    if (isCreating) {
      assertAdmin(parent, "create a child store");
      const submitted = await parent.submitSystem(childAddOf(genesis, name));
      // If another call was first, this op has no effect, which is fine.
      if (!isListed()) assertAccepted(parent, submitted);
    }

    // Unlike a new store, this one may have earlier writes of this node on other nodes. A new write would *fork* those:
    // claim the same place in this node's sequence. So the store is adopted like a child that a peer has made.
    const entry = await adoption.adopt(parent, genesis);

    // A derived genesis names the first *schema*, or version, of its type, so that a newer one does not change the id.
    // So its creator *raises* the store to the present versions afterwards, unless writes are blocked.
    const { store } = entry;
    if (isCreating && store !== undefined && !store.gate.check("system-write"))
      await Promise.all([raiseToNewest(store), raiseVersion(store, parent)]);
    // After `onCreated`, the features assume that the store has no earlier writes of this node, and write without
    // waiting for a sync. So the event is only for a child that the parent did not list before.
    if (isCreating && store !== undefined) await features.emit("onCreated", store);
    return entry;
  }

  /** The stores that `build` creates are drafts: they appear when it resolves, or never. */
  async draft<T>(build: (create: CreateStore) => Promise<T>): Promise<T> {
    const { drafts, listings } = this.#options;
    const ids: StoreId[] = [];
    const create = async (wanted: StoreRequest, mark: MarkDraft): Promise<Entry> => {
      const entry = await this.#create(wanted, mark);
      ids.push(entry.row.id);
      return entry;
    };
    const built = await drafts.build((mark) => build((wanted) => create(wanted, mark)));
    // Other members must not see a draft, so a parent that they share lists its new child only now.
    for (const id of ids) await listings.complete(id);
    return built;
  }

  /** With `mark`, the store is a draft. `mark` records that, and must run before the store has files. */
  async #create(wanted: StoreRequest, mark?: MarkDraft): Promise<Entry> {
    const { name, parent, windowMs } = wanted;
    const { stores, clockRepair, catalog, listings } = this.#options;
    const encryption = isEncrypted(wanted) ? this.#options.encryption : undefined;
    const plainType = stores.type(wanted.type);
    const type = encryption?.typeOf(plainType) ?? plainType;
    parent?.gate.assert("use");
    // If the clock of this machine has been set, the node must deal with that before it dates a write.
    await clockRepair.notice();
    if (parent !== undefined) assertAdmin(parent, "create a child store");

    const { genesis, admit } = this.#makeGenesis(type, {
      parent,
      windowMs,
      founding: wanted.founding,
      isEncrypted: encryption !== undefined,
    });
    const id = storeIdOf((decodeIntention(genesis.body) as Intention).hash);

    // Other members must not see a draft, so a parent that they share lists it only when it is complete.
    const isListedLater = mark !== undefined && parent !== undefined && !catalog.isDraft(parent.id);
    const isListedNow = parent !== undefined && !isListedLater;
    // This fails before the draft is built if this node could not add the child to its parent afterwards.
    if (isListedLater) parent.gate.assert("system-write");
    if (mark !== undefined) await mark(id);
    // The node saves that the parent has yet to list the child, so that this also happens after a crash.
    if (isListedLater) await listings.defer(id, name);
    if (isListedNow) {
      // The parent comes first: other nodes would never find a child that it does not list.
      const submitted = await parent.submitSystem(childAddOf(genesis, name));
      assertAccepted(parent, submitted);
    }

    // The store has no `inviter`, because this node has not joined it through a peer. Its type is known, so it is open
    // when this resolves.
    const entry = await stores.begin(genesis, { inviter: undefined }).catch((error: unknown) => {
      if (!isListedNow) throw error;
      // The parent lists the child already, so the error must say that a retry would create a second one.
      throw withOutcome(
        error,
        "written",
        reason`the store is created, but not open here yet: ${reasonOf(error)}`,
      );
    });
    const store = entry.store!;
    if (admit !== undefined) await admit(store);
    await raiseToNewest(store);

    if (parent === undefined) {
      if (encryption !== undefined) await encryption.found(store);
      if (name !== "") await store.submitSystem({ oneofKind: "setName", setName: { name } });
      // This writes the node's own name as a member. Children share the members of their root, and so need none.
      await this.#options.name.publish(store);
    }
    return entry;
  }

  /**
   * If this node has a recovery phrase, a new recovery key signs the genesis of a root. That key is then older than
   * this device, and can remove it after a theft. `admit` then makes the device a member. Without a phrase, and for
   * every child, the node signs the genesis itself.
   */
  #makeGenesis(
    type: StoreType,
    wanted: Omit<StoreRequest, "name" | "type">,
  ): { genesis: Offered; admit?: Founding["admit"] } {
    const { parent, windowMs, founding } = wanted;
    if (founding !== undefined) return founding;
    const { signer, random, people } = this.#options;
    const hlc = this.#clockOfGenesis(parent);
    // A built-in type starts at its newest schema. Any other may name an earlier one, so that older code can join.
    const schema = isBuiltIn(type) ? type.schema : undefined;
    const fields = { type, hlc, random, parent: parent?.genesisHash, windowMs, schema };

    // `profile` is what this node tells a new store about itself. `phraseKey` is the public key of its phrase.
    const { phraseKey, ...founder } = people.profile;
    if (parent !== undefined || phraseKey === undefined)
      return { genesis: createGenesis({ ...fields, signer }) };
    // An encrypted root has no key yet, and must not have names in plain text.
    const hiddenNames = wanted.isEncrypted && { name: "", personName: "" };
    return foundWithPhrase(fields, { ...founder, phraseKey, ...hiddenNames });
  }

  /** A destroyed store stays destroyed, so its name passes to the next *generation*, which has another id. */
  #deriveChild({ name, type: typeName, parent, windowMs }: NewChild): Offered & { hash: Hash } {
    const { catalog, stores, account } = this.#options;
    const encryption = cipherOf(parent) && this.#options.encryption;
    // The id would let a *keeper*, a server that stores the encrypted team, confirm a guess of the name. So the id
    // follows from a disguise of the name. That does not work in an account. Two devices can create one account while
    // apart, each with another first encryption key, and would derive different ids.
    const idName = encryption && !account.isRoot(parent) ? encryption.disguise(parent, name) : name;
    const plainType = stores.type(typeName);
    const type = encryption?.typeOf(plainType) ?? plainType;

    const child = { parent: parent.history.genesis.intention, name: idName, type, windowMs };
    for (let generation = 0; ; generation++) {
      const genesis = derivedGenesis({ ...child, generation });
      const status = catalog.rootOf(parent)?.store?.system.statusOf(genesis.hash)?.status;
      if (status !== weaver.Status.DESTROYED) return genesis;
    }
  }

  #clockOfGenesis(parent: Store | undefined): HybridClock {
    const { clock, catalog, clocks } = this.#options;
    const aheadMs = this.#options.clockWarnings.aheadMs();
    // Later writes can get a new date while no other node has seen them, but a genesis cannot. So its time must be one
    // that other members accept. If this machine's clock is further ahead of theirs than they allow, the genesis gets
    // their time.
    if (aheadMs > FUTURE_MS_MAX)
      return new HybridClock({
        now: () => clock.now() - aheadMs,
        after: (ms, callback) => clock.after(ms, callback),
      });

    const above = parent && catalog.entryOf(parent);
    // A child shares the clock of its root. A new root does not share the clock of another root, which may be far
    // ahead.
    return above ? clocks.of(above.row).hlc : new HybridClock(clock);
  }
}

/**
 * The window is how long a store keeps its writes before it may prune them. A root has none, because the removal of a
 * member needs the root's whole log.
 */
export function checkWindow({ parent, windowMs }: Partial<Pick<NewStore, "parent" | "windowMs">>): void {
  if (parent !== undefined || windowMs === undefined) return;
  throw new LatticeError(
    "invalid-argument",
    "a root store keeps its whole history: give the window to a child store",
  );
}

function childAddOf({ body, signature }: Offered, alias: string): weaver.SystemOp["op"] {
  return { oneofKind: "childAdd", childAdd: { genesisBody: body, genesisSignature: signature!, alias } };
}

/**
 * A child is encrypted exactly if its root is. Members refuse any other child, so that no plain text reaches a keeper.
 */
function isEncrypted({ parent, isEncrypted: isWanted = false }: NewStore): boolean {
  if (parent === undefined) return isWanted;
  if (cipherOf(parent) !== undefined) return true;
  if (!isWanted) return false;
  throw new LatticeError(
    "invalid-argument",
    "a child is encrypted only if its root is: create an encrypted root",
  );
}

/** Throws if the op has no effect. A node writes a system op first and judges it afterwards, as all other nodes do. */
function assertAccepted({ system }: Store, { id }: { readonly id: IntentionId }): void {
  const why = system.voidReason(id) ?? "";
  if (why !== "") throw new LatticeError("permission-denied", describeVoid(why));
}

/**
 * Raises a new child whose type has several versions. A child of its parent's type, such as a team's data, takes the
 * version on which the members have agreed in the parent. Any other child takes the newest.
 */
async function raiseVersion(child: Store, parent: Store): Promise<void> {
  const { type, system } = child;
  // Only a type with earlier versions has an `oldestSchema`.
  if (type.oldestSchema === undefined) return;
  const schema =
    parent.type.type === type.type ? Math.min(parent.system.schemaNow(), type.schema) : type.schema;
  if (schema > system.schemaNow()) await child.raise({ schema });
}
