/**
 * Removes a lost or stolen device from an account, and then from every team (accounts.md). The decisions are in
 * `removal/removal-rules.ts`. Driver.
 *
 * The *account* is the store that lists a person's teams and devices. It goes first, so that a thief learns of no
 * further team. Say Ann removes her phone as of Monday, when it was stolen. That *cuts* its writes since then: they
 * lose their effect. The devices that the phone has added go with it, because they may be the thief's. Without a time,
 * they stay.
 *
 * A *root* is a store without a parent: a team, or the account itself. A *keeper* is a server that stores encrypted
 * copies.
 *
 *   in-account → out-of-account → in-teams → written → done
 *
 * Each state has one function, which returns the next. A dry run only plans, and skips `out-of-account` and `written`.
 * No state is saved. Each function skips what the logs show as done, so repeating a removal finishes what has failed.
 */
import type { Store } from "@lattice/kernel";
import {
  advice,
  adviceIn,
  assert,
  bytesKey,
  coded,
  codeIn,
  equalBytes,
  joinReasons,
  LatticeError,
  reason,
  reasonOf,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { KeyKind } from "@lattice/systemstore";
import { teamName } from "../../../stores/store-name.ts";
import { isFormerMemberRefusal } from "../joining/refusals.ts";
import { includesBytes } from "../members/key-checks.ts";
import { assertKeepsNewerPhrase } from "../members/newer-phrase.ts";
import { assertNoEviction } from "../members/preview/cut-warnings.ts";
import { RoleChanges } from "../members/role-changes.ts";
import type { RoleOutcome } from "../members/role-steps.ts";
import { cutTimeAfterFounding } from "../people/cut-time-after-founding.ts";
import type { AccountParts } from "./account-parts.ts";
import { ROWS_TYPE } from "./data-store.ts";
import { newerRecoveryKeys } from "./move/former-phrases.ts";
import type { OwnAccount } from "./own-account.ts";
import { needsPhrase } from "./phrase-errors.ts";
import { devicesAddedBy, earliestCutMs, hasBelongedToOwnPerson } from "./removal/device-history.ts";
import type { Removal, RemovalPlan, RemovalRequest, TeamRemoval } from "./removal/removal-plan.ts";
import { mayEvictUnasked, mayTakePhraseUnasked, stepsInAccount } from "./removal/removal-rules.ts";
import { removeFromTeam } from "./removal/remove-from-team.ts";
import { returnAdvice } from "./removal/return-advice.ts";
import { warnOnceOfNewerPhrase, warnOnceOfPhrases } from "./removal/removed-phrases.ts";
import { onlyEarlierPhraseRemoves, revokeDevice } from "./removal/revoke-device.ts";
import { strangersIn } from "./removal/unwanted-keys.ts";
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
  /** All is written, but keepers serve the removed device until this node has synced with them. */
  | { kind: "written"; removal: Removal }
  | { kind: "done"; removal: Removal };

type In<Kind> = Extract<RemovalState, { kind: Kind }>;
/** `account` is the root of the account. */
type Parts = AccountParts & { readonly account: Store };

export async function removeDevice(accountParts: AccountParts, request: RemovalRequest): Promise<Removal> {
  // An account that has ended is accepted too. A thief may have deleted it or removed this device, and the removal of
  // the thief's device can undo that.
  const parts = { ...accountParts, account: accountParts.own.rootOrThrow() };
  // A cut in the past *evicts* the people that the device has admitted since then, so the user must choose what happens
  // to them. A dry run comes first, so that a team refuses before the account has changed. Once the account has the
  // cut, the user can no longer choose a later time.
  if (mayEvictUnasked(request)) {
    const { teams } = await removeDevice(accountParts, { ...request, isDryRun: true });
    assertNoEviction(teams.map(({ outcome }) => outcome));
  }

  let state: RemovalState = { kind: "in-account", request };
  while (state.kind !== "done") state = await advance(state, parts);
  return warnOnceOfPhrases(state.removal, { isDryRun: request.isDryRun === true });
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
  // This node can undo only those writes of a thief that it has, so it first syncs with the keepers (`tell`). A *newer
  // phrase*, which the removed device has added to a team, would go with that device. If the user may depend on one,
  // the teams sync too, because this node may not have heard of it yet.
  const isPhraseAtStake = mayTakePhraseUnasked(request);
  const roots = isPhraseAtStake ? [account, ...own.otherRoots()] : [account];
  await Promise.all(roots.map((root) => own.encryption.keepers.tell(root)));
  const hasNewerPhrase = (root: Store): boolean => newerRecoveryKeys(own.notes, root).length > 0;
  if (isPhraseAtStake && roots.some(hasNewerPhrase)) await assertSparesNewerPhrase(parts, request);

  const nameOf = rememberNames(own, home);
  // A repeated removal without a time uses the time of the earlier removal, so that the remaining teams get the same
  // cut.
  const sinceMs = request.sinceMs ?? earliestCutMs(account.system, device);
  const view = { system: account.system, founder: account.history.genesis.intention.author };
  // A time that is too early would also undo the creation of the account, so the cut then starts after that creation.
  const cutMs = cutTimeAfterFounding(account, [device], sinceMs);
  const verdict = stepsInAccount(view, { ...request, sinceMs: cutMs, isInAccount: home === account });
  if (verdict.kind === "too-late-to-keep") throw tooLateToKeep(own, verdict.device, nameOf);

  let outcome: RoleOutcome | undefined;
  for (const step of verdict.steps) {
    if (step === "ask-teams") await assertNoTeamRefuses(parts, state.request);
    else if (step === "open-private-rows") await openPrivateRows(own);
    else outcome = await revokeDevice(own, account, { ...request, sinceMs });
  }

  // The teams keep every device that the account keeps. After a dry run, the account still has the devices that would
  // go, so those are filtered out.
  const revoked = outcome?.devices ?? [];
  const staying = own.devices.filter((key) => !includesBytes(revoked, key));
  const plan = {
    ...request,
    sinceMs,
    keep: [...staying, ...keep],
    devices: [device, ...devicesAddedBy(view, device, staying)],
    nameOf,
    revoked,
    warnings: outcome?.warnings ?? [],
  };
  return plan.isDryRun ? { kind: "in-teams", plan, failures: [] } : { kind: "out-of-account", plan };
}

/**
 * Recognizes a given phrase as that of an earlier account, if only that phrase can remove the device from some team. It
 * cannot act in the present account, so it is accepted only once the device is out of the account.
 */
function withEarlierPhrase(request: RemovalRequest, { own, account }: Parts): RemovalRequest {
  const { device, phrase } = request;
  if (phrase === undefined || account.system.isMember(device)) return request;
  const isEarlier = own.teams().some((team) => onlyEarlierPhraseRemoves(own, team, { device, phrase }));
  return isEarlier ? { ...request, phrase: undefined, earlierPhrase: phrase } : request;
}

function tooLateToKeep(own: OwnAccount, gone: PubKey, nameOf: RemovalPlan["nameOf"]): LatticeError {
  const text = reason`it is too late to keep ${nameOf(gone)}, which is removed already: to bring it back, go to that device, and ${returnAdvice(own.teams(), gone)}`;
  return new LatticeError("failed-precondition", text);
}

/** Throws if the removal would take a newer phrase along. This is a dry run, so a refusal changes nothing. */
async function assertSparesNewerPhrase(parts: Parts, request: RemovalRequest): Promise<void> {
  const { teams, warnings } = await removeDevice(parts, { ...request, isDryRun: true });
  const ofTeams = teams.flatMap(({ outcome }) => outcome.warnings ?? []);
  const alternative = reason`, or ${advice("without-phrase", "go on without it")}`;
  assertKeepsNewerPhrase([...ofTeams, ...warnings], alternative);
}

/**
 * Throws if some team would refuse because data would be lost, so that the user decides while the device is still in
 * all of them. No other failure stops the removal, because a stolen device must leave the account even if a team cannot
 * remove it.
 */
async function assertNoTeamRefuses(parts: Parts, request: RemovalRequest): Promise<void> {
  const { failures } = await removeDevice(parts, { ...request, isDryRun: true, isRehearsal: true });
  const refusals = failures
    .map(({ team, error }) => reason`${team}: ${reasonOf(error)}`)
    .filter((refusal) => adviceIn(refusal).some(({ kind }) => kind === "force"));
  // `force` accepts the losses of all teams, so the error names them all.
  if (refusals.length > 0) throw new LatticeError("failed-precondition", joinReasons(refusals, "; "));
}

/**
 * A device that is removed without a time can still deliver its last writes, but only into a store that this node has.
 * It may have created the account's private tables while offline, so this node creates that store too.
 */
async function openPrivateRows(own: OwnAccount): Promise<void> {
  if (own.ports.stores.types.some(({ type }) => type === ROWS_TYPE)) await own.privateStore(ROWS_TYPE);
}

/**
 * Returns the root that has admitted the device: the account, or a team if the device is older than the account. Throws
 * unless the key is a device there.
 */
function rootThatKnows(device: PubKey, { own, account }: Parts): Store {
  const root = account.system.admissionOf(device)
    ? account
    : own.teams().find((team) => hasBelongedToOwnPerson(team, device));
  // A device is a key of no special kind, unlike an invite or a recovery key.
  if (root?.system.kindOf(device) === KeyKind.UNSPECIFIED) return root;
  throw new LatticeError("not-found", "the account has never had this device");
}

/** The names are read before the removal, because its cut can undo the write that has named a device. */
function rememberNames(own: OwnAccount, home: Store): RemovalPlan["nameOf"] {
  const nameByKey = new Map(own.devices.map((key) => [bytesKey(key), own.nameOf(key)]));
  return (key) => nameByKey.get(bytesKey(key)) ?? (home.system.deviceName(key) || own.nameOf(key));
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
  const isPersonOut = ({ error }: TeamFailure): boolean => isFormerMemberRefusal(error);
  const warnings = [
    ...plan.warnings,
    ...notEntered.filter(isPersonOut).map(onlyAdminsCanRemove),
    ...unmovedDeviceWarnings(own, plan),
  ];
  const failures = notEntered.filter((each) => !isPersonOut(each)).map(withRemovalAdvice);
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
 * Removes the device from all roots on this node, whether the account lists them or not. It leaves out the account,
 * which is done, and an old account that this device is moving out of, to which a move writes nothing. A failure in one
 * root does not stop the others, unless the user has cancelled.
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
  // teams that it could not enter. A dry run skips that step, so it cannot preview the missing teams. A missing preview
  // deserves a warning only for a cut in the past, which may undo other people's admissions there.
  const warnings = [...plan.warnings];
  for (const { name: team } of missingTeams(own)) {
    if (plan.phrase === undefined) failures.push({ team, error: needsPhrase("it is not on this device") });
    else if (plan.isDryRun && plan.sinceMs !== undefined) warnings.push(notPreviewed(team));
  }
  if (plan.isDryRun) warnings.push(...otherDevicesThatGo(plan, teams));
  const devices = plan.devices.map(plan.nameOf);
  const removal = warnOnceOfNewerPhrase({ devices, teams, failures, warnings });
  return { kind: plan.isDryRun ? "done" : "written", removal };
}

async function tellKeepers({ removal }: In<"written">, { own, account }: Parts): Promise<RemovalState> {
  // The removal may have written to roots that `own.teams()` leaves out, such as those that the account does not list.
  const roots = [...new Set([account, ...own.teams(), ...removal.teams.map(({ root }) => root)])];
  const untold = (await Promise.all(roots.map((root) => tellKeepersOf(own, root)))).flat();
  return { kind: "done", removal: { ...removal, warnings: [...removal.warnings, ...untold] } };
}

/**
 * Warns of the devices that go with the named one. A team may have devices that the account does not know, such as
 * those that a newer phrase has admitted.
 */
function otherDevicesThatGo(plan: RemovalPlan, teams: readonly TeamRemoval[]): Reason[] {
  const ofAccount = plan.revoked.filter((key) => !equalBytes(key, plan.device)).map(plan.nameOf);
  const ofTeams = teams.flatMap(({ device, names }) =>
    // The first name is that of the entry's own device, and the user knows already that `plan.device` goes.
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

/** Gives the failure of a join the advice that suits a removal. */
function withRemovalAdvice({ team, error }: TeamFailure): TeamFailure {
  const withText = (text: Reason) => ({ team, error: new LatticeError(error.code, text, { cause: error }) });
  // A join advises force if every reachable copy of the team is outdated, but a removal never accepts an older state.
  if (codeIn(reasonOf(error))?.code === "member-behind")
    return withText(reason`${whyNotEntered(error)}: start a device that has them, and repeat the removal`);
  if (error.code !== "invite-invalid") return { team, error };
  // `invite-invalid` comes from a peer that does not know the phrase. A keeper may have lost the person's removal, or
  // the team may have left that keeper. Only the user knows whether they are still in the team, so it stays a failure,
  // but with a way out.
  const leave = advice("leave-team", "leave it", team);
  return withText(reason`${reasonOf(error)}; if you are no longer in the team, ${leave}`);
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
