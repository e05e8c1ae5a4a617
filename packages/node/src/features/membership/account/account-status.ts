/**
 * Says which teams and devices an account has, and whether it is *saved*. It is saved if the recovery phrase and a
 * keeper would bring all of it back after the loss of every device. `recoveryGaps` judges that, and commands and apps
 * show this status (accounts.md).
 *
 * A *gap* is something that a recovery would not bring back. A team is *stranded* if this device is out of it, and has
 * writes or files of it that no member has confirmed.
 */
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import { equalBytes, hlcToMs, idTimestamp, type Hash, type PubKey, type Reason } from "@lattice/model";
import { Role } from "@lattice/systemstore";
import { teamName } from "../../../stores/store-name.ts";
import { passkeyBoxes } from "../passkeys/stored-boxes.ts";
import type { AccountParts } from "./account-parts.ts";
import type { OwnAccount } from "./own-account.ts";
import type { ListedTeam } from "./own/notes.ts";
import { recoveryGaps, type Gap } from "./recovery-gaps.ts";
import { devicesWithAll, membersWithAll } from "./sources/holders.ts";
import { writtenAddress } from "./sources/written-address.ts";
import { absentFileWarnings, isAboutToBeListed, statusWarnings } from "./status-warnings.ts";
import { lockedExports } from "./teams/former-teams.ts";
import { usableCopyOf } from "./teams/team-copies.ts";
import { isRoleUnconfirmed } from "./teams/unconfirmed-role.ts";

export interface AccountTeam {
  readonly genesisHash: Hash;
  readonly name: string;
  /** `missing`: the team is not on this device. `ended`: it was destroyed, or has removed this device. */
  readonly state: "member" | "missing" | "ended";
  /** This device's role. `UNSPECIFIED` unless the state is `member`. */
  readonly role: Role;
  /** Whether a recovery has given this role, and no keeper or other person has synced with this device since. */
  readonly isRoleUnconfirmed: boolean;
  /** Whether a keeper has all of it, and a new device could find and enter it with the phrase. */
  readonly isSaved: boolean;
  /** The other devices that have confirmed all its writes and files. */
  readonly copies: readonly PubKey[];
  /** The names of the other members that have confirmed all its writes and files. */
  readonly memberCopies: readonly string[];
  /** Whether it is not encrypted, so that no keeper takes it. False for a team that this device lacks. */
  readonly isPlain: boolean;
  /** Whether it has ended for this device, which has writes or files of it that no member has confirmed. */
  readonly isStranded: boolean;
}

type TeamFacts = Omit<AccountTeam, "isSaved" | "isStranded">;

export interface AccountDevice {
  readonly key: PubKey;
  readonly name: string;
  readonly isSelf: boolean;
  /** When the device came into the account, by the clock of the device that wrote its admission. */
  readonly addedMs: number | undefined;
  /** Whether it is another device, and has confirmed all teams and the private tables, with their files. */
  readonly hasEverything: boolean;
}

export interface AccountStatus {
  /** `ended`: the account was deleted or archived, or has removed this device. */
  readonly state: "none" | "active" | "ended";
  readonly name: string;
  /** Whether the phrase has left this device, because the user has it elsewhere. */
  readonly isPhraseSaved: boolean;
  readonly passkeyCount: number;
  /** Whether the phrase and a keeper's address bring back all teams and the private tables as they are now. */
  readonly isSaved: boolean;
  /** What keeps the account from being saved. */
  readonly gaps: readonly Gap[];
  /** Whether the account was created without the user's request, and they have not used it as one yet. */
  readonly isImplicit: boolean;
  readonly teams: readonly AccountTeam[];
  /** The teams of this device that the account does not list. One that has ended shows only while it is stranded. */
  readonly unlistedTeams: readonly AccountTeam[];
  /** A warning for each former team whose export the phrase would not open. */
  readonly lockedExports: readonly Reason[];
  readonly devices: readonly AccountDevice[];
  /** One address for each keeper of the account. A recovery needs one of them. */
  readonly keepers: readonly string[];
  readonly warnings: readonly Reason[];
}

/** The facts of a team that this device is not in. */
const OUTSIDE = { role: Role.UNSPECIFIED, isRoleUnconfirmed: false, copies: [], memberCopies: [] } as const;

