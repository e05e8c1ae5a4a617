/**
 * Writes the ops for one change of a role that a user has asked for, once `RoleChanges` has synced and has chosen the
 * key that signs.
 *
 * A *person* is a group of keys: devices, recovery keys and invites. Each key has its own role, so one change takes
 * several ops. `Role.UNSPECIFIED` is no role at all. The *actor* signs the ops: this node, or the recovery key that the
 * user's phrase opens. `root` is the store that lists the members.
 *
 *   a higher role                       a grant for each key
 *   a lower role for another key        a revocation, which `Revoker` writes
 *   a lower role for the actor itself   a step down
 *
 * A revocation has a *cut*, which names the key's last writes that count. A *step down* has none, and goes by dates
 * alone. Within a person, an older key may revoke a younger one, so the actor needs enough *rank*.
 *
 * Each grant names a person. So a key can be in two persons, as when a thief makes a stolen key join another one.
 */
import { advice, coded, equalBytes, LatticeError, reason, type PubKey, type Reason } from "@lattice/model";
import { writeStepDown, type Store } from "@lattice/kernel";
import { shortForm } from "@lattice/model/internal/short-form";
import { NONCE_BYTES, Role, type SystemState } from "@lattice/systemstore";
import { actorOf, type Actor } from "../people/actor.ts";
import { isUnconfirmed, presentKeys } from "../people/grants.ts";
import { keysToReadmit } from "../people/former-keys.ts";
import { includesBytes } from "./key-checks.ts";
import { assertNotLastOwner } from "./last-owner.ts";
import { takesNewerPhrase } from "./newer-phrase.ts";
import { deviceAndDescendants, keysAbove, keysToRemove } from "./rules/revocation-targets.ts";
import type { Revoker, RevokerOptions } from "./revoker.ts";
import {
  devicesAmong,
  grantRole,
  isOwnPerson,
  roleOfPerson,
  stepDownAs,
  type Acting,
  type RoleOutcome,
} from "./role-steps.ts";

export type RoleWriterOptions = RevokerOptions & {
  readonly account: {
    /**
     * A user who has changed accounts has several phrases, and the new one decrypts the earlier ones. This returns the
     * phrase with the highest rank in a root, among the given one and those.
     */
    seniorPhrase(root: Store, phrase: string): string;
    /** The recovery keys that other devices have added to this node's person, and that its account does not know. */
    newerPhrases(root: Store): readonly PubKey[];
  };
};

export class RoleWriter {
  readonly #options: RoleWriterOptions;
  readonly #revoker: Revoker;

  constructor(options: RoleWriterOptions, revoker: Revoker) {
    this.#options = options;
    this.#revoker = revoker;
  }

