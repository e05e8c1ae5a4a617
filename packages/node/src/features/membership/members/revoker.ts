/**
 * Writes the revocations that remove keys from a *root*, the store that lists a team's members, or lower their role
 * (weaver.md §7, people.md §5). Service. `RoleChanges` chooses those keys, the *targets*, and syncs first. The
 * decisions are in `rules/`.
 *
 * A member may still write while it has not heard of its revocation. So a revocation names a *cut*: the member's last
 * writes that count with the old role. The cut for the root is a part of the revocation, and each child store gets its
 * own. If this node cannot write a child's cut now, an admin's node adds it later; see `ChildCuts`.
 *
 * An invite is a key too, and those that a target could use end with it. *Closing* one revokes it, and cuts the uses
 * that this node has not seen. *Withdrawing* one only makes members refuse it. A key *outranks* those that it may
 * revoke. A *recovery key* is the one that a person's recovery phrase opens. A *grant* is an op that gives a role.
 */
import { assertEffect, writeCut, type Store } from "@lattice/kernel";
import type { Checkpoint } from "@lattice/kernel/internal/pruning";
import { cutTipIds } from "@lattice/kernel/internal";
import { equalBytes, LatticeError, reason, type PubKey, type Random, type Reason } from "@lattice/model";
import {
  isOfDevice,
  keyInviteId,
  mayAdminister,
  NONCE_BYTES,
  revocationName,
  Role,
} from "@lattice/systemstore";
import type { Reach } from "../../../reach/reach.ts";
import type { Connector } from "../../../sessions/connector.ts";
import type { Actor } from "../people/actor.ts";
import { withdrawalOf } from "../people/invite-closing.ts";
import { cutTimeAfterFounding } from "../people/cut-time-after-founding.ts";
import type { ChildCuts } from "./child-cuts.ts";
import { grantsOf, includesBytes, isAdminOf, isDevice } from "./key-checks.ts";
import {
  assertNoEviction,
  cutErasureWarnings,
  cutWriteWarnings,
  evictedNames,
  unseenWriteWarnings,
  wouldEvict,
} from "./preview/cut-warnings.ts";
import { groupInviteWarnings } from "./preview/group-invite-warnings.ts";
import { afterUndo, previewCut, type CutPreview, type PreviewPorts } from "./preview/preview-cut.ts";
import { keysInTeam, strandedCircles } from "./preview/stranded-circles.ts";
import { undoneChangeWarnings } from "./preview/undone-changes.ts";
import { unseenJoinsWarning } from "./preview/unseen-joins.ts";
import { revocableTargets, type RankPorts } from "./revocable-targets.ts";
import { inviteClosingSteps, planRevocation, regrantSteps, revocationStep } from "./revocation-steps.ts";
import { revocationsIn, timeOf, type Revocation } from "./revocations.ts";
import { inviteEndingsOf } from "./rules/invite-endings.ts";
import type { RevocationPlan, RevocationRequest } from "./rules/revocation-plan.ts";
import { plantedKeys } from "./rules/revocation-targets.ts";
import { seenWrites } from "./seen-writes.ts";

export interface RevokerOptions extends PreviewPorts, RankPorts {
  readonly random: Random;
  readonly connector: Connector;
  readonly reach: Reach;
  readonly childCuts: ChildCuts;
  /**
   * A *checkpoint* is an admin's op that replaces a child's old writes by a snapshot. That makes them final, even those
   * that a revocation should cut. See `Pruning`.
   */
  readonly pruning: {
    checkpoint(store: Store, name: Uint8Array | undefined): Checkpoint | undefined;
    /**
     * Takes a child back to before such a checkpoint, if this node still has the replaced log. `store` is a new object
     * if it has gone back. `isSound` says that no checkpoint is in the way any more.
     */
    undo(store: Store, signal?: AbortSignal): Promise<{ store: Store; isSound: boolean; lines: Reason[] }>;
  };
}

export interface Revoked {
  readonly cut: CutPreview;
  /** The names of the other people whose admission is cut. */
  readonly evicted?: readonly string[];
  readonly warnings: readonly Reason[];
}

