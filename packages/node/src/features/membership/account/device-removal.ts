/**
 * Removes a device from an account, and then from every team (accounts.md).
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
  say,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { KeyKind } from "@lattice/systemstore";
import { teamName } from "../../../stores/store-name.ts";
import { assertNoEviction } from "../members/cut-warnings.ts";
import { revocationsIn } from "../members/revocations.ts";
import { RoleChanges } from "../members/role-changes.ts";
import type { RoleOutcome, RoleRequest } from "../members/role-steps.ts";
import { isCovered, recoveryKeysFor } from "../people/phrases.ts";
import { spareFounding } from "../people/spare-founding.ts";
import { missingTeams, strangersIn, wasRemoved, type AccountParts } from "./account-findings.ts";
import { keysAtHand } from "./move/former-phrases.ts";
import { needsPhrase, type OwnAccount } from "./own-account.ts";
import type { TeamFailure } from "./team-entry.ts";

export interface RemovalRequest extends Pick<RoleRequest, "keepsAdmitted" | "evictsAdmitted"> {
  readonly device: PubKey;
  /** Also cuts its writes from this time on. Default: the time of its earlier removal from the account, or now. */
  readonly sinceMs?: number | undefined;
  /** Devices that stay, although the removed one has added them. */
  readonly keep?: readonly PubKey[] | undefined;
  readonly phrase?: string | undefined;
  /** Goes ahead even if only that device may hold something, or if other people lose their role. */
  readonly force?: boolean | undefined;
  readonly isDryRun?: boolean | undefined;
  readonly signal: AbortSignal;
}

export interface Removal {
  /** The names of those that the account loses, or has lost before. */
  readonly devices: readonly string[];
  readonly teams: readonly TeamRemoval[];
  /** These teams may still have the device. */
  readonly failures: readonly TeamFailure[];
  readonly warnings: readonly Reason[];
}

interface TeamRemoval {
  readonly team: string;
  readonly root: Store;
  readonly device: PubKey;
  /** That of the device, and then of those that go with it. */
  readonly names: readonly string[];
  readonly outcome: RoleOutcome;
}

/** The devices that the account keeps, and the request with its time. */
type Step = RemovalRequest & { readonly kept: readonly PubKey[] };

/** The account decides this, and each team follows it. */
interface Plan extends Step {
  /** The device, and then those that it has added. */
  readonly devices: readonly PubKey[];
  readonly nameOf: (device: PubKey) => string;
  readonly warnings: readonly Reason[];
}

type RemovalState =
  | { kind: "in-account"; request: RemovalRequest }
  /** The account may still have strangers, and teams that are not on this device. */
  | { kind: "out-of-account"; plan: Plan }
  | { kind: "in-teams"; plan: Plan; failures: TeamFailure[] }
  /** All is written, but keepers serve the device until they hear of it. */
  | { kind: "untold"; removal: Removal }
  | { kind: "done"; removal: Removal };

type In<Kind> = Extract<RemovalState, { kind: Kind }>;
type Parts = AccountParts & { readonly account: Store };

export async function removeDevice(given: AccountParts, request: RemovalRequest): Promise<Removal> {
  const parts = { ...given, account: given.own.open() };
  const { sinceMs, isDryRun, force, keepsAdmitted, evictsAdmitted } = request;
  // A team must refuse before the account has changed, or the caller could no longer choose another time.
  if (sinceMs !== undefined && ![isDryRun, force, keepsAdmitted, evictsAdmitted].includes(true)) {
    const { teams } = await removeDevice(given, { ...request, isDryRun: true });
    assertNoEviction(teams.flatMap(({ outcome }) => outcome.warnings ?? []));
  }
  let state: RemovalState = { kind: "in-account", request };
  while (state.kind !== "done") state = await advance(state, parts);
  return state.removal;
}

