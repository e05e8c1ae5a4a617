/**
 * Raises, lowers and revokes the roles of people and their devices (weaver.md §7, people.md §5). Service.
 *
 * Raising a role is a grant, and lowering one's own is a step down. Lowering that of another key is a revocation; see `Revoker`.
 */
import {
  advice,
  bytesKey,
  equalBytes,
  LatticeError,
  reason,
  toHex,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { assertEffect, writeStepDown, type Store } from "@lattice/kernel";
import type { weaver } from "@lattice/proto";
import { KeyKind, mayEndGrant, NONCE_BYTES, Role } from "@lattice/systemstore";
import { Rescue, type Rescued, type RescueOptions } from "../custody/rescue.ts";
import { risksText, type Risk } from "../custody/risk.ts";
import { oneOf } from "../joining/invites.ts";
import { actorOf } from "../people/actor-of.ts";
import { ownActor, type Actor } from "../people/actor.ts";
import { cutDeviceOf } from "../people/cut-device.ts";
import { grantStep, isUnconfirmed, keysToReadmit, lastingKeys, presentKeys } from "../people/grants.ts";
import { systemStep } from "../people/key-chain.ts";
import { closingSteps, withdrawInvite } from "../people/closings.ts";
import { closingThatKeeps, cutUseOf, lacksOwnClosing } from "../people/tickets.ts";
import { keepWrites, type KeepRequest, type Kept } from "./keep-writes.ts";
import { keysAbove } from "./keys-above.ts";
import { assertNotLastOwner } from "./last-owner.ts";
import type { CutPreview } from "./preview-cut.ts";
import { deviceAndOffspring } from "./revocation-plan.ts";
import { Revoker, type Revoked, type RevokerOptions } from "./revoker.ts";

export interface RoleRequest {
  /** Any key of the person. */
  readonly member: PubKey;
  /** None removes the member. */
  readonly role: Role;
  /** Also cuts the member's writes from this time on. */
  readonly sinceMs?: number | undefined;
  /** Admits again those that the member has admitted since then. */
  readonly keepsAdmitted?: boolean;
  readonly isDryRun?: boolean;
  readonly signal?: AbortSignal | undefined;
  /** Acts with the recovery key of this node's person. */
  readonly phrase?: string | undefined;
  /** Removes only this device and those that it has added, except `keep` and this node. */
  readonly device?: { readonly keep: readonly PubKey[] } | undefined;
}

export interface RoleOutcome extends Omit<Revoked, "cut" | "warnings"> {
  readonly from: Role;
  readonly to: Role;
  /** Only if a role is taken from another key. */
  readonly cut?: CutPreview;
  /** The devices whose role changes. */
  readonly devices: readonly PubKey[];
  readonly warnings?: readonly Reason[];
  /** Only from `remove`: what no other member was known to hold. Unless it was a dry run, this node holds it now. */
  readonly atRisk?: readonly Risk[];
}

export type RoleChangesOptions = RevokerOptions & RescueOptions;

type Acting = RoleRequest & { readonly actor: Actor };

const NO_REVOCATION = { raisesFence: false, outdated: [] };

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
    return await this.#change(root, {
      ...request,
      actor: await actorOf(root, request.phrase, this.#options.clock),
    });
  }

  /** Removes a person or a device. Unless `force` is set, first fetches what only that holds, and throws if it cannot. */
  async remove(
    store: Store,
    {
      force,
      signal,
      ...rest
    }: Omit<RoleRequest, "role" | "signal"> & { readonly force: boolean; readonly signal: AbortSignal },
  ): Promise<RoleOutcome> {
    const { catalog, membership, clock } = this.#options;
    const root = catalog.openRootOf(store);
    const request = {
      ...rest,
      signal,
      role: Role.UNSPECIFIED,
      actor: await actorOf(root, rest.phrase, clock),
    };
    let outcome = await this.#change(root, { ...request, isDryRun: true });
    const members = outcome.devices;
    if (request.isDryRun === true)
      return {
        ...outcome,
        atRisk: members.length > 0 ? await this.#rescue.plan(root, { members, signal }) : [],
      };
    if (force || members.length === 0) return await this.#change(root, request);
    if (
      root.system.hasPeople() &&
      root.gate.find("restored") &&
      membership.peersOf(root).length > members.length
    )
      throw new LatticeError(
        "failed-precondition",
        reason`this copy comes from a backup, so the removal would cut all writes since then: sync with another member first, or ${advice("force", "force it")}`,
      );
    const rescued = await this.#rescue.run(root, { members, signal }, async () => {
      outcome = await this.#change(root, request);
    });
    assertNoRisk(rescued, this.#namesOf(root, members));
    return { ...outcome, atRisk: rescued.fetched };
  }

  /** Closes an invite that is a key. */
  withdrawInvite(root: Store, key: PubKey): Promise<void> {
    return withdrawInvite(root, key, this.#options.random);
  }

  /** See `keepWrites`. */
  keep(store: Store, request: KeepRequest): Promise<Kept> {
    return keepWrites(this.#options.catalog.openRootOf(store), request, this.#options);
  }

  /** Gives a former member a role again; by default, the last one that it was granted. */
  async readmit(store: Store, member: PubKey, role: Role | undefined): Promise<RoleOutcome> {
    const root = this.#options.catalog.openRootOf(store);
    const { system, roster } = root;
    if (!system.isFormerMember(member))
      throw new LatticeError(
        "failed-precondition",
        reason`${system.memberName(member) || "it"} is a member already: ${advice("change-role", "change its role instead")}`,
      );
    if (await this.#keepUse(root, member, role))
      return { from: Role.UNSPECIFIED, to: roster.roleOf(member), devices: [member], ...NO_REVOCATION };
    const cut = cutDeviceOf(system, member);
    const consent = cut?.consent;
    // An admin can let a former owner back in, as an admin.
    const last =
      roleOfPerson(root, (consent?.person as PubKey | undefined) ?? member) || roster.lastRoleOf(member);
    const to = role ?? (roster.can(root.author, "admin") ? roster.capped(last) : last);
    const actor = await actorOf(root, undefined, this.#options.clock);
    const keys = keysToReadmit(system, member);
    const granted = await this.#grant(root, keys, { actor, role: to, consent });
    // A revocation by an older key of the person counts again as soon as that key is back.
    const warnings = granted
      .filter((key) => system.isFormerMember(key))
      .map(
        (key) =>
          `${system.memberName(key) || "a device"} stays out, because its own person has removed it: if it is safe, readmit it again`,
      );
    for (const key of keys.filter((each) => isUnconfirmed(system, each) && system.isFormerMember(each)))
      warnings.push(
        `${system.memberName(key) || "a device"} stays out, because no other device of its person had confirmed it: that person can add a new one`,
      );
    if (cut !== undefined && consent === undefined)
      warnings.push(
        `${system.memberName(member) || "the device"} returns as a person of its own: it stays if you remove the person that had added it`,
      );
    if (keys.some((key) => system.recoveryKeys().some((each) => equalBytes(each, key))))
      warnings.push(
        "the old recovery phrase works again: if it has leaked, remove the person, and send an invite for a new phrase",
      );
    const devices = granted.filter((key) => !system.isFormerMember(key));
    return {
      from: Role.UNSPECIFIED,
      to,
      devices,
      ...NO_REVOCATION,
      ...(warnings.length > 0 && { warnings }),
    };
  }

  /** A closing that has not seen a use has cut it. Another one that names it brings the newcomer back with all its writes. */
  async #keepUse(root: Store, member: PubKey, role: Role | undefined): Promise<boolean> {
    const { system, author } = root;
    const use = cutUseOf(system, member);
    const ticket = use && system.inviteTermOf(use.ticket);
    if (
      use === undefined ||
      (role ?? ticket!.role) !== ticket!.role ||
      !mayEndGrant(system, author, use.ticket, ticket!)
    )
      return false;
    const isOwn =
      ticket!.person === undefined || isOwnPerson(root, use.ticket) || lacksOwnClosing(system, ticket!);
    if (isOwn)
      await ownActor(root).write(
        closingThatKeeps(root, use.ticket, { ids: [use.id], random: this.#options.random }),
      );
    return system.isMember(member);
  }

  /** Takes out every key of this node's person except the node itself, which then leaves as usual. */
  async removeOwnKeys(
    store: Store,
    request: Pick<RoleRequest, "phrase"> & { force: boolean; signal: AbortSignal },
  ): Promise<void> {
    const root = this.#options.catalog.openRootOf(store);
    const { system, author } = root;
    if (presentKeys(system, author).every((key) => equalBytes(key, author))) return;
    const actor = await actorOf(root, request.phrase, this.#options.clock);
    assertNotLastOwner(root, { isPerson: true });
    const targets = presentKeys(system, author).filter(
      (key) => !equalBytes(key, author) && !equalBytes(key, actor.key),
    );
    const revocation = { ...request, actor, targets, role: Role.UNSPECIFIED };
    const remove = async (): Promise<void> => {
      if (targets.length > 0) await this.#revoker.revoke(root, revocation);
      if (!equalBytes(actor.key, author)) await this.#stepDownAs(root, actor, Role.UNSPECIFIED);
    };
    if (targets.length > 0) await this.#revoker.revoke(root, { ...revocation, isDryRun: true });
    const members = devicesAmong(root, targets);
    if (request.force || members.length === 0) return await remove();
    assertNoRisk(await this.#rescue.run(root, { ...request, members }, remove), this.#namesOf(root, members));
  }

  #namesOf(root: Store, members: readonly PubKey[]): string {
    return members.map((member) => this.#options.membership.labelOf(root, member)).join(" and ");
  }

  /** Makes a person the only owner. All other owners become admins, so that it outranks them. */
  async handOver(
    store: Store,
    request: Pick<RoleRequest, "member" | "phrase" | "isDryRun">,
  ): Promise<RoleOutcome> {
    const { catalog, clock } = this.#options;
    const root = catalog.openRootOf(store);
    const { system, roster } = root;
    const { member, isDryRun } = request;
    const actor = await actorOf(root, request.phrase, clock);
    const from = roleOfPerson(root, member);
    if (from === Role.UNSPECIFIED || isOwnPerson(root, member))
      throw new LatticeError(
        "invalid-argument",
        "first place can go only to another person that is a member",
      );
    const heirs = presentKeys(system, member);
    const unconfirmed = heirs.find((key) => isUnconfirmed(system, key));
    if (unconfirmed !== undefined)
      throw new LatticeError(
        "failed-precondition",
        `${system.memberName(unconfirmed) || "a device"} cannot become an owner yet: wait until the device that has added it has synced, or remove it`,
      );
    const isRival = (key: PubKey): boolean =>
      roster.can(key, "own") &&
      system.kindOf(key) !== KeyKind.INVITE &&
      ![actor.key, ...heirs].some((each) => equalBytes(each, key));
    const findTargets = () => system.allKeys().filter(isRival);
    const lowering = { actor, targets: findTargets(), findTargets, role: Role.ADMIN };
    const granting = { actor, role: Role.OWNER };
    const promoted = heirs.filter((key) => !roster.can(key, "own"));
    await this.#grant(root, promoted, { ...granting, isDryRun: true });
    const revoked = await this.#revoker.revoke(root, { ...lowering, isDryRun: true });
    const devices = devicesAmong(root, [...promoted, ...lowering.targets, actor.key]);
    const warnings = [
      "modified software can undo this with the key or the phrase that has created the store: if that is in hostile hands, copy the store",
    ];
    if (isDryRun !== true) {
      await this.#grant(root, promoted, granting);
      await this.#revoker.revoke(root, lowering);
      await this.#closeOwnerInvites(root, actor);
      await this.#stepDownAs(root, actor, Role.ADMIN);
    }
    return { ...revoked, from, to: Role.OWNER, devices, warnings };
  }

  /** A step down closes none, and the token would go on making owners. */
  async #closeOwnerInvites(root: Store, actor: Actor): Promise<void> {
    const { system, roster } = root;
    const isDue = (key: PubKey): boolean =>
      system.kindOf(key) === KeyKind.INVITE &&
      roster.can(key, "own") &&
      roster.grantsOf(key).some(({ by }) => equalBytes(by, actor.key));
    const steps = system
      .allKeys()
      .filter(isDue)
      .flatMap((key) => closingSteps(root, key, this.#options.random));
    if (steps.length > 0) await actor.write(steps);
  }

  async #change(root: Store, request: Acting): Promise<RoleOutcome> {
    const { member, role, sinceMs, device } = request;
    const { system, roster } = root;
    if (device !== undefined) return await this.#removeDevice(root, request, device.keep);
    const from = roleOfPerson(root, member);
    const keys = presentKeys(system, member);
    // A member that has left or stepped down has only promised to stop. A revocation binds it.
    const isRevocation =
      !isOwnPerson(root, member) &&
      (role < from || role === Role.UNSPECIFIED || (role === from && sinceMs !== undefined));
    if (isRevocation) {
      const targets = role === Role.UNSPECIFIED ? lastingKeys(system, member) : keys;
      // After its revocation, the member may show in another person.
      const person = system.personOf(member);
      const findTargets = () => keysAbove(system, person, role);
      const revocation = { ...request, targets, findTargets };
      const devices = devicesAmong(root, keys);
      return { from, to: role, devices, ...(await this.#revoker.revoke(root, revocation)) };
    }
    if (sinceMs !== undefined)
      throw new LatticeError("invalid-argument", "a time is possible only if an admin takes a role away");
    if (role < from) return { from, to: role, ...(await this.#stepDown(root, request)) };
    const below = (from === Role.UNSPECIFIED ? keysToReadmit(system, member) : keys).filter(
      (key) => !roster.hasRole(key, role),
    );
    const due = from === Role.UNSPECIFIED && below.length === 0 && role > from ? [member] : below;
    const devices = due.length === 0 ? [] : await this.#grant(root, due, request);
    const warnings = due
      .filter((key) => isUnconfirmed(system, key) && !isOwnPerson(root, key))
      .map(
        (key) =>
          `${system.memberName(key) || "a device"} keeps its role, because no other device of its person has confirmed it yet: repeat this later`,
      );
    return { from, to: role, devices, ...NO_REVOCATION, ...(warnings.length > 0 && { warnings }) };
  }

  async #removeDevice(root: Store, request: Acting, keep: readonly PubKey[]): Promise<RoleOutcome> {
    const { system, roster, author } = root;
    const { member } = request;
    if (equalBytes(member, author)) throw cannotRemoveItself();
    const spared = [author, request.actor.key, ...keep];
    const findTargets = () => deviceAndOffspring(system, member, spared);
    const targets = findTargets();
    const devices = devicesAmong(root, targets);
    const isLast =
      system.recoveryKeysOf(member).some((key) => !targets.some((each) => equalBytes(each, key))) &&
      system.devicesOf(member).length === devices.length;
    const warnings =
      isLast && !isOwnPerson(root, member)
        ? [
            `${system.personName(member) || "the person"} has no device left, but can return with a recovery phrase`,
          ]
        : [];
    const [from, phrases] = [roster.roleOf(member), system.recoveryKeysOf(member).map(bytesKey)];
    const revoked = await this.#revoker.revoke(root, {
      ...request,
      targets,
      findTargets,
      spared,
      isOfDevice: system.hasPeople(),
    });
    for (const key of targets.filter((each) => phrases.includes(bytesKey(each)) && !equalBytes(each, member)))
      warnings.push(
        `the device has added the recovery phrase ${toHex(key).slice(0, 8)}, which goes with it: if that is yours, keep it, or add it again`,
      );
    if (phrases.includes(bytesKey(member)) && devices.length > 0)
      warnings.push(
        "the devices that the phrase has admitted go with it, because a thief can make its own look like the first: keep those that you know",
      );
    const staying = request.isDryRun === true ? [] : targets.filter((key) => system.isMember(key));
    for (const key of staying)
      warnings.push(
        `${system.memberName(key) || "the device"} has joined another person too: ask an admin to remove it`,
      );
    return { from, to: Role.UNSPECIFIED, devices, ...revoked, warnings: [...warnings, ...revoked.warnings] };
  }

  /** Returns the devices among the keys. */
  async #grant(
    root: Store,
    all: readonly PubKey[],
    request: Pick<Acting, "actor" | "role" | "isDryRun"> & { readonly consent?: weaver.Consent | undefined },
  ): Promise<PubKey[]> {
    const { system, roster } = root;
    const { actor, role, consent } = request;
    const keys = all.filter((key) => !isUnconfirmed(system, key) || isOwnPerson(root, key));
    if (!roster.canGrant(actor.key, role)) {
      const who = role === Role.OWNER ? "an owner" : "an admin or an owner";
      throw new LatticeError(
        "permission-denied",
        `${oneOf(roster.roleOf(actor.key))} cannot make anybody ${oneOf(role)}: ask ${who}`,
      );
    }
    if (request.isDryRun !== true) {
      const ids = await actor.write(keys.map((key) => grantStep(system, key, { role, consent })));
      for (const [at, key] of keys.entries())
        if (!roster.hasRole(key, role)) assertEffect(root, { id: ids[at]! });
    }
    return keys.filter((key) => system.kindOf(key) === KeyKind.UNSPECIFIED);
  }

  /** The other keys of this node's person are lowered first, while it still has its rank. */
  async #stepDown(root: Store, request: Acting): Promise<Omit<RoleOutcome, "from" | "to">> {
    const { system, roster, author } = root;
    const { actor, role, isDryRun } = request;
    if (role === Role.UNSPECIFIED) throw cannotRemoveItself();
    assertNotLastOwner(root, { isPerson: true });
    const above = presentKeys(system, author).filter((key) => roster.changeTo(key, role) === "lower");
    const targets = above.filter((key) => !equalBytes(key, author) && !equalBytes(key, actor.key));
    const devices = devicesAmong(root, above);
    const revoked =
      targets.length === 0 ? NO_REVOCATION : await this.#revoker.revoke(root, { ...request, targets });
    if (isDryRun !== true) {
      if (!equalBytes(actor.key, author)) await this.#stepDownAs(root, actor, role);
      await writeStepDown(root, { role, nonce: this.#options.random.bytes(NONCE_BYTES) });
    }
    return { devices, ...revoked };
  }

  async #stepDownAs(root: Store, actor: Actor, role: Role): Promise<void> {
    const nonce = this.#options.random.bytes(NONCE_BYTES);
    const stepDown = { member: actor.key, role, nonce, signature: new Uint8Array(0) };
    for (const id of await actor.write([systemStep({ oneofKind: "stepDown", stepDown })]))
      assertEffect(root, { id });
  }
}

function assertNoRisk({ risks }: Rescued, names: string): void {
  if (risks.length > 0)
    throw new LatticeError(
      "failed-precondition",
      reason`only ${names} may hold ${risksText(risks)}, which this node cannot fetch: try again when a holder is online, this disk has room and this node knows the store types, or ${advice("force", "force it")}`,
    );
}

function cannotRemoveItself(): LatticeError {
  return new LatticeError(
    "invalid-argument",
    reason`this node cannot revoke itself: ${advice("leave", "leave the store instead")}`,
  );
}

/** The highest role of its keys. They differ only after changes at the same time. */
function roleOfPerson({ system }: Store, member: PubKey): Role {
  return Math.max(Role.UNSPECIFIED, ...presentKeys(system, member).map((key) => system.roleNow(key)));
}

function isOwnPerson({ system, author }: Store, member: PubKey): boolean {
  return equalBytes(system.personOf(member), system.personOf(author));
}

function devicesAmong({ system }: Store, keys: readonly PubKey[]): PubKey[] {
  return keys.filter((key) => system.isMember(key));
}
