/**
 * Knows the other members of each store: which peers to sync with, what they may read, and what to call them.
 *
 * A child has the members of its root. Keepers, which hold encrypted stores without a role, are peers too. The
 * inventory remembers the members of each root, so that a node whose store has lost part of its log still knows
 * whom to ask for it.
 */
import { bytesKey, type Clock, equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { SHORT_FORM_DIGITS, shortForm } from "@lattice/model/internal/short-form";
import type { sync } from "@lattice/proto";
import { sponsorIn } from "@lattice/sync";
import { Role, type Member, KeyKind, type SystemState } from "@lattice/systemstore";
import type { Keeping } from "../keeping.ts";
import { REVOCATION_WAIT_MS } from "../limits.ts";
import type { StoreRow } from "./inventory.ts";
import type { StoreCatalog } from "./store-catalog.ts";
import type { Stores } from "./stores.ts";

interface MembershipOptions {
  readonly self: PubKey;
  readonly clock: Clock;
  readonly catalog: StoreCatalog;
  readonly stores: Stores;
  readonly keepers: KeeperSource;
  readonly keeping?: Keeping | undefined;
}

/** See `Keepers`. */
export interface KeeperSource {
  identitiesOf(store: Store): PubKey[];
  partingFrom(store: Store): PubKey[];
  listeningTo(store: Store): PubKey[];
  isFormer(root: Store, key: PubKey): boolean;
}

const SHORT_KEY = new RegExp(`\\b[\\da-f]{${SHORT_FORM_DIGITS}}\\b`, "g");
const Trust = { NONE: 0, MEMBER: 1, KEEPER_OR_ADMIN: 2 } as const;

export class Membership {
  readonly #keepers: KeeperSource;
  readonly #keeping: Keeping | undefined;
  readonly #self: PubKey;
  readonly #clock: Clock;
  readonly #catalog: StoreCatalog;
  readonly #stores: Stores;

  constructor(options: MembershipOptions) {
    this.#keepers = options.keepers;
    this.#keeping = options.keeping;
    this.#self = options.self;
    this.#clock = options.clock;
    this.#catalog = options.catalog;
    this.#stores = options.stores;
  }

  /** The members of a store's root. */
  of(store: Store): SystemState {
    return this.#catalog.rootOf(store)?.store?.system ?? store.system;
  }

  /** The keepers of the root. They have no role, but get sessions and count as holders. */
  keepersOf(store: Store): readonly PubKey[] {
    return this.#keepers.identitiesOf(store);
  }

  /** Former keepers that get one more session about a root. They count for nothing. */
  partingFrom(store: Store): readonly PubKey[] {
    return this.#keepers.partingFrom(store);
  }

  /** Former keepers that get sessions, but no writes. */
  listeningTo(store: Store): readonly PubKey[] {
    return this.#keepers.listeningTo(store);
  }

  isKeeper(store: Store, peer: PubKey): boolean {
    return this.keepersOf(store).some((keeper) => equalBytes(keeper, peer));
  }

  /** Whether a copy on this peer counts. */
  isHolder(store: Store, peer: PubKey): boolean {
    return store.roster.can(peer, "read") || this.isKeeper(store, peer);
  }

  /** The members, and then the keepers. */
  holdersOf(store: Store): Member[] {
    const describe = (key: PubKey): Member => ({
      key,
      role: Role.UNSPECIFIED,
      name: this.labelOf(store, key),
    });
    return [...store.roster.members(), ...this.keepersOf(store).map(describe)];
  }

  /** Returns all members except this node, and the keepers. Adds peers that know the members if the store itself does not. */
  peersOf(store: Store): PubKey[] {
    const system = this.of(store);
    const root = this.#catalog.rootOf(store)?.row;
    const isNew =
      root?.inviter !== undefined && (root.isReturning === true || !store.roster.wasAdmitted(this.#self));
    const remembered = [...(isNew ? [root.inviter] : []), ...rememberedIn(root)];
    const peers = [...this.#others(system), ...this.keepersOf(store)];
    for (const peer of remembered)
      if (!system.isFormerMember(peer) && !peers.some((known) => equalBytes(known, peer))) peers.push(peer);
    return peers;
  }

  /** Whether a peer may get the writes of a store. Being named in a link is not enough, because anybody can make one. */
  mayRead(store: Store, peer: PubKey): boolean {
    if (this.#keeping?.withholds?.(store) === true) return false;
    if (store.roster.can(peer, "read"))
      return this.#getsSessions(store, peer) && !this.#isBeingRevoked(store, peer);
    if ([...this.keepersOf(store), ...this.partingFrom(store)].some((key) => equalBytes(key, peer)))
      return true;
    if (store.roster.wasAdmitted(peer)) return false;
    return rememberedIn(this.#catalog.rootOf(store)?.row).some((member) => equalBytes(member, peer));
  }

  /** Some keys with a role get no sessions: invites, recovery keys, and the devices of a person beyond the limit. */
  #getsSessions(store: Store, peer: PubKey): boolean {
    const members = this.of(store);
    return !members.hasPeople() || members.isMember(peer);
  }

  /**
   * Whether a child store has the cut of a revocation that its root has not received yet. The wait is limited, because the
   * revocation may be lost with its author's disk. It has no limit while the root itself is returning.
   */
  #isBeingRevoked(store: Store, peer: PubKey): boolean {
    if (store.parent === undefined || !store.system.hasLevelOps()) return false;
    const standing = this.of(store).standingOf(peer)!;
    const waitMs = this.#catalog.rootOf(store)?.row.isReturning ? Infinity : REVOCATION_WAIT_MS;
    return store.system.firstCuts().some(({ member, revocation, by, id }) => {
      if (member === undefined || !equalBytes(member, peer)) return false;
      if (standing.revocations.some((name) => equalBytes(name, revocation))) return false;
      const isRecent = Math.abs(this.#clock.now() - (store.history.local.get(id)?.wallMs ?? 0)) < waitMs;
      return isRecent && store.roster.outranks(by, peer);
    });
  }

  /** The peer through which this node returns, as long as the log does not show that it is a member. */
  unprovenContact(store: Store): PubKey | undefined {
    const root = this.#catalog.rootOf(store)?.row;
    if (root?.isReturning !== true || root.inviter === undefined) return undefined;
    return store.roster.wasAdmitted(root.inviter) ? undefined : root.inviter;
  }

  /**
   * Remembers the members in case the store loses them. Members that disappear without a revocation stay in the
   * inventory: their rows were lost, and one of them may be the only node that still has the lost data.
   */
  async remember(store: Store): Promise<void> {
    const row = this.#catalog.entryOf(store)?.row;
    if (row === undefined || row.parentHash !== undefined || row.isRecovering) return;
    const known = new Set(row.members.map(bytesKey));
    const present = [...this.#others(store.system), ...this.keepersOf(store)];
    const learned = present.filter((key) => !known.has(bytesKey(key)));
    const kept = row.members.filter((key) => !store.system.isFormerMember(key) && !this.#hasLeft(store, key));
    if (learned.length === 0 && kept.length === row.members.length) return;
    await this.#stores.putRow(store, { ...row, members: [...kept, ...learned] });
  }

  /** The revocations of a key by others. `sinceMs` is 0 unless the revoker has chosen to cut the writes from that time on. */
  revocationsOf(store: Store, key: PubKey): { id: Uint8Array; sinceMs: number }[] {
    const members = this.of(store);
    const revocations = members.standingOf(key)?.terms.flatMap((term) => term.revocations) ?? [];
    return revocations.flatMap(({ id }) => {
      const op = members.op(id as IntentionId)?.op?.op;
      return op?.oneofKind === "revoke" ? { id, sinceMs: Number(op.revoke.sinceMs) } : [];
    });
  }

  /** Tells a former member why it gets nothing; undefined for everybody else. */
  whyRemoved(store: Store, peer: PubKey): string | undefined {
    const change = this.of(store).isFormerMember(peer) ? this.of(store).lastChangeOf(peer) : undefined;
    if (change === undefined) return undefined;
    if (equalBytes(change.by, peer)) return "this node has left the store";
    const by = this.labelOf(store, change.by);
    if (change.kind === "cut" && this.of(store).kindOf(change.by) === KeyKind.INVITE)
      return "this node has joined with an invite that was used or closed";
    return change.kind === "cut"
      ? `${by} admitted this node after its own role was revoked`
      : `${by} has removed this node from the store`;
  }

  /**
   * Tells a peer that a former member has admitted why it gets nothing, as after a recovery from a backup that is older than
   * the removal. That member could have told it too. Undefined for everybody else.
   */
  whyAppealFails(root: Store, peer: PubKey, appeal: sync.Batch): string | undefined {
    const { system, parent } = root;
    const sponsor = parent === undefined && system.hasPeople() ? sponsorIn(root, appeal, peer) : undefined;
    // Anybody who has seen an invite can sign with its key, so that shows no membership.
    if (sponsor === undefined || system.kindOf(sponsor) === KeyKind.INVITE) return undefined;
    if (!system.isFormerMember(sponsor)) return undefined;
    return `this node was admitted by ${this.labelOf(root, sponsor)}, who is no longer a member`;
  }

  /** Puts names in place of the short keys in a peer's text. A keeper cannot read names, so its refusals have only keys. */
  withNames(store: Store, text: string): string {
    const members = this.of(store);
    return text.replaceAll(SHORT_KEY, (word) => {
      const [key, ...others] = members.allKeys().filter((each) => shortForm(each) === word);
      // A member can choose a key that starts like another one.
      return (key !== undefined && others.length === 0 && members.memberName(key)) || word;
    });
  }

  /**
   * Whether a peer that accepts this node counts for as much as one that refuses it as removed. An owner doubts a
   * refusal sooner, because it must stay able to remove a member or keeper that lies.
   */
  outweighs(root: Store, { peer, refuser }: { peer: PubKey; refuser: PubKey | undefined }): boolean {
    const doubt = root.roster.can(this.#self, "own") ? 1 : 0;
    return this.trustIn(root, peer) + doubt >= this.trustIn(root, refuser);
  }

  /** How much a peer's word on this node's membership counts. The person's own devices are removed along with it. */
  trustIn(root: Store, peer: PubKey | undefined): number {
    const { system, roster } = root;
    if (peer === undefined || system.isFormerMember(peer)) return Trust.NONE;
    if (equalBytes(system.personOf(peer), system.personOf(this.#self))) return Trust.NONE;
    return this.isKeeper(root, peer) || roster.can(peer, "admin") ? Trust.KEEPER_OR_ADMIN : Trust.MEMBER;
  }

  /** Whether this node's log shows that a member or keeper has gone. */
  isFormer(root: Store, peer: PubKey): boolean {
    return (root.system.isFormerMember(peer) && !this.isKeeper(root, peer)) || this.#hasLeft(root, peer);
  }

  /** A member's name, or the start of its key. */
  labelOf(store: Store, member: PubKey): string {
    const prefix = this.isKeeper(store, member) ? "keeper " : "";
    return this.of(store).memberName(member) || prefix + shortForm(member);
  }

  #hasLeft(root: Store, keeper: PubKey): boolean {
    return this.#keepers.isFormer(root, keeper);
  }

  #others(system: SystemState): PubKey[] {
    return system.memberKeys().filter((key) => !equalBytes(key, this.#self));
  }
}

/** The members that a root had before it lost part of its log, until that part is back. */
function rememberedIn(root: StoreRow | undefined): readonly PubKey[] {
  return root?.isRecovering === true || root?.isReturning === true ? root.members : [];
}
