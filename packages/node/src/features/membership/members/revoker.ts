/**
 * Writes the revocations that remove keys from a root store, or lower their role (weaver.md §7, people.md §5). Service.
 * `RoleChanges` chooses those keys, the *targets*, and syncs first. `RevocationPlan` makes the ops.
 *
 * A member may still write while it has not heard of its revocation. So a revocation names a *cut*: the member's last
 * writes that count with the old role. The cut for the root is a part of the revocation, and each child store gets its
 * own. If this node cannot write a child's cut now, an admin's node adds it later; see `ChildCuts`.
 *
 * A person's keys are devices, invites and *recovery keys*, which a recovery phrase opens. A *step down* is a key's own op that lowers
 * its role, and has no cut. `Role.UNSPECIFIED` is no role at all, and a key's `terms` are its grants of a role.
 */
import { assertEffect, writeCut, type Store } from "@lattice/kernel";
import type { Checkpoint } from "@lattice/kernel/internal/pruning";
import { cutTipIds } from "@lattice/kernel/internal";
import {
  assert,
  equalBytes,
  LatticeError,
  reason,
  type PubKey,
  type Random,
  type Reason,
} from "@lattice/model";
import { isOfDevice, keyInviteId, mayAdminister, Role } from "@lattice/systemstore";
import type { Reach } from "../../../reach/reach.ts";
import type { Connector } from "../../../sessions/connector.ts";
import type { Actor } from "../people/actor.ts";
import { spareFounding } from "../people/spare-founding.ts";
import { assertMayRevoke, type RankPorts } from "./assert-may-revoke.ts";
import type { ChildCuts } from "./child-cuts.ts";
import { includesBytes, isAdminOf, isDevice } from "./key-checks.ts";
import {
  assertNoEviction,
  cutErasures,
  cutWrites,
  evictedNames,
  evictions,
  unseenWrites,
} from "./preview/cut-warnings.ts";
import { endingLinks } from "./preview/ending-links.ts";
import { afterUndo, previewCut, type CutPreview, type PreviewPorts } from "./preview/preview-cut.ts";
import { keysInTeam, strandedCircles } from "./preview/stranded-circles.ts";
import { undoneChanges } from "./preview/undone-changes.ts";
import { unseenJoins } from "./preview/unseen-joins.ts";
import { RevocationPlan, type RevocationRequest } from "./revocation-plan.ts";
import { plantedKeys } from "./revocation-targets.ts";
import { revocationsIn, timeOf, type Revocation } from "./revocations.ts";
import { seenWrites } from "./seen-writes.ts";

