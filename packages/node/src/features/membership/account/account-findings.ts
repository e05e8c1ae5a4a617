/** What needs attention in an account, and in each of its teams. */
import type { Store } from "@lattice/kernel";
import { advice, coded, codeIn, equalBytes, reason, toHex, type PubKey, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { teamName } from "../../../stores/store-name.ts";
import { hasGoneAlone } from "../people/has-gone-alone.ts";
import { isCovered, UPGRADE } from "../people/phrases.ts";
import type { AccountKeepers } from "./background/account-keepers.ts";
import { isAddedByRemovedDevice, type ListedTeam } from "./account-notes.ts";
import { MOVE_UNFINISHED, newerPhraseFindings, outrankedFindings } from "./move/move-findings.ts";
import type { OwnAccount } from "./own-account.ts";
import type { TeamEntry } from "./team-entry.ts";

export interface AccountParts {
  readonly own: OwnAccount;
  readonly keepers: AccountKeepers;
  readonly entry: TeamEntry;
}

export const PHRASE_UNSAVED: Reason = coded(
  "phrase-unsaved",
  {},
  reason`the recovery phrase is only on this device: ${advice("confirm-phrase", "write it down, and type it back")}`,
);

export function accountFindings(parts: AccountParts): Reason[] {
  const { own, entry } = parts;
  const { root, ending } = own;
  if (root === undefined || ending !== undefined) return ending ? [ending] : [];
  if (own.isUnused) return [];
  const missing = missingTeams(own).map((listed) => {
    const team = listed.listings[0]!.name;
    const why = entry.whyMissing(listed) || "it has not been fetched";
    const text = reason`team "${team}" is not on this device (${why}): start a device that has it, and ${advice("recover-account", "enter with the phrase")} if it stays away; if you are no longer in it, ${advice("leave-team", "leave it", team)}`;
    return coded("team-missing", { team }, text);
  });
  const others = strangersIn(root).map((key) => {
    const name = shortForm(key);
    const text = reason`${name} can read the account, but is not a device of its person: ${advice("remove-from-account", "remove it", name)}`;
    return coded("account-has-stranger", { name }, text);
  });
  return [
    ...(own.unsavedPhrase ? [PHRASE_UNSAVED] : []),
    ...keeperFindings(root, parts),
    ...missing,
    ...others,
    ...(own.isMoving ? [MOVE_UNFINISHED] : []),
  ];
}

function keeperFindings(root: Store, { own, keepers }: AccountParts): Reason[] {
  const all = own.ports.membership.keepersOf(root);
  const withToken = advice("keep-account", "give the account a token of its own");
  if (all.length > 0) {
    const text = reason`no team of the account is on its keeper, which deletes it 30 days after the last has gone: join a team, or ${withToken}`;
    return all.some((each) => keepers.isWanted(each)) ? [] : [coded("account-without-team", {}, text)];
  }
  // Teams without a keeper are a choice, which the status of the account names.
  if (keepers.refusal === undefined) return [];
  if (codeIn(keepers.refusal)?.code === "keeper-outdated")
    return [reason`no keeper has the account, because ${keepers.refusal}`];
  const text = reason`no keeper has the account (${keepers.refusal}): ${withToken}`;
  return [coded("account-not-kept", {}, text)];
}

export function teamFindings(own: OwnAccount, root: Store): Reason[] {
  const account = own.root;
  const listed = own.listed(root);
  if (account === undefined || own.ending !== undefined || !own.isActive(root)) return [];
  const team = teamName(root);
  const nameOf = (key: PubKey): string => own.nameOf(key);
  const remove = (text: string, key: PubKey): Reason =>
    advice("remove-from-account", text, wordFor(own, key));
  const kept = root.system
    .devicesOf(root.author)
    .filter((key) => wasRemoved(account, key))
    .flatMap(
      (key) =>
        outrankedFindings(own, root, key) ??
        coded(
          "device-still-in-team",
          { device: nameOf(key), key: toHex(key), team },
          reason`${nameOf(key)} was removed from the account, but is still in this team: unless a thief has done that, ${remove("remove it again", key)}`,
        ),
    );
  if (listed?.isGone !== false) return kept;
  const lost = own.devices
    .filter((key) => hasGoneAlone(root.system, key) && wasRemoved(root, key))
    .map((key) =>
      coded(
        "device-still-in-account",
        { device: nameOf(key), key: toHex(key), team },
        reason`${nameOf(key)} was removed from this team, but gets all future teams of the account: if it is stolen, ${remove("remove it from the account", key)}`,
      ),
    );
  const doubt = reason`a removed device has added this team to the account: ${advice("leave-team", "leave it", team)}, or ${advice("save-account", "save the account")} if you know it`;
  const { phraseKey } = own.notes;
  const uncovered = reason`the account's phrase does not cover this team: ${root.system.hasTickets() ? advice("save-account", "save the account") : UPGRADE}`;
  return [
    ...kept,
    ...lost,
    ...newerPhraseFindings(own, root),
    ...(isAddedByRemovedDevice(listed) ? [coded("team-doubtful", { team }, doubt)] : []),
    ...(phraseKey && !isCovered(root, phraseKey) ? [coded("team-not-in-account", { team }, uncovered)] : []),
  ];
}

/** Undefined unless this node has an open copy that has ever known it, and the keys for that. */
export function copyOf(
  { ports }: OwnAccount,
  { genesisHash }: Pick<ListedTeam, "genesisHash">,
): Store | undefined {
  const copy = ports.catalog.byGenesis(genesisHash)?.store;
  const isKnown = copy?.system.admissionOf(copy.author) !== undefined;
  return isKnown && copy.gate.find("locked")?.authors.length !== 0 ? copy : undefined;
}

export function missingTeams(own: OwnAccount): ListedTeam[] {
  return [...own.notes.teams.values()].filter((team) => !team.isGone && copyOf(own, team) === undefined);
}

/** The members of an account that belong to another person. */
export function strangersIn({ system, history }: Store): PubKey[] {
  return system
    .memberKeys()
    .filter((key) => !equalBytes(system.personOf(key), history.genesis.intention.author));
}

/** A name that another device shares would select that one. */
function wordFor(own: OwnAccount, key: PubKey): string {
  const name = own.nameOf(key);
  const namesakes = own
    .open()
    .system.allKeys()
    .filter((each) => own.nameOf(each) === name);
  return namesakes.length > 1 ? shortForm(key) : name;
}

/** A device that has signed out was not. */
export function wasRemoved({ system }: Store, key: PubKey): boolean {
  if (system.admissionOf(key) === undefined || system.isMember(key)) return false;
  return !equalBytes(system.lastChangeOf(key)?.by ?? new Uint8Array(0), key);
}