function advance(state: Exclude<RemovalState, In<"done">>, parts: Parts): Promise<RemovalState> {
  if (state.kind === "in-account") return removeFromAccount(state, parts);
  if (state.kind === "out-of-account") return prepareTeams(state, parts);
  if (state.kind === "in-teams") return removeFromTeams(state, parts);
  return tellKeepers(state, parts);
}

async function removeFromAccount({ request }: In<"in-account">, parts: Parts): Promise<RemovalState> {
  const { own, account } = parts;
  const { device, phrase, keep = [] } = request;
  if (phrase !== undefined) own.assertPhrase(phrase);
  // A device from before the account is only in its teams.
  const home = account.system.admissionOf(device)
    ? account
    : own.teams().find((team) => hasBelongedTo(team, device));
  if (home?.system.kindOf(device) !== KeyKind.UNSPECIFIED)
    throw new LatticeError("not-found", "the account has never had this device");
  // Only what the thief has written can be undone, so this node should have all of it.
  await own.encryption.keepers.tell(account);
  // A cut can take a name away.
  const names = new Map(own.devices.map((key) => [bytesKey(key), own.nameOf(key)]));
  const nameOf = (key: PubKey): string =>
    names.get(bytesKey(key)) ?? (home.system.deviceName(key) || own.nameOf(key));
  const earlier = earlierSince(account, device);
  const step = { ...request, sinceMs: request.sinceMs ?? earlier, kept: keep };
  const isDone = home !== account || (isOut(account, device) && isCutSince(account, device, step.sinceMs));
  const outcome = isDone ? undefined : await removeFrom(own, account, step);
  const kept = own.devices.filter((key) => !outcome?.devices.some((each) => equalBytes(each, key)));
  const devices = [device, ...addedBy(account, device, kept)];
  const plan = { ...step, kept: [...kept, ...keep], devices, nameOf, warnings: outcome?.warnings ?? [] };
  return plan.isDryRun ? { kind: "in-teams", plan, failures: [] } : { kind: "out-of-account", plan };
}

async function prepareTeams({ plan }: In<"out-of-account">, { own, entry }: Parts): Promise<RemovalState> {
  const { phrase, signal, isDryRun } = plan;
  assert(isDryRun !== true, "a dry run removes no stranger and enters no team");
  await removeStrangers(own, plan);
  const all = phrase === undefined ? [] : await entry.enterAll({ phrase, signal });
  // No repetition enters a team that the person is out of.
  const ended = all.filter(({ error }) => codeIn(reasonOf(error))?.code === "awaiting-admin");
  const notes = ended.map(({ team }) =>
    coded(
      "team-missing",
      { team },
      `your phrase is no longer in "${team}", so only its admins can remove the device there`,
    ),
  );
  return {
    kind: "in-teams",
    plan: { ...plan, warnings: [...plan.warnings, ...notes] },
    failures: all.filter((each) => !ended.includes(each)),
  };
}

async function removeFromTeams({ plan, failures }: In<"in-teams">, parts: Parts): Promise<RemovalState> {
  const { own, account } = parts;
  const roots = own.ports.catalog
    .open()
    .filter((root) => root.parent === undefined && root !== account && root !== own.former);
  const removals = roots.map((root) => {
    const team = teamName(root);
    return removeFromTeam(own, root, plan).catch((error: unknown) => {
      plan.signal.throwIfAborted();
      failures.push({ team, error: LatticeError.from(error) });
      return [];
    });
  });
  const teams = (await Promise.all(removals)).flat().sort((a, b) => (a.team < b.team ? -1 : 1));
  const warnings = [...plan.warnings];
  for (const team of missingTeams(own).map(({ listings }) => listings[0]!.name))
    if (plan.phrase === undefined) failures.push({ team, error: needsPhrase("it is not on this device") });
    else if (plan.isDryRun && plan.sinceMs !== undefined) warnings.push(notPreviewed(team));
  const removal = { devices: plan.devices.map(plan.nameOf), teams, failures, warnings };
  return { kind: plan.isDryRun ? "done" : "untold", removal };
}

