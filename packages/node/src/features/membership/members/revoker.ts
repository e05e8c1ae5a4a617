/**
 * Takes roles away from other keys (weaver.md §7). Service.
 *
 * A member may still write while it has not heard of its revocation. So a revocation names a cut, the member's last writes that
 * count with the old role, in the root and in each child store.
 */
import { assertEffect, assertOutranks, writeCut, type Store } from "@lattice/kernel";
import type { Checkpoint } from "@lattice/kernel/internal/pruning";
import { cutTipIds } from "@lattice/kernel/internal";
import {
  advice,
  assert,
  coded,
  compareBytes,
  equalBytes,
  LatticeError,
  reason,
  type PubKey,
  type Random,
  type Reason,
} from "@lattice/model";
import {
  isOfDevice,
  keyInviteId,
  KeyKind,
  LEVEL_BASE,
  mayAdminister,
  PEOPLE_LEVEL,
  Role,
  verifyConsent,
} from "@lattice/systemstore";
import type { Reach } from "../../../reach/reach.ts";
import type { Connector } from "../../../sessions/connector.ts";
import type { Actor } from "../people/actor.ts";
import { spareFounding } from "../people/spare-founding.ts";
import type { MemberReadiness, Upgrades } from "../../health/upgrade/upgrade.ts";
import type { ChildCuts } from "./child-cuts.ts";
import {
  assertNoEviction,
  cutErasures,
  cutWrites,
  evictions,
  unseenJoins,
  unseenWarnings,
} from "./preview/cut-warnings.ts";
import { afterUndo, previewCut, type CutPreview, type PreviewPorts } from "./preview/preview-cut.ts";
import { RevocationPlan, type RevocationRequest } from "./revocation-plan.ts";
import { revocationsIn, timeOf } from "./revocations.ts";
import { seenWrites } from "./seen-writes.ts";
import { undoneChanges } from "./preview/undone-changes.ts";

export interface RevokerOptions extends PreviewPorts {
  readonly random: Random;
  readonly connector: Connector;
  readonly reach: Reach;
  readonly upgrades: Upgrades;
  readonly childCuts: ChildCuts;
  /** See `Pruning`, whose checkpoints can make final what a revocation should cut. */
  readonly pruning: {
    checkpoint(store: Store, name: Uint8Array | undefined): Checkpoint | undefined;
    undo(store: Store, signal?: AbortSignal): Promise<{ store: Store; isSound: boolean; lines: Reason[] }>;
  };
  readonly account: { lostPhrases(root: Store): readonly PubKey[] };
}

export interface Revoked {
  readonly cut: CutPreview;
  /** Whether the level of the store rises, which cannot be undone. */
  readonly raisesFence: boolean;
  /** Members that the fence pauses, or may pause. They keep serving a removed member until they are updated. */
  readonly outdated: readonly MemberReadiness[];
  readonly warnings: readonly Reason[];
}

type Request = Omit<RevocationRequest, "actor"> & {
  readonly actor: Actor;
  readonly evictsAdmitted?: boolean | undefined;
  readonly isDryRun?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Finds the targets again, after the revocations are written. */
  readonly findTargets?: () => readonly PubKey[];
};

export class Revoker {
  readonly #options: RevokerOptions;

  constructor(options: RevokerOptions) {
    this.#options = options;
  }

  /** Resolves when the revocations are on disk. */
  async revoke(root: Store, given: Request): Promise<Revoked> {
    const { clock, connector } = this.#options;
    const { actor, sinceMs } = given;
    const targets = this.#reachable(root, given);
    const request = { ...given, targets, sinceMs: spareFounding(root, targets, sinceMs) };
    if (sinceMs !== undefined && sinceMs > clock.now())
      throw new LatticeError("invalid-argument", "the time of a cut must be in the past");
    const outcome = this.#preview(root, request);
    if (request.isDryRun === true) return outcome;
    if (request.force !== true) assertNoEviction(outcome.warnings);
    await this.#raiseFence(root);
    await this.#write(root, new RevocationPlan(root, { ...request, actor: actor.key }), request);
    await this.#revokeRevived(root, request);
    // If a revoked member wrote the fence, the cut may have cancelled it, so it is raised again.
    await this.#raiseFence(root);
    // A thief may have removed this node, which has just undone that.
    if (!equalBytes(actor.key, root.author)) connector.retryNow(root);
    return await this.#undoCheckpoints(root, outcome, request);
  }

