/** Says what an account has, and whether the phrase and a keeper would bring all of it back. */
import type { Store } from "@lattice/kernel";
import {
  advice,
  adviceIn,
  coded,
  counted,
  equalBytes,
  hlcToMs,
  idTimestamp,
  reason,
  type Hash,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { Role } from "@lattice/systemstore";
import { teamName } from "../../../stores/store-name.ts";
import { hasAllWrites } from "../../copies/custody/standing.ts";
import { passkeyBoxes } from "../passkeys/stored-boxes.ts";
import { freePlaces } from "../people/grants.ts";
import { isCovered } from "../people/phrases.ts";
import { accountFindings, copyOf, teamFindings, type AccountParts } from "./account-findings.ts";
import type { ListedTeam } from "./account-notes.ts";
import type { OwnAccount } from "./own-account.ts";
import { devicesWithAll, hasSecondDevice, isOnKeeper, silentKeepers } from "./sources/holders.ts";
import { writtenAddress } from "./sources/written-address.ts";
import { entering, isListedAsItIs } from "./team-listing.ts";

const ADD_KEEPER = reason`an admin can ${advice("add-keeper", "add a keeper")}`;

export interface AccountTeam {
  readonly genesisHash: Hash;
  readonly name: string;
  /** `missing`: it is not on this device. `ended`: it was destroyed, or has removed this device. */
  readonly state: "member" | "missing" | "ended";
  readonly role: Role;
  /** Whether a keeper has all of it, and the account leads there. */
  readonly isSaved: boolean;
  /** The other devices that have confirmed all its writes and files. */
  readonly copies: readonly PubKey[];
}

export interface AccountDevice {
  readonly key: PubKey;
  readonly name: string;
  readonly isSelf: boolean;
  /** When it came into the account, by the clock of the device that wrote that. */
  readonly addedMs: number | undefined;
  /** Whether it is another device, and has confirmed all teams and the private tables, with their files. */
  readonly hasEverything: boolean;
}

export interface AccountStatus {
  /** `ended`: it was deleted, or has removed this device. */
  readonly state: "none" | "active" | "ended";
  readonly name: string;
  readonly isPhraseSaved: boolean;
  readonly passkeyCount: number;
  /** Whether the phrase and a keeper's address bring back all teams and the private tables as they are now. */
  readonly isSaved: boolean;
  readonly teams: readonly AccountTeam[];
  readonly devices: readonly AccountDevice[];
  /** One address for each keeper of the account. A recovery needs one of them. */
  readonly keepers: readonly string[];
  readonly warnings: readonly Reason[];
}

export async function accountStatus(parts: AccountParts): Promise<AccountStatus> {
  const { own } = parts;
  const { people, self, retirements, clock } = own.ports;
  const listed = [...own.notes.teams.values()].filter(({ isGone }) => !isGone);
  const listsAll = !own.otherRoots().some((team) => isAboutToBeListed(own, team));
  const teams = await Promise.all(listed.map((team) => teamOf(own, team)));
  const isKept = await isAccountKept(parts);
  const unsaved = own
    .teams()
    .filter((team) =>
      teams.some(({ genesisHash, isSaved }) => !isSaved && equalBytes(genesisHash, team.genesisHash)),
    );
  const absentFiles = await Promise.all(unsaved.map((team) => absentFilesOf(own, team)));
  const copies = [
    own.root && listsAll && !own.ending ? await devicesWithAll(own, own.root) : [],
    ...teams.filter(({ state }) => state !== "ended").map((team) => team.copies),
  ];
  const { root, ending, unsavedPhrase, entry } = own;
  const isPhraseSaved = root !== undefined && unsavedPhrase === undefined;
  return {
    state: root === undefined ? "none" : ending === undefined ? "active" : "ended",
    name: people.name,
    isPhraseSaved,
    passkeyCount: root ? passkeyBoxes(root).length : 0,
    isSaved:
      isPhraseSaved &&
      !ending &&
      isKept &&
      freePlaces(root) > 0 &&
      listsAll &&
      !own.isMoving &&
      teams.every(({ state, isSaved }) => isSaved || state === "ended"),
    teams: teams.sort((a, b) => (a.name < b.name ? -1 : Number(a.name > b.name))),
    devices: own.devices.map((key) => ({
      key,
      name: own.nameOf(key),
      isSelf: equalBytes(key, self),
      addedMs: root && addedMsOf(root, key),
      hasEverything: copies.every((holders) => holders.some((each) => equalBytes(each, key))),
    })),
    keepers: root ? own.encryption.keepers.listOf(root).present.map(writtenAddress) : [],
    warnings: [
      ...(entry !== undefined && entry.store === undefined
        ? [reason`the account is not open: ${entry.problem}`]
        : []),
      ...accountFindings(parts),
      ...(root === undefined || ending !== undefined
        ? []
        : [
            ...own.encryption.keepers.findings(root),
            ...retirements.crowding(root),
            ...silenceOfAccount(own, root),
          ]),
      ...(root && clock.now() < parts.entry.notices.untilMs ? parts.entry.notices.lines : []),
      ...own
        .otherRoots()
        .flatMap((team) => warningsOfTeam(own, team).map((each) => reason`${teamName(team)}: ${each}`)),
      ...absentFiles.flat(),
    ],
  };
}

/** A keeper that has none of its teams deletes it after 30 days. */
export async function isAccountKept({ own, keepers }: AccountParts): Promise<boolean> {
  const { root } = own;
  return root !== undefined && (await isOnKeeper(own, root, (each) => keepers.isWanted(each)));
}

function warningsOfTeam(own: OwnAccount, root: Store): Reason[] {
  const team = teamName(root);
  if (own.ending !== undefined || isAboutToBeListed(own, root)) return [];
  if (own.listed(root)?.isGone !== false) {
    const text = reason`it is not in the account, so a recovery needs its link: ${advice("save-account", "save the account")}`;
    return [...teamFindings(own, root), coded("team-not-in-account", { team }, text)];
  }
  return [
    ...teamFindings(own, root),
    ...disputesIn(own, root),
    ...own.encryption.keepers.losses(root),
    ...own.ports.retirements.crowding(root),
    ...lackOfCopies(own, root),
  ];
}

function lackOfCopies(own: OwnAccount, root: Store): Reason[] {
  if (own.ports.membership.keepersOf(root).length > 0) return silentKeepers(own, root, ADD_KEEPER);
  if (hasSecondDevice(own, root)) return [];
  const link = advice("link-device", "link one");
  const remedy = own.devices.length > 1 ? reason`start another device of yours, or ${link}` : link;
  const ofDevice =
    own.ports.transport.isPage === true ? "" : reason`; for a copy on a second device, ${remedy}`;
  const text = reason`it has no keeper, so the phrase alone does not bring it back: ${ADD_KEEPER}${ofDevice}`;
  return [coded("team-not-kept", { team: teamName(root) }, text)];
}

/** The account follows a team to its next keeper, so the warning of that team is enough. */
function silenceOfAccount(own: OwnAccount, root: Store): Reason[] {
  if (own.teams().some((team) => own.ports.membership.keepersOf(team).length > 0)) return [];
  return silentKeepers(own, root, advice("keep-account", "give the account a token of its own"));
}

/** Waiting does not help if their only holder is gone, so the team would never be saved, and nothing would say why. */
async function absentFilesOf({ ports }: OwnAccount, root: Store): Promise<Reason[]> {
  const team = teamName(root);
  const { standings, parts, onlyHereFileCount } = await ports.custody.report(root);
  const keepers = standings.filter((each) => each.isKeeper && each.isOnline && hasAllWrites(each));
  const count = Math.min(...keepers.map(({ lackedFileCount }) => lackedFileCount)) - onlyHereFileCount;
  if (keepers.length === 0 || count <= 0 || parts.every(({ absentFileCount }) => absentFileCount === 0))
    return [];
  const text = reason`${team}: neither a keeper nor this device has ${counted(count, "file")}: start a device that has it, or delete it; see ${advice("list-files", "the list of files")}`;
  return [coded("files-not-kept", { team, count }, text)];
}

/** Whether this node is creating or joining the team, and will add it to the account by itself. */
function isAboutToBeListed(own: OwnAccount, root: Store): boolean {
  const isEntering = entering(own).some((each) => equalBytes(each, root.genesisHash));
  return isEntering && own.listed(root)?.isGone !== false && own.writable !== undefined;
}

async function teamOf(own: OwnAccount, { genesisHash, listings }: ListedTeam): Promise<AccountTeam> {
  const root = copyOf(own, { genesisHash });
  const base = {
    genesisHash,
    name: root?.system.name() || listings[0]!.name,
    role: Role.UNSPECIFIED,
    isSaved: false,
    copies: [],
  };
  if (root === undefined) return { ...base, state: "missing" };
  if (!own.isActive(root)) return { ...base, state: "ended" };
  const { phraseKey } = own.notes;
  const leadsThere = phraseKey !== undefined && isCovered(root, phraseKey) && isListedAsItIs(own, root);
  const role = root.roster.roleOf();
  return {
    ...base,
    state: "member",
    role,
    isSaved:
      leadsThere &&
      freePlaces(root) > 0 &&
      disputesIn(own, root).length === 0 &&
      (await isOnKeeper(own, root)),
    copies: await devicesWithAll(own, root),
  };
}

/** A new device takes no checkpoint that a revocation has cut, so it would lack all that this covers. */
function disputesIn({ ports }: OwnAccount, root: Store): Reason[] {
  return ports.catalog
    .below(root)
    .flatMap((child) => ports.pruning.findings(child))
    .filter((each) => adviceIn(each).some(({ kind }) => kind === "prune"));
}

function addedMsOf({ system }: Store, device: PubKey): number | undefined {
  const id = system.admissionOf(device);
  return id && hlcToMs(idTimestamp(id));
}
