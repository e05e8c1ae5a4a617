/**
 * Remembers where peers are, and decides which addresses may be dialled.
 *
 * Invariants
 *  1. A private address is accepted only from a source in a private network, and a loopback address only from this machine.
 *     So no single member outside can make this node probe its own network. The exceptions are addresses that the user
 *     gives, and a third member that sees both nodes behind one router.
 *  2. Only a peer itself can replace its addresses, directly or by a signed record.
 *  3. However often a peer changes its addresses, only a bounded number of unproven ones is dialled.
 */
import {
  bytesKey,
  equalBytes,
  LatticeError,
  steadyNow,
  toHex,
  type Clock,
  type PubKey,
} from "@lattice/model";
import { covers, groupedByHost, type Route, type Scope, scopeOf, SCOPES, type Transport } from "@lattice/net";
import type { Inventory } from "../stores/inventory.ts";
import { isNewer, verifyAddresses, type AddressRecord } from "./address-record.ts";
import { decodeContact, encodeContact, type Contact } from "./contact.ts";
import {
  LOCAL_ADDRESSES_MAX,
  NEARBY_MS,
  PROVEN_COUNT_MAX,
  PUBLIC_ADDRESSES_MAX,
  RECORD_ADDRESSES_MAX,
  UNPROVEN_COUNT_MAX,
  UNPROVEN_WITHIN_MS,
} from "./limits.ts";

export interface AddressBookOptions {
  readonly inventory: Inventory;
  readonly clock: Clock;
  /** Default: all addresses can be dialled. */
  readonly transport?: Pick<Transport, "canDial">;
  /** Called when a peer has an address that it did not have before. */
  readonly onNews: (peer: PubKey) => void;
}

/**
 * The member that reported a peer's address, and how near that member is: on this machine, in a private network, or
 * outside.
 */
export interface Source {
  readonly reporter: PubKey;
  readonly scope: Scope;
  /** The reporter sees the peer behind this node's router. */
  readonly isSameRouter?: boolean;
}

export function sourceOf({ peer, route }: { peer: PubKey; route?: Route | undefined }): Source {
  return { reporter: peer, scope: route?.kind === "relayed" ? "public" : (route?.scope ?? "machine") };
}

export class AddressBook {
  readonly #options: AddressBookOptions;
  readonly #contacts = new Map<string, Contact>();
  /** The peers whose addresses an admin has published. */
  readonly #keepers = new Set<string>();
  /** The addresses from which the last beacon of each peer came, on the local network. */
  readonly #nearby = new Map<string, { addresses: readonly string[]; atMs: number }>();
  /** The addresses that were dialled in this period although they have never worked (invariant 3). */
  readonly #unproven = new Map<string, { addresses: Set<string>; atMs: number }>();

  constructor(options: AddressBookOptions) {
    this.#options = options;
  }

  /** The addresses of a peer that this node has accepted. */
  addresses(peer: PubKey): string[] {
    return this.#options.inventory.addresses(peer);
  }

  /** The addresses in a peer's record that it has not accepted. */
  ignored(peer: PubKey): string[] {
    const accepted = this.addresses(peer);
    return this.contact(peer).record?.addresses.filter((address) => !accepted.includes(address)) ?? [];
  }

  /** The nearest scope up to which this node has accepted all addresses in a peer's record. */
  acceptedScope(peer: PubKey): Scope {
    const ignored = this.ignored(peer).map(scopeOf);
    const isAccepted = (scope: Scope): boolean => !ignored.some((each) => covers(scope, each));
    return (this.contact(peer).isLocal ? SCOPES.findLast(isAccepted) : undefined) ?? "public";
  }