  /** Throws if the actor cannot revoke a target. It leaves out those that are out already, as long as others remain. */
  #reachable(root: Store, request: Request): readonly PubKey[] {
    const { system, roster } = root;
    const rest = request.targets.filter(
      (key) => !system.isFormerMember(key) || roster.mayRevoke(request.actor.key, key),
    );
    const isDevice = (key: PubKey): boolean => system.kindOf(key) === KeyKind.UNSPECIFIED;
    const isEnough = request.isOfDevice === true ? rest[0] === request.targets[0] : rest.some(isDevice);
    const targets = isEnough ? rest : request.targets;
    for (const target of targets) this.#assertMayRevoke(root, { ...request, target });
    return targets;
  }

  /** Takes the children back to before the checkpoints that have made final what the revocations should cut. */
  async #undoCheckpoints(root: Store, outcome: Revoked, request: Request): Promise<Revoked> {
    const { catalog, pruning, childCuts } = this.#options;
    let { cut } = outcome;
    const warnings = [...outcome.warnings];
    for (const child of catalog.below(root).filter(({ history }) => history.windowMs !== undefined)) {
      const path = catalog.pathOf(catalog.entryOf(child)!);
      const { store, isSound, lines } = await pruning.undo(child, request.signal);
      warnings.push(...lines.map((line) => reason`"${path}": ${line}`));
      if (isSound && store.isOpen && !childCuts.lacksCut(store))
        cut = afterUndo(cut, { ...request, store, hasGoneBack: store !== child }, this.#options);
    }
    return { ...outcome, cut, warnings };
  }

  /**
   * A cut overrides a step down. So a thief could hide a key or an invite behind a back-dated step down, and its own removal would
   * bring that back.
   */
  async #revokeRevived(root: Store, request: Request): Promise<void> {
    const { actor, findTargets = () => [] } = request;
    const planOf = (targets: readonly PubKey[]) =>
      new RevocationPlan(root, { ...request, targets, actor: actor.key });
    const done = [...request.targets];
    const isDue = (key: PubKey): boolean =>
      !done.some((each) => equalBytes(each, key)) && root.roster.mayRevoke(actor.key, key);
    for (;;) {
      const closings = planOf(done).closings(this.#options.random);
      if (closings.length > 0) await actor.write(closings);
      const planted = request.role === Role.UNSPECIFIED ? plantedKeys(root, done) : [];
      const revived = findTargets().filter(isDue);
      const targets = revived.length > 0 ? revived : planted.filter(isDue);
      if (targets.length === 0) return;
      await this.#write(root, planOf(targets), { ...request, targets });
      done.push(...targets);
    }
  }

  #preview(root: Store, request: Request): Revoked {
    const { upgrades } = this.#options;
    const { actor, targets, role } = request;
    const plan = new RevocationPlan(root, { ...request, actor: actor.key });
    const dependents = plan.dependents();
    const fence = upgrades.fenceOf(root);
    const stays = (peer: PubKey): boolean =>
      role !== Role.UNSPECIFIED || !targets.some((key) => equalBytes(key, peer));
    const whole = previewCut(
      [root, ...this.#readyChildren(root, plan, request)],
      { ...request, dependents },
      this.#options,
    );
    const kept = plan.formerDevices();
    const cut = {
      ...whole,
      departed: whole.departed.filter((key) => !kept.some((each) => equalBytes(each, key))),
    };
    // Such a caller shows the preview itself.
    const isConfirmed = request.evictsAdmitted === true;
    const isRepeated = revocationsIn(root.system)
      .values()
      .some(
        ({ member, untilMs, role: left }) =>
          left === Role.UNSPECIFIED &&
          untilMs === request.sinceMs &&
          targets.some((key) => equalBytes(key, member)),
      );
    const isOpen = (key: PubKey): boolean => root.system.invite(keyInviteId(key))?.usedBy.length === 0;
    return {
      cut,
      raisesFence: root.system.levelNow() < fence,
      outdated: upgrades
        .plan(root)
        .members.map(({ peer }) => ({ peer, readiness: upgrades.levelOf(peer, fence) }))
        // Older software cannot join a store that has tickets.
        .filter(({ readiness }) => readiness !== "unknown" || !root.system.hasTickets())
        .filter(({ peer, readiness }) => readiness !== "ready" && stays(peer)),
      warnings: [
        ...(request.isDryRun === true ? cutErasures(root, plan, this.#options) : []),
        ...(request.keepsAdmitted === true || isConfirmed ? [] : evictions(root, cut, request)),
        ...cutWrites(
          root,
          {
            cut,
            member: isConfirmed || isRepeated ? undefined : targets[0],
            isDryRun: request.isDryRun === true,
          },
          this.#options,
        ),
        ...(request.sinceMs === undefined ? [] : undoneChanges(root, plan)),
        ...(mayAdminister(role) ? [] : unseenWarnings(root, request, this.#options)),
        ...(!request.isSynced && plan.invitesToClose().some(isOpen) ? [unseenJoins(root)] : []),
      ],
    };
  }

  /** All are written in one turn, so that no later write of a target gets into a cut. */
  async #write(root: Store, plan: RevocationPlan, request: Request): Promise<void> {
    const { actor, targets, sinceMs } = request;
    const ready = this.#readyChildren(root, plan, request);
    // A member must not choose its own cut, and only devices write to children. A thief's device can show as another kind.
    const childrenOf = (key: PubKey): Store[] => {
      const { terms = [] } = root.system.standingOf(key) ?? {};
      return equalBytes(key, root.author) || (terms.length > 0 && !terms.some(isOfDevice)) ? [] : ready;
    };
    const others = this.#options.catalog.below(root).filter((child) => !ready.includes(child));
    const time = sinceMs === undefined && { atMs: BigInt(this.#timeAfter(root, targets)) };
    const steps = plan.steps(this.#options.random, (member) => {
      const seen = equalBytes(member, root.author) ? undefined : seenWrites(others, { member, sinceMs });
      return { children: childrenOf(member).map(({ id }) => id), ...(seen && { seen }), ...time };
    });
    const { confirmations, revocations, closings, names } = steps;
    assert(names.length === targets.length, "a plan has one revocation for each target");
    const withdrawals = plan.withdrawals();
    const [ids] = await Promise.all([
      actor.write([...confirmations, ...revocations, ...closings]),
      ...withdrawals.map(async (op) => await root.submitSystem(op)),
      ...targets.flatMap((member, at) =>
        // An error must reject and not throw, or nothing would wait for the writes before it.
        childrenOf(member).map(async (child) =>
          writeCut(child, { revocation: names[at]!, member, tips: cutTipIds(child, member, sinceMs) }),
        ),
      ),
    ]);
    for (const [at, id] of ids.slice(confirmations.length).slice(0, revocations.length).entries()) {
      // A revocation that cannot reach the grants from before a readmission shows as void, although it ends the present one.
      const { revocations: ending = [] } = root.system.standingOf(targets[at]!)?.terms.at(-1) ?? {};
      const isDone =
        ending.some((each) => equalBytes(each.id, id)) && root.system.roleNow(targets[at]!) <= request.role;
      if (!isDone) assertEffect(root, { id });
    }
  }

  /** A member that is not an admin removes only its own devices, in a store that has its fence. */
  async #raiseFence(root: Store): Promise<void> {
    if (root.roster.can(root.author, "admin")) await this.#options.upgrades.raiseFence(root);
  }

  /** The children in which this node can write the cuts now. */
  #readyChildren(root: Store, plan: RevocationPlan, { targets, sinceMs }: Request): Store[] {
    const { catalog, childCuts, pruning } = this.#options;
    const untilMs = sinceMs ?? this.#timeAfter(root, targets);
    const isReady = (child: Store): boolean => {
      const checkpoint = pruning.checkpoint(child, child.history.snapshot?.ref.name);
      if (checkpoint !== undefined && plan.cutsAdminOp(checkpoint)) return false;
      return targets.every(
        (member) =>
          root.system.kindOf(member) !== KeyKind.UNSPECIFIED || childCuts.mayCut(child, { member, untilMs }),
      );
    };
    return root.roster.can(root.author, "admin") ? catalog.below(root).filter(isReady) : [];
  }

  /** Now, or later if a write of the targets is dated ahead. */
  #timeAfter(root: Store, targets: readonly PubKey[]): number {
    const { catalog, clock } = this.#options;
    return [root, ...catalog.below(root)]
      .flatMap(({ history }) => targets.flatMap((key) => history.local.tips(key)))
      .reduce((latest, { id }) => Math.max(latest, timeOf(id) + 1), Math.ceil(clock.now()));
  }

  #assertMayRevoke(root: Store, { actor, target }: Request & { target: PubKey }): void {
    const { system, roster, author } = root;
    if (roster.mayRevoke(actor.key, target)) return;
    const name = this.#options.membership.labelOf(root, target);
    const all = system.recoveryKeysOf(author);
    const lost = this.#options.account.lostPhrases(root);
    const phrases = all.filter((key) => !lost.some((each) => equalBytes(each, key)));
    const refuse = (why: Reason): LatticeError => new LatticeError("permission-denied", why);
    if (!equalBytes(actor.key, author))
      throw refuse(
        coded(
          "outranked",
          { member: name },
          `the recovery phrase does not outrank ${name}: ask an owner that does`,
        ),
      );
    if (phrases.some((key) => equalBytes(key, target)))
      throw refuse(
        coded(
          "phrase-needed",
          {},
          reason`this also changes the role of your recovery key: ${advice("give-phrase", "give the phrase")}`,
        ),
      );
    if (phrases.some((key) => roster.mayRevoke(key, target)))
      throw refuse(
        coded(
          "phrase-needed",
          {},
          reason`this node does not outrank ${name}, but its recovery phrase does: ${advice("give-phrase", "give the phrase")}`,
        ),
      );
    const remedy = equalBytes(target, root.history.genesis.intention.author)
      ? reason`it has created the store, so nobody outranks it; use that device, or ${advice("copy-store", "copy the store")} if it is stolen`
      : lost.length > 0
        ? reason`that takes an older device, your older phrase or an admin that outranks it; if there is none, and it is stolen, ${advice("copy-store", "copy the store")}`
        : "use an older device, or ask an admin that outranks it";
    if (!equalBytes(target, author) && equalBytes(system.personOf(target), system.personOf(author)))
      throw refuse(coded("outranked", { member: name }, reason`${name} is older than this node: ${remedy}`));
    assertOutranks(root, target);
  }
}

/**
 * Finds the keys that a member has added to itself before the store had people (people.md §5). They have no role. But
 * anybody who was ever an admin can date a raise back, and they would then become devices.
 */
function plantedKeys({ system, genesisHash }: Store, authors: readonly PubKey[]): PubKey[] {
  const raise = system.raises().find(({ schema }) => schema >= LEVEL_BASE + PEOPLE_LEVEL);
  const planted: PubKey[] = [];
  for (const { id, author, op } of system.ops()) {
    if (raise !== undefined && compareBytes(id, raise.id) > 0) break;
    if (op.op.oneofKind !== "admit" || !authors.some((each) => equalBytes(each, author))) continue;
    const { consent } = op.op.admit;
    const member = op.op.admit.member.slice() as PubKey;
    const isIdle =
      system.roleNow(member) === Role.UNSPECIFIED && !planted.some((each) => equalBytes(each, member));
    if (consent !== undefined && isIdle && verifyConsent(member, genesisHash, consent)) planted.push(member);
  }
  return planted;
}
