/**
 * The calls with which a user changes who may do what in a root store and its children (weaver.md §7, people.md §5).
 * Service.
 *
 * A *person* is a group of keys: devices, recovery keys and invites. Each key has its own role, so one change takes
 * several ops. `Role.UNSPECIFIED` is no role at all. The *actor* signs the ops: this node, or the recovery key that a
 * phrase opens.
 *
 *   a higher role                       a grant for each key
 *   a lower role for another key        a revocation, which `Revoker` writes
 *   a lower role for the actor itself   a step down
 *
 * A revocation *cuts* the writes of its target that this node has not seen, so a sync comes first.
 */
import {
  advice,
  coded,
  equalBytes,
  LatticeError,
  reason,
  reasonOf,
  withOutcome,
  type Hash,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { assertEffect, writeStepDown, type Store } from "@lattice/kernel";
import { assertAdmin } from "@lattice/kernel/internal";
import { shortForm } from "@lattice/model/internal/short-form";
import { describeVoid, NONCE_BYTES, Role, VoidReason } from "@lattice/systemstore";
import type { Features } from "../../../feature.ts";
import { Rescue, type Rescued, type RescueOptions } from "../../copies/custody/rescue.ts";
import { risksText } from "../../copies/custody/risk.ts";
import { actorOf, ownActor, type Actor } from "../people/actor.ts";
import { isUnconfirmed, presentKeys } from "../people/grants.ts";
import { mayCloseLater, needsClosing, withdrawInvite } from "../people/closings.ts";
import { assertNoEviction, unseenJoins } from "./preview/cut-warnings.ts";
import { keysToReadmit } from "../people/has-gone-alone.ts";
import { notAMember } from "./departures.ts";
import { handOver } from "./hand-over.ts";
import { keepWrites, type KeepRequest, type Kept } from "./keep-writes.ts";
import { includesBytes } from "./key-checks.ts";
import { assertNotLastOwner } from "./last-owner.ts";
import { assertKeepsNewerPhrase, takesNewerPhrase } from "./newer-phrase.ts";
import { readmit } from "./readmit.ts";
import { deviceAndOffspring, keysAbove, keysToRemove } from "./revocation-targets.ts";
import { Revoker, type RevokerOptions } from "./revoker.ts";
import {
  devicesAmong,
  grantRole,
  isOwnPerson,
  NO_REVOCATION,
  roleOfPerson,
  stepDownAs,
  type Acting,
  type RoleOutcome,
  type RoleRequest,
} from "./role-steps.ts";
import { syncBeforeCut } from "./sync-before-cut.ts";

export type RoleChangesOptions = RevokerOptions &
  RescueOptions & {
    readonly features: Features;
    readonly departures: { isOutside(root: Store): boolean };
    readonly account: {
      /**
       * After a move to a new account, the new phrase also opens the old one, which may rank higher. This returns the
       * one of them with the highest rank in a root.
       */
      seniorPhrase(root: Store, phrase: string): string;
      /** The recovery keys that other devices have added to this node's person, and that its account does not know. */
      newerPhrases(root: Store): readonly PubKey[];
    };
  };

const SYNC_FIRST = "sync with another member first";
const SYNC_OR_FORCE = reason`${SYNC_FIRST}, or ${advice("force", "force it")}`;

export class RoleChanges {
  readonly #options: RoleChangesOptions;
  readonly #revoker: Revoker;
  readonly #rescue: Rescue;

  constructor(options: RoleChangesOptions) {
    this.#options = options;
    this.#revoker = new Revoker(options);
    this.#rescue = new Rescue(options);
  }

  /** Changes the role in the root of `store`. Resolves when that is on disk. */
  async change(store: Store, request: RoleRequest): Promise<RoleOutcome> {
    const root = this.#options.catalog.openRootOf(store);
    const actor = this.#actorOf(root, request.phrase);
    const { member, role, sinceMs } = request;
    // A removal cuts writes even if the person has no role left. `Role.READER` is the minimum, so that such a removal
    // gets a sync too.
    const takesRole = role < Math.max(Role.READER, roleOfPerson(root, member)) || sinceMs !== undefined;
    // If this node is its person's only key, it just steps down, which cuts nothing.
    const mayCut = takesRole && root.system.keysOf(member).some((key) => !equalBytes(key, root.author));
    const isSynced = !mayCut || (await this.#sync(root, request));
    const cutsBlindly = mayCut && !isSynced && request.force !== true && request.isDryRun !== true;
    if (cutsBlindly && this.#isRestored(root, [])) throw restoredCopy(SYNC_FIRST);
    return await this.#change(root, { ...request, actor, isSynced });
  }

  /**
   * Removes a person or a device. A removed device gets no more sessions, so this first fetches the child stores and
   * files that only it holds, and throws if it cannot. `force` skips that.
   */
  async remove(
    store: Store,
    {
      force,
      signal,
      ...rest
    }: Omit<RoleRequest, "role" | "signal"> & { readonly force: boolean; readonly signal: AbortSignal },
  ): Promise<RoleOutcome> {
    const { catalog, features, account } = this.#options;
    const root = catalog.openRootOf(store);
    const actor = this.#actorOf(root, rest.phrase);
    const isSynced = await this.#sync(root, { ...rest, force, signal });
    const request = { ...rest, signal, role: Role.UNSPECIFIED, actor, force, isSynced };
    // An encrypted store uses the phrase to open locked writes, which the removal would otherwise cut.
    if (rest.phrase !== undefined)
      await features.emit("onPhraseUsed", root, account.seniorPhrase(root, rest.phrase));

    // A dry run refuses an impossible removal before anything is fetched, and names the devices that go.
    let outcome = await this.#change(root, { ...request, isDryRun: true });
    const members = outcome.devices;
    if (request.isDryRun === true) {
      const atRisk = members.length > 0 ? await this.#rescue.plan(root, { members, signal }) : [];
      return { ...outcome, atRisk };
    }
    assertKeepsNewerPhrase(outcome.warnings ?? []);
    // Only devices hold data, so there is nothing to fetch if none goes.
    if (force || members.length === 0) return await this.#change(root, request);

    if (this.#isRestored(root, members)) throw restoredCopy(SYNC_OR_FORCE);

    // The rescue calls back only if nothing is left at risk.
    const rescued = await this.#rescue.run(root, { members, signal }, async () => {
      outcome = await this.#change(root, request);
    });
    assertNoRisk(rescued, this.#namesOf(root, members));
    return { ...outcome, atRisk: rescued.fetched };
  }

  /**
   * Closes an invite that is a key at once, as if this node had just synced, so only the uses that it has seen count.
   * Only tests call this; users get `uninvite`, which syncs first.
   */
  withdrawInvite(root: Store, key: PubKey): Promise<void> {
    return withdrawInvite(root, key, { random: this.#options.random, isSynced: true });
  }

  /**
   * Ends any invite that the root lists, and resolves with warnings.
   *
   * In a store with people, an invite is a key. Ending it is a revocation, its *closing*, which cuts the uses that this
   * node has not seen. So a sync comes first, unless `isUnshared` says that nobody has got the invite's secret.
   */
  async uninvite(
    root: Store,
    secretHash: Hash,
    {
      isDryRun = false,
      isUnshared = false,
      signal,
    }: Pick<RoleRequest, "isDryRun" | "signal"> & { isUnshared?: boolean } = {},
  ): Promise<Reason[]> {
    const key = root.system.invite(secretHash)!.key as PubKey | undefined;
    const isSynced =
      key === undefined || isUnshared || (await syncBeforeCut(root, { signal }, this.#options));

    // The invite is read again, because the sync may have brought a use. `usedBy` is empty until it is used up. A used
    // invite that is a key can still be closed while it has a role. One that is not a key cannot be ended any more. A
    // real run learns that from the void op below, so only a dry run must throw here.
    const { inviter, usedBy } = root.system.invite(secretHash)!;
    if (usedBy.length > 0 && (key === undefined ? isDryRun : !root.roster.can(key, "read")))
      throw new LatticeError("failed-precondition", describeVoid(VoidReason.uninviteUsed));

    if (key !== undefined) {
      // After a failed sync, an invite is only withdrawn if it can be closed later. Any other is closed now. This is
      // computed first, because the closing changes the answer.
      const mayCutUnseenUses =
        !isSynced && needsClosing(root.system, { key, closer: root.author }) && !mayCloseLater(root, key);
      await withdrawInvite(root, key, { random: this.#options.random, isSynced, isDryRun });
      return mayCutUnseenUses ? [unseenJoins(root)] : [];
    }

    if (!equalBytes(inviter, root.author)) assertAdmin(root, "withdraw the invite of another member");
    if (!isDryRun) {
      const written = await root.submitSystem({ oneofKind: "uninvite", uninvite: { secretHash } });
      assertEffect(root, written);
    }
    return [];
  }

  /** Lets writes count again that a revocation has cut only because the revoker had not seen them. */
  keep(store: Store, request: KeepRequest): Promise<Kept> {
    return keepWrites(this.#options.catalog.openRootOf(store), request, this.#options);
  }

  /** Gives a former member a role again, by default its last one. */
  async readmit(store: Store, member: PubKey, role: Role | undefined): Promise<RoleOutcome> {
    return await readmit(this.#options.catalog.openRootOf(store), member, { ...this.#options, role });
  }

  /** Makes another person the only owner. */
  async handOver(
    store: Store,
    request: Pick<RoleRequest, "member" | "phrase" | "isDryRun" | "signal">,
  ): Promise<RoleOutcome> {
    const root = this.#options.catalog.openRootOf(store);
    const isSynced = await this.#sync(root, request);
    const actor = this.#actorOf(root, request.phrase);
    const cutsBlindly = !isSynced && request.isDryRun !== true;
    if (cutsBlindly && this.#isRestored(root, [])) throw restoredCopy(SYNC_FIRST);
    return await handOver(
      root,
      { ...request, isSynced, actor },
      { ...this.#options, revoker: this.#revoker },
    );
  }

  /**
   * Takes the first step when a whole person leaves: it removes all its keys except this node, which then leaves like
   * any device. With `isPartial`, the keys that the actor does not outrank stay, and are not an error. A dry run
   * still fetches what only those devices hold. Resolves with whether there are keys to remove.
   */
  async removeOwnKeys(
    store: Store,
    request: Pick<RoleRequest, "phrase" | "isDryRun"> & {
      force: boolean;
      signal: AbortSignal;
      isPartial?: boolean;
    },
  ): Promise<boolean> {
    const root = this.#options.catalog.openRootOf(store);
    const { system, roster, author } = root;
    if (presentKeys(system, author).every((key) => equalBytes(key, author))) return false;

    const actor = this.#actorOf(root, request.phrase);
    const isSynced = await this.#sync(root, { ...request, member: author });
    // The sync may have shown that this node is out. Its ops would then count only in its own copy.
    if (this.#options.departures.isOutside(root)) throw notAMember();
    assertNotLastOwner(root, { isPerson: true });

    // This node leaves afterwards, and a recovery key that acts steps down below.
    const isSkipped = (key: PubKey): boolean =>
      includesBytes([author, actor.key], key) ||
      (request.isPartial === true && !roster.mayRevoke(actor.key, key));
    const targets = presentKeys(system, author).filter((key) => !isSkipped(key));
    const isByRecoveryKey = !equalBytes(actor.key, author);
    if (targets.length === 0 && !isByRecoveryKey) return false;

    const revocation = { ...request, actor, targets, role: Role.UNSPECIFIED, isSynced };
    const remove = async (): Promise<void> => {
      if (request.isDryRun === true) return;
      if (targets.length > 0) await this.#revoker.revoke(root, revocation);
      // A recovery key cannot revoke itself, so it steps down, once it no longer needs its rank.
      if (isByRecoveryKey)
        await stepDownAs(root, actor, { role: Role.UNSPECIFIED, random: this.#options.random });
    };

    // A dry run refuses an impossible removal before anything is fetched.
    if (targets.length > 0) {
      const preview = await this.#revoker.revoke(root, { ...revocation, isDryRun: true });
      if (!request.force) assertNoEviction([preview]);
    }
    const members = devicesAmong(root, targets);
    if (request.force || members.length === 0) {
      await remove();
      return true;
    }
    if (this.#isRestored(root, members)) throw restoredCopy(SYNC_OR_FORCE);
    const rescued = await this.#rescue.run(root, { ...request, members }, remove);
    assertNoRisk(rescued, this.#namesOf(root, members));
    return true;
  }

  /**
   * Whether this copy comes from a backup and lacks later writes, which a cut would take. A sync is the remedy, so this
   * is false if the store has no other peers than the `leaving` ones. A store without people runs the same risk, but is
   * not checked.
   */
  #isRestored(root: Store, leaving: readonly PubKey[]): boolean {
    const mayBeOutdated = root.system.hasPeople() && root.gate.find("restored") !== undefined;
    return mayBeOutdated && this.#options.membership.peersOf(root).length > leaving.length;
  }

  /** A phrase that came after this device ranks below it. The device then signs, because it can do more. */
  #actorOf(root: Store, phrase: string | undefined): Actor {
    const given = this.#givenActor(root, phrase);
    return root.roster.mayRevoke(root.author, given.key) ? ownActor(root) : given;
  }

  #givenActor(root: Store, phrase: string | undefined): Actor {
    const { account, clock } = this.#options;
    return actorOf(root, phrase && account.seniorPhrase(root, phrase), clock);
  }

  /** Resolves with whether the sync has succeeded. With `force`, the targets may be stolen, so they are not asked. */
  #sync(root: Store, { member, device, force, signal }: Omit<RoleRequest, "role">): Promise<boolean> {
    const targets = device
      ? deviceAndOffspring(root.system, member, [root.author, ...device.keep])
      : presentKeys(root.system, member);
    return syncBeforeCut(root, { distrusted: force === true ? targets : undefined, signal }, this.#options);
  }

  #namesOf(root: Store, members: readonly PubKey[]): string {
    return members.map((member) => this.#options.membership.labelOf(root, member)).join(" and ");
  }

  /** Chooses the kind of change. The caller has synced, if the change needs that. */
  async #change(root: Store, request: Acting): Promise<RoleOutcome> {
    const { member, role, sinceMs, device } = request;
    if (device !== undefined) return await this.#removeDevice(root, request, device.keep);

    // A step down has no cut, so a member that has left or stepped down can still backdate writes. Therefore a
    // revocation also makes sense for the role that the member has already: as a removal, or with a time.
    const from = roleOfPerson(root, member);
    const takesRole = role < from || role === Role.UNSPECIFIED || (role === from && sinceMs !== undefined);
    if (takesRole && !isOwnPerson(root, member)) return await this.#revokePerson(root, request, from);

    if (sinceMs !== undefined)
      throw new LatticeError("invalid-argument", "a time is possible only if an admin takes a role away");
    if (role < from) return { from, to: role, ...(await this.#stepDown(root, request)) };

    const { devices, warnings } = await raise(root, keysToRaise(root, request, from), request);
    return { from, to: role, devices, ...NO_REVOCATION, ...(warnings.length > 0 && { warnings }) };
  }

  /** Removes another person, or lowers its role. */
  async #revokePerson(root: Store, request: Acting, from: Role): Promise<RoleOutcome> {
    const { member, role } = request;
    const { system, roster } = root;
    const keys = presentKeys(system, member);
    // A removal also revokes the person's former keys, because one that has only stepped down can still backdate
    // writes.
    const targets = role === Role.UNSPECIFIED ? keysToRemove(system, member) : keys;
    const devices = devicesAmong(root, keys);
    // The person is read now, because the member may show in another one after its revocation.
    const person = system.personOf(member);
    const findTargets = () => keysAbove(system, person, role);
    // After a crash or concurrent changes, some keys of the person can be below the new role. They are raised to it.
    const below = keys.filter((key) => !roster.hasRole(key, role));

    const revoked = await this.#revoker.revoke(root, { ...request, targets, findTargets });
    // A key that has lost its whole role by the cut must not come back through a grant.
    const staying = below.filter((key) => roster.can(key, "read"));
    const { warnings } = await raise(root, staying, request);
    return { from, to: role, devices, ...revoked, warnings: [...revoked.warnings, ...warnings] };
  }

  /** Removes one device or recovery key, and the keys that it has added, except those in `keep`. */
  async #removeDevice(root: Store, request: Acting, keep: readonly PubKey[]): Promise<RoleOutcome> {
    const { system, roster, author } = root;
    const { member } = request;
    if (equalBytes(member, author)) throw cannotRemoveItself();

    // This node and the actor stay, even if the removed key has added them.
    const spared = [author, request.actor.key, ...keep];
    const findTargets = () => deviceAndOffspring(system, member, spared);
    const targets = findTargets();
    const devices = devicesAmong(root, targets);
    const from = roster.roleOf(member);
    const warnings: Reason[] = deviceRemovalWarnings(root, member, targets);
    if (this.#takesNewerPhraseUnasked(root, request, targets))
      warnings.unshift(takesNewerPhrase(root, [member, ...devicesAmong(root, targets.slice(1))]));

    // `isOfDevice` keeps the key out if its person is readmitted. In a store without people, each key is a whole
    // member, so the flag is not set.
    const revocation = { ...request, targets, findTargets, spared, isOfDevice: system.hasPeople() };
    const revoked = await this.#revoker.revoke(root, revocation);

    // A key that is in two persons keeps the role that the actor could not take. A dry run cannot find those, because
    // all targets still have their roles.
    const staying = request.isDryRun === true ? [] : devicesAmong(root, targets);
    for (const key of staying)
      warnings.push(
        `${system.memberName(key) || "the device"} has joined another person too: ask an admin to remove it`,
      );
    return { from, to: Role.UNSPECIFIED, devices, ...revoked, warnings: [...warnings, ...revoked.warnings] };
  }

  #takesNewerPhraseUnasked(root: Store, { phrase, withoutPhrase }: Acting, targets: PubKey[]): boolean {
    const newer = this.#options.account.newerPhrases(root);
    if (withoutPhrase === true || !targets.some((key) => includesBytes(newer, key))) return false;
    // A user who types the newer phrase shows that it is not a thief's.
    return phrase === undefined || includesBytes(newer, this.#givenActor(root, phrase).key);
  }

  /** Lowers the role of this node's own person. The actor revokes the other keys first, while it still has its rank. */
  async #stepDown(root: Store, request: Acting): Promise<Omit<RoleOutcome, "from" | "to">> {
    const { system, roster, author } = root;
    const { random } = this.#options;
    const { actor, role, isDryRun } = request;
    if (role === Role.UNSPECIFIED) throw cannotRemoveItself();
    assertNotLastOwner(root, { isPerson: true });

    const above = presentKeys(system, author).filter((key) => roster.changeTo(key, role) === "lower");
    const targets = above.filter((key) => !includesBytes([author, actor.key], key));
    const devices = devicesAmong(root, above);
    const revoked =
      targets.length === 0 ? NO_REVOCATION : await this.#revoker.revoke(root, { ...request, targets });

    if (isDryRun !== true) {
      // No key can revoke itself. So a recovery key that acts steps down, and then this node does.
      if (!equalBytes(actor.key, author)) await stepDownAs(root, actor, { role, random });
      await writeStepDown(root, { role, nonce: random.bytes(NONCE_BYTES) });
    }
    return { devices, ...revoked };
  }
}

/** The keys that a higher role applies to. `from` is the present role of the member's person. */
function keysToRaise({ system, roster }: Store, { member, role }: Acting, from: Role): PubKey[] {
  if (from !== Role.UNSPECIFIED) return presentKeys(system, member);
  const former = keysToReadmit(system, member);
  // Former keys have no role, so `every` holds only if there are none: the member is then new to the store. The first
  // test excludes only `UNSPECIFIED`, which `raise` would grant to no key anyway.
  const isNew = role > from && former.every((key) => roster.hasRole(key, role));
  return isNew ? [member] : former;
}

/** Grants the role to those of the keys that lack it. Returns the devices among them. */
async function raise(
  root: Store,
  keys: readonly PubKey[],
  request: Acting,
): Promise<{ devices: PubKey[]; warnings: string[] }> {
  const { system, roster } = root;
  const due = keys.filter((key) => !roster.hasRole(key, request.role));
  const devices = due.length === 0 ? [] : await grantRole(root, due, request);

  // `grantRole` has skipped these devices. Anybody who has seen their invite could have added them.
  const skipped = due.filter((key) => isUnconfirmed(system, key) && !isOwnPerson(root, key));
  const warnings = skipped.map(
    (key) =>
      `${system.memberName(key) || "a device"} keeps its role, because no other device of its person has confirmed it yet: repeat this later`,
  );
  return { devices, warnings };
}

/**
 * Says what else goes with `member`, which is a device or a recovery key. To be called before the `targets` are
 * revoked.
 */
function deviceRemovalWarnings(root: Store, member: PubKey, targets: readonly PubKey[]): string[] {
  const { system } = root;
  const phrases = system.recoveryKeysOf(member);
  const deviceCount = devicesAmong(root, targets).length;
  const warnings: string[] = [];

  const keepsPhrase = phrases.some((key) => !includesBytes(targets, key));
  // The first warning is only for other people, because this node's own person keeps this node as a device.
  const losesAllDevices = system.devicesOf(member).length === deviceCount;
  if (keepsPhrase && losesAllDevices && !isOwnPerson(root, member))
    warnings.push(
      `${system.personName(member) || "the person"} has no device left, but can return with a recovery phrase`,
    );

  const addedPhrases = targets.filter((key) => includesBytes(phrases, key) && !equalBytes(key, member));
  for (const key of addedPhrases)
    warnings.push(
      `the device has added the recovery phrase ${shortForm(key)}, which goes with it: unless that is a thief's, keep it by this id, or let its person add it again`,
    );

  if (includesBytes(phrases, member) && deviceCount > 0)
    warnings.push(
      "the devices that the phrase has admitted go with it, because a thief can make its own look like the first: keep those that you know",
    );
  return warnings;
}

function assertNoRisk({ risks }: Rescued, names: string): void {
  if (risks.length > 0)
    throw new LatticeError(
      "failed-precondition",
      coded(
        "only-there",
        { member: names },
        reason`only ${names} may hold ${risksText(risks)}, which this node cannot fetch: ${advice("retry", "try again")} when a holder is online, this disk has room and this node knows the store types, or ${advice("force", "force it")}`,
      ),
    );
}

function cannotRemoveItself(): LatticeError {
  return new LatticeError(
    "invalid-argument",
    reason`this node cannot revoke itself: ${advice("leave", "leave the store instead")}`,
  );
}

function restoredCopy(remedy: Reason): LatticeError {
  const text = reason`this copy comes from a backup, so this change would cut all writes since then: ${remedy}`;
  return new LatticeError("failed-precondition", text);
}

/** The error for a node that fails to leave after `removeOwnKeys`, as when the other owner has left meanwhile. */
export function stayedWithoutOwnKeys(cause: unknown): LatticeError {
  const text = reason`your other keys are out, such as a recovery phrase, but this device is not: ${reasonOf(cause)}`;
  return withOutcome(cause, "written", text);
}