async function tellKeepers({ removal }: In<"untold">, { own, account }: Parts): Promise<RemovalState> {
  const roots = [...new Set([account, ...own.teams(), ...removal.teams.map(({ root }) => root)])];
  const told = await Promise.all(roots.map((root) => own.encryption.keepers.tell(root)));
  const untold = roots.flatMap((root, at) => {
    const text = `a keeper of "${teamName(root)}" has not heard of the removal yet, and serves the device until this one reaches it`;
    return told[at] ? [] : coded("keeper-unreachable", {}, text);
  });
  return { kind: "done", removal: { ...removal, warnings: [...removal.warnings, ...untold] } };
}

async function removeFromTeam(own: OwnAccount, root: Store, step: Plan): Promise<TeamRemoval[]> {
  assert(step.devices[0] === step.device, "a device is removed before those that it has added");
  const { system, author } = root;
  const { people, departures } = own.ports;
  const { phraseKey } = own.notes;
  // The person has left, unless the thief has removed this device.
  if (
    system.admissionOf(author) === undefined ||
    (departures.isOutside(root) && system.recoveryKeyOf(author) === undefined)
  )
    return [];
  const isCurrent = await own.encryption.keepers.tell(root);
  if (!isCurrent && own.isActive(root) && system.admissionOf(step.device) === undefined) {
    const text = reason`a keeper is unreachable, and may know of the device's admission: ${advice("retry", "try again")} later`;
    throw new LatticeError("unavailable", coded("keeper-unreachable", {}, text));
  }
  const wasCovered = phraseKey !== undefined && isCovered(root, phraseKey);
  // The account's phrase is added again below, so a warning that it goes would be wrong.
  const phraseIds = (wasCovered ? recoveryKeysFor(root, phraseKey) : []).map((key) => shortForm(key));
  const isTrue = (said: Reason): boolean => !phraseIds.some((id) => say(said).includes(`phrase ${id}`));
  const done: TeamRemoval[] = [];
  for (const device of step.devices) {
    const isCutEnough = isCutSince(root, device, step.sinceMs);
    const isPlanned = done.some(({ outcome }) => outcome.devices.some((key) => equalBytes(key, device)));
    const isDone = isOut(root, device) && (isCutEnough || !system.standingOf(device)?.terms.length);
    // A thief can write the key of another person into the account, but cannot make it a device of this one.
    const isOwn =
      hasBelongedTo(root, device) || (device === step.device && hasBelongedTo(own.open(), device));
    if (isDone || isPlanned || !isOwn) continue;
    const names = new Map(system.memberKeys().map((key) => [bytesKey(key), system.deviceName(key)]));
    const removed = await removeFrom(own, root, { ...step, device });
    const outcome = { ...removed, warnings: removed.warnings?.filter(isTrue) ?? [] };
    const others = outcome.devices
      .filter((key) => !equalBytes(key, device))
      .map((key) => names.get(bytesKey(key)) || step.nameOf(key));
    done.push({ team: teamName(root), root, device, names: [step.nameOf(device), ...others], outcome });
  }
  if (step.isDryRun !== true && step.sinceMs !== undefined) await undoCheckpoints(own, root, step.signal);
  // The device may have added the account's phrase, which has gone with it.
  if (wasCovered && !isCovered(root, phraseKey)) await people.cover(root);
  return done;
}

/** While a thief's destruction counts, no child is fetched. So its checkpoints may show only after the removal. */
async function undoCheckpoints({ ports }: OwnAccount, root: Store, signal: AbortSignal): Promise<void> {
  if (!root.roster.can(root.author, "admin")) return;
  await ports.adoption.adoptChildren(root);
  await ports.custody.catchUp(root, signal);
  for (const child of ports.catalog.below(root).filter(({ history }) => history.windowMs !== undefined))
    await ports.pruning.undo(child, signal);
}