  /** Chooses the kind of change. The caller has synced, if the change needs that. */
  async write(root: Store, request: Acting): Promise<RoleOutcome> {
    const { member, role, sinceMs, device } = request;
    if (device !== undefined) return await this.#removeDevice(root, request, device.keep);

    // A step down has no cut, so a member that has left or stepped down can still backdate writes. Therefore a
    // revocation also makes sense for the role that the member has already: as a removal, or with `sinceMs`, which cuts
    // the writes from that time on.
    const from = roleOfPerson(root, member);
    const takesRole = role < from || role === Role.UNSPECIFIED || (role === from && sinceMs !== undefined);
    if (takesRole && !isOwnPerson(root, member)) return await this.#revokePerson(root, request, from);

    if (sinceMs !== undefined)
      throw new LatticeError("invalid-argument", "a time is possible only if an admin takes a role away");
    if (role < from) return { from, to: role, ...(await this.#stepDown(root, request)) };

    const { devices, warnings } = await raise(root, keysToRaise(root.system, member, from), request);
    return { from, to: role, devices, ...(warnings.length > 0 && { warnings }) };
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
    // The person is read now, because `personOf` may name the member's second person after the revocation.
    const person = system.personOf(member);
    const findTargets = () => keysAbove(system, person, role);
    // After a crash or concurrent changes, some keys of the person can be below the new role. They are raised to it.
    const below = keys.filter((key) => !roster.hasRole(key, role));

    const revoked = await this.#revoker.revoke(root, { ...request, targets, findTargets });
    // A key that has lost its whole role by the cut must not come back through a grant.
    const belowWithRole = below.filter((key) => roster.can(key, "read"));
    const { warnings } = await raise(root, belowWithRole, request);
    return { from, to: role, devices, ...revoked, warnings: [...revoked.warnings, ...warnings] };
  }

  /** Removes one device or recovery key, and the keys that it has added, except those in `keep`. */
  async #removeDevice(root: Store, request: Acting, keep: readonly PubKey[]): Promise<RoleOutcome> {
    const { system, roster, author } = root;
    const { member } = request;
    if (equalBytes(member, author)) throw cannotRemoveItself();

    // This node and the actor stay, even if the removed key has added them.
    const keptDevices = [author, request.actor.key, ...keep];
    const findTargets = () => deviceAndDescendants(system, member, keptDevices);
    const targets = findTargets();
    const devices = devicesAmong(root, targets);
    const from = roster.roleOf(member);
    const warnings: Reason[] = deviceRemovalWarnings(root, member, targets);
    if (this.#mayLockUserOut(root, request, targets))
      warnings.unshift(takesNewerPhrase(root, [member, ...devicesAmong(root, targets.slice(1))]));

    // `isOfDevice` keeps the key out if its person is readmitted. A store in the format of an early release has no
    // people, so it is false there.
    const revocation = { ...request, targets, findTargets, keptDevices, isOfDevice: system.hasPeople() };
    const revoked = await this.#revoker.revoke(root, revocation);

    // A target that is still a device has a grant in a second person, which the actor could not end. A dry run cannot
    // find those, because all targets still have their roles.
    const inSecondPerson = request.isDryRun === true ? [] : devicesAmong(root, targets);
    for (const key of inSecondPerson)
      warnings.push(
        `${system.memberName(key) || "the device"} has joined another person too: ask an admin to remove it`,
      );
    return { from, to: Role.UNSPECIFIED, devices, ...revoked, warnings: [...warnings, ...revoked.warnings] };
  }

  /**
   * Whether the removal takes along one of the `newerPhrases`, which may be the only phrase that the user has. It may
   * also be a thief's, and must then go. The user says so by giving their earlier phrase, or with `withoutPhrase`.
   * Otherwise callers see the warning in a dry run, and refuse the removal.
   */
  #mayLockUserOut(root: Store, { phrase, withoutPhrase }: Acting, targets: PubKey[]): boolean {
    const newer = this.#options.account.newerPhrases(root);
    if (withoutPhrase === true || !targets.some((key) => includesBytes(newer, key))) return false;
    // A user who types the newer phrase shows that it is their own, so the risk remains.
    return phrase === undefined || includesBytes(newer, givenActor(root, phrase, this.#options).key);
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
    const revoked = targets.length === 0 ? {} : await this.#revoker.revoke(root, { ...request, targets });

    if (isDryRun !== true) {
      // No key can revoke itself. So a recovery key that acts steps down, and then this node does.
      if (!equalBytes(actor.key, author)) await stepDownAs(root, actor, { role, random });
      await writeStepDown(root, { role, nonce: random.bytes(NONCE_BYTES) });
    }
    return { devices, ...revoked };
  }
}

/** The recovery key that the phrase opens, or this node if there is no phrase. */
export function givenActor(
  root: Store,
  phrase: string | undefined,
  { account, clock }: RoleWriterOptions,
): Actor {
  return actorOf(root, phrase && account.seniorPhrase(root, phrase), clock);
}

/** The keys that a higher role applies to. `from` is the present role of the member's person. */
function keysToRaise(system: SystemState, member: PubKey, from: Role): PubKey[] {
  // A person without a role is readmitted, with the keys that went together with `member`.
  const keys = from === Role.UNSPECIFIED ? keysToReadmit(system, member) : presentKeys(system, member);
  // A member without any keys is new to the store.
  return keys.length === 0 ? [member] : keys;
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

  // `grantRole` has skipped these devices. They are *unconfirmed*: each has joined its person with an invite, and no
  // key of that person has vouched for it. Anybody who has seen the invite could have added them.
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
function deviceRemovalWarnings(root: Store, member: PubKey, targets: readonly PubKey[]): Reason[] {
  const { system } = root;
  const phrases = system.recoveryKeysOf(member);
  const deviceCount = devicesAmong(root, targets).length;
  const warnings: Reason[] = [];

  const keepsPhrase = phrases.some((key) => !includesBytes(targets, key));
  // The first warning is only for other people, because this node's own person keeps this node as a device.
  const losesAllDevices = system.devicesOf(member).length === deviceCount;
  if (keepsPhrase && losesAllDevices && !isOwnPerson(root, member))
    warnings.push(
      `${system.personName(member) || "the person"} has no device left, but can return with a recovery phrase`,
    );

  const addedPhrases = targets.filter((key) => includesBytes(phrases, key) && !equalBytes(key, member));
  warnings.push(...addedPhrases.map(takesAddedPhrase));

  if (includesBytes(phrases, member) && deviceCount > 0)
    warnings.push(
      "the devices that the phrase has admitted go with it, because a thief can make its own look like the first: keep those that you know",
    );
  return warnings;
}

/** The warning about a recovery key that goes with the device that has added it. */
function takesAddedPhrase(recoveryKey: PubKey): Reason {
  const text = `the device has added the recovery phrase ${shortForm(recoveryKey)}, which goes with it: unless that is a thief's, keep it by this id, or let its person add it again`;
  return coded("removes-phrase", { ids: shortForm(recoveryKey) }, text);
}

function cannotRemoveItself(): LatticeError {
  return new LatticeError(
    "invalid-argument",
    reason`this node cannot revoke itself: ${advice("leave", "leave the store instead")}`,
  );
}
