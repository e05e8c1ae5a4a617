/**
 * Takes a person out of a team with all their devices and phrases (accounts.md). Driver of `leaving-rules.ts`.
 *
 * Only a member can remove keys, so a device that lacks the team first enters it with the phrase. In the end, the
 * account notes that the team is gone, so that other devices and recoveries no longer expect it. The deletion of an
 * account uses the same steps.
 */
import type { Store } from "@lattice/kernel";
import { usedCirclesOf } from "@lattice/keyring";
import { advice, coded, LatticeError, reason, type Hash, type PubKey, type Reason } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import { isFormerMemberRefusal } from "../../admitting/refusals.ts";
import { includesBytes } from "../../members/key-checks.ts";
import { strandedCircles } from "../../members/preview/stranded-circles.ts";
import { presentKeys } from "../../people/grants.ts";
import type { AccountParts } from "../account-parts.ts";
import type { OwnAccount } from "../own-account.ts";
import type { ListedTeam } from "../own/notes.ts";
import { otherDevices } from "../sources/holders.ts";
import { isPersonOut, setAbsence, setEntering } from "../teams/team-settings.ts";
import { leaveAsPerson, remainingKeyWarnings } from "./leave-as-person.ts";
import { notEntered, allKeysRemain } from "./leave-problems.ts";
import { phraseFor, type LeaveRequest } from "./leave-request.ts";
import { isMissing, judgeEntry, leavingStep, placeInCopy } from "./leaving-rules.ts";
import { otherKeysIn, teamFacts } from "./team-facts.ts";

/** Returns warnings, such as about keys of the person that stay in the team. */
export async function leaveTeam(parts: AccountParts, team: Hash, request: LeaveRequest): Promise<Reason[]> {
  const { own } = parts;
  // An account that was deleted, or has removed this device, could not note the departure, so this throws. A node
  // without any account can still leave a team.
  if (own.root !== undefined) own.activeRootOrThrow();

  await askKeepers(own, team);
  let keyWarnings: Reason[] = [];
  // The account lists the team, but this device has no usable copy.
  if (isMissing(teamFacts(own, team))) {
    const phrase = phraseFor(own, request, "leaving a team");
    keyWarnings = await enterToLeave(parts, own.listed({ genesisHash: team })!, { ...request, phrase });
  }

  const step = leavingStep(teamFacts(own, team), request);
  // Each step except "none" implies a copy. "none" means that this device has nothing to remove, or that `force` only
  // takes the team off the list.
  const copy = own.storeOf(team)!;
  // This device is out of the team and can remove nobody, but the person's other keys may still be in.
  if (step === "refuse") throw shutOutError(copy);
  // This device has left earlier, and only phrases that the user has lost are still in.
  if (step === "name-remaining-keys") keyWarnings = remainingKeyWarnings(own, copy);
  let circleWarnings: Reason[] = [];
  // This device is a member.
  if (step === "remove-keys") {
    const ownKeys = presentKeys(copy.system, copy.author);
    keyWarnings = await leaveAsPerson(own, copy, request);
    circleWarnings = await circlesLeftBehind(own, copy, ownKeys);
  }

  const root = own.storeOf(team);
  // A key can remove only younger keys. So an older device may stay in the team, and then needs it on the account's
  // list. The copy alone does not prove that, because it may be outdated if this device was out already.
  const hasKeysLeft = keyWarnings.length > 0;
  const staysOnOtherDevice = hasKeysLeft && otherDevices(own).some((key) => root?.system.isMember(key));
  // An *absence* is a local mark. "left" makes this device fetch a listed team again if the person is readmitted.
  if (staysOnOtherDevice) await setAbsence(own.ports.inventory, team, "left");
  else await noteTeamGone(own, team);

  // This device's own departure goes on in the background until a member has confirmed it.
  const departure = root && own.ports.departures.stateOf(root);
  const warnings = [...keyWarnings, ...circleWarnings];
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
 * Syncs with the keepers (`tell`), who may know of this device's removal, or contradict a member who claims it. So a
 * removed device asks too, if its person may still be in. "out" means that there is no copy, or nothing left to remove.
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

/** Stops this device's attempts to enter a team, and takes the team off the account's list. */
export async function noteTeamGone(own: OwnAccount, genesisHash: Hash): Promise<void> {
  const { inventory } = own.ports;
  await setEntering(inventory, genesisHash, false);
  // An absence may be a request to come back, even to a team that is not listed. So it is cleared before that check.
  await setAbsence(inventory, genesisHash, undefined);
  if (!own.hasTeam({ genesisHash })) return;
  // A `parting` is the account's note that a team is gone.
  await own.write({ oneofKind: "parting", parting: genesisHash });
  // This new absence does nothing until another device puts the team back on the list. This device then fetches it.
  await setAbsence(inventory, genesisHash, "left");
  await own.encryption.keepers.tell(own.rootOrThrow());
}

function shutOutError(root: Store): LatticeError {
  const team = teamName(root);
  const text = reason`this device is out of "${team}": leave it on one that is still in, or ${advice("force", "force it")} to take it off the list`;
  return new LatticeError("failed-precondition", coded("team-ended", { team }, text));
}