/** Ranks differ between teams, so each uses the phrase only if that outranks the device. */
async function removeFrom(own: OwnAccount, root: Store, step: Step): Promise<RoleOutcome> {
  const { roster, author } = root;
  const { device, sinceMs, kept, isDryRun = false, force = false, signal } = step;
  const phraseHelps = keysAtHand(own.notes, root).some((key) => roster.mayRevoke(key, device));
  const phrase = phraseHelps ? step.phrase : undefined;
  if (phraseHelps && phrase === undefined && !equalBytes(device, author) && !roster.mayRevoke(author, device))
    throw needsPhrase(`${own.nameOf(device)} is older than this device`);
  const request = { member: device, device: { keep: kept }, sinceMs, phrase, isDryRun, force, signal };
  // No other person belongs in an account.
  const keepsAdmitted = root !== own.root && step.keepsAdmitted;
  const evictsAdmitted =
    (root === own.root && !isDryRun && strangersIn(root).length > 0) || step.evictsAdmitted;
  return await new RoleChanges(own.ports).remove(root, { ...request, keepsAdmitted, evictsAdmitted });
}

async function removeStrangers(own: OwnAccount, { phrase, signal }: RemovalRequest): Promise<void> {
  const account = own.open();
  for (const member of strangersIn(account))
    if (
      account.system.isMember(member) &&
      (phrase !== undefined || account.roster.mayRevoke(account.author, member))
    )
      await new RoleChanges(own.ports).remove(account, { member, phrase, force: true, signal });
}

/** The devices that one has added in turn, also beyond its cut. An honest device may have admitted those to a team. */
function addedBy({ system }: Store, device: PubKey, kept: readonly PubKey[]): PubKey[] {
  const found = new Map([[bytesKey(device), device]]);
  const spared = new Set(kept.map(bytesKey));
  for (const { author, op } of system.ops()) {
    const member = op.op.oneofKind === "admit" ? (op.op.admit.member.slice() as PubKey) : undefined;
    const isDevice = op.op.oneofKind === "admit" && op.op.admit.consent?.kind !== KeyKind.RECOVERY;
    if (member && isDevice && found.has(bytesKey(author)) && !spared.has(bytesKey(member)))
      found.set(bytesKey(member), member);
  }
  const invites = new Set(
    [...system.ops()].flatMap(({ op: { op } }) =>
      op.oneofKind === "admit" && op.admit.consent?.kind === KeyKind.INVITE ? bytesKey(op.admit.member) : [],
    ),
  );
  return [...found].slice(1).flatMap(([name, key]) => (invites.has(name) ? [] : [key]));
}

/** Whether a key has had a grant as one of this node's person. A thief can make its key show in another. */
function hasBelongedTo({ system, author }: Store, key: PubKey): boolean {
  const own = system.personOf(author);
  return system.standingOf(key)?.terms.some(({ person = key }) => equalBytes(person, own)) === true;
}

/** A device that has only signed out still needs its removal, which takes along those that it has linked. */
function isOut(root: Store, device: PubKey): boolean {
  return !root.system.standingOf(device)?.terms.length || wasRemoved(root, device);
}

function isCutSince(root: Store, device: PubKey, sinceMs: number | undefined): boolean {
  return (spareFounding(root, [device], sinceMs) ?? Infinity) >= (earlierSince(root, device) ?? Infinity);
}

/** The earliest time that a removal of the device has named. */
function earlierSince({ system }: Store, device: PubKey): number | undefined {
  const times = [...revocationsIn(system).values()].flatMap(({ id, member }) => {
    const op = equalBytes(member, device) ? system.op(id)?.op?.op : undefined;
    return op?.oneofKind === "revoke" && op.revoke.sinceMs > 0n ? Number(op.revoke.sinceMs) : [];
  });
  return times.length > 0 ? Math.min(...times) : undefined;
}

function notPreviewed(team: string): Reason {
  const text = reason`"${team}" is not on this device, and may lose people and writes too: to see which, first ${advice("recover-account", "enter with the phrase")}`;
  return coded("team-missing", { team }, text);
}
