/**
 * Takes a person out of a team with all their devices and phrases, or destroys the team (accounts.md). Driver of
 * `leaving-rules.ts`.
 *
 * Both end by noting in the person's account that the team is gone, so that other devices and recoveries no longer
 * expect it. The deletion of an account uses the same steps.
 *
 * A key can remove only younger keys of its person, so leaving usually needs the recovery phrase, which is the oldest.
 * A *keeper* is a server that stores a team's encrypted writes.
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
import { isFormerMemberRefusal } from "../../joining/refusals.ts";
import { includesBytes } from "../../members/key-checks.ts";
import { strandedCircles } from "../../members/preview/stranded-circles.ts";
import { RoleChanges, stayedWithoutOwnKeys } from "../../members/role-changes.ts";
import { presentKeys } from "../../people/grants.ts";
import { askSeniorsAdvice } from "../../people/rank/seniors.ts";
import type { ListedTeam } from "../account-notes.ts";
import type { AccountParts } from "../account-parts.ts";
import { formerRecoveryKeys, usableRecoveryKeys } from "../move/former-phrases.ts";
import type { OwnAccount } from "../own-account.ts";
import { otherDevices } from "../sources/holders.ts";
import { isPersonOut, setAbsence, setEntering } from "../teams/team-settings.ts";
import { announceDestruction } from "./deliver-ending.ts";
import {
  allKeysRemain,
  keysRemain,
  notEntered,
  onlyOwner,
  phraseFor,
  type LeaveRequest,
} from "./leave-request.ts";
import {
  chooseRemover,
  isMissing,
  judgeEntry,
  leavingStep,
  placeInCopy,
  type RankFacts,
} from "./leaving-rules.ts";
import { otherKeysIn, teamFacts } from "./team-facts.ts";

/** Returns warnings, such as about keys of the person that stay in the team. */
export async function leaveTeam(parts: AccountParts, team: Hash, request: LeaveRequest): Promise<Reason[]> {
  const { own } = parts;
  // An account that was deleted, or has removed this device, could not note the departure, so this throws. A node
  // without any account can still leave a team.
  if (own.root !== undefined) own.activeRootOrThrow();

  await askKeepers(own, team);
  let remaining: Reason[] = [];
  if (isMissing(teamFacts(own, team))) {
    const phrase = phraseFor(own, request, "leaving a team");
    remaining = await enterToLeave(parts, own.listed({ genesisHash: team })!, { ...request, phrase });
  }

  const step = leavingStep(teamFacts(own, team), request);
  // Each step except "none" implies a copy.
  const copy = own.storeOf(team)!;
  if (step === "refuse") throw shutOut(copy);
  if (step === "name-remaining-keys") remaining = remainingKeyWarnings(own, copy);
  let stranded: Reason[] = [];
  if (step === "remove-keys") {
    const ownKeys = presentKeys(copy.system, copy.author);
    remaining = await leaveAsPerson(own, copy, request);
    stranded = await circlesLeftBehind(own, copy, ownKeys);
  }

  const root = own.storeOf(team);
  // `remaining` has a warning if keys of the person stay in the team. If one of them is another device of the account,
  // that device still needs the team on the list.
  const isInUse = remaining.length > 0 && otherDevices(own).some((key) => root?.system.isMember(key));
  // "left" is a mark on this device alone, so the account's list does not change.
  if (isInUse) await setAbsence(own.ports.inventory, team, "left");
  else await noteTeamGone(own, team);

  // This device's own departure goes on in the background until a member has confirmed it.
  const departure = root && own.ports.departures.stateOf(root);
  const warnings = [...remaining, ...stranded];
  return departure?.kind === "leaving" ? [coded("leaving", {}, departure.text), ...warnings] : warnings;
}

/**
 * Warns of the *circles* with rows that nobody can open once the person has left. A circle is a group within the team,
 * whose data only its people can decrypt. This runs after the departure, because that passes on the circles' encryption
 * keys. `ownKeys` are the devices and phrases that the person had before it.
 */
