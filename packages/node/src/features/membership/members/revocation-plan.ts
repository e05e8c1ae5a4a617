/**
 * Works out what the revocation of some keys, the *targets*, does to all others, and makes the ops for it
 * (people.md §5). It only reads the root store. `Revoker` uses a plan for the preview, and writes its steps.
 *
 * Each target gets a *cut*: its last writes that still count. An op beyond that loses its effect, and so does a grant
 * of a role, which the system table calls a `Term`. So a plan has more than the revocations:
 *
 *   grants       admit again the keys that should stay, although the grant that gave them their role is cut
 *   closings     revoke the invites that the targets could use; an invite is a key too
 *   withdrawals  only make members refuse an invite, which is closed after the next sync
 */
import { cutTips, type Store } from "@lattice/kernel";
import { isWithinCut, revocationOp } from "@lattice/kernel/internal";
import {
  bytesKey,
  compareBytes,
  defined,
  equalBytes,
  type IntentionId,
  type PubKey,
  type Random,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import {
  keyInviteId,
  mayAdminister,
  NONCE_BYTES,
  revocationName,
  roleOfSystemOp,
  Role,
} from "@lattice/systemstore";
import { grantStep, isUnconfirmed, lastingKeys } from "../people/grants.ts";
import { systemStep, type Step } from "../people/key-chain.ts";
import { closingsOf, closingSteps, mayCloseLater, needsClosing, withdrawalOf } from "../people/closings.ts";
import { grantsAfterCut } from "./grants-after-cut.ts";
import { includesBytes, isDevice, isSamePerson } from "./key-checks.ts";
import { mergedDevices, type MergedDevice } from "./merged-devices.ts";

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
  readonly force?: boolean | undefined;
  /** Only the targets are removed, and the rest of their person stays. */
  readonly isOfDevice?: boolean;
  /** Devices that stay, although they may have joined with an invite of a target. */
  readonly spared?: readonly PubKey[];
}

/** A present key that has its role from one of the targets. */
interface Dependent {
  readonly key: PubKey;
  /** Whether it loses its role, unless it is admitted again. */
  readonly isCut: boolean;
  /** Whether the targets themselves have granted the role. Otherwise it comes from another dependent that is cut. */
  readonly isDirect: boolean;
}

/**
 * The ops that the actor writes, in this order. `revocations` and their `names` follow the order of the targets. Other
 * ops refer to a revocation by its name, which follows from its author and a nonce, because its id can change.
 */
interface PlanSteps {
  readonly grants: Step[];
  readonly revocations: Step[];
  readonly closings: Step[];
  readonly names: Uint8Array[];
}

export class RevocationPlan {
  readonly #root: Store;
  readonly #request: RevocationRequest;
  /** The cut of each target in the root, by its `bytesKey`. */
  readonly #tipsByTarget: ReadonlyMap<string, IntentionId[]>;
  /** Computed at the first call of `grantsLeft`. */
  #grantsLeft: ((key: PubKey) => weaver.Term[]) | undefined;

  constructor(root: Store, request: RevocationRequest) {
    this.#root = root;
    this.#request = request;
    const tipsOf = (key: PubKey): IntentionId[] =>
      cutTips(root, key, request.sinceMs).map(({ intention }) => intention.id);
    this.#tipsByTarget = new Map(request.targets.map((key) => [bytesKey(key), tipsOf(key)]));
  }