export interface RevokerOptions extends PreviewPorts, RankPorts {
  readonly random: Random;
  readonly connector: Connector;
  readonly reach: Reach;
  readonly childCuts: ChildCuts;
  /** A checkpoint makes the writes that it covers final, even those that a revocation should cut. See `Pruning`. */
  readonly pruning: {
    checkpoint(store: Store, name: Uint8Array | undefined): Checkpoint | undefined;
    /**
     * Takes a child back to before such a checkpoint, if its archives allow that. `store` is a new object if it has
     * gone back. `isSound` says that no checkpoint is in the way any more.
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
    const targets = this.#revocableTargets(root, given);
    // The time may move later, so that the cut keeps the writes with which a target has created the store.
    const request = { ...given, targets, sinceMs: spareFounding(root, targets, sinceMs) };
    if (sinceMs !== undefined && sinceMs > clock.now())
      throw new LatticeError("invalid-argument", "the time of a cut must be in the past");

    const outcome = this.#preview(root, request);
    if (request.isDryRun === true) return outcome;
    if (request.force !== true) assertNoEviction([outcome]);

    await this.#write(root, request);
    await this.#revokeRevealed(root, request);

    // A thief may have removed this node, so that peers refuse it. Only the recovery key can then act, and its
    // revocation of the thief has undone that removal. So the peers are dialled again.
    const isByRecoveryKey = !equalBytes(actor.key, root.author);
    if (isByRecoveryKey) connector.retryNow(root);
    return await this.#undoCheckpoints(root, outcome, request);
  }

  /**
   * Returns the targets to revoke, and throws if the actor does not outrank one of them.
   *
   * A target that the actor does not outrank is skipped if it has no role any more, as long as the revocation still
   * makes sense. In the removal of one device, that device (the first target) must remain. Otherwise any device must.
   */
  #revocableTargets(root: Store, request: Request): readonly PubKey[] {
    const { system, roster } = root;
    const actor = request.actor.key;
    const rest = request.targets.filter((key) => !system.isFormerMember(key) || roster.mayRevoke(actor, key));
    const isEnough =
      request.isOfDevice === true
        ? rest[0] === request.targets[0]
        : rest.some((key) => isDevice(system, key));

    // If too little is left, no target is skipped, so that the user gets the error about the rank.
    const targets = isEnough ? rest : request.targets;
    const hasGivenPhrase = request.phrase !== undefined;
    assertMayRevoke(root, { actor, targets, hasGivenPhrase }, this.#options);
    return targets;
  }

  #preview(root: Store, request: Request): Revoked {
    const plan = planOf(root, request);
    const stores = [root, ...this.#readyChildren(root, plan, request)];
    const cut = previewCut(stores, { ...request, plan }, this.#options);
    return {
      cut,
      evicted: evictedNames(root, { cut, plan }),
      warnings: this.#warnings(root, request, { plan, cut }),
    };
  }

  #warnings(
    root: Store,
    request: Request,
    { plan, cut }: { plan: RevocationPlan; cut: CutPreview },
  ): Reason[] {
    const ports = this.#options;
    const { system } = root;
    const { targets, role, sinceMs } = request;
    const isDryRun = request.isDryRun === true;
    // A caller that accepts evictions has shown the preview itself.
    const isConfirmed = request.evictsAdmitted === true;
    // A repeated removal loses nothing, because the first one has cut the same writes.
    const isSameRemoval = (earlier: Revocation): boolean =>
      earlier.role === Role.UNSPECIFIED &&
      earlier.untilMs === sinceMs &&
      includesBytes(targets, earlier.member);
    const isRepeated = revocationsIn(system).values().some(isSameRemoval);
    // The warning about the targets' cut writes names this key. Without one, that warning is left out.
    const member = isConfirmed || isRepeated ? undefined : targets[0];
    // `usedBy` is a key, which is empty until the invite is used up.
    const isUnused = (invite: PubKey): boolean => system.invite(keyInviteId(invite))?.usedBy.length === 0;

    const warnings: Reason[] = [];
    // Only a dry run predicts that an erasure is cut. A real run reports what `#undoCheckpoints` finds in each child.
    if (isDryRun) warnings.push(...cutErasures(root, plan, ports));
    if (request.keepsAdmitted !== true && !isConfirmed)
      warnings.push(...evictions(root, { cut, plan }, request));
    warnings.push(...cutWrites(root, { cut, member, isDryRun }, ports));
    // Only a cut at an earlier time can undo changes of the members that this node has seen.
    if (sinceMs !== undefined) warnings.push(...undoneChanges(root, plan));
    if (role === Role.UNSPECIFIED) {
      const present = keysInTeam(system);
      const keys = targets.filter((key) => includesBytes(present, key));
      warnings.push(...strandedCircles(root, { keys, isDryRun, receipts: ports.receipts }));
    } else if (targets[0] !== undefined) {
      warnings.push(...endingLinks(root, plan, { member: targets[0], isDryRun, nowMs: ports.clock.now() }));
    }
    // A target that stays an admin keeps its right to write, so its unseen writes are not at risk.
    if (!mayAdminister(role)) warnings.push(...unseenWrites(root, request, ports));
    if (!request.isSynced && plan.invitesToClose().some(isUnused)) warnings.push(unseenJoins(root));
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
    const { grants, revocations, closings, names } = plan.steps(random, (member) => {
      // A member must not choose its own cut, so this node lists none of its own writes.
      const seen = equalBytes(member, root.author) ? undefined : seenWrites(unready, { member, sinceMs });
      return { children: childrenOf(member).map(({ id }) => id), ...(seen && { seen }), ...time };
    });
    assert(names.length === targets.length, "a plan has one revocation for each target");
    const withdrawals = plan.withdrawals();

    // A withdrawal makes members refuse an invite that is closed later. This node signs those, whoever the actor is.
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
    // void, although it works. So a void one is no error if it applies to the target's last grant, and the target is
    // down to the new role.
    const revocationIds = ids.slice(grants.length, grants.length + revocations.length);
    for (const [at, id] of revocationIds.entries()) {
      const member = targets[at]!;
      const { revocations: ofLastGrant = [] } = system.standingOf(member)?.terms.at(-1) ?? {};
      const isDone =
        ofLastGrant.some((each) => equalBytes(each.id, id)) && system.roleNow(member) <= request.role;
      if (!isDone) assertEffect(root, { id });
    }
  }

  /**
   * Closes the invites and revokes the keys that show only after the first revocations, until none is left.
   *
   * A thief can backdate its own step down, so that a key or an invite that it has added has no effect, and does not
   * show. But a cut overrides a step down, so the removal of that thief brings them into effect.
   */
  async #revokeRevealed(root: Store, request: Request): Promise<void> {
    const { actor, findTargets = () => [] } = request;
    const isRemoval = request.role === Role.UNSPECIFIED;
    const revoked = [...request.targets];
    const isDue = (key: PubKey): boolean =>
      !includesBytes(revoked, key) && root.roster.mayRevoke(actor.key, key);

    for (;;) {
      const closings = planOf(root, { ...request, targets: revoked }).closings(this.#options.random);
      if (closings.length > 0) await actor.write(closings);

      // A *planted* key was added by a target before the store had people. It has no role, but a backdated raise of the
      // level would make it a device. A lower role leaves such keys alone.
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
    // A store without a window keeps its whole history, and has no checkpoints.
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
  return new RevocationPlan(root, { ...request, actor: request.actor.key });
}

/**
 * Whether this node writes cuts for a key in child stores. A member must not choose its own cut, and only devices write
 * to children. A thief's device can show as another kind of key, so this looks at all its grants. If none of them
 * counts, they show no kind, and the key is treated as a device.
 */
function getsChildCuts({ system, author }: Store, key: PubKey): boolean {
  const { terms = [] } = system.standingOf(key) ?? {};
  const mayBeDevice = terms.length === 0 || terms.some(isOfDevice);
  return mayBeDevice && !equalBytes(key, author);
}
