/**
 * A revocation that is not written yet, and what it would do to the ops of its *root*, the store that lists the members
 * (people.md §5). Core.
 *
 * A revocation removes some keys, its *targets*, or lowers their role. For each target, it names the last writes that
 * still count. That is its *cut*. Any other op of a target is said to be cut, and loses its effect:
 *
 *   Ben's ops   admits Cara ── removes Dan ── admits Eve     Ann removes Ben as of the time after his first op.
 *                            ┊ cut                           Cara stays, Dan is back, and Eve is out.
 *
 * The other rules of this folder take a plan, and say what must be written beside the revocations.
 */
import { bytesKey, compareBytes, defined, type IntentionId, type PubKey } from "@lattice/model";
import { mayAdminister, roleOfSystemOp, Role } from "@lattice/systemstore";
import type { RootView } from "../../people/root-view.ts";
import { grantsOf, type Grant } from "../key-checks.ts";

export interface RevocationRequest {
  /** The key that writes the revocations. */
  readonly actor: PubKey;
  /** In the removal of a device, that device comes first. */
  readonly targets: readonly PubKey[];
  /** The role that the targets keep. `Role.UNSPECIFIED` removes them. */
  readonly role: Role;
  /** Also cuts their writes from this time on. By default, the cut keeps all that this node has. */
  readonly sinceMs?: number | undefined;
  /** Admits again the other people that the targets have admitted beyond the cut. */
  readonly keepsAdmitted?: boolean | undefined;
  /** Whether this node has just synced, and so has probably seen all writes that the cut should keep. */
  readonly isSynced: boolean;
  /** The user suspects a theft, so invites are ended at once, even if the sync has failed. */
  readonly force?: boolean | undefined;
  /** Only the targets are removed, and the rest of their person stays. */
  readonly isOfDevice?: boolean;
  /** Devices that stay, although they may have joined with an invite of a target. */
  readonly keptDevices?: readonly PubKey[];
}

/** What a plan must know of the root's log. */
interface Chains {
  /** The last writes of a target that stay. It has several if it has forked. */
  tipsOf(target: PubKey): IntentionId[];
  /** Whether a write is one of these last writes, its *tips*, or an earlier one of their author that leads to them. */
  isWithin(id: IntentionId, tips: readonly IntentionId[]): boolean;
}

export class RevocationPlan {
  readonly root: RootView;
  readonly request: RevocationRequest;
  readonly #chains: Chains;
  readonly #tipsByTarget: ReadonlyMap<string, IntentionId[]>;
  #grantsLeftByKey: ReadonlyMap<string, Grant[]> | undefined;

  constructor(root: RootView, request: RevocationRequest, chains: Chains) {
    this.root = root;
    this.request = request;
    this.#chains = chains;
    this.#tipsByTarget = new Map(request.targets.map((key) => [bytesKey(key), chains.tipsOf(key)]));
  }

  isTarget(key: Uint8Array): boolean {
    return this.#tipsByTarget.has(bytesKey(key));
  }

  tipsOf(target: PubKey): IntentionId[] {
    return defined(this.#tipsByTarget.get(bytesKey(target)), "a plan has a cut for each target");
  }

  /** Whether a target has written this op beyond its cut. */
  cuts({ id, by }: { readonly id: Uint8Array; readonly by: Uint8Array }): boolean {
    const tips = this.#tipsByTarget.get(bytesKey(by));
    return tips !== undefined && !this.#chains.isWithin(id as IntentionId, tips);
  }

  /**
   * Whether this op counts as that of an admin now, and no longer after the revocations. It does not help if its author
   * is admitted again, because that grant is later than the op.
   */
  cutsAdminOp({ id, author }: { readonly id: IntentionId; readonly author: PubKey }): boolean {
    const standing = this.root.system.standingOf(author);
    // Targets that stay admins keep that right beyond the cut too.
    if (standing === undefined || mayAdminister(this.request.role)) return false;

    const isWithin = (tips: readonly Uint8Array[]) => this.#chains.isWithin(id, tips as IntentionId[]);
    // A *standing* is all that the store knows of a key's roles, and its `terms` are the grants of those roles.
    const countsUnder = (terms: Grant[]): boolean =>
      mayAdminister(roleOfSystemOp({ ...standing, terms }, { id, isWithin }));
    if (!countsUnder(standing.terms)) return false;
    // The op is lost if it is cut itself, or if the grant that has made its author an admin is cut.
    return this.cuts({ id, by: author }) || !countsUnder(this.grantsLeft(author));
  }

  /**
   * A *grant* is an op that gives a key a role. This returns the grants of a key that survive the cuts. Each has the
   * role that it would give, and its revocations that survive.
   */
  grantsLeft(key: PubKey): Grant[] {
    this.#grantsLeftByKey ??= this.#applyCuts();
    return this.#grantsLeftByKey.get(bytesKey(key))?.filter(({ role }) => role !== Role.UNSPECIFIED) ?? [];
  }

  /** A grant that is cut gives no role, so its key can pass none on. */
  #applyCuts(): Map<string, Grant[]> {
    const { system } = this.root;
    const all = system.allKeys().flatMap((key) => grantsOf(system, key).map((grant) => ({ key, grant })));
    // A key gets its role before it grants one, and ids sort by time. So one pass in their order is enough.
    all.sort((a, b) => compareBytes(a.grant.id, b.grant.id));

    const left = new Map<string, Grant[]>();
    for (const { key, grant } of all) {
      // A grant gives at most the highest role that its author was granted. A cut grant stays in the map, without a
      // role. So only the store's creator is missing there, and its grant is not limited.
      const ofAuthor = left.get(bytesKey(grant.by)) ?? [grant];
      const roleOfAuthor = Math.max(...ofAuthor.map((each) => each.role));
      const role = this.cuts(grant) ? Role.UNSPECIFIED : Math.min(grant.role, roleOfAuthor);
      const revocations = grant.revocations.filter((each) => !this.cuts(each));
      left.set(bytesKey(key), [...(left.get(bytesKey(key)) ?? []), { ...grant, role, revocations }]);
    }
    return left;
  }
}
