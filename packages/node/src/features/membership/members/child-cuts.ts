/**
 * Writes the cuts that revocations still lack in child stores (weaver.md §7). Every admin's node does this, because the
 * revoker may not hold a child, and children are created later too. Service.
 */
import { bytesKey, equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import { writeCut, type Store } from "@lattice/kernel";
import { cutTipIds } from "@lattice/kernel/internal";
import { CUT_TIPS_MAX, mayAdminister } from "@lattice/systemstore";
import { syncWithPeer } from "../../../sessions/peer-sync.ts";
import type { Holdings } from "../../copies/receipts/holdings.ts";
import type { Upgrades } from "../../health/upgrade/upgrade.ts";
import { revocationsIn, timeOf, type Revocation } from "./revocations.ts";
import { unkeptTips } from "./seen-writes.ts";
import type { MemberPorts } from "../../copies/receipts/member-ports.ts";

export interface ChildCutsOptions extends MemberPorts {
  readonly holdings: Holdings;
  readonly upgrades: Upgrades;
  readonly pruning: CheckpointSource;
}

/** See `Pruning`. */
interface CheckpointSource {
  checkpoint(store: Store, name: Uint8Array): { readonly counts: boolean } | undefined;
}

export class ChildCuts {
  readonly #options: ChildCutsOptions;
  /** By session and revocation. The end of a sync calls `follow`, which must not start another. */
  readonly #syncs = new WeakMap<object, Map<string, "running" | "ended">>();

  constructor(options: ChildCutsOptions) {
    this.#options = options;
  }

  /**
   * Whether this copy has all writes of the member that a cut should keep, as far as this node can tell. A cut in a copy that was
   * not fetched would erase the member's past. Waiting costs nothing as long as there is no write to cut.
   */
  mayCut(child: Store, { member, untilMs }: Pick<Revocation, "member" | "untilMs">): boolean {
    const { connector, holdings } = this.#options;
    if (!isWhole(child) || this.#mayGoBack(child)) return false;
    if (hasLateWrite(child, { member, untilMs })) return true;
    const sessions = connector.sessions(child);
    if (sessions.length > 0 && sessions.every(({ isLive }) => !isLive)) return false;
    return holdings.isFetched(child) && !this.#lacksWrites(child, member);
  }

  /**
   * Writes what a store lacks: the fence, and in a child the cuts. Never rejects; a later call tries again. With `isDue`, it does not
   * wait for more writes, because a checkpoint is about to make the present ones final.
   */
  async follow(store: Store, { isDue = false } = {}): Promise<void> {
    const { catalog, upgrades } = this.#options;
    try {
      const root = catalog.rootOf(store)?.store;
      if (root?.system.hasLevelOps() !== true || !root.roster.can(root.author, "admin")) return;
      const revocations = [...revocationsIn(root.system).values()];
      if ((revocations.length === 0 && !root.system.hasPeople()) || store.gate.check("automatic-write"))
        return;
      const due = store !== root && isWhole(store) ? revocations : [];
      await Promise.all([
        upgrades.raiseLevel(store, upgrades.fenceOf(root)),
        ...due.map((each) => this.#complete(store, each, isDue && hasWritesOf(store, each.member))),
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
    return revocationsIn(this.#options.membership.of(child))
      .values()
      .some(
        ({ name, role, member }) =>
          !mayAdminister(role) && child.system.cutOf(name) === undefined && hasWritesOf(child, member),
      );
  }

  async #complete(child: Store, revocation: Revocation, isDue: boolean): Promise<void> {
    const { name, member, by, children, untilMs } = revocation;
    const isAdmin = (key: Uint8Array): boolean => child.roster.can(key as PubKey, "admin");
    const write = async (tips: IntentionId[]): Promise<void> =>
      void (await writeCut(child, { revocation: name, member, tips }));
    const cut = child.system.cutOf(name);
    // A hostile admin can give two revocations one name. This node's cut would have no effect, again and again.
    const against = this.#options.membership.of(child).standingOf(child.author)?.revocations ?? [];
    if (against.some((each) => equalBytes(each, name))) return;
    if (cut?.by.some(isAdmin) === true) {
      const tips = unkeptTips(child, revocation, cut);
      return tips.length > 0 ? await write(tips) : undefined;
    }
    // A former admin could still extend its cut, unless a present one repeats it.
    if (cut !== undefined)
      return this.#mayGoBack(child)
        ? undefined
        : await write(cut.tips.slice(0, CUT_TIPS_MAX) as IntentionId[]);
    // A recovery key has no node that would make up for a cut that a crash has lost. Its person's devices do that.
    const own = [child.author, ...this.#options.membership.of(child).recoveryKeysOf(child.author)];
    const isInTransit =
      !own.some((key) => equalBytes(key, by)) &&
      isAdmin(by) &&
      children.some((id) => equalBytes(id, child.id));
    if (isInTransit) return;
    if (!isDue && this.mayCut(child, revocation) && !hasLateWrite(child, revocation)) {
      // The call that waits for the sync writes the cut.
      if (this.#isFetching(child, revocation)) return;
      await this.#fetchRest(child, revocation);
    }
    if (child.system.cutOf(name) === undefined && (isDue || this.mayCut(child, revocation)))
      await write(cutTipIds(child, member, untilMs));
  }

  /** The revocation comes through the root's session, so it can overtake the member's last writes in the child's. */
  async #fetchRest(child: Store, { name }: Revocation): Promise<void> {
    const { clock, connector } = this.#options;
    const key = bytesKey(name);
    await Promise.all(
      connector.sessions(child).map(async (session) => {
        const syncs = this.#syncs.get(session) ?? new Map<string, "running" | "ended">();
        if (syncs.has(key)) return;
        this.#syncs.set(session, syncs.set(key, "running"));
        await syncWithPeer(child, session.peer, { clock, connector, signal: undefined });
        syncs.set(key, "ended");
      }),
    );
  }

  #isFetching(child: Store, { name }: Revocation): boolean {
    return this.#options.connector
      .sessions(child)
      .some((session) => this.#syncs.get(session)?.get(bytesKey(name)) === "running");
  }

  /**
   * Whether the copy stands on a checkpoint that does not count. A thief may have invented what it covers, and the cuts that it covers
   * have lost their tips. A cut that rests on either would erase writes when the store goes back.
   */
  #mayGoBack(child: Store): boolean {
    const { snapshot } = child.history;
    return (
      snapshot !== undefined && this.#options.pruning.checkpoint(child, snapshot.ref.name)?.counts !== true
    );
  }

  /** Whether another member or a keeper has confirmed writes of `author` that are not here. */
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
}

/** Whether the copy has this node's own writes, and knows its system ops. */
function isWhole({ gate, state }: Store): boolean {
  return !gate.find("returning") && !gate.find("missing-own-writes") && !state?.isSystemBehind;
}

function hasLateWrite(
  { history }: Store,
  { member, untilMs }: Pick<Revocation, "member" | "untilMs">,
): boolean {
  return history.local.tips(member).some(({ id }) => timeOf(id) >= untilMs);
}

/** Leaves out those that a snapshot covers. */
function hasWritesOf({ history }: Store, member: PubKey): boolean {
  return history.local.tips(member).some((tip) => tip.seq > 0 && !history.snapshot?.coverage.covers(tip));
}
