/**
 * The ways out of a team and of an account (accounts.md). Leaving a team starts in any of these states:
 *
 *   missing  --(enter with the phrase)--> member --(remove the other keys, then `Departures`)--> out
 *   shut-out --(only with force)--> out --(note that in the account)--> off the list
 */
import type { Store } from "@lattice/kernel";
import {
  advice,
  assert,
  coded,
  codeIn,
  equalBytes,
  LatticeError,
  reason,
  reasonOf,
  type Hash,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import { RoleChanges } from "../../members/role-changes.ts";
import { presentKeys } from "../../people/grants.ts";
import { copyOf, missingTeams, type AccountParts } from "../account-findings.ts";
import type { ListedTeam } from "../account-notes.ts";
import { keysAtHand } from "../move/former-phrases.ts";
import { MOVE_UNFINISHED } from "../move/move-findings.ts";
import type { OwnAccount } from "../own-account.ts";
import { otherDevices } from "../sources/holders.ts";
import { setAbsence, setEntering } from "../team-listing.ts";

export interface LeaveRequest {
  readonly phrase?: string | undefined;
  /** Goes ahead even if only another device of the person may hold something, or if a team cannot be reached. */
  readonly force?: boolean | undefined;
  /** The phrase is lost, so this device does what it may. */
  readonly withoutPhrase?: boolean | undefined;
  readonly signal: AbortSignal;
}

type Seat =
  /** The account lists the team, but this device lacks it. */
  | { kind: "missing"; listed: ListedTeam }
  | { kind: "member"; root: Store }
  /** This device was removed, and cannot tell whether its person's other keys have gone too. */
  | { kind: "shut-out"; root: Store }
  | { kind: "out" };

/** Takes all devices and the phrase out of a team. For a team that has ended, it only takes that off the list. */
export async function leaveTeam(parts: AccountParts, team: Hash, request: LeaveRequest): Promise<Reason[]> {
  const { own } = parts;
  if (own.root !== undefined) own.active();
  const listed = own.listed({ genesisHash: team });
  const isMissing = listed?.isGone === false && copyOf(own, listed) === undefined;
  let seat: Seat = isMissing ? { kind: "missing", listed } : seatInCopy(own, team);
  if (seat.kind === "missing") seat = await enter(parts, seat.listed, request);
  if (seat.kind === "shut-out" && request.force !== true) throw shutOut(seat.root);
  const rest = seat.kind === "member" ? await leave(own, seat.root, request) : [];
  if (seat.kind === "missing") rest.push(notEntered(seat.listed));
  const root = own.ports.catalog.byGenesis(team)?.store;
  // An older device that could not be removed still needs the team on the list.
  const isInUse = rest.length > 0 && otherDevices(own).some((key) => root?.system.isMember(key));
  if (!isInUse) await noteTeamGone(own, team);
  const state = root && own.ports.departures.stateOf(root);
  return state?.kind === "leaving" ? [coded("leaving", {}, state.text), ...rest] : rest;
}

function seatInCopy(own: OwnAccount, genesisHash: Hash): Seat {
  const root = own.ports.catalog.byGenesis(genesisHash)?.store;
  if (root === undefined) return { kind: "out" };
  if (own.isActive(root)) return { kind: "member", root };
  const isOutside = own.listed(root)?.isGone === false && own.ports.departures.isOutside(root);
  return isOutside && root.system.recoveryKeyOf(root.author) ? { kind: "shut-out", root } : { kind: "out" };
}

async function enter({ own, entry }: AccountParts, team: ListedTeam, request: LeaveRequest): Promise<Seat> {
  const phrase = phraseFor(own, request, "leaving a team");
  if (phrase === undefined) return { kind: "missing", listed: team };
  const [failure] = await entry.enterAll({ phrase, signal: request.signal }, [team]);
  if (copyOf(own, team) !== undefined || request.force === true) return seatInCopy(own, team.genesisHash);
  throw unreachable(team.listings[0]!.name, failure?.error);
}

function shutOut(root: Store): LatticeError {
  const team = teamName(root);
  const text = reason`this device is out of "${team}": leave it on one that is still in, or ${advice("force", "force it")} off the list`;
  return new LatticeError("failed-precondition", coded("team-ended", { team }, text));
}

/** Destroys a team for all its members. Only an owner may do that. */
export async function destroyTeam(own: OwnAccount, genesisHash: Hash): Promise<Reason[]> {
  const entry = own.ports.catalog.byGenesis(genesisHash);
  if (entry?.store === undefined)
    throw new LatticeError("failed-precondition", "the team is not open on this device");
  await own.ports.lifecycle.setStatus(entry, "destroyed");
  if (own.ending === undefined) await noteTeamGone(own, genesisHash);
  const text = "a keeper has not heard of that yet: keep this device online until it has";
  return (await own.encryption.keepers.tell(entry.store)) ? [] : [coded("keeper-unreachable", {}, text)];
}

/** Leaves the shared teams, destroys the others and the account, and removes their copies. Repeating it finishes what has failed. */
export async function deleteAccount(parts: AccountParts, request: LeaveRequest): Promise<Reason[]> {
  const { own } = parts;
  const account = own.open();
  const isRemoved = own.ending !== undefined && codeIn(own.ending)?.code === "device-removed";
  if (own.isMoving && own.ending === undefined)
    throw new LatticeError("failed-precondition", MOVE_UNFINISHED);
  const rest = own.ending === undefined ? await endAccount(parts, request) : [];
  const roots = [...own.notes.teams.values()].flatMap(
    ({ genesisHash }) => own.ports.catalog.byGenesis(genesisHash)?.store ?? [],
  );
  const ended = roots.filter((root) => !own.isActive(root));
  for (const root of [...ended, account].filter((each) => !own.ports.departures.isOutside(each)))
    await assertTold(own, root, request);
  for (const root of ended) await removeCopy(own, root);
  await own.discard();
  const stays = roots.filter((root) => !ended.includes(root)).map(teamName);
  const livesOn =
    "the account itself is not deleted, because it had removed this device: use another one, or recover first";
  return [
    ...rest,
    ...(isRemoved ? [coded("account-not-deleted", {}, livesOn)] : []),
    ...stays.map((team) =>
      coded("team-not-left", { team }, `this device is still a member of "${team}", and keeps its copy`),
    ),
  ];
}

async function endAccount({ own, entry }: AccountParts, request: LeaveRequest): Promise<Reason[]> {
  const phrase = phraseFor(own, request, "deleting an account");
  await assertCurrent(own, own.open(), request);
  const [failure] = phrase === undefined ? [] : await entry.enterAll({ phrase, signal: request.signal });
  const missing = missingTeams(own)[0]?.listings[0]!.name;
  if (missing !== undefined && phrase !== undefined && request.force !== true)
    throw unreachable(missing, failure?.error);
  const rest = [...missingTeams(own).map(notEntered), ...(await endTeams(own, request))];
  const account = own.ports.catalog.entryOf(own.open());
  assert(account !== undefined, "an open account is in the catalog");
  await own.ports.lifecycle.setStatus(account, "destroyed");
  return rest;
}

/** Who else is in a team decides its fate, so all are brought up to date before any is changed. */
async function endTeams(own: OwnAccount, request: LeaveRequest): Promise<Reason[]> {
  const teams = own.teams();
  const reached = await Promise.all(teams.map((root) => assertCurrent(own, root, request)));
  // Without news, a team that seems to have nobody else must not be destroyed, so it stays as it is.
  const current = teams.filter((root, at) => reached[at] && own.isActive(root));
  for (const root of current.filter(isShared)) assertNotOnlyOwner(root);
  const rest: Reason[] = [];
  for (const root of current)
    if (isShared(root)) {
      rest.push(...(await leave(own, root, request)));
      await noteTeamGone(own, root.genesisHash);
    } else if (root.roster.can(root.author, "own")) await destroyTeam(own, root.genesisHash);
  return rest;
}

/** Returns a warning if older keys of the person remain, as they do without the oldest phrase. */
async function leave(own: OwnAccount, root: Store, request: LeaveRequest): Promise<Reason[]> {
  const { system, roster, author } = root;
  const { force = false, signal } = request;
  assertNotOnlyOwner(root);
  const others = (): PubKey[] => presentKeys(system, author).filter((key) => !equalBytes(key, author));
  const atHand = keysAtHand(own.notes, root);
  const isPartial = atHand.length > 0 || request.withoutPhrase === true;
  const phraseHelps = atHand.some((key) => !roster.mayRevoke(author, key));
  const given = others().length > 0 && !isPartial ? request.phrase : undefined;
  const phrase = phraseHelps ? phraseFor(own, request, "leaving a team") : given;
  await new RoleChanges(own.ports).removeOwnKeys(root, { phrase, force, signal, isPartial });
  const names = others().map((key) =>
    system.isMember(key) ? system.deviceName(key) || "a device" : "a recovery phrase",
  );
  const team = teamName(root);
  await own.ports.departures.leave(root, { signal });
  return names.length === 0 ? [] : [remainder(team, [...new Set(names)].join(", "))];
}

/** Returns the given phrase, or the one that is still on this device. Undefined only if the caller says that it is lost. */
function phraseFor(own: OwnAccount, request: LeaveRequest, action: string): string | undefined {
  const phrase = request.phrase ?? own.unsavedPhrase;
  if (phrase !== undefined) own.assertPhrase(phrase);
  if (phrase !== undefined || request.withoutPhrase === true) return phrase;
  const text = reason`${action} needs the recovery phrase: ${advice("give-phrase", "give the phrase")}, or ${advice("without-phrase", "go on without it")} if it is lost`;
  throw new LatticeError("permission-denied", coded("phrase-needed", {}, text));
}

function notEntered({ listings }: ListedTeam): Reason {
  return remainder(listings[0]!.name, "all your devices that are in it, and the recovery phrase");
}

function remainder(team: string, keys: string): Reason {
  const text = reason`this device cannot take these out of "${team}": ${keys}; ${advice("ask-admin", "ask an admin", "an admin")} to remove you`;
  return coded("keys-remain", { team, keys }, text);
}

async function noteTeamGone(own: OwnAccount, parting: Hash): Promise<void> {
  await setEntering(own, parting, false);
  await setAbsence(own, parting, "");
  if (own.listed({ genesisHash: parting })?.isGone !== false) return;
  await own.write({ oneofKind: "parting", parting });
  await setAbsence(own, parting, "left");
  await own.encryption.keepers.tell(own.open());
}

function isShared({ system, author }: Store): boolean {
  return system.allKeys().some((key) => {
    const isPresent = system.isMember(key) || system.recoveryKeys().some((each) => equalBytes(each, key));
    return isPresent && !equalBytes(system.personOf(key), system.personOf(author));
  });
}

function assertNotOnlyOwner(root: Store): void {
  if (!root.roster.isLastOwner(root.author, { isPerson: true })) return;
  const team = teamName(root);
  const text = reason`you are the only owner of "${team}": ${advice("name-owner", "make another member an owner")}, or ${advice("destroy", "destroy it")}`;
  throw new LatticeError("failed-precondition", coded("only-owner", { team }, text));
}

/**
 * Resolves with false only if it is forced. A root without keepers and other members has no news. One that would be
 * destroyed needs all its keepers, because any of them may know of a newcomer.
 */
async function assertCurrent(
  own: OwnAccount,
  root: Store,
  { force, signal }: LeaveRequest,
): Promise<boolean> {
  const isCurrent =
    own.ports.membership.peersOf(root).length === 0 ||
    ((await own.ports.custody.catchUp(root, signal)) &&
      (isShared(root) || (await own.encryption.keepers.tell(root))));
  if (!isCurrent && force !== true) throw unreachable(teamName(root));
  return isCurrent;
}

async function assertTold(own: OwnAccount, root: Store, { force, signal }: LeaveRequest): Promise<void> {
  const { departures, holdings, membership } = own.ports;
  if (departures.stateOf(root)?.kind === "leaving") await departures.leave(root, { signal });
  else await own.encryption.keepers.tell(root);
  const isTold =
    departures.isOutside(root) ||
    (!departures.stateOf(root) && (membership.peersOf(root).length === 0 || !holdings.hasUnsentWrites(root)));
  if (!isTold && force !== true) throw unreachable(teamName(root));
}

export async function removeCopy({ ports }: OwnAccount, root: Store): Promise<void> {
  const { catalog, stores, copyGuard } = ports;
  const entry = catalog.entryOf(root);
  if (entry === undefined) return;
  await copyGuard.release(entry, { force: true, letGo: () => stores.remove(catalog.subtree(entry)) });
}

function unreachable(name: string, cause?: LatticeError): LatticeError {
  const why = cause === undefined ? "" : reason` (${reasonOf(cause)})`;
  const text = reason`cannot reach a keeper or a member of "${name}"${why}: ${advice("retry", "try again")} when one is online, or ${advice("force", "force it")}`;
  return new LatticeError("unavailable", coded("keeper-unreachable", {}, text));
}
