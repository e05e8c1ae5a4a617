/**
 * Takes a person out of a team with all their devices and phrases, or destroys the team, and notes in their account
 * that the team is gone (accounts.md). Leaving starts in any of these states:
 *
 *   missing  --enterToLeave-----> any of the others; it stays missing without the phrase, or by force
 *   member   --leaveAsPerson----> out
 *   shut-out --only with force--> out; an earlier attempt that has left only lost phrases needs no force
 *
 * Then `noteTeamGone` takes the team off the account's list, so that other devices and recoveries no longer expect it.
 */
import type { Store } from "@lattice/kernel";
import { usedCirclesOf } from "@lattice/keyring";
import {
  advice,
  coded,
  equalBytes,
  LatticeError,
  reason,
  type Hash,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import { namesFormerMember } from "../../joining/refusals.ts";
import { includesBytes } from "../../members/key-checks.ts";
import { strandedCircles } from "../../members/preview/stranded-circles.ts";
import { RoleChanges, stayedWithoutOwnKeys } from "../../members/role-changes.ts";
import { presentKeys } from "../../people/grants.ts";
import { turnToSeniors } from "../../people/rank/seniors.ts";
import type { ListedTeam } from "../account-notes.ts";
import type { AccountParts } from "../account-parts.ts";
import { formerRecoveryKeys, usableRecoveryKeys } from "../move/former-phrases.ts";
import type { OwnAccount } from "../own-account.ts";
import { otherDevices } from "../sources/holders.ts";
import { usableCopyOf } from "../teams/team-copies.ts";
import { isPersonOut, setAbsence, setEntering } from "../teams/team-settings.ts";
import { announceDestruction } from "./deliver-ending.ts";
import {
  allKeysRemain,
  assertNotOnlyOwner,
  keysRemain,
  notEntered,
  phraseFor,
  type LeaveRequest,
} from "./leave-request.ts";

type TeamState =
  /** The account lists the team, but this device lacks it. */
  | { kind: "missing"; listed: ListedTeam }
  | { kind: "member"; root: Store }
  /** This device was removed, and cannot tell whether its person's other keys have gone too. */
  | { kind: "shut-out"; root: Store }
  /** This device has nothing to remove: it has left or is leaving, or the team has ended. */
  | { kind: "out" };

/** Returns warnings, such as about keys of the person that stay in the team. */
export async function leaveTeam(parts: AccountParts, team: Hash, request: LeaveRequest): Promise<Reason[]> {
  const { own } = parts;
  // An account that was deleted, or has removed this device, could not note the departure, so this throws. A node
  // without any account can still leave a team.
  if (own.root !== undefined) own.activeRootOrThrow();

  await askKeepers(own, team);
  let state = stateOf(own, team);
  let remaining: Reason[] = [];
  if (state.kind === "missing") {
    const phrase = phraseFor(own, request, "leaving a team");
    remaining = await enterToLeave(parts, state.listed, { ...request, phrase });
    state = stateOf(own, team);
  }
  if (state.kind === "shut-out") {
    if (hasLeftAsFarAsPossible(own, state.root, request)) remaining = remainingKeyWarnings(own, state.root);
    else if (request.force !== true) throw shutOut(state.root);
  }
  let stranded: Reason[] = [];
  if (state.kind === "member") {
    const ownKeys = presentKeys(state.root.system, state.root.author);
    remaining = await leaveAsPerson(own, state.root, request);
    stranded = await circlesLeftBehind(own, state.root, ownKeys);
  }

  const root = own.storeOf(team);
  // `remaining` has a warning if keys of the person stay in the team. If one of them is another device of the account,
  // that device still needs the team on the list.
  const isInUse = remaining.length > 0 && otherDevices(own).some((key) => root?.system.isMember(key));
  if (isInUse) await setAbsence(own.ports.inventory, team, "left");
  else await noteTeamGone(own, team);

  // This device's own departure goes on in the background until a member has confirmed it.
  const departure = root && own.ports.departures.stateOf(root);
  const warnings = [...remaining, ...stranded];
  return departure?.kind === "leaving" ? [coded("leaving", {}, departure.text), ...warnings] : warnings;
}

/** This is judged after the departure, which passes keys on. `ownKeys` are those that the person had before it. */
async function circlesLeftBehind(
  own: OwnAccount,
  root: Store,
  ownKeys: readonly PubKey[],
): Promise<Reason[]> {
  // The person has left by now, so the call must not fail if the code of circles cannot be loaded.
  await Promise.allSettled([usedCirclesOf(root)]);
  if (!root.isOpen) return [];
  const remaining = otherKeysIn(root);
  return strandedCircles(root, {
    keys: ownKeys.filter((key) => !includesBytes(remaining, key)),
    isDryRun: false,
    receipts: own.ports.receipts,
  });
}

/** Whether this device has stepped down by itself, and its person has only lost phrases left in the team. */
function hasLeftAsFarAsPossible(own: OwnAccount, root: Store, { withoutPhrase }: LeaveRequest): boolean {
  const usable = withoutPhrase === true ? [] : usableRecoveryKeys(own.notes, root);
  const isLostPhrase = (key: PubKey): boolean => !root.system.isMember(key) && !includesBytes(usable, key);
  return own.ports.departures.isHandedOver(root) && otherKeysIn(root).every(isLostPhrase);
}

/** The keepers may know that the team has removed this device, or may dispute a member who claims that. */
export async function askKeepers(own: OwnAccount, team: Hash): Promise<void> {
  const state = stateInCopy(own, team);
  if (state.kind === "member" || state.kind === "shut-out") await own.encryption.keepers.tell(state.root);
}

function stateOf(own: OwnAccount, genesisHash: Hash): TeamState {
  const listed = own.listed({ genesisHash });
  const isMissing = listed?.isGone === false && usableCopyOf(own, listed) === undefined;
  return isMissing ? { kind: "missing", listed } : stateInCopy(own, genesisHash);
}

function stateInCopy(own: OwnAccount, genesisHash: Hash): TeamState {
  const root = own.storeOf(genesisHash);
  if (root === undefined) return { kind: "out" };
  if (own.isActive(root)) return { kind: "member", root };
  const { departures } = own.ports;
  // A listed team that still shows the person's phrase has removed only this device, as far as this copy knows.
  const isPhraseStillIn =
    departures.isOutside(root) && own.hasTeam(root) && root.system.recoveryKeyOf(root.author) !== undefined;
  return isPhraseStillIn ? { kind: "shut-out", root } : { kind: "out" };
}

/**
 * Only a member can remove the person's keys, so this device enters a team that it lacks or is out of. `request` has no
 * phrase if that is lost. Returns a warning if the person's keys stay for that reason, or because of `force`.
 */
export async function enterToLeave(
  { own, joiner }: AccountParts,
  listed: ListedTeam,
  request: LeaveRequest,
): Promise<Reason[]> {
  const { phrase, force, signal } = request;
  const [failure] = phrase === undefined ? [] : await joiner.enterAll({ phrase, signal }, [listed]);
  const state = stateOf(own, listed.genesisHash);
  if (state.kind === "member" || state.kind === "out") return [];
  if (state.kind === "shut-out" && hasLeftAsFarAsPossible(own, state.root, request)) return [];
  // Without an attempt, the team's last answer counts. A former member has no keys left to take out.
  const isOut = failure
    ? namesFormerMember(failure.error)
    : isPersonOut(own.ports.inventory, listed.genesisHash);
  if (isOut) return [];
  if (failure !== undefined && force !== true) throw notEntered(listed.name, failure.error);
  return [allKeysRemain(listed)];
}

/** Throws whatever `leaveAsPerson` would refuse, and changes nothing. */
export async function assertMayLeave(own: OwnAccount, root: Store, request: LeaveRequest): Promise<void> {
  root.gate.assert("device-write");
  await removeOtherKeys(own, root, { ...request, isDryRun: true });
}

/**
 * Removes the person's other keys, and then this device. Returns a warning if older keys stay, as they do without the
 * oldest phrase.
 */
export async function leaveAsPerson(
  own: OwnAccount,
  root: Store,
  { deletesAccount, ...request }: LeaveRequest & { readonly deletesAccount?: true },
): Promise<Reason[]> {
  const hasRemovedKeys = await removeOtherKeys(own, root, { ...request, isDryRun: false });

  // The other keys have gone now, so any that is left is one that could not be removed.
  const warnings = remainingKeyWarnings(own, root);
  await own.ports.departures
    .leave(root, { signal: request.signal, deletesAccount })
    .catch((cause: unknown) => {
      throw hasRemovedKeys ? stayedWithoutOwnKeys(cause) : cause;
    });
  return warnings;
}

/** Names the person's other keys that a team still has. */
export function remainingKeyWarnings(own: OwnAccount, root: Store): Reason[] {
  const remaining = otherKeysIn(root);
  if (remaining.length === 0) return [];
  const names = new Set(remaining.map((key) => describeKey(own, root, key)));
  return [keysRemain(teamName(root), [...names].join(", "), turnToSeniors(root, remaining))];
}

function describeKey({ notes }: OwnAccount, root: Store, key: PubKey): string {
  if (root.system.isMember(key)) return root.system.deviceName(key) || "a device";
  const isFormer = formerRecoveryKeys(notes, root).some((each) => equalBytes(each, key));
  return isFormer ? "your earlier recovery phrase" : "a recovery phrase";
}

async function removeOtherKeys(
  own: OwnAccount,
  root: Store,
  request: LeaveRequest & { readonly isDryRun: boolean },
): Promise<boolean> {
  const { force = false, isDryRun, signal } = request;
  assertNotOnlyOwner(root);
  const authority = authorityIn(own, root, request);
  return await new RoleChanges(own.ports).removeOwnKeys(root, { ...authority, force, isDryRun, signal });
}

/**
 * Chooses the phrase that removes the person's other keys, if any. With `isPartial`, keys that outrank the remover
 * stay, and only cause a warning. Without it, they make leaving fail.
 */
function authorityIn(
  own: OwnAccount,
  root: Store,
  request: LeaveRequest,
): { phrase: string | undefined; isPartial: boolean } {
  const recoveryKeys = usableRecoveryKeys(own.notes, root);
  const isPhraseOlder = recoveryKeys.some((key) => !root.roster.mayRevoke(root.author, key));
  // This device cannot remove an older recovery key, so the phrase must act. A phrase that was added late may still
  // rank below another device, which then stays.
  if (isPhraseOlder) return { phrase: phraseFor(own, request, "leaving a team"), isPartial: true };
  // This device outranks the account's phrase, or the user has lost the phrase. So the device acts by itself.
  if (recoveryKeys.length > 0 || request.withoutPhrase === true)
    return { phrase: undefined, isPartial: true };
  // The account's phrase is not in this team, so the given one may be the team's own, and is not checked against the
  // account. It is needed only if there are other keys. Nothing has asked the user for a phrase yet, so a key that
  // outranks the remover makes leaving fail, with an error that says what would remove it.
  return { phrase: otherKeysIn(root).length > 0 ? request.phrase : undefined, isPartial: false };
}

/** The present devices and recovery keys of this node's person, except the node itself. */
function otherKeysIn({ system, author }: Store): PubKey[] {
  return presentKeys(system, author).filter((key) => !equalBytes(key, author));
}

/** Destroys a team for all its members. Only an owner may do that. Returns warnings. */
export async function destroyTeam(own: OwnAccount, team: Hash, signal: AbortSignal): Promise<Reason[]> {
  const { catalog, lifecycle, departures } = own.ports;
  const { keepers } = own.encryption;
  const openRoot = (): Store => {
    const root = own.storeOf(team);
    if (root !== undefined) return root;
    throw new LatticeError("failed-precondition", "the team is not open on this device");
  };
  // `tell` syncs with the keepers for a short time. They may know that this device is no longer an owner.
  await keepers.tell(openRoot());
  const root = openRoot();
  const name = teamName(root);
  if (departures.isOutside(root)) {
    const text = `this device is out of "${name}", and only an owner can destroy it`;
    throw new LatticeError("permission-denied", coded("team-ended", { team: name }, text));
  }

  await lifecycle.setStatus(catalog.entryOf(root)!, "destroyed");
  // An account that has ended takes no more notes.
  if (own.whyEnded === undefined) await noteTeamGone(own, team);

  return await announceDestruction(own, root, signal);
}

/** Stops this device's attempts to enter a team, and takes the team off the account's list. */
export async function noteTeamGone(own: OwnAccount, genesisHash: Hash): Promise<void> {
  const { inventory } = own.ports;
  await setEntering(inventory, genesisHash, false);
  // This ends a request to come back, which can also exist for a team that is not on the list.
  await setAbsence(inventory, genesisHash, undefined);
  if (!own.hasTeam({ genesisHash })) return;
  await own.write({ oneofKind: "parting", parting: genesisHash });
  // With this mark, the device fetches the team again if another device puts it back on the list.
  await setAbsence(inventory, genesisHash, "left");
  await own.encryption.keepers.tell(own.rootOrThrow());
}

function shutOut(root: Store): LatticeError {
  const team = teamName(root);
  const text = reason`this device is out of "${team}": leave it on one that is still in, or ${advice("force", "force it")} to take it off the list`;
  return new LatticeError("failed-precondition", coded("team-ended", { team }, text));
}