  contact(peer: PubKey): Contact {
    const key = bytesKey(peer);
    if (!this.#contacts.has(key))
      this.#contacts.set(key, decodeContact(this.#options.inventory.setting(settingOf(peer))));
    return this.#contacts.get(key)!;
  }

  /** Nobody can dial a page. */
  isPage(peer: PubKey): boolean {
    return this.contact(peer).record?.isPage === true;
  }

  /** Where a recent beacon of the peer came from. */
  nearby(peer: PubKey): readonly string[] {
    const heard = this.#nearby.get(bytesKey(peer));
    return heard !== undefined && this.#ageMs(heard) < NEARBY_MS ? heard.addresses : [];
  }

  /** The addresses to dial, best first. A dial must pass them through `withinBudget`. */
  candidates(peer: PubKey): string[] {
    if (this.isPage(peer)) return [];
    const { proven } = this.contact(peer);
    const all = this.addresses(peer);
    const usable = all.filter((address) => this.#options.transport?.canDial?.(address) ?? true);
    // The transport says why it cannot dial the others.
    const listed = usable.length > 0 ? usable : all.slice(0, 1);
    const local = listed.filter((address) => scopeOf(address) !== "public");
    const best = new Set([
      ...this.nearby(peer),
      ...proven.filter((address) => listed.includes(address)),
      ...local.slice(0, LOCAL_ADDRESSES_MAX),
      ...listed.filter((address) => !local.includes(address)).slice(0, PUBLIC_ADDRESSES_MAX),
      ...proven,
    ]);
    return [...best];
  }

  /** Leaves out addresses that have never worked, once too many of those were tried for this peer (invariant 3). */
  withinBudget(peer: PubKey, addresses: readonly string[]): string[] {
    const free = [...this.contact(peer).proven, ...this.nearby(peer)];
    return addresses.filter((address) => free.includes(address) || this.#mayTry(peer, address));
  }

  /** Takes the addresses of an invite. The private ones may be those of a VPN. */
  trust(peer: PubKey, addresses: readonly string[]): void {
    this.#accept(peer, [...new Set([...addresses, ...this.addresses(peer)])], "private");
  }

  /** Like `trust`, for addresses that an admin has published. Their names may lead into a private network too. */
  trustKeeper(peer: PubKey, addresses: readonly string[]): void {
    this.#keepers.add(bytesKey(peer));
    this.trust(peer, addresses);
  }

  /** How near the host names in a peer's addresses may lead. */
  nameScopeOf(peer: PubKey): Scope {
    return this.contact(peer).isLocal || this.#keepers.has(bytesKey(peer)) ? "private" : "public";
  }

  /** Takes addresses without a signature. Those from a third party count only if nothing is known. */
  learn(peer: PubKey, addresses: readonly string[], { reporter, scope }: Source): void {
    const isUnknown = (): boolean =>
      this.contact(peer).record === undefined && this.addresses(peer).length === 0;
    if (equalBytes(peer, reporter) || isUnknown()) this.#accept(peer, addresses, scope);
    if (equalBytes(peer, reporter)) this.#noteScope(peer, scope);
  }

  /** Throws `invalid-argument` if the record is forged. */
  learnRecord(record: AddressRecord, { reporter, scope, isSameRouter }: Source): void {
    const { member } = record;
    const kept = this.contact(member).record;
    const isKnown = kept !== undefined && equalBytes(kept.body, record.body);
    if (!isKnown) {
      if (!equalBytes(member, reporter) && !isNewer(record, kept, this.#options.clock.now())) return;
      if (!verifyAddresses(record))
        throw new LatticeError("invalid-argument", "the peer sent addresses with an invalid signature");
      this.#update(member, { record });
    }
    // The member may have told newer addresses since, without a record.
    const addresses = new Set([
      ...(isKnown && !equalBytes(member, reporter) ? this.addresses(member) : []),
      ...record.addresses,
    ]);
    this.#noteScope(member, scope);
    this.#accept(member, [...addresses], scope === "public" && isSameRouter === true ? "private" : scope);
  }

  /** Returns whether the addresses are new. */
  noteNearby(peer: PubKey, addresses: readonly string[]): boolean {
    const isNew = !this.candidates(peer).includes(addresses[0] ?? "");
    this.#nearby.set(bytesKey(peer), { addresses, atMs: steadyNow(this.#options.clock) });
    return isNew;
  }

  forgetNearby(): void {
    this.#nearby.clear();
  }

  /** Remembers the route of a channel that this node has opened with these addresses. */
  noteReached(
    { peer, route }: { peer: PubKey; route?: Route | undefined },
    dialled: readonly string[],
  ): void {
    if (route?.kind === "relayed") this.#update(peer, { relay: route.relay });
    else if (route !== undefined && dialled.includes(route.address))
      this.prove(peer, [route.address], route.scope);
  }

  /** Remembers that the peer has answered at these addresses. */
  prove(peer: PubKey, addresses: readonly string[], scope: Scope): void {
    const { proven, isLocal } = this.contact(peer);
    this.#update(peer, {
      proven: [...new Set([...addresses, ...proven])].slice(0, PROVEN_COUNT_MAX),
      isLocal: isLocal || scope !== "public",
    });
  }

  #accept(peer: PubKey, addresses: readonly string[], scope: Scope): void {
    if (addresses.length === 0) return;
    const before = this.addresses(peer);
    const accepted = groupedByHost(addresses)
      .slice(0, RECORD_ADDRESSES_MAX)
      .filter((address) => before.includes(address) || covers(scope, scopeOf(address)));
    this.#options.inventory.putAddresses(peer, accepted);
    if (accepted.some((address) => !before.includes(address))) this.#options.onNews(peer);
  }

  #noteScope(peer: PubKey, scope: Scope): void {
    if (scope !== "public" && !this.contact(peer).isLocal) this.#update(peer, { isLocal: true });
  }

  #mayTry(peer: PubKey, address: string): boolean {
    let tried = this.#unproven.get(bytesKey(peer));
    if (tried === undefined || this.#ageMs(tried) >= UNPROVEN_WITHIN_MS) {
      tried = { addresses: new Set(), atMs: steadyNow(this.#options.clock) };
      this.#unproven.set(bytesKey(peer), tried);
    }
    if (tried.addresses.size < UNPROVEN_COUNT_MAX) tried.addresses.add(address);
    return tried.addresses.has(address);
  }

  /** Returns before the write is durable. */
  #update(peer: PubKey, change: Partial<Contact>): void {
    const before = this.contact(peer);
    const contact = { ...before, ...change };
    this.#contacts.set(bytesKey(peer), contact);
    const text = encodeContact(contact);
    if (text !== encodeContact(before))
      // The contact stays in memory, and peers send their addresses again after a restart.
      this.#options.inventory.putSetting(settingOf(peer), text).catch(() => undefined);
  }

  #ageMs({ atMs }: { atMs: number }): number {
    return Math.abs(steadyNow(this.#options.clock) - atMs);
  }
}

function settingOf(peer: PubKey): string {
  return `contact/${toHex(peer)}`;
}