async function circlesLeftBehind(
  own: OwnAccount,
  root: Store,
  ownKeys: readonly PubKey[],
): Promise<Reason[]> {
  // This loads the code for circles. The person has left by now, so a failure to load must not fail the call.
  await Promise.allSettled([usedCirclesOf(root)]);
  if (!root.isOpen) return [];
  const remaining = otherKeysIn(root);
  return strandedCircles(root, {
    keys: ownKeys.filter((key) => !includesBytes(remaining, key)),
    isDryRun: false,
    receipts: own.ports.receipts,
  });
}

/**
 * Syncs with the team's keepers. They may know that the team has removed this device, or contradict a member who claims
 * so.
 */
export async function askKeepers(own: OwnAccount, team: Hash): Promise<void> {
  if (placeInCopy(teamFacts(own, team)) !== "out") await own.encryption.keepers.tell(own.storeOf(team)!);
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
  const { phrase, signal } = request;
  const [failure] = phrase === undefined ? [] : await joiner.enterAll({ phrase, signal }, [listed]);
  const entry = {
    failure: failure && (isFormerMemberRefusal(failure.error) ? "former-member" : "other"),
    wasPersonOut: isPersonOut(own.ports.inventory, listed.genesisHash),
  } as const;
  const verdict = judgeEntry(teamFacts(own, listed.genesisHash), entry, request);
  if (verdict === "refuse") throw notEntered(listed.name, failure!.error);
  return verdict === "keys-remain" ? [allKeysRemain(listed.name)] : [];
}

/** Throws whatever `leaveAsPerson` would refuse, and changes nothing. */
export async function assertMayLeave(own: OwnAccount, root: Store, request: LeaveRequest): Promise<void> {
  root.gate.assert("device-write");
  await removeOtherKeys(own, root, { ...request, isDryRun: true });
}

/**
 * Removes the person's other keys, and then this device. Returns a warning if older keys stay, as they do without the
 * oldest phrase. `deletesAccount` tells the admins not to readmit the person unasked.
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
      // The error must say that this device is still in the team, while the person's other keys have gone.
      throw hasRemovedKeys ? stayedWithoutOwnKeys(cause) : cause;
    });
  return warnings;
}

/** Names the person's other keys that a team still has. */
export function remainingKeyWarnings(own: OwnAccount, root: Store): Reason[] {
  const remaining = otherKeysIn(root);
  if (remaining.length === 0) return [];
  const names = new Set(remaining.map((key) => describeKey(own, root, key)));
  return [keysRemain(teamName(root), [...names].join(", "), askSeniorsAdvice(root, remaining))];
}

function describeKey({ notes }: OwnAccount, root: Store, key: PubKey): string {
  if (root.system.isMember(key)) return root.system.deviceName(key) || "a device";
  const isFormer = formerRecoveryKeys(notes, root).some((each) => equalBytes(each, key));
  return isFormer ? "your earlier recovery phrase" : "a recovery phrase";
}

/** Resolves with whether it has removed any key. */
async function removeOtherKeys(
  own: OwnAccount,
  root: Store,
  request: LeaveRequest & { readonly isDryRun: boolean },
): Promise<boolean> {
  const { force = false, isDryRun, signal } = request;
  const remover = chooseRemover(rankFacts(own, root), request);
  if (remover === "only-owner") throw onlyOwner(root);
  const { by, isPartial } = remover;
  // The person may have a phrase in this team that is not the account's. So `given` is not checked against the account,
  // as the result of `phraseFor` is.
  const given = by === "given-phrase" ? request.phrase : undefined;
  const phrase = by === "account-phrase" ? phraseFor(own, request, "leaving a team") : given;
  return await new RoleChanges(own.ports).removeOwnKeys(root, { phrase, isPartial, force, isDryRun, signal });
}

function rankFacts({ notes }: OwnAccount, root: Store): RankFacts {
  const { roster, author } = root;
  const recoveryKeys = usableRecoveryKeys(notes, root);
  // The phrase counts as older if any key that it can sign for is beyond this device's power to revoke.
  const rank = recoveryKeys.every((key) => roster.mayRevoke(author, key)) ? "younger" : "older";
  return {
    isOnlyOwner: roster.isLastOwner(author, { isPerson: true }),
    phrase: recoveryKeys.length === 0 ? "absent" : rank,
    hasOtherKeys: otherKeysIn(root).length > 0,
  };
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
  // A `parting` is the account's note that a team is gone.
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
