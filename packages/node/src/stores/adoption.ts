/**
 * Creates a child store on this node as soon as its parent lists it. A child has the members of its root, so
 * nobody joins it: each member *adopts* it from the genesis in the parent's system table. That happens at the
 * start, and after each change of that table.
 */
import {
  decodeIntention,
  equalBytes,
  hlcToMs,
  idTimestamp,
  LatticeError,
  storeIdOf,
  type Intention,
} from "@lattice/model";
import type { Offered, Store } from "@lattice/kernel";
import type { Logged } from "../error-log.ts";
import type { NodeFeature } from "../feature.ts";
import { isWanted } from "./children/child-pattern.ts";
import type { Keeping } from "../keeping.ts";
import { typeOfRow, type Inventory } from "./inventory.ts";
import type { Entry, StoreCatalog } from "./store-catalog.ts";
import { parseOffered, type Stores } from "./stores.ts";

interface AdoptionOptions {
  readonly catalog: StoreCatalog;
  readonly inventory: Inventory;
  readonly stores: Stores;
  readonly keeping?: Keeping | undefined;
  readonly logged: Logged;
}

export class Adoption implements NodeFeature {
  readonly #options: AdoptionOptions;
  /** Parents of children that could not be created for a temporary reason, such as a full disk. */
  readonly #unfinished = new Set<Store>();

  constructor(options: AdoptionOptions) {
    this.#options = options;
  }

  /** Creates the children that a parent lists and this node lacks, unless they are destroyed or not wanted here. */
  async adoptChildren(parent: Store): Promise<void> {
    const { catalog, keeping, logged } = this.#options;
    for (const { genesisHash, genesisBody, genesisSignature, alias } of parent.system.children()) {
      const above = catalog.entryOf(parent);
      // The parent may have closed while an earlier child was created.
      if (above?.store !== parent) return;
      if (catalog.byGenesis(genesisHash) !== undefined || !isWanted(above.row, alias)) continue;
      if (catalog.isDestroyed(genesisHash, above.row)) continue;
      if (keeping?.mayAdopt() === false) {
        this.#unfinished.add(parent);
        return;
      }
      const genesis = { body: genesisBody, signature: genesisSignature };
      const entry = await this.adopt(parent, genesis).catch((error: unknown) => {
        const { retry, code } = LatticeError.from(error);
        if (retry || code === "failed-precondition") this.#unfinished.add(parent);
        return logged("create a child store")(error);
      });
      if (entry?.store !== undefined) await this.adoptChildren(entry.store);
    }
  }

  /** Tries again to create the children that have failed for a temporary reason. */
  async onTick(): Promise<void> {
    for (const parent of [...this.#unfinished]) {
      // An overlapping tick may have taken this parent already.
      const isDue = this.#unfinished.delete(parent);
      if (isDue && parent.isOpen) await this.adoptChildren(parent);
    }
  }

  /** Creates a child here, wanted or not. If this node may have written to it before, it waits for those writes. */
  async adopt(parent: Store, genesis: Offered): Promise<Entry> {
    const { catalog, inventory, stores, keeping } = this.#options;
    const { ops, hash } = parseOffered(genesis);
    // Otherwise an admin of one store could add children to another one, or hand out roots.
    if (!equalBytes(ops.parent, parent.genesisHash))
      throw new LatticeError("invalid-argument", "the store is a child of another one");
    const { row } = catalog.entryOf(parent)!;
    // Otherwise an admin could make members send plain text to a keeper.
    if (typeOfRow(ops.storeType).isEncrypted !== row.isEncrypted)
      throw new LatticeError("invalid-argument", "a child must be encrypted if and only if its root is");
    // This node may have written to the child before it lost its disk, or before it deleted its copy.
    const wasHere =
      (row.returnedMs !== undefined && createdMs(parent, genesis) < row.returnedMs) ||
      inventory.wasDeleted(storeIdOf(hash));
    const root = catalog.rootAbove(row)?.row;
    const isReturning = (wasHere && root?.members.length !== 0) || row.isReturning;
    // A child that this node is creating right now is whole from the start.
    const creator = parent.system.child(hash)?.addedBy;
    const isOwn = creator !== undefined && equalBytes(creator, parent.author) && isReturning !== true;
    const isPartial = root?.inviter !== undefined && keeping === undefined && !isOwn;
    return await stores.begin(genesis, {
      inviter: undefined,
      isReturning,
      ...(isPartial && { partial: "join" }),
    });
  }
}

/**
 * When a child was created. A derived genesis, whose author is not a member, has the timestamp of its parent. For such a child,
 * this is the time of the first op that adds it to the parent.
 */
function createdMs(parent: Store, { body }: Offered): number {
  const { author, timestamp } = decodeIntention(body) as Intention;
  if (!parent.roster.wasAdmitted(author))
    for (const { id, op } of parent.system.ops())
      if (op.op.oneofKind === "childAdd" && equalBytes(op.op.childAdd.genesisBody, body))
        return hlcToMs(idTimestamp(id));
  return hlcToMs(timestamp);
}
