/**
 * Writes the cuts that revocations still lack in child stores (weaver.md §7). Every admin's node does this, because the
 * revoker may not hold a child, and children are created later too. Service.
 */
import { bytesKey, equalBytes, hlcToMs, idTimestamp, type IntentionId, type PubKey } from "@lattice/model";
import { writeCut, type Store } from "@lattice/kernel";
import { cutTipIds } from "@lattice/kernel/internal";
import type { weaver } from "@lattice/proto";
import {
  CUT_TIPS_MAX,
  isOfDevice,
  mayAdminister,
  mayWrite,
  type Role,
  type SystemState,
} from "@lattice/systemstore";
import type { Connector } from "../../sessions/connector.ts";
import type { Membership } from "../../stores/membership.ts";
import type { Receipts } from "../receipts/receipts.ts";
import type { StoreCatalog } from "../../stores/store-catalog.ts";
import type { Upgrades } from "../upgrade/upgrade.ts";
import { missedTips } from "./missed-tips.ts";

export interface ChildCutsOptions {
  readonly catalog: StoreCatalog;
  readonly membership: Membership;
  readonly connector: Connector;
  readonly receipts: Receipts;
  readonly upgrades: Upgrades;
}

/** A revocation by another member that counts. */
interface Revoked {
  readonly name: Uint8Array;
  readonly member: PubKey;
  readonly by: PubKey;
  /** The role that the member keeps. */
  readonly role: Role;
  readonly children: readonly Uint8Array[];
  readonly sinceMs: number | undefined;
  readonly seen: weaver.SeenWrites | undefined;
}

export class ChildCuts {
  readonly #options: ChildCutsOptions;
  /** A cache. Its key is the list of members, because each change of the system table makes a new list. */
  readonly #revoked = new WeakMap<readonly PubKey[], readonly Revoked[]>();

  constructor(options: ChildCutsOptions) {
    this.#options = options;
  }

  /** Whether this copy is complete enough for a cut. One from a first sync in progress would erase the member's past. */
  canWrite(child: Store): boolean {
    const { connector, membership } = this.#options;
    const { gate, history } = child;
    if (gate.find("returning") || gate.find("missing-own-writes") || child.state?.isSystemBehind)
      return false;
    const sessions = connector.sessions(child);
    if (sessions.some(({ isSame }) => isSame)) return true;
    if (sessions.length > 0 && sessions.every(({ isLive }) => !isLive)) return false;
    return (
      history.local.summary().count > 1 ||
      equalBytes(history.genesis.intention.author, child.author) ||
      membership.peersOf(child).length === 0
    );
  }

  /** Writes what a store lacks: the fence, and in a child the cuts. Never rejects; a later call tries again. */
  async follow(store: Store): Promise<void> {
    const { catalog, upgrades } = this.#options;
    try {
      const root = catalog.rootOf(store)?.store;
      if (root?.system.hasLevelOps() !== true || !root.roster.can(root.author, "admin")) return;
      const revoked = this.#revokedIn(root.system);
      if ((revoked.length === 0 && !root.system.hasPeople()) || store.gate.check("automatic-write")) return;
      const due = store !== root && this.canWrite(store) ? revoked : [];
      await Promise.all([
        upgrades.raiseLevel(store, upgrades.fenceOf(root)),
        ...due.map((each) => this.#complete(store, each)),
      ]);
    } catch {
      // The disk is full, or the store was closed.
    }
  }

  /**
   * Whether a revocation has no cut in this child yet, so that the member's later writes still count there. An owner that stays an
   * admin loses no right in a child. After a hand-over, it may be the only holder, and cannot write its own cut.
   */
  lacksCut(child: Store): boolean {
    const members = this.#options.membership.of(child);
    return (
      members.hasLevelOps() &&
      this.#revokedIn(members).some(
        ({ name, role }) => !mayAdminister(role) && child.system.cutOf(name) === undefined,
      )
    );
  }

  async #complete(child: Store, { name, member, by, children, sinceMs, seen }: Revoked): Promise<void> {
    const isAdmin = (key: Uint8Array): boolean => child.roster.can(key as PubKey, "admin");
    const cut = child.system.cutOf(name);
    // A hostile admin can give two revocations one name. This node's cut would have no effect, again and again.
    const against = this.#options.membership.of(child).standingOf(child.author)?.revocations ?? [];
    if (against.some((each) => equalBytes(each, name))) return;
    if (cut?.by.some(isAdmin) === true) {
      const tips = missedTips(child, { seen, member }, cut);
      if (tips.length > 0) await writeCut(child, { revocation: name, member, tips });
      return;
    }
    // A former admin could still extend its cut, unless a present one repeats it.
    if (cut !== undefined)
      return void (await writeCut(child, {
        revocation: name,
        member,
        tips: cut.tips.slice(0, CUT_TIPS_MAX) as IntentionId[],
      }));
    // A recovery key has no node that would make up for a cut that a crash has lost. Its person's devices do that.
    const own = [child.author, this.#options.membership.of(child).recoveryKeyOf(child.author)];
    const isInTransit =
      !own.some((key) => key && equalBytes(key, by)) &&
      isAdmin(by) &&
      children.some((id) => equalBytes(id, child.id));
    if (isInTransit || this.#lacksWrites(child, member)) return;
    await writeCut(child, {
      revocation: name,
      member,
      tips: cutTipIds(child, member, sinceMs),
    });
  }

  /** Whether another member has confirmed writes of `author` that are not here. */
  #lacksWrites(child: Store, author: PubKey): boolean {
    const { membership, receipts } = this.#options;
    return membership
      .peersOf(child)
      .some(
        (peer) =>
          !equalBytes(peer, author) &&
          receipts
            .of(child, peer)
            ?.tips.some((tip) => equalBytes(tip.author, author) && !child.history.holds(tip)),
      );
  }

  #revokedIn(members: SystemState): readonly Revoked[] {
    const version = members.memberKeys();
    let revoked = this.#revoked.get(version);
    if (revoked === undefined) this.#revoked.set(version, (revoked = readRevoked(members)));
    return revoked;
  }
}

function readRevoked(members: SystemState): Revoked[] {
  const found = new Map<string, Revoked>();
  for (const member of members.allKeys()) {
    const terms = members.standingOf(member)!.terms.filter(isOfDevice);
    for (const { id, name, by, cut } of terms.flatMap(({ revocations }) => revocations)) {
      const op = cut && members.op(id as IntentionId)?.op?.op;
      if (op?.oneofKind !== "revoke") continue;
      const { children, seen, role, isOfDevice: isDevice } = op.revoke;
      // Otherwise a reader could make admins write to every child, as often as it likes.
      if (isDevice && !terms.some((term) => mayWrite(term.role))) continue;
      const writtenMs = hlcToMs(idTimestamp(id as IntentionId));
      // A person that removes a device may not be an admin, and a thief must not profit from the wait for one.
      const sinceMs =
        Math.min(Number(op.revoke.sinceMs), writtenMs) || (isDevice ? writtenMs + 1 : undefined);
      found.set(bytesKey(name), { name, member, by: by as PubKey, role, children, sinceMs, seen });
    }
  }
  return [...found.values()];
}