  /**
   * `childFieldsOf` returns what a target's revocation says about child stores: those in which the caller writes the
   * cut, the writes that it has seen in the others, and the time up to which its writes count if an admin adds a
   * missing cut later.
   */
  steps(
    random: Random,
    childFieldsOf: (target: PubKey) => Pick<weaver.Revoke, "children" | "seen" | "atMs">,
  ): PlanSteps {
    const root = this.#root;
    const { actor, targets, role, sinceMs, isOfDevice } = this.#request;
    const nonces = targets.map(() => random.bytes(NONCE_BYTES));
    const revocations = targets.map((member, at) => {
      const tips = defined(this.#tipsByTarget.get(bytesKey(member)), "a plan has a cut for each target");
      const revocation = { member, role, sinceMs, nonce: nonces[at]!, ...childFieldsOf(member) };
      // The op lists the tips, and the step cites them, because a cut counts only if they are parents of its intention.
      return systemStep(revocationOp(root, { ...revocation, ...(isOfDevice && { isOfDevice }) }, tips), tips);
    });
    // These grants are only for past writes. A write that is dated before its author's grant counts at most as that of
    // a writer, so a higher role would not help. By default, a grant *lifts* the key's earlier revocations, so that
    // they do not apply to it. With `liftsNothing`, they do.
    const keepWrites = ({ key, consent }: { key: PubKey; consent?: weaver.Consent }): Step =>
      grantStep(root.system, key, { role: Role.WRITER, liftsNothing: true, consent });
    const pastWriters = [...this.keptFormerDevices().map((key) => ({ key })), ...this.#keptMergedKeys()];
    return {
      grants: [...this.#grantsForKeptDependents(), ...pastWriters.map(keepWrites)],
      revocations,
      closings: this.closings(random),
      names: nonces.map((nonce) => revocationName(actor, nonce)),
    };
  }

  /**
   * Returns the keys that have their role from a target, and those that lose it because the loss spreads. Within each
   * person the oldest key comes first, so that new grants in this order keep the ranks.
   */
  dependents(): Dependent[] {
    const { system, roster } = this.#root;
    const oneKeyByPerson = new Map(system.allKeys().map((key) => [bytesKey(system.personOf(key)), key]));
    // `lastingKeys` are the keys of a person other than invites. A key depends on the targets only if all its `sources`
    // do. It has at least one, because it has a role.
    const present = [...oneKeyByPerson.values()]
      .flatMap((key) => lastingKeys(system, key))
      .filter((key) => roster.can(key, "read") && !this.#isTarget(key))
      .map((key) => ({ key, sources: this.#lastingGrants(key).map((term) => this.#sourceOf(key, term)) }));

    // A key whose admission is cut has admitted nobody, even if it is admitted again. So the loss spreads, until a pass
    // finds no further key.
    const lost = new Set<string>();
    const isLost = (term: weaver.Term): boolean => this.#isCut(term) || lost.has(bytesKey(term.by));
    let lostCount: number;
    do {
      lostCount = lost.size;
      for (const { key, sources } of present) if (sources.every(isLost)) lost.add(bytesKey(key));
    } while (lost.size > lostCount);

    return present.flatMap(({ key, sources }) => {
      const isDirect = sources.every(({ by }) => this.#isTarget(by));
      const isCut = lost.has(bytesKey(key));
      return isDirect || isCut ? { key, isCut, isDirect } : [];
    });
  }

  /**
   * The former devices of the people who are admitted again. Their admission is cut too, so they would lose their
   * writes. A new grant keeps those. Only an admin can grant a role to another person, so the actor must be one.
   */
  keptFormerDevices(): PubKey[] {
    const { system, roster } = this.#root;
    if (this.#request.keepsAdmitted !== true || !roster.can(this.#request.actor, "admin")) return [];

    // An *unconfirmed* device has joined with an invite, and no key of its person has vouched for it, so it may be a
    // stranger's. A device that could never write has no writes to keep.
    const isKeptDevice = (key: PubKey, firstKey: PubKey): boolean => {
      if (!isDevice(system, key) || isUnconfirmed(system, key) || this.#isTarget(key)) return false;
      const { terms } = system.standingOf(key)!;
      // The device must stay out, so its old removal must end the new grant too. Two kinds are sure to: the device's
      // own *step down*, and a removal by the first key, which is admitted again earlier and so outranks it.
      const isOwnRemoval = ({ by, role }: weaver.Revocation): boolean =>
        role === Role.UNSPECIFIED && includesBytes([firstKey, key], by);
      const couldWrite = terms.some(({ role }) => role >= Role.WRITER);
      return couldWrite && terms.every(({ revocations }) => revocations.some(isOwnRemoval));
    };
    // A person is named by its first key, which is usually its recovery key. A person who is admitted again only as a
    // reader keeps no writes, and neither do their former devices.
    return this.dependents()
      .filter(({ key, isCut }) => isCut && roster.can(key, "write") && equalBytes(system.personOf(key), key))
      .flatMap(({ key: firstKey }) => system.keysOf(firstKey).filter((key) => isKeptDevice(key, firstKey)));
  }

  /** The devices that lose their writes from before a merge of two persons, unless those admitted are kept. */
  cutMergedDevices(): MergedDevice[] {
    if (this.#request.sinceMs === undefined) return [];
    const isLost = ({ key, grantId }: MergedDevice): boolean =>
      !this.grantsLeft(key).some(({ id }) => equalBytes(id, grantId));
    return mergedDevices(this.#root.system).filter((each) => !this.#isTarget(each.key) && isLost(each));
  }

  /**
   * The keys that get their grant in a former person again. Its first key comes first, so that its revocation of each
   * device ends the new grant too. A first key that still has a role is among the dependents.
   */
  #keptMergedKeys(): { key: PubKey; consent?: weaver.Consent }[] {
    const { system, roster } = this.#root;
    if (this.#request.keepsAdmitted !== true || !roster.can(this.#request.actor, "admin")) return [];
    const devices = this.cutMergedDevices();
    const firstKeys = new Map(devices.map(({ formerPerson }) => [bytesKey(formerPerson), formerPerson]));
    const ended = [...firstKeys.values()].filter((key) => system.isFormerMember(key));
    return [...ended.map((key) => ({ key })), ...devices];
  }

  /**
   * Whether this op counts as that of an admin now, and no longer after the revocations. It does not help if the plan
   * admits its author again, because that grant is later than the op.
   */
  cutsAdminOp(op: { readonly id: IntentionId; readonly author: PubKey }): boolean {
    const root = this.#root;
    const standing = root.system.standingOf(op.author);
    // Targets that stay admins keep that right beyond the cut too.
    if (standing === undefined || mayAdminister(this.#request.role)) return false;

    const isWithin = (tips: readonly Uint8Array[]) => isWithinCut(root, op.id, tips as IntentionId[]);
    const countsUnder = (terms: weaver.Term[]): boolean =>
      mayAdminister(roleOfSystemOp({ ...standing, terms }, { id: op.id, isWithin }));
    if (!countsUnder(standing.terms)) return false;
    return this.#isCut({ id: op.id, by: op.author }) || !countsUnder(this.grantsLeft(op.author));
  }

  /** The grants that a key has left after the cuts, without the new ones of this plan. */
  grantsLeft(key: PubKey): weaver.Term[] {
    this.#grantsLeft ??= grantsAfterCut(this.#root.system, (op) => this.#isCut(op));
    return this.#grantsLeft(key);
  }

  closings(random: Random): Step[] {
    return this.invitesToClose().flatMap((key) =>
      closingSteps(this.#root, key, random, this.#request.spared),
    );
  }

  invitesToClose(): PubKey[] {
    return this.invitesToEnd().filter((key) => !this.#closesLater(key));
  }

  /**
   * These ops are not among the steps, because this node signs them even if the actor is another key. It is this node's
   * right to withdraw that `mayCloseLater` checks. `revoked` says that an invite is withdrawn already.
   */
  withdrawals(): weaver.SystemOp["op"][] {
    return this.invitesToEnd()
      .filter((key) => this.#closesLater(key) && !this.#root.system.invite(keyInviteId(key))!.revoked)
      .map(withdrawalOf);
  }

  /** The invites that a target could use, or whose closing is cut, if the actor can still close them. */
  invitesToEnd(): PubKey[] {
    const { system } = this.#root;
    const { actor, targets, role, isOfDevice } = this.#request;
    // The grants that count may not show the invite that a key has used: that use may be cut, and an admin may have
    // readmitted the key. So the author of its first admission is included too.
    const admittersOf = (key: PubKey): Uint8Array[] => {
      const first = system.admissionOf(key);
      const author = first && system.op(first)?.author;
      return [...(system.standingOf(key)?.terms.map(({ by }) => by) ?? []), ...(author ? [author] : [])];
    };
    // A target knows the secret of the invite that it has used. If its whole person is revoked, so are the invites that
    // belong to that person.
    const knownKeys = new Set(
      targets
        .flatMap((key) => [key, ...admittersOf(key), ...(isOfDevice === true ? [] : system.keysOf(key))])
        .map(bytesKey),
    );

    // An invite must also end if a target has made it, or if the revocation that has closed it is cut. `needsClosing`
    // then leaves out those that stay closed, or that the actor does not outrank.
    const isConcerned = (invite: PubKey): boolean =>
      // A removed member could return under new keys with any invite for a group.
      (role === Role.UNSPECIFIED && this.#isForGroup(invite)) ||
      knownKeys.has(bytesKey(invite)) ||
      admittersOf(invite).some((maker) => this.#isTarget(maker)) ||
      closingsOf(system, invite).some((closing) => this.#isCut(closing));
    return system
      .allKeys()
      .filter((key) => system.inviteTermOf(key) !== undefined && isConcerned(key))
      .filter((key) => needsClosing(system, { key, closer: actor }, (closing) => !this.#isCut(closing)));
  }

  /**
   * Whether an invite is only withdrawn for now. Without a sync, closing somebody else's invite for a group would evict
   * its newest users. After a theft, which a time or `force` suggests, that is the lesser harm.
   */
  #closesLater(invite: PubKey): boolean {
    const { system, author } = this.#root;
    const { isSynced, force, sinceMs } = this.#request;
    const isUrgent = force === true || sinceMs !== undefined;
    if (isSynced || isUrgent || !mayCloseLater(this.#root, invite)) return false;

    const { inviter } = system.invite(keyInviteId(invite))!;
    // A target knows the secret of its own invite, so that cannot wait. If this node is a target, it may be unable to
    // close the invite later.
    return this.#isForGroup(invite) && !this.#isTarget(inviter) && !this.#isTarget(author);
  }

  #isForGroup(invite: PubKey): boolean {
    return (this.#root.system.invite(keyInviteId(invite))?.uses ?? 1) > 1;
  }

  /**
   * Other people are admitted again only on request. A key that stays in the targets' own person needs no request if a
   * target has admitted it, and not another key that is cut.
   */
  #grantsForKeptDependents(): Step[] {
    const { system } = this.#root;
    const { actor, targets, keepsAdmitted } = this.#request;
    const isKept = ({ key, isDirect }: Dependent): boolean =>
      keepsAdmitted === true || (isDirect && targets.length > 0 && isSamePerson(system, key, targets[0]!));

    return this.dependents()
      .filter((each) => each.isCut && isKept(each))
      .flatMap(({ key }) => {
        // The actor can grant at most its own role. Only a grant that lifts no revocation lets the key's earlier writes
        // count. So if the cut grant was a readmission, a second grant lifts the revocations that `after` names.
        // Without `keepsAdmitted`, such a readmission stays undone.
        const grant = { role: Math.min(system.roleNow(key), system.roleNow(actor)), liftsNothing: true };
        const after = keepsAdmitted === true ? this.#revocationsToLift(key) : undefined;
        const grants = after ? [grant, { ...grant, after }] : [grant];
        // The new grant cites the one that it replaces. Otherwise it could seem to have missed an earlier removal of
        // the key's person, and nodes would revoke it as a blind grant.
        const cites = [system.standingOf(key)!.terms.at(-1)!.id as IntentionId];
        return grants.map((each) => ({ ...grantStep(system, key, each), cites }));
      });
  }

  /**
   * If the key's cut grant was a readmission, returns the names of the revocations that it has lifted, joined into one
   * array. A new grant must lift them too, unless all revocations of the key are cut.
   */
  #revocationsToLift(key: PubKey): Uint8Array | undefined {
    const { system } = this.#root;
    const { terms } = system.standingOf(key)!;
    if (terms.every(({ revocations }) => revocations.every((each) => this.#isCut(each)))) return undefined;

    // The caller passes only keys that lose all these grants, so no test for the cut is needed. The last is the newest,
    // and names the revocations that its author had seen.
    const grant = this.#lastingGrants(key).at(-1);
    const op = grant && system.op(grant.id as IntentionId)?.op?.op;
    return op?.oneofKind === "admit" ? op.admit.after : undefined;
  }

  /**
   * The grants that give a key its present role, or would once the revocations that are cut have no effect. This leaves
   * out the ended grants of a key that was readmitted.
   */
  #lastingGrants(key: PubKey): weaver.Term[] {
    const { roster } = this.#root;
    const leavesRole = (each: weaver.Revocation): boolean =>
      each.role >= roster.roleOf(key) || this.#isCut(each);
    return roster.grantsOf(key).filter(({ revocations }) => revocations.every(leavesRole));
  }

  /**
   * Follows a grant up through invites and the keys of its own person, to the grant that a target or another person has
   * made. Ids sort by time, and each step goes to an earlier grant, so this ends.
   */
  #sourceOf(key: PubKey, term: weaver.Term): weaver.Term {
    const { system } = this.#root;
    const by = term.by as PubKey;
    const isPassedOn = !equalBytes(by, key) && (system.isTicket(by) || isSamePerson(system, by, key));
    const above = isPassedOn && !this.#isTarget(by) ? this.#entryBefore(by, term) : undefined;
    return above === undefined || compareBytes(above.id, term.id) >= 0 ? term : this.#sourceOf(by, above);
  }

  /**
   * The grant that had brought a key in when it wrote `op`: its oldest one that had not ended by then. That is a
   * readmission if the key was out before, but never a promotion.
   */
  #entryBefore(key: PubKey, op: weaver.Term): weaver.Term | undefined {
    const { terms = [] } = this.#root.system.standingOf(key) ?? {};
    const isEarlierEnd = (each: weaver.Revocation): boolean =>
      each.role === Role.UNSPECIFIED && compareBytes(each.id, op.id) < 0 && !this.#isCut(each);
    return terms.find(({ revocations }) => !revocations.some(isEarlierEnd)) ?? terms[0];
  }

  #isTarget(key: Uint8Array): boolean {
    return this.#tipsByTarget.has(bytesKey(key));
  }

  /** Whether a target has written this op beyond its cut. */
  #isCut({ id, by }: { readonly id: Uint8Array; readonly by: Uint8Array }): boolean {
    const tips = this.#tipsByTarget.get(bytesKey(by));
    return tips !== undefined && !isWithinCut(this.#root, id as IntentionId, tips);
  }
}
