/**
 * Writes the cuts that revocations still lack in child stores (weaver.md §7). Service.
 *
 * A revocation is an op in the root. In each child, the member's writes count until an admin writes a *cut* there,
 * which names the last ones that stay. The revoker writes those that it can. But it may not be an admin or hold every
 * child, and children are created later too. So every admin's node calls `follow` whenever a store or its sessions
 * change.
 *
 * A cut keeps only what its author has. So most of this file decides when a copy is complete enough. A revocation's
 * `untilMs` is its time: the member's writes before it should stay, and the *late* ones should go.
 */
import { bytesKey, equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import { writeCut, type Store } from "@lattice/kernel";
import { cutTipIds } from "@lattice/kernel/internal";
import type { weaver } from "@lattice/proto";
import { CUT_TIPS_MAX, mayAdminister } from "@lattice/systemstore";
import { syncWithPeer } from "../../../sessions/peer-sync.ts";
import type { Holdings } from "../../copies/receipts/holdings.ts";
import { includesBytes, isAdminOf } from "./key-checks.ts";
import { revocationsIn, timeOf, type Revocation } from "./revocations.ts";
import { unkeptTips } from "./seen-writes.ts";
import type { MemberPorts } from "../../copies/receipts/member-ports.ts";

export interface ChildCutsOptions extends MemberPorts {
  readonly holdings: Holdings;
  readonly pruning: CheckpointSource;
}

/** Finds the admin's op that names a snapshot, and says whether that op still has effect. See `Pruning`. */
interface CheckpointSource {
  checkpoint(store: Store, name: Uint8Array): { readonly counts: boolean } | undefined;
}

export class ChildCuts {
  readonly #options: ChildCutsOptions;
  /**
   * The syncs of `#fetchRest`, by session and by the name of the revocation. An ended one stays, because the end of a
   * sync calls `follow`, which must not start another.
   */
  readonly #syncs = new WeakMap<object, Map<string, "running" | "ended">>();

  constructor(options: ChildCutsOptions) {
    this.#options = options;
  }

  /**
   * Whether this copy has all writes of the member that a cut should keep, as far as this node can tell. A cut in a
   * copy that was not fetched would erase the member's past. Without a late write, there is nothing to cut yet, so
   * waiting costs nothing.
   */
  mayCut(child: Store, { member, untilMs }: Pick<Revocation, "member" | "untilMs">): boolean {
    const { connector, holdings } = this.#options;
    if (!isWhole(child) || this.#mayGoBack(child)) return false;
    // A chain arrives in order, so a copy with a late write has the member's writes before it too.
    if (hasLateWrite(child, { member, untilMs })) return true;

    const sessions = connector.sessions(child);
    // A session is *live* once it has caught up. One such session is enough, and without any session, the receipts
    // decide.
    const isCatchingUp = sessions.length > 0 && sessions.every(({ isLive }) => !isLive);
    if (isCatchingUp) return false;
    return holdings.isFetched(child) && !this.#lacksWrites(child, member);
  }

  /**
   * Writes the cuts that a child lacks. Never rejects; a later call tries again.
   *
   * With `isDue`, it cuts without asking `mayCut`, because a checkpoint is about to make the present writes final. That
   * applies only to members that have writes in this copy, since any other has none to become final.
   */
  async follow(store: Store, { isDue = false } = {}): Promise<void> {
    const { catalog } = this.#options;
    try {
      const root = catalog.rootOf(store)?.store;
      // *Level ops* are the system ops that release 0.1 did not know. A root without them has no revocations.
      if (root?.system.hasLevelOps() !== true || !isAdminOf(root)) return;
      // The cut for the root is a part of the revocation itself. `check` returns a block if this node may not write
      // unasked now.
      if (store === root || !isWhole(store) || store.gate.check("automatic-write")) return;
      const revocations = [...revocationsIn(root.system).values()];
      await Promise.all(
        revocations.map((each) => this.#complete(store, each, isDue && hasWritesOf(store, each.member))),
      );
    } catch {
      // The disk is full, or the store was closed.
    }
  }

  /**
   * Whether a revocation has no cut in this child yet, so that the member's later writes still count there.
   *
   * An owner that is only lowered to admin needs no cut, because it loses no right in a child. It might never get one
   * either: after a hand-over, it may be the only holder of the child, and a member cannot write its own cut.
   */
  lacksCut(child: Store): boolean {
    return revocationsIn(this.#options.membership.of(child))
      .values()
      .some(
        ({ name, role, member }) =>
          !mayAdminister(role) && child.system.cutOf(name) === undefined && hasWritesOf(child, member),
      );
  }

  /** Writes the cut of one revocation, or adds to it. Several cuts of one revocation add up. */
  async #complete(child: Store, revocation: Revocation, isDue: boolean): Promise<void> {
    // A hostile admin can give a revocation the name of one against this node. This node's cut would then have no
    // effect, and it would write that again and again.
    const againstThisNode = this.#options.membership.of(child).standingOf(child.author)?.revocations ?? [];
    if (includesBytes(againstThisNode, revocation.name)) return;

    const cut = child.system.cutOf(revocation.name);
    if (cut === undefined) await this.#writeFirstCut(child, revocation, isDue);
    else await this.#amendCut(child, revocation, cut);
  }

  async #writeFirstCut(child: Store, revocation: Revocation, isDue: boolean): Promise<void> {
    const { name, member, by, children, untilMs } = revocation;
    // The revoker lists the children in which it has written the cut itself, so that cut is on its way. This node waits
    // for it, unless the revoker is no longer an admin. If this node is the revoker, a crash has lost the cut, so it
    // does not wait either. A recovery key has no node, so its person's devices count as the revoker.
    const own = [child.author, ...this.#options.membership.of(child).recoveryKeysOf(child.author)];
    const isInTransit =
      !includesBytes(own, by) && child.roster.can(by, "admin") && includesBytes(children, child.id);
    if (isInTransit) return;

    // The copy seems complete, but no late write proves that. So this node syncs once more before it cuts.
    const mayLackLastWrites = !isDue && this.mayCut(child, revocation) && !hasLateWrite(child, revocation);
    if (mayLackLastWrites) {
      // The call that has started the sync writes the cut.
      if (this.#isFetching(child, revocation)) return;
      await this.#fetchRest(child, revocation);
    }

    // The sync may have brought another admin's cut, or shown that writes are missing.
    if (child.system.cutOf(name) === undefined && (isDue || this.mayCut(child, revocation)))
      await writeCut(child, { revocation: name, member, tips: cutTipIds(child, member, untilMs) });
  }

  async #amendCut(child: Store, revocation: Revocation, cut: weaver.CutRow): Promise<void> {
    const write = (tips: IntentionId[]) =>
      writeCut(child, { revocation: revocation.name, member: revocation.member, tips });
    const isByPresentAdmin = cut.by.some((key) => child.roster.can(key as PubKey, "admin"));
    if (isByPresentAdmin) {
      // The revoker may have seen writes that have arrived here only after the cut. Adding them to a present admin's
      // cut can erase nothing, so this branch need not ask `#mayGoBack`.
      const tips = unkeptTips(child, revocation, cut);
      if (tips.length > 0) await write(tips);
    } else if (!this.#mayGoBack(child)) {
      // Only former admins have written this cut. They could still extend it, unless a present one repeats it. The row
      // adds up the tips of all cuts, but an op with more than `CUT_TIPS_MAX` would have no effect.
      await write(cut.tips.slice(0, CUT_TIPS_MAX) as IntentionId[]);
    }
  }

  /**
   * Syncs once with each peer. The revocation comes through the root's session, so it can overtake the member's
   * last writes in the child's.
   */
  async #fetchRest(child: Store, { name }: Revocation): Promise<void> {
    const { clock, connector } = this.#options;
    const key = bytesKey(name);
    await Promise.all(
      connector.sessions(child).map(async (session) => {
        const syncs = this.#syncs.get(session) ?? new Map<string, "running" | "ended">();
        if (syncs.has(key)) return;
        syncs.set(key, "running");
        this.#syncs.set(session, syncs);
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
   * Whether the copy begins at a snapshot whose checkpoint does not count, so that the store may go back to the log
   * before it. A thief may have invented the writes that the snapshot covers, and the cuts that it covers have lost
   * their tips. A new cut that relies on either would erase writes when the store goes back.
   */
  #mayGoBack(child: Store): boolean {
    const { snapshot } = child.history;
    return (
      snapshot !== undefined && this.#options.pruning.checkpoint(child, snapshot.ref.name)?.counts !== true
    );
  }

  /**
   * Whether another member or a keeper has confirmed writes of `author` that are not here. The author's own receipt
   * does not count, because writes that only it holds may never arrive.
   */
  #lacksWrites(child: Store, author: PubKey): boolean {
    const { membership, receipts } = this.#options;
    const hasMore = (peer: PubKey) =>
      receipts
        .of(child, peer)
        ?.tips.some((tip) => equalBytes(tip.author, author) && !child.history.holds(tip));
    return membership.peersOf(child).some((peer) => !equalBytes(peer, author) && hasMore(peer));
  }
}

/**
 * Whether the copy has all of this node's own writes, and has applied its system ops, which include the cuts so far. A
 * node is *returning* if it has lost its disk, and waits for its earlier writes.
 */
function isWhole({ gate, state }: Store): boolean {
  return !gate.find("returning") && !gate.find("missing-own-writes") && !state?.isSystemBehind;
}

function hasLateWrite(
  { history }: Store,
  { member, untilMs }: Pick<Revocation, "member" | "untilMs">,
): boolean {
  return history.local.tips(member).some(({ id }) => timeOf(id) >= untilMs);
}

/**
 * Whether the member has writes that a cut could concern. A genesis, whose `seq` is 0, and those that a snapshot
 * covers are final.
 */
function hasWritesOf({ history }: Store, member: PubKey): boolean {
  return history.local.tips(member).some((tip) => tip.seq > 0 && !history.snapshot?.coverage.covers(tip));
}