export async function accountStatus(parts: AccountParts): Promise<AccountStatus> {
  const { own } = parts;
  // A team *is gone* once the person has left or destroyed it, and the status then leaves it out.
  const listed = [...own.notes.teams.values()].filter(({ isGone }) => !isGone);
  // A team that is being created or joined is not in `listed` yet, so this status cannot show which devices lack it.
  const listsAllTeams = !own.otherRoots().some((root) => isAboutToBeListed(own, root));
  const unlisted = own.otherRoots().filter((root) => !own.hasTeam(root) && !isAboutToBeListed(own, root));

  const [gaps, listedTeams, activeUnlisted] = await Promise.all([
    recoveryGaps(parts),
    Promise.all(listed.map((team) => teamStatus(own, team))),
    Promise.all(unlisted.map((root) => memberStatus(own, root))),
  ]);
  const strandedGaps = gaps.filter(({ kind }) => kind === "stranded");
  const stranded = strandedGaps.flatMap(({ team }) => own.storeOf(team!) ?? []);
  const complete = (team: TeamFacts, isSaved: boolean): AccountTeam => ({
    ...team,
    isSaved,
    isStranded: stranded.some((root) => equalBytes(root.genesisHash, team.genesisHash)),
  });
  const teams = listedTeams.map((team) => complete(team, isTeamSaved(team, gaps)));
  const endedUnlisted = stranded.filter((root) => !own.hasTeam(root)).map(endedStatus);
  const unlistedTeams = [...activeUnlisted, ...endedUnlisted].map((team) => complete(team, false));
  // A saved team has all its files on a keeper, so only unsaved teams are searched for absent files.
  const fileWarnings = await Promise.all(
    unsavedRoots(own, teams).map((root) => absentFileWarnings(own, root)),
  );
  // Another device may lack a team that is not listed yet, so none shows as having everything then. Nor does any after
  // the account has ended.
  const accountCopies = own.root && listsAllTeams && !own.whyEnded ? await devicesWithAll(own, own.root) : [];

  // The account may have changed during the waits, so its state is read only now. The teams are still those from before
  // the waits.
  const { root, whyEnded } = own;
  const isPhraseSaved = root !== undefined && own.phrase.unsaved === undefined;
  return {
    state: stateOf(own),
    name: own.ports.people.name,
    isPhraseSaved,
    passkeyCount: root ? passkeyBoxes(root).length : 0,
    isSaved: isPhraseSaved && whyEnded === undefined && gaps.length === 0,
    gaps,
    isImplicit: own.isImplicit,
    teams: teams.sort(byName),
    unlistedTeams: unlistedTeams.sort(byName),
    lockedExports: lockedExports(own, stranded),
    devices: deviceStatuses(own, accountCopies, [...teams, ...unlistedTeams]),
    keepers: root ? own.encryption.keepers.listOf(root).present.map(writtenAddress) : [],
    warnings: [...statusWarnings(parts), ...fileWarnings.flat(), ...strandedGaps.map(({ reason }) => reason)],
  };
}

/** `accountCopies` are the devices that have all of the account's own stores. */
function deviceStatuses(
  own: OwnAccount,
  accountCopies: readonly PubKey[],
  teams: readonly AccountTeam[],
): AccountDevice[] {
  const { root } = own;
  const hasDataToLose = (team: AccountTeam): boolean => team.state !== "ended" || team.isStranded;
  const copiesOfEachRoot = [accountCopies, ...teams.filter(hasDataToLose).map(({ copies }) => copies)];
  return own.devices.map((key) => ({
    key,
    name: own.nameOf(key),
    isSelf: equalBytes(key, own.ports.self),
    addedMs: root && addedMsOf(root, key),
    hasEverything: copiesOfEachRoot.every((copies) => copies.some((each) => equalBytes(each, key))),
  }));
}

function byName(a: AccountTeam, b: AccountTeam): number {
  return a.name < b.name ? -1 : Number(a.name > b.name);
}

function stateOf({ root, whyEnded }: OwnAccount): AccountStatus["state"] {
  if (root === undefined) return "none";
  return whyEnded === undefined ? "active" : "ended";
}

async function teamStatus(own: OwnAccount, listed: ListedTeam): Promise<TeamFacts> {
  const root = usableCopyOf(own, listed);
  const name = root?.system.name() || listed.name;
  if (root === undefined)
    return { ...OUTSIDE, genesisHash: listed.genesisHash, name, state: "missing", isPlain: false };
  return { ...(own.isActive(root) ? await memberStatus(own, root) : endedStatus(root)), name };
}

function endedStatus(root: Store): TeamFacts {
  const isPlain = cipherOf(root) === undefined;
  return { ...OUTSIDE, genesisHash: root.genesisHash, name: teamName(root), state: "ended", isPlain };
}

async function memberStatus(own: OwnAccount, root: Store): Promise<TeamFacts> {
  const facts = {
    genesisHash: root.genesisHash,
    name: teamName(root),
    role: root.roster.roleOf(),
    isRoleUnconfirmed: isRoleUnconfirmed(own, root),
    isPlain: cipherOf(root) === undefined,
  };
  const copies = await devicesWithAll(own, root);
  return { ...facts, state: "member", copies, memberCopies: await membersWithAll(own, root) };
}

function isTeamSaved({ state, genesisHash }: TeamFacts, gaps: readonly Gap[]): boolean {
  return state === "member" && !gaps.some(({ team }) => team !== undefined && equalBytes(team, genesisHash));
}

function unsavedRoots(own: OwnAccount, teams: readonly AccountTeam[]): Store[] {
  const unsaved = teams.filter(({ isSaved }) => !isSaved);
  return own
    .teams()
    .filter((root) => unsaved.some(({ genesisHash }) => equalBytes(genesisHash, root.genesisHash)));
}

function addedMsOf({ system }: Store, device: PubKey): number | undefined {
  const id = system.admissionOf(device);
  return id && hlcToMs(idTimestamp(id));
}
