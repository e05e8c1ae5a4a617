/**
 * Applies a member's removal, or lower role, to the team's child stores in which that has not happened yet (weaver.md
 * §7). Service.
 *
 * A revocation is an op in the *root*, the store that lists the members. In each child, the member's writes count until
 * an admin writes a *cut* there, which names the last ones that stay. The revoker writes those that it can. But it may
 * not be an admin or hold every child, and children are created later too. So every admin's node calls `follow`
 * whenever a store or its sessions change. The decisions are in `rules/child-cut.ts`.
 *
 * A cut keeps only the writes that its author has. So this node first makes sure that its copy is complete. That is
 * *certain* if it has a write of the member from after the revocation's time, because an author's writes arrive in
 * order. It is *likely* if nothing shows a gap, and otherwise *doubtful*, as it always is unless `isWhole` holds and
 * `#mayGoBack` does not. A doubtful copy waits, except before a *checkpoint*: an admin's op that replaces a child's old
 * writes by a snapshot, which makes them final.
 */
import { bytesKey, equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import { writeCut, type Store } from "@lattice/kernel";
import { cutTipIds } from "@lattice/kernel/internal";
import { CUT_TIPS_MAX, mayAdminister } from "@lattice/systemstore";
import { syncWithPeer } from "../../../sessions/peer-sync.ts";
import type { Holdings } from "../../copies/receipts/holdings.ts";
import { isAdminOf } from "./key-checks.ts";
import { revocationsIn, timeOf, type Revocation } from "./revocations.ts";
import { completenessOf, cutDutyOf, type ChildCopy } from "./rules/child-cut.ts";
import { unkeptTips } from "./seen-writes.ts";
import type { MemberPorts } from "../../copies/receipts/member-ports.ts";

export interface ChildCutsOptions extends MemberPorts {
  readonly holdings: Holdings;
  readonly pruning: CheckpointSource;
}

/** Finds the checkpoint of a snapshot, and says whether it still has effect. See `Pruning`. */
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

  /** Whether this copy has all writes of the member that a cut should keep, as far as this node can tell. */
  mayCut(child: Store, revocation: Pick<Revocation, "member" | "untilMs">): boolean {
    return completenessOf(this.#copyOf(child, revocation)) !== "doubtful";
  }

  /**
   * Writes the cuts that a child lacks. Never rejects; a later call tries again.
   *
   * With `isUrgent`, it cuts without asking `mayCut`, because a checkpoint is about to make the present writes final.
   * That applies only to members that have writes in this copy, since any other has none to become final.
   */
  async follow(store: Store, { isUrgent = false } = {}): Promise<void> {
    const { catalog } = this.#options;
    try {
      const root = catalog.rootOf(store)?.store;
      // The cut for the root is a part of the revocation itself.
      if (root === undefined || store === root || !isAdminOf(root)) return;
      const revocations = [...revocationsIn(root.system).values()];
      // `check` returns a block if this node may not write unasked now.
      if (revocations.length === 0 || !isWhole(store) || store.gate.check("automatic-write")) return;
      await Promise.all(
        revocations.map((each) =>
          this.#complete(store, each, { root, isUrgent: isUrgent && hasWritesOf(store, each.member) }),
        ),
      );
    } catch {
      // The disk is full, or the store was closed.
    }
  }

  /**
   * Whether a revocation has no cut in this child yet, so that the member's later writes still count there.
   *
   * An owner that is only lowered to admin needs no cut, because it loses no right in a child. It might never get one
   * either: after it has made another person the owner, it may be the only holder of the child, and a member cannot
   * write its own cut.
   */
  lacksCut(child: Store): boolean {
    return revocationsIn(this.#options.membership.of(child))
      .values()
      .some(
        ({ name, role, member }) =>
          !mayAdminister(role) && child.system.cutOf(name) === undefined && hasWritesOf(child, member),
      );
  }

  /**
   * Writes the cut of one revocation, or adds to it. A cut names its last writes as *tips*. `extend` adds those that
   * the revoker had seen and that have arrived since. `repeat` signs a cut of former admins again, so that they can no
   * longer extend it.
   */
  async #complete(
    child: Store,
    revocation: Revocation,
    { root, isUrgent }: { root: Store; isUrgent: boolean },
  ): Promise<void> {
    const { name, member, untilMs } = revocation;
    const write = (tips: IntentionId[]) => writeCut(child, { revocation: name, member, tips });
    const cut = child.system.cutOf(name);
    const duty = cutDutyOf(root, revocation, {
      id: child.id,
      cutBy: cut?.by,
      mayGoBack: this.#mayGoBack(child),
    });

    if (duty === "extend") {
      const tips = unkeptTips(child, revocation, cut!);
      if (tips.length > 0) await write(tips);
    } else if (duty === "repeat") {
      // `cut.tips` joins the tips of all cut ops, but an op with more than `CUT_TIPS_MAX` would have no effect.
      await write(cut!.tips.slice(0, CUT_TIPS_MAX) as IntentionId[]);
    } else if (duty === "write") {
      if (!isUrgent && completenessOf(this.#copyOf(child, revocation)) === "likely") {
        // The member's last writes may still be on their way, so this syncs first. If a sync is running, the call that
        // has started it writes the cut.
        if (this.#isFetching(child, revocation)) return;
        await this.#fetchRest(child, revocation);
      }
      // The sync may have brought another admin's cut, or shown that writes are missing.
      if (child.system.cutOf(name) === undefined && (isUrgent || this.mayCut(child, revocation)))
        await write(cutTipIds(child, member, untilMs));
    }
  }

  #copyOf(child: Store, { member, untilMs }: Pick<Revocation, "member" | "untilMs">): ChildCopy {
    const { connector, holdings } = this.#options;
    const lacksWrites = (): boolean => this.#lacksWrites(child, member);
    return {
      isWhole: isWhole(child),
      mayGoBack: this.#mayGoBack(child),
      hasLateWrite: child.history.local.tips(member).some(({ id }) => timeOf(id) >= untilMs),
      sessions: connector.sessions(child),
      // This reads the *receipts* of all members, which say what each holds, so it is computed only if the rule asks.
      get mayLackWrites() {
        return !holdings.isFetched(child) || lacksWrites();
      },
    };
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
   * Whether the copy begins at a snapshot whose checkpoint does not count, so that it may return to the older log. A
   * thief may have invented that snapshot's writes, and a cut that relies on them would erase the real ones.
   */
  #mayGoBack(child: Store): boolean {
    const { snapshot } = child.history;
    return (
      snapshot !== undefined && this.#options.pruning.checkpoint(child, snapshot.ref.name)?.counts !== true
    );
  }

  /**
   * Whether a peer has confirmed writes of `author` that are not here. The author's own receipt does not count, because
   * writes that only it holds may never arrive.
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
 * Whether the copy has all of this node's own writes, and has applied all cuts in its log. A node is *returning* if it
 * has lost its disk, and waits for its earlier writes.
 */
function isWhole({ gate, state }: Store): boolean {
  return !gate.find("returning") && !gate.find("missing-own-writes") && !state?.isSystemBehind;
}

/**
 * Whether the member has writes that a cut could concern. The store's first write, whose `seq` is 0, and those that a
 * snapshot covers are final.
 */
function hasWritesOf({ history }: Store, member: PubKey): boolean {
  return history.local.tips(member).some((tip) => tip.seq > 0 && !history.snapshot?.coverage.covers(tip));
}
