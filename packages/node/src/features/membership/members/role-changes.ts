/**
 * Raises, lowers and revokes the roles of people and their devices (weaver.md §7, people.md §5). Service.
 *
 * Raising a role is a grant, and lowering one's own is a step down. Lowering that of another key is a revocation; see `Revoker`.
 */
import {
  advice,
  bytesKey,
  coded,
  equalBytes,
  LatticeError,
  reason,
  type Hash,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { assertEffect, writeStepDown, type Store } from "@lattice/kernel";
import { assertAdmin } from "@lattice/kernel/internal";
import { shortForm } from "@lattice/model/internal/short-form";
import {
  describeVoid,
  KeyKind,
  NONCE_BYTES,
  remainingRole,
  Role,
  VoidReason,
  type SystemState,
} from "@lattice/systemstore";
import type { Features } from "../../../feature.ts";
import { Rescue, type Rescued, type RescueOptions } from "../../copies/custody/rescue.ts";
import { risksText } from "../../copies/custody/risk.ts";
import { actorOf, ownActor, type Actor } from "../people/actor.ts";
import { isUnconfirmed, lastingKeys, presentKeys } from "../people/grants.ts";
import { mayCloseLater, needsClosing, withdrawInvite } from "../people/closings.ts";
import { unseenJoins } from "./preview/cut-warnings.ts";
import { keysToReadmit } from "../people/has-gone-alone.ts";
import { handOver } from "./hand-over.ts";
import { keepWrites, type KeepRequest, type Kept } from "./keep-writes.ts";
import { assertNotLastOwner } from "./last-owner.ts";
import { readmit } from "./readmit.ts";
import { deviceAndOffspring } from "./revocation-plan.ts";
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
    readonly account: { seniorPhrase(root: Store, phrase: string): string };
  };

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
    const mayCut =
      (request.role < Math.max(Role.READER, roleOfPerson(root, request.member)) ||
        request.sinceMs !== undefined) &&
      !root.system.keysOf(request.member).every((key) => equalBytes(key, root.author));
    const isSynced = !mayCut || (await this.#sync(root, request));
    return await this.#change(root, { ...request, actor, isSynced });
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
    const { catalog, membership, features, account } = this.#options;
    const root = catalog.openRootOf(store);
    const request = {
      ...rest,
      signal,
      role: Role.UNSPECIFIED,
      actor: this.#actorOf(root, rest.phrase),
      force,
      isSynced: await this.#sync(root, { ...rest, force, signal }),
    };
    if (rest.phrase !== undefined)
      await features.emit("onPhraseUsed", root, account.seniorPhrase(root, rest.phrase));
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
    return withdrawInvite(root, key, { random: this.#options.random, isSynced: true });
  }

  /** Withdraws any invite that the root lists, and resolves with warnings. `isUnshared` says that nobody has got its secret. */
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
    const { inviter, usedBy } = root.system.invite(secretHash)!;
    if (usedBy.length > 0 && (key === undefined ? isDryRun : !root.roster.can(key, "read")))
      throw new LatticeError("failed-precondition", describeVoid(VoidReason.uninviteUsed));
    if (key !== undefined) {
      const isBlind =
        !isSynced && needsClosing(root.system, { key, closer: root.author }) && !mayCloseLater(root, key);
      await withdrawInvite(root, key, { random: this.#options.random, isSynced, isDryRun });
      return isBlind ? [unseenJoins(root)] : [];
    }
    if (!equalBytes(inviter, root.author)) assertAdmin(root, "withdraw the invite of another member");
    if (!isDryRun)
      assertEffect(root, await root.submitSystem({ oneofKind: "uninvite", uninvite: { secretHash } }));
    return [];
  }

  /** See `keepWrites`. */
  keep(store: Store, request: KeepRequest): Promise<Kept> {
    return keepWrites(this.#options.catalog.openRootOf(store), request, this.#options);
  }

  /** See `readmit`. */
  async readmit(store: Store, member: PubKey, role: Role | undefined): Promise<RoleOutcome> {
    return await readmit(this.#options.catalog.openRootOf(store), member, { ...this.#options, role });
  }

  /** See `handOver`. */
  async handOver(
    store: Store,
    request: Pick<RoleRequest, "member" | "phrase" | "isDryRun" | "signal">,
  ): Promise<RoleOutcome> {
    const root = this.#options.catalog.openRootOf(store);
    const isSynced = await this.#sync(root, request);
    return await handOver(
      root,
      { ...request, isSynced, actor: this.#actorOf(root, request.phrase) },
      {
        ...this.#options,
        revoker: this.#revoker,
      },
    );
  }

  /** Takes out every key of this node's person except the node itself, which then leaves as usual. With `isPartial`, older keys may stay. */
  async removeOwnKeys(
    store: Store,
    request: Pick<RoleRequest, "phrase"> & { force: boolean; signal: AbortSignal; isPartial?: boolean },
  ): Promise<void> {
    const root = this.#options.catalog.openRootOf(store);
    const { system, roster, author } = root;
    if (presentKeys(system, author).every((key) => equalBytes(key, author))) return;
    const given = this.#actorOf(root, request.phrase);
    // A phrase that this device has added ranks below it.
    const actor = roster.mayRevoke(author, given.key) ? ownActor(root) : given;
    const isSynced = await this.#sync(root, { ...request, member: author });
    assertNotLastOwner(root, { isPerson: true });
    const targets = presentKeys(system, author).filter(
      (key) =>
        !equalBytes(key, author) &&
        !equalBytes(key, actor.key) &&
        (request.isPartial !== true || roster.mayRevoke(actor.key, key)),
    );
    const revocation = { ...request, actor, targets, role: Role.UNSPECIFIED, isSynced };
    const remove = async (): Promise<void> => {
      if (targets.length > 0) await this.#revoker.revoke(root, revocation);
      if (!equalBytes(actor.key, author))
        await stepDownAs(root, actor, { role: Role.UNSPECIFIED, random: this.#options.random });
    };
    if (targets.length > 0) await this.#revoker.revoke(root, { ...revocation, isDryRun: true });
    const members = devicesAmong(root, targets);
    if (request.force || members.length === 0) return await remove();
    assertNoRisk(await this.#rescue.run(root, { ...request, members }, remove), this.#namesOf(root, members));
  }

  #actorOf(root: Store, phrase: string | undefined): Actor {
    const { account, clock } = this.#options;
    return actorOf(root, phrase && account.seniorPhrase(root, phrase), clock);
  }

  #sync(root: Store, { member, device, force, signal }: Omit<RoleRequest, "role">): Promise<boolean> {
    const targets = device
      ? deviceAndOffspring(root.system, member, [root.author, ...device.keep])
      : presentKeys(root.system, member);
    return syncBeforeCut(root, { distrusted: force === true ? targets : undefined, signal }, this.#options);
  }

  #namesOf(root: Store, members: readonly PubKey[]): string {
    return members.map((member) => this.#options.membership.labelOf(root, member)).join(" and ");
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
      const targets = role === Role.UNSPECIFIED ? keysToRemove(system, member) : keys;
      // After its revocation, the member may show in another person.
      const person = system.personOf(member);
      const findTargets = () => keysAbove(system, person, role);
      const revocation = { ...request, targets, findTargets };
      const devices = devicesAmong(root, keys);
      // After a crash or changes at the same time, other keys of the person can be below the role.
      const below = keys.filter((key) => !roster.hasRole(key, role));
      const revoked = await this.#revoker.revoke(root, revocation);
      const staying = below.filter((key) => roster.can(key, "read"));
      const { warnings } = await raise(root, staying, request);
      return { from, to: role, devices, ...revoked, warnings: [...revoked.warnings, ...warnings] };
    }
    if (sinceMs !== undefined)
      throw new LatticeError("invalid-argument", "a time is possible only if an admin takes a role away");
    if (role < from) return { from, to: role, ...(await this.#stepDown(root, request)) };
    const known = from === Role.UNSPECIFIED ? keysToReadmit(system, member) : keys;
    const isNew = from === Role.UNSPECIFIED && known.every((key) => roster.hasRole(key, role)) && role > from;
    const { devices, warnings } = await raise(root, isNew ? [member] : known, request);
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
    const from = roster.roleOf(member);
    const phrases = system.recoveryKeysOf(member).map(bytesKey);
    const revoked = await this.#revoker.revoke(root, {
      ...request,
      targets,
      findTargets,
      spared,
      isOfDevice: system.hasPeople(),
    });
    for (const key of targets.filter((each) => phrases.includes(bytesKey(each)) && !equalBytes(each, member)))
      warnings.push(
        `the device has added the recovery phrase ${shortForm(key)}, which goes with it: unless that is a thief's, keep it by this id, or let its person add it again`,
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
      if (!equalBytes(actor.key, author))
        await stepDownAs(root, actor, { role, random: this.#options.random });
      await writeStepDown(root, { role, nonce: this.#options.random.bytes(NONCE_BYTES) });
    }
    return { devices, ...revoked };
  }
}

/** Grants the role to those of the keys that lack it. */
async function raise(
  root: Store,
  keys: readonly PubKey[],
  request: Acting,
): Promise<{ devices: PubKey[]; warnings: string[] }> {
  const { system, roster } = root;
  const due = keys.filter((key) => !roster.hasRole(key, request.role));
  const devices = due.length === 0 ? [] : await grantRole(root, due, request);
  const warnings = due
    .filter((key) => isUnconfirmed(system, key) && !isOwnPerson(root, key))
    .map(
      (key) =>
        `${system.memberName(key) || "a device"} keeps its role, because no other device of its person has confirmed it yet: repeat this later`,
    );
  return { devices, warnings };
}

/** A device that has left alone and returned as a person of its own still goes with its first person. So must the keys that it has added. */
function keysToRemove(system: SystemState, member: PubKey): PubKey[] {
  const person = system.personOf(member);
  const own = lastingKeys(system, member);
  const hasSplitOff = (key: PubKey): boolean =>
    !equalBytes(key, person) &&
    equalBytes(system.personOf(key), key) &&
    equalBytes(system.standingOf(key)?.terms[0]?.person ?? key, person);
  const all = [...own, ...own.filter(hasSplitOff).flatMap((key) => lastingKeys(system, key))];
  return [...new Map(all.map((key) => [bytesKey(key), key])).values()];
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

/** The keys that have a higher role in the person with this first key, wherever they show. Without invites. */
function keysAbove(system: SystemState, person: PubKey, role: Role): PubKey[] {
  const isAbove = (key: PubKey): boolean =>
    system
      .standingOf(key)!
      .terms.some((term) => equalBytes(term.person ?? key, person) && remainingRole(term) > role);
  return system.allKeys().filter((key) => isAbove(key) && system.kindOf(key) !== KeyKind.INVITE);
}