type Request = Omit<RevocationRequest, "actor"> & {
  /** Signs the revocations: this node's key, or the recovery key of its person. */
  readonly actor: Actor;
  /** The phrase that the user has given, if any. It decides only the words of a refusal. */
  readonly phrase?: string | undefined;
  /** The user accepts that people whom the targets have admitted beyond the cut lose their role. */
  readonly evictsAdmitted?: boolean | undefined;
  readonly isDryRun?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Finds the targets again after the revocations are written, because a cut can reveal further keys. */
  readonly findTargets?: () => readonly PubKey[];
};

export class Revoker {
  readonly #options: RevokerOptions;

  constructor(options: RevokerOptions) {
    this.#options = options;
  }

  /** Resolves when the revocations are on disk. A dry run only checks the actor's rank, and returns the preview. */
  async revoke(root: Store, given: Request): Promise<Revoked> {
    const { clock, connector } = this.#options;
    const { actor, sinceMs } = given;
    const hasGivenPhrase = given.phrase !== undefined;
    const targets = revocableTargets(root, { ...given, actor: actor.key, hasGivenPhrase }, this.#options);
    // `sinceMs` is the time from which the targets' writes are cut. It may move later, so that the cut keeps the writes
    // with which a target has created the store. Otherwise the store would lose its name and set-up.
    const request = { ...given, targets, sinceMs: cutTimeAfterFounding(root, targets, sinceMs) };
    if (sinceMs !== undefined && sinceMs > clock.now())
      throw new LatticeError("invalid-argument", "the time of a cut must be in the past");

    const outcome = this.#preview(root, request);
    if (request.isDryRun === true) return outcome;
    // This throws on the warning `wouldEvict`, which the preview has only if the user has not decided on those people.
    if (request.force !== true) assertNoEviction([outcome]);

    await this.#write(root, request);
    await this.#revokeRevealed(root, request);

    // A thief may have removed this node, so that peers refuse it. Only the recovery key can then act, and its
    // revocation of the thief has undone that removal. So the peers are dialled again.
    const isByRecoveryKey = !equalBytes(actor.key, root.author);
    if (isByRecoveryKey) connector.retryNow(root);
    return await this.#undoCheckpoints(root, outcome, request);
  }

  #preview(root: Store, request: Request): Revoked {
    const plan = planOf(root, request);
    const stores = [root, ...this.#readyChildren(root, plan, request)];
    const cut = previewCut(stores, plan, this.#options);
    const evicted = evictedNames(root, { cut, plan });
    return { cut, evicted, warnings: this.#warnings(root, request, { plan, cut, evicted }) };
  }

  #warnings(
    root: Store,
    request: Request,
    { plan, cut, evicted }: { plan: RevocationPlan; cut: CutPreview; evicted: readonly string[] },
  ): Reason[] {
    const ports = this.#options;
    const { system } = root;
    const { targets, role, sinceMs } = request;
    const isDryRun = request.isDryRun === true;
    // To *evict* people is to cut their admission. The user may accept that, or admit them again (`keepsAdmitted`). A
    // caller that accepts it has shown the preview itself, so the warnings need not repeat it.
    const isEvictionAccepted = request.evictsAdmitted === true;
    // A repeated removal loses nothing, because the first one has cut the same writes.
    const isSameRemoval = (earlier: Revocation): boolean =>
      earlier.role === Role.UNSPECIFIED &&
      earlier.untilMs === sinceMs &&
      includesBytes(targets, earlier.member);
    const isRepeated = revocationsIn(system).values().some(isSameRemoval);
    const targetToWarnOf = isEvictionAccepted || isRepeated ? undefined : targets[0];
    // `usedBy` is a key, which is empty until the invite is used up.
    const isUnused = (invite: PubKey): boolean => system.invite(keyInviteId(invite))?.usedBy.length === 0;

    const warnings: Reason[] = [];
    // An *erasure* is a checkpoint that deletes a child's whole history. Only a dry run predicts that one is cut. A
    // real run reports what `#undoCheckpoints` finds in each child.
    if (isDryRun) warnings.push(...cutErasureWarnings(root, plan, ports));
    if (evicted.length > 0 && request.keepsAdmitted !== true && !isEvictionAccepted)
      warnings.push(wouldEvict(evicted, request.force === true));
    warnings.push(...cutWriteWarnings(root, { cut, member: targetToWarnOf, isDryRun }, ports));
    // Only a cut at an earlier time can undo changes of the members that this node has seen.
    if (sinceMs !== undefined) warnings.push(...undoneChangeWarnings(root, plan));
    if (role === Role.UNSPECIFIED) {
      // A *circle* is a part of a team with its own encryption keys. This warns if only the targets can open its rows.
      const present = keysInTeam(system);
      const keys = targets.filter((key) => includesBytes(present, key));
      warnings.push(...strandedCircles(root, { keys, isDryRun, receipts: ports.receipts }));
    }
    warnings.push(...groupInviteWarnings(root, plan, { isDryRun, nowMs: ports.clock.now() }));
    // A target that stays an admin keeps its right to write, so its unseen writes are not at risk.
    if (!mayAdminister(role)) warnings.push(...unseenWriteWarnings(root, request, ports));
    // If the sync before the revocation has failed, somebody may have joined unseen with an invite that is now closed.
    if (!request.isSynced && inviteEndingsOf(plan).toClose.some(isUnused))
      warnings.push(unseenJoinsWarning(root));
    return warnings;
  }

  /**
   * Submits the ops for the root and all children before it awaits any, so that no later write of a target gets into a
   * cut. It makes a new plan, because writes may have arrived since the preview.
   */
  async #write(root: Store, request: Request): Promise<void> {
    const { catalog, random } = this.#options;
    const { system } = root;
    const { actor, targets, sinceMs } = request;
    const plan = planOf(root, request);
    const ready = this.#readyChildren(root, plan, request);
    const unready = catalog.below(root).filter((child) => !ready.includes(child));
    const childrenOf = (member: PubKey): Store[] => (getsChildCuts(root, member) ? ready : []);

    // An admin that adds a missing cut later needs the time of the revocation: `sinceMs`, or else `atMs`. It also needs
    // the target's writes that this node has seen in that child.
    const time = sinceMs === undefined && { atMs: BigInt(this.#timeAfter(root, targets)) };
    const nonces = targets.map(() => random.bytes(NONCE_BYTES));
    const revocations = targets.map((member, at) => {
      // A member that chose its own cut could replace it later. So this node lists none of its own writes.
      const seen = equalBytes(member, root.author) ? undefined : seenWrites(unready, { member, sinceMs });
      const children = childrenOf(member).map(({ id }) => id);
      return revocationStep(root, plan, {
        member,
        nonce: nonces[at]!,
        children,
        ...(seen && { seen }),
        ...time,
      });
    });
    // A cut refers to its revocation by a name, because the id of an unsent op can change.
    const names = nonces.map((nonce) => revocationName(actor.key, nonce));
    // These give a role again to the keys that should stay although their admission is cut.
    const grants = regrantSteps(plan);
    const closings = inviteClosingSteps(root, plan, random);
    // This node signs the withdrawals, whoever the actor is, because `inviteEndingsOf` has checked this node's right to
    // that.
    const withdrawals = inviteEndingsOf(plan).toWithdraw.map(withdrawalOf);

    // The callbacks are `async` so that an error becomes a rejection. After a synchronous throw, nothing would await
    // the writes that are submitted already.
    const [ids] = await Promise.all([
      actor.write([...grants, ...revocations, ...closings]),
      ...withdrawals.map(async (op) => await root.submitSystem(op)),
      ...targets.flatMap((member, at) =>
        childrenOf(member).map(async (child) =>
          writeCut(child, { revocation: names[at]!, member, tips: cutTipIds(child, member, sinceMs) }),
        ),
      ),
    ]);

    // The actor may outrank a readmitted target's present grant, but not its earlier ones. The revocation then shows as
    // *void*, or without effect, although it works. So that is not an error if it applies to the target's last grant,
    // and the target is down to the new role.
    const revocationIds = ids.slice(grants.length, grants.length + revocations.length);
    for (const [at, id] of revocationIds.entries()) {
      const member = targets[at]!;
      const { revocations: ofLastGrant = [] } = grantsOf(system, member).at(-1) ?? {};
      const isDone =
        ofLastGrant.some((each) => equalBytes(each.id, id)) && system.roleNow(member) <= request.role;
      if (!isDone) assertEffect(root, { id });
    }
  }

  /**
   * Closes the invites and revokes the keys that show only after the first revocations, until none is left.
   *
   * A thief can backdate the op with which it gives up its own role, its step down. The keys and invites that it
   * has added then have no effect, and do not show. But a cut overrides a step down, so they show after its removal.
   */
  async #revokeRevealed(root: Store, request: Request): Promise<void> {
    const { actor, findTargets = () => [] } = request;
    const isRemoval = request.role === Role.UNSPECIFIED;
    const revoked = [...request.targets];
    const isDue = (key: PubKey): boolean =>
      !includesBytes(revoked, key) && root.roster.mayRevoke(actor.key, key);

    for (;;) {
      const plan = planOf(root, { ...request, targets: revoked });
      const closings = inviteClosingSteps(root, plan, this.#options.random);
      if (closings.length > 0) await actor.write(closings);

      // *Planted* keys are those that a target has tried to add before an upgrade let members have several keys. They
      // have no role, but a backdated upgrade would make them its devices. A lower role leaves them alone.
      const planted = isRemoval ? plantedKeys(root, revoked) : [];
      const revealed = findTargets().filter(isDue);
      // Planted keys wait until no revealed one is left. A later pass finds them again.
      const targets = revealed.length > 0 ? revealed : planted.filter(isDue);
      if (targets.length === 0) return;

      await this.#write(root, { ...request, targets });
      revoked.push(...targets);
    }
  }

  /** Takes the children back to before the checkpoints that have made final what the revocations should cut. */
  async #undoCheckpoints(root: Store, outcome: Revoked, request: Request): Promise<Revoked> {
    const { catalog, pruning, childCuts } = this.#options;
    let { cut } = outcome;
    const warnings = [...outcome.warnings];
    // `windowMs` is how long a store keeps its writes. One without it keeps its whole history, and has no checkpoints.
    const prunedChildren = catalog.below(root).filter(({ history }) => history.windowMs !== undefined);

    for (const child of prunedChildren) {
      const path = catalog.pathOf(catalog.entryOf(child)!);
      const { store, isSound, lines } = await pruning.undo(child, request.signal);
      warnings.push(...lines.map((line) => reason`"${path}": ${line}`));
      // The preview has counted the writes under a checkpoint as final. They are cut after all if no checkpoint is in
      // the way, and the child has its cuts. A child that has closed meanwhile cannot be counted.
      if (isSound && store.isOpen && !childCuts.lacksCut(store))
        cut = afterUndo(cut, { ...request, store, hasGoneBack: store !== child }, this.#options);
    }
    return { ...outcome, cut, warnings };
  }

  /** The children in which this node can write the cuts now. Only admins write those. */
  #readyChildren(root: Store, plan: RevocationPlan, { targets, sinceMs }: Request): Store[] {
    const { catalog, childCuts, pruning } = this.#options;
    const untilMs = sinceMs ?? this.#timeAfter(root, targets);
    const isReady = (child: Store): boolean => {
      // If the revocations cancel the checkpoint that this copy begins at, the copy must first go back to before it.
      const checkpoint = pruning.checkpoint(child, child.history.snapshot?.ref.name);
      if (checkpoint !== undefined && plan.cutsAdminOp(checkpoint)) return false;
      // Only devices write to children. `mayCut` is false if this copy may lack writes that the cut should keep.
      return targets.every(
        (member) => !isDevice(root.system, member) || childCuts.mayCut(child, { member, untilMs }),
      );
    };
    return isAdminOf(root) ? catalog.below(root).filter(isReady) : [];
  }

  /**
   * A time after all known writes of the targets. That is now, unless one of them is dated ahead. It is rounded up,
   * because the op takes whole milliseconds.
   */
  #timeAfter(root: Store, targets: readonly PubKey[]): number {
    const { catalog, clock } = this.#options;
    return [root, ...catalog.below(root)]
      .flatMap(({ history }) => targets.flatMap((key) => history.local.tips(key)))
      .reduce((latest, { id }) => Math.max(latest, timeOf(id) + 1), Math.ceil(clock.now()));
  }
}

function planOf(root: Store, request: Request): RevocationPlan {
  return planRevocation(root, { ...request, actor: request.actor.key });
}

/**
 * Whether this node writes cuts for a key in child stores. A member must not choose its own cut, and only devices write
 * to children. A thief's device can show as another kind of key, so this looks at all its grants. If none of them
 * counts, they show no kind, and the key is treated as a device.
 */
function getsChildCuts({ system, author }: Store, key: PubKey): boolean {
  const grants = grantsOf(system, key);
  const mayBeDevice = grants.length === 0 || grants.some(isOfDevice);
  return mayBeDevice && !equalBytes(key, author);
}
