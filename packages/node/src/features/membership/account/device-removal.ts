/**
 * Removes a lost or stolen device from an account, and then from every team (accounts.md). The account goes first, so
 * that a thief learns of no further team. With the time of a theft, the devices that the removed one has added go with
 * it, because they may be the thief's.
 *
 *   in-account → out-of-account → in-teams → untold → done
 *
 * Each state has one function, which returns the next. A dry run only plans, and skips `out-of-account` and `untold`.
 * No state is saved. Each function skips what the logs show as done, so repeating a removal finishes what has failed.
 */
import type { Store } from "@lattice/kernel";
import {
  advice,
  assert,
  bytesKey,
  coded,
  codeIn,
  equalBytes,
  LatticeError,
  reason,
  reasonOf,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { KeyKind } from "@lattice/systemstore";
import { teamName } from "../../../stores/store-name.ts";
import { namesFormerMember } from "../joining/refusals.ts";
import { includesBytes } from "../members/key-checks.ts";
import { assertKeepsNewerPhrase } from "../members/newer-phrase.ts";
import { assertNoEviction } from "../members/preview/cut-warnings.ts";
import { RoleChanges } from "../members/role-changes.ts";
import type { AccountParts } from "./account-parts.ts";
import { newerRecoveryKeys } from "./move/former-phrases.ts";
import type { OwnAccount } from "./own-account.ts";
import { needsPhrase } from "./phrase-errors.ts";
import {
  devicesAddedBy,
  earliestCutMs,
  hasAnyGrant,
  hasBelongedToOwnPerson,
  isCutSince,
} from "./removal/device-history.ts";
import type { Removal, RemovalPlan, RemovalRequest, TeamRemoval } from "./removal/removal-plan.ts";
import { removeFromTeam } from "./removal/remove-from-team.ts";
import { returnAdvice } from "./removal/return-advice.ts";
import { warnOnceOfPhrases } from "./removal/removed-phrases.ts";
import { onlyEarlierPhraseRemoves, revokeDevice } from "./removal/revoke-device.ts";
import { strangersIn, wasRemoved } from "./removal/unwanted-keys.ts";
import { unmovedDeviceWarnings } from "./removal/unmoved-devices.ts";
import { rootLabel } from "./selectors.ts";
import { missingTeams } from "./teams/team-copies.ts";
import { whyNotEntered, type TeamFailure } from "./teams/team-joiner.ts";

type RemovalState =
  | { kind: "in-account"; request: RemovalRequest }
  /** The account may still have members of another person, and teams that are not on this device. */
  | { kind: "out-of-account"; plan: RemovalPlan }
  /** The device is still in the teams. `failures` has the teams that this node could not enter. */
  | { kind: "in-teams"; plan: RemovalPlan; failures: TeamFailure[] }
  /** All is written, but keepers serve the device until they are *told*: until this node has synced with them. */
  | { kind: "untold"; removal: Removal }
  | { kind: "done"; removal: Removal };

type In<Kind> = Extract<RemovalState, { kind: Kind }>;
/** `account` is the root of the account. */
type Parts = AccountParts & { readonly account: Store };

export async function removeDevice(accountParts: AccountParts, request: RemovalRequest): Promise<Removal> {
  // An account that has ended is accepted too. A thief may have deleted it or removed this device, and the removal of
  // the thief's device can undo that.
  const parts = { ...accountParts, account: accountParts.own.rootOrThrow() };
  // A dry run comes first, so that a team refuses before the account has changed. Once the account has the cut, the
  // user can no longer choose a later time.
  if (mayEvictUnasked(request)) {
    const { teams } = await removeDevice(accountParts, { ...request, isDryRun: true });
    assertNoEviction(teams.map(({ outcome }) => outcome));
  }

  let state: RemovalState = { kind: "in-account", request };
  while (state.kind !== "done") state = await advance(state, parts);
  return warnOnceOfPhrases(state.removal, { isDryRun: request.isDryRun === true });
}

/**
 * A cut in the past also undoes the device's admissions since then. The user must choose what happens to those people.
 */
function mayEvictUnasked(request: RemovalRequest): boolean {
  const hasChosen = request.force || request.keepsAdmitted || request.evictsAdmitted;
  return request.sinceMs !== undefined && !request.isDryRun && !hasChosen;
}

function advance(state: Exclude<RemovalState, In<"done">>, parts: Parts): Promise<RemovalState> {
  if (state.kind === "in-account") return removeFromAccount(state, parts);
  if (state.kind === "out-of-account") return prepareTeams(state, parts).catch(throwHalfDone);
  if (state.kind === "in-teams") return removeFromTeams(state, parts);
  return tellKeepers(state, parts);
}

async function removeFromAccount(state: In<"in-account">, parts: Parts): Promise<RemovalState> {
  const { own, account } = parts;
  const request = withEarlierPhrase(state.request, parts);
  const { device, phrase, keep = [] } = request;
  if (phrase !== undefined) own.phrase.assert(phrase);
  const home = rootThatKnows(device, parts);
  // Only those of a thief's writes that this node has can be undone, so it first syncs with the keepers.
  // A real run without the phrase also syncs the teams, because this device may not have heard of a newer phrase yet.
  const mustSpare = !request.isDryRun && !request.withoutPhrase && phrase === undefined;
  const roots = mustSpare ? [account, ...own.otherRoots()] : [account];
  await Promise.all(roots.map((root) => own.encryption.keepers.tell(root)));
  const hasNewerPhrase = (root: Store): boolean => newerRecoveryKeys(own.notes, root).length > 0;
  if (mustSpare && roots.some(hasNewerPhrase)) await assertSparesNewerPhrase(parts, request);

  const nameOf = rememberNames(own, home);
  // A repeated removal without a time uses that of the earlier one, so that the remaining teams get the same cut.
  const sinceMs = request.sinceMs ?? earliestCutMs(account, device);
  // A device from before the account is only in teams, so the account has nothing to revoke.
  const isDue = home === account && !isRemovedSince(account, device, sinceMs);
  if (!isDue) assertNotTooLateToKeep(parts, request, nameOf);
  const outcome = isDue ? await revokeDevice(own, account, { ...request, sinceMs }) : undefined;

  // The teams keep every device that the account keeps. After a dry run, the account still has the devices that would
  // go, so those are filtered out.
  const staying = own.devices.filter((key) => !outcome?.devices.some((each) => equalBytes(each, key)));
  const plan = {
    ...request,
    sinceMs,
    keep: [...staying, ...keep],
    devices: [device, ...devicesAddedBy(account, device, staying)],
    nameOf,
    revoked: outcome?.devices ?? [],
    warnings: outcome?.warnings ?? [],
  };
  return plan.isDryRun ? { kind: "in-teams", plan, failures: [] } : { kind: "out-of-account", plan };
}

/**
 * Recognises a given phrase as an earlier one that a team needs. That cannot act in the account, so it is taken only for
 * a device that is out of the account.
 */
function withEarlierPhrase(request: RemovalRequest, { own, account }: Parts): RemovalRequest {
  const { device, phrase } = request;
  if (phrase === undefined || account.system.isMember(device)) return request;
  const isEarlier = own.teams().some((team) => onlyEarlierPhraseRemoves(own, team, { device, phrase }));
  return isEarlier ? { ...request, phrase: undefined, earlierPhrase: phrase } : request;
}

/** A repeated removal cannot bring back a device that the first one has taken along. */
function assertNotTooLateToKeep(
  { own, account }: Parts,
  { device, keep = [] }: RemovalRequest,
  nameOf: RemovalPlan["nameOf"],
): void {
  const added = devicesAddedBy(account, device, []);
  const gone = keep.find((key) => includesBytes(added, key) && wasRemoved(account, key));
  if (gone === undefined) return;
  const text = reason`it is too late to keep ${nameOf(gone)}, which is removed already: to bring it back, go to that device, and ${returnAdvice(own.teams(), gone)}`;
  throw new LatticeError("failed-precondition", text);
}

/** A dry run asks the teams, so that their refusal leaves the account unchanged too. */
async function assertSparesNewerPhrase(parts: Parts, request: RemovalRequest): Promise<void> {
  const { teams, warnings } = await removeDevice(parts, { ...request, isDryRun: true });
  const ofTeams = teams.flatMap(({ outcome }) => outcome.warnings ?? []);
  const alternative = reason`, or ${advice("without-phrase", "go on without it")}`;
  assertKeepsNewerPhrase([...ofTeams, ...warnings], alternative);
}

/** Returns the account, or a team for a device from before the account. Throws unless the key is a device there. */
function rootThatKnows(device: PubKey, { own, account }: Parts): Store {
  const root = account.system.admissionOf(device)
    ? account
    : own.teams().find((team) => hasBelongedToOwnPerson(team, device));
  // A device is a key of no special kind, unlike an invite or a recovery key.
  if (root?.system.kindOf(device) === KeyKind.UNSPECIFIED) return root;
  throw new LatticeError("not-found", "the account has never had this device");
}

/** The names are read before the removal, because its cut can take a name away. */
function rememberNames(own: OwnAccount, home: Store): RemovalPlan["nameOf"] {
  const nameByKey = new Map(own.devices.map((key) => [bytesKey(key), own.nameOf(key)]));
  return (key) => nameByKey.get(bytesKey(key)) ?? (home.system.deviceName(key) || own.nameOf(key));
}

/**
 * Whether the account has nothing left to revoke. A device without a grant that counts is out already, as when its
 * admission was cut. One that has only signed out still needs its removal, which cuts its later writes.
 */
function isRemovedSince(account: Store, device: PubKey, sinceMs: number | undefined): boolean {
  const isOut = !hasAnyGrant(account, device) || wasRemoved(account, device);
  return isOut && isCutSince(account, device, sinceMs);
}

/**
 * With the phrase, this node enters the teams that it lacks or that a thief has removed it from, so that it can act
 * there.
 */
async function prepareTeams({ plan }: In<"out-of-account">, { own, joiner }: Parts): Promise<RemovalState> {
  const { phrase, signal, isDryRun } = plan;
  assert(isDryRun !== true, "a dry run removes no stranger and enters no team");
  await removeStrangers(own, plan);
  const notEntered = phrase === undefined ? [] : await joiner.enterAll({ phrase, signal });

  // If the person is out of a team, only an admin can let them back in. Repeating the removal would not help, so such a
  // team is a warning and not a failure.
  const isPersonOut = ({ error }: TeamFailure): boolean => namesFormerMember(error);
  const warnings = [
    ...plan.warnings,
    ...notEntered.filter(isPersonOut).map(onlyAdminsCanRemove),
    ...unmovedDeviceWarnings(own, plan),
  ];
  const failures = notEntered
    .filter((each) => !isPersonOut(each))
    .map(withAdviceToLeave)
    .map(withoutForce);
  return { kind: "in-teams", plan: { ...plan, warnings }, failures };
}

/** The account has changed by now, so a bare error would look like a refusal. */
function throwHalfDone(cause: unknown): never {
  // The caller expects its own reason back after it has cancelled.
  if (LatticeError.from(cause).code === "cancelled") throw cause;
  const text = reason`the device is out of the account, but some teams still have the device, so repeat this; ${reasonOf(cause)}`;
  throw new LatticeError(LatticeError.from(cause).code, text, { cause });
}

/** Removes the members of other persons that a thief has admitted to the account, as far as this node may. */
async function removeStrangers(own: OwnAccount, { phrase, signal }: RemovalRequest): Promise<void> {
  const account = own.rootOrThrow();
  for (const member of strangersIn(account)) {
    // It may have gone with the stranger before it.
    if (!account.system.isMember(member)) continue;
    const mayRemove = phrase !== undefined || account.roster.mayRevoke(account.author, member);
    // `force` skips the attempt to fetch what only the stranger holds, which could make the removal fail.
    if (mayRemove) await new RoleChanges(own.ports).remove(account, { member, phrase, force: true, signal });
  }
}

/**
 * Covers all roots on this node, whether the account lists them or not. It leaves out the account, which is done, and
 * an old account that this device is moving out of, to which a move writes nothing. A failure in one root does not stop
 * the others, unless the user has cancelled.
 */
async function removeFromTeams({ plan, failures }: In<"in-teams">, parts: Parts): Promise<RemovalState> {
  const { own, account } = parts;
  const accounts = [account, own.formerEntry?.store];
  const roots = own.ports.catalog
    .open()
    .filter((root) => root.parent === undefined && !accounts.includes(root));
  const attempts = roots.map((root) => {
    const team = teamName(root);
    return removeFromTeam(own, root, plan).catch((error: unknown) => {
      plan.signal.throwIfAborted();
      failures.push({ team, error: LatticeError.from(error) });
      return [];
    });
  });
  const teams = (await Promise.all(attempts)).flat().sort((a, b) => (a.team < b.team ? -1 : 1));

  // Without the phrase, each team that this device lacks is a failure. With it, `prepareTeams` has already reported the
  // teams that it could not enter. A dry run skips that step, so it cannot preview the missing teams. That deserves a
  // warning only for a cut in the past, which may undo other people's admissions there.
  const warnings = [...plan.warnings];
  for (const { name: team } of missingTeams(own)) {
    if (plan.phrase === undefined) failures.push({ team, error: needsPhrase("it is not on this device") });
    else if (plan.isDryRun && plan.sinceMs !== undefined) warnings.push(notPreviewed(team));
  }
  if (plan.isDryRun) warnings.push(...otherDevicesThatGo(plan, teams));
  const removal = warnOnceOfNewerPhrase({
    devices: plan.devices.map(plan.nameOf),
    teams,
    failures,
    warnings,
  });
  return { kind: plan.isDryRun ? "done" : "untold", removal };
}

/** The account and each team warn of the same phrase. A team's warning stays, because it names more devices. */
function warnOnceOfNewerPhrase(removal: Removal): Removal {
  const isOfNewerPhrase = (warning: Reason): boolean => codeIn(warning)?.code === "newer-phrase";
  const ofTeams = removal.teams.flatMap(({ outcome }) => outcome.warnings ?? []);
  const first = [...ofTeams, ...removal.warnings].find(isOfNewerPhrase);
  const stays = (warning: Reason): boolean => warning === first || !isOfNewerPhrase(warning);
  const teams = removal.teams.map(({ outcome, ...team }) => ({
    ...team,
    outcome: { ...outcome, warnings: outcome.warnings?.filter(stays) ?? [] },
  }));
  return { ...removal, teams, warnings: removal.warnings.filter(stays) };
}

async function tellKeepers({ removal }: In<"untold">, { own, account }: Parts): Promise<RemovalState> {
  // The removal may have written to roots that `own.teams()` leaves out, such as those that the account does not list.
  const roots = [...new Set([account, ...own.teams(), ...removal.teams.map(({ root }) => root)])];
  const untold = (await Promise.all(roots.map((root) => tellKeepersOf(own, root)))).flat();
  return { kind: "done", removal: { ...removal, warnings: [...removal.warnings, ...untold] } };
}

/** A team may have devices that the account does not know, such as those that a newer phrase has admitted. */
function otherDevicesThatGo(plan: RemovalPlan, teams: readonly TeamRemoval[]): Reason[] {
  const ofAccount = plan.revoked.filter((key) => !equalBytes(key, plan.device)).map(plan.nameOf);
  const ofTeams = teams.flatMap(({ device, names }) =>
    equalBytes(device, plan.device) ? names.slice(1) : names,
  );
  const devices = [...new Set([...ofAccount, ...ofTeams])].join(", ");
  const text = `this also removes ${devices}, which ${plan.nameOf(plan.device)} has added`;
  return devices ? [coded("would-remove", { devices }, text)] : [];
}

function onlyAdminsCanRemove({ team }: TeamFailure): Reason {
  const text = `your phrase is no longer in "${team}", so only its admins can remove the device there`;
  return coded("team-missing", { team }, text);
}

/**
 * A keeper that does not know the phrase may have lost the person's removal, or the team may have left that keeper. Only
 * the user knows whether they are still in the team, so it stays a failure, but with a way out.
 */
function withAdviceToLeave({ team, error }: TeamFailure): TeamFailure {
  if (error.code !== "invite-invalid") return { team, error };
  const text = reason`${reasonOf(error)}; if you are no longer in the team, ${advice("leave-team", "leave it", team)}`;
  return { team, error: new LatticeError(error.code, text, { cause: error }) };
}

/** A join advises force if every copy is behind, but a removal never accepts an older state. */
function withoutForce({ team, error }: TeamFailure): TeamFailure {
  if (codeIn(reasonOf(error))?.code !== "member-behind") return { team, error };
  const text = reason`${whyNotEntered(error)}: start a device that has them, and repeat the removal`;
  return { team, error: new LatticeError(error.code, text, { cause: error }) };
}

function notPreviewed(team: string): Reason {
  const text = reason`"${team}" is not on this device, and may lose people and writes too: to see which, first ${advice("recover-account", "enter with the phrase")}`;
  return coded("team-missing", { team }, text);
}

/** Returns a warning for each keeper that refuses the removal, and one for all that do not answer. */
async function tellKeepersOf({ encryption: { keepers } }: OwnAccount, root: Store): Promise<Reason[]> {
  const obstacles = (await keepers.untold(root)).map((keeper) => keepers.obstacle(root, keeper));
  return [...new Set(obstacles)].map((obstacle) =>
    obstacle === undefined
      ? keeperNotTold(root)
      : reason`a keeper of ${rootLabel(root)} has not taken the removal, because ${obstacle}`,
  );
}

function keeperNotTold(root: Store): Reason {
  const text = `a keeper of ${rootLabel(root)} has not heard of the removal yet, and serves the device until this one reaches it`;
  return coded("keeper-unreachable", {}, text);
}
