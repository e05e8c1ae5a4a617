/**
 * Says which teams and devices an account has, and whether it is *saved*: whether the recovery phrase and a keeper
 * would bring all of it back after the loss of every device. Commands and apps show this status, and a sign-out relies
 * on it (accounts.md).
 */
import type { Store } from "@lattice/kernel";
import { equalBytes, hlcToMs, idTimestamp, type Hash, type PubKey, type Reason } from "@lattice/model";
import { Role } from "@lattice/systemstore";
import { passkeyBoxes } from "../passkeys/stored-boxes.ts";
import { freePlaces } from "../people/grants.ts";
import { isCovered } from "../people/phrases.ts";
import type { ListedTeam } from "./account-notes.ts";
import type { AccountParts } from "./account-parts.ts";
import type { OwnAccount } from "./own-account.ts";
import { devicesWithAll, isOnKeeper } from "./sources/holders.ts";
import { writtenAddress } from "./sources/written-address.ts";
import {
  absentFileWarnings,
  cutCheckpointWarnings,
  isAboutToBeListed,
  statusWarnings,
} from "./status-warnings.ts";
import { usableCopyOf } from "./teams/team-copies.ts";
import { isListingCurrent } from "./teams/team-listing.ts";

export interface AccountTeam {
  readonly genesisHash: Hash;
  readonly name: string;
  /** `missing`: it is not on this device. `ended`: it was destroyed, or has removed this device. */
  readonly state: "member" | "missing" | "ended";
  readonly role: Role;
  /** Whether a keeper has all of it, and a new device could find and enter it with the phrase. */
  readonly isSaved: boolean;
  /** The other devices that have confirmed all its writes and files. */
  readonly copies: readonly PubKey[];
}

export interface AccountDevice {
  readonly key: PubKey;
  readonly name: string;
  readonly isSelf: boolean;
  /** When the device came into the account, by the clock of the device that wrote its admission. */
  readonly addedMs: number | undefined;
  /**
   * Whether it is another device, and has confirmed all teams and the account's own (private) tables, with their files.
   */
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
  // A team *is gone* once the person has left or destroyed it, and the status then leaves it out.
  const listed = [...own.notes.teams.values()].filter(({ isGone }) => !isGone);
  // A team that is being created or joined is not in `listed` yet, so nothing here would show that it is unsaved.
  const listsAllTeams = !own.otherRoots().some((root) => isAboutToBeListed(own, root));

  const teams = await Promise.all(listed.map((team) => teamStatus(own, team)));
  const isKept = await isAccountKept(parts);
  // A saved team has all its files on a keeper, so only the others are searched for absent ones.
  const fileWarnings = await Promise.all(
    unsavedRoots(own, teams).map((root) => absentFileWarnings(own, root)),
  );
  // These devices have all of the account itself. The list is empty while a team is not listed yet, or after the
  // account has ended, so that no device shows as having everything then.
  const accountCopies = own.root && listsAllTeams && !own.whyEnded ? await devicesWithAll(own, own.root) : [];

  // The account may have changed during the waits, so its state is read only now. The teams are still those from before
  // the waits.
  const { root, whyEnded, unsavedPhrase } = own;
  const isPhraseSaved = root !== undefined && unsavedPhrase === undefined;
  // A recovery adds a device, and a person can have only so many. `freePlaces` is how many more fit.
  const isRecoverable = isPhraseSaved && !whyEnded && isKept && freePlaces(root) > 0;
  // A team that has ended has nothing that a recovery could bring back.
  const liveTeams = teams.filter(({ state }) => state !== "ended");
  // While this device moves here from another account, that account's teams may not be listed here yet.
  const areTeamsSaved = listsAllTeams && !own.isMoving && liveTeams.every(({ isSaved }) => isSaved);
  const copiesOfEachRoot = [accountCopies, ...liveTeams.map(({ copies }) => copies)];
  return {
    state: stateOf(own),
    name: own.ports.people.name,
    isPhraseSaved,
    passkeyCount: root ? passkeyBoxes(root).length : 0,
    isSaved: isRecoverable && areTeamsSaved,
    // The order is only for display. It goes by code units, and nothing relies on that.
    teams: teams.sort((a, b) => (a.name < b.name ? -1 : Number(a.name > b.name))),
    devices: own.devices.map((key) => ({
      key,
      name: own.nameOf(key),
      isSelf: equalBytes(key, own.ports.self),
      addedMs: root && addedMsOf(root, key),
      hasEverything: copiesOfEachRoot.every((copies) => copies.some((each) => equalBytes(each, key))),
    })),
    keepers: root ? own.encryption.keepers.listOf(root).present.map(writtenAddress) : [],
    warnings: [...statusWarnings(parts), ...fileWarnings.flat()],
  };
}

/**
 * Whether a keeper has all of the account, and will go on holding it. `isWanted` checks the latter: a keeper deletes an
 * account after 30 days unless it holds one of its teams, or was added with a token from its operator.
 */
export async function isAccountKept({ own, keepers }: AccountParts): Promise<boolean> {
  const { root } = own;
  return root !== undefined && (await isOnKeeper(own, root, (keeper) => keepers.isWanted(keeper)));
}

function stateOf({ root, whyEnded }: OwnAccount): AccountStatus["state"] {
  if (root === undefined) return "none";
  return whyEnded === undefined ? "active" : "ended";
}

async function teamStatus(own: OwnAccount, listed: ListedTeam): Promise<AccountTeam> {
  const root = usableCopyOf(own, listed);
  const base = {
    genesisHash: listed.genesisHash,
    name: root?.system.name() || listed.name,
    role: Role.UNSPECIFIED,
    isSaved: false,
    copies: [],
  };
  if (root === undefined) return { ...base, state: "missing" };
  if (!own.isActive(root)) return { ...base, state: "ended" };

  const role = root.roster.roleOf();
  const isSaved = couldRecoveryEnter(own, root) && (await isOnKeeper(own, root));
  const copies = await devicesWithAll(own, root);
  return { ...base, state: "member", role, isSaved, copies };
}

/**
 * Whether a new device could find the team through the account, admit itself with the phrase, and then get all data.
 * `isCovered` says that the phrase opens a recovery key of the team. The account's listing must lead to the present
 * keepers, and the person must have room for another device. A new device refuses a checkpoint that a revocation has
 * cut, and would lack the writes before it.
 */
function couldRecoveryEnter(own: OwnAccount, root: Store): boolean {
  const { phraseKey } = own.notes;
  return (
    phraseKey !== undefined &&
    isCovered(root, phraseKey) &&
    isListingCurrent(own, root) &&
    freePlaces(root) > 0 &&
    cutCheckpointWarnings(own, root).length === 0
  );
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
