/**
 * Knows the other members of each store: which peers to sync with, where they are, and whom to ask if the
 * store has lost its list of members.
 */
import { bytesKey, equalBytes, type PubKey } from "@lattice/model";
import type { sync } from "@lattice/proto";
import type { Store } from "@lattice/kernel";
import { Role, type SystemState } from "@lattice/systemstore";
import type { Inventory } from "./inventory.ts";
import { ADDRESS_BOOK_PEERS_MAX } from "./limits.ts";
import { releaseWrites } from "./recovery.ts";
import type { StoreCatalog } from "./store-catalog.ts";
import type { Stores } from "./stores.ts";

export class Membership {
  readonly #self: PubKey;
  readonly #catalog: StoreCatalog;
  readonly #stores: Stores;
  readonly #inventory: Inventory;

  constructor(options: { self: PubKey; catalog: StoreCatalog; stores: Stores; inventory: Inventory }) {
    this.#self = options.self;
    this.#catalog = options.catalog;
    this.#stores = options.stores;
    this.#inventory = options.inventory;
  }

  /** The members of a store's root. */
  of(store: Store): SystemState {
    return this.#catalog.rootOf(store)?.store?.system ?? store.system;
  }

  /** Returns all members except this node. Adds peers that know the members if the store itself does not. */
  peersOf(store: Store): PubKey[] {
    const system = this.of(store);
    const root = this.#catalog.rootOf(store)?.row;
    const isNew = root?.inviter !== undefined && system.roleNow(this.#self) === Role.UNSPECIFIED;
    const remembered = [
      ...(isNew ? [root.inviter] : []),
      ...(root?.isRecovering === true ? root.members : []),
    ];
    const peers = this.#others(system);
    for (const peer of remembered) if (!peers.some((known) => equalBytes(known, peer))) peers.push(peer);
    return peers;
  }

  /**
   * Remembers the members in case the store loses them. Members that disappear from the list stay in the
   * inventory: their rows were lost, and one of them may be the only node that still has the lost data.
   */
  async remember(store: Store): Promise<void> {
    const row = this.#catalog.entryOf(store)?.row;
    if (row === undefined || row.parentHash !== undefined || row.isRecovering) return;
    const known = new Set(row.members.map(bytesKey));
    const learned = this.#others(store.system).filter((key) => !known.has(bytesKey(key)));
    if (learned.length === 0) return;
    await this.#stores.putRow(store, { ...row, members: [...row.members, ...learned] });
  }

  /** To be called when a member has the same set, which shows that everything a rebuild lost is back. */
  async endRecovery(store: Store): Promise<void> {
    const row = this.#catalog.entryOf(store)?.row;
    if (row?.isRecovering !== true) return;
    // Something is still missing. Another member may have it.
    if (store.replica.waitsForOwnParents) return;
    await this.#stores.putRow(store, { ...row, isRecovering: false });
    releaseWrites(store);
    await this.remember(store);
  }

  /** The known addresses of this node and the other members. */
  addressBook(store: Store, ownAddresses: readonly string[]): sync.PeerAddresses[] {
    const others = this.peersOf(store).map((peer) => ({ peer, addresses: this.#inventory.addresses(peer) }));
    const all = [{ peer: this.#self, addresses: [...ownAddresses] }, ...others];
    return all.filter(({ addresses }) => addresses.length > 0).slice(0, ADDRESS_BOOK_PEERS_MAX);
  }

  /** Always accepts a member's own addresses. Accepts addresses of others only if none are known. */
  learnAddresses(store: Store, teller: PubKey, peers: readonly sync.PeerAddresses[]): void {
    const members = new Set(this.peersOf(store).map(bytesKey));
    for (const { peer, addresses } of peers) {
      if (!members.has(bytesKey(peer))) continue;
      if (equalBytes(peer, teller) || this.#inventory.addresses(peer as PubKey).length === 0)
        this.#inventory.putAddresses(peer as PubKey, addresses);
    }
  }

  #others(system: SystemState): PubKey[] {
    return system.memberKeys().filter((key) => !equalBytes(key, this.#self));
  }
}
