/**
 * The words with which a message names a device or a team of the account. A command or a call must find exactly that
 * one. A name reads best, but anybody can choose it, even a thief. So if Ann has two devices named "laptop", a message
 * names each by the start of its key. A team gets the start of its id.
 */
import type { Store } from "@lattice/kernel";
import { storeIdOf, type PubKey } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { teamName } from "../../../stores/store-name.ts";
import { ACCOUNT_TIMESTAMP } from "../people/account-timestamp.ts";
import type { OwnAccount } from "./own-account.ts";
import type { ListedTeam } from "./own/notes.ts";

export function deviceSelector(own: OwnAccount, key: PubKey): string {
  const name = own.nameOf(key);
  const { system } = own.rootOrThrow();
  // Former devices count too, because a removal can name those.
  const withSameName = system.allKeys().filter((each) => own.nameOf(each) === name);
  return withSameName.length > 1 ? shortForm(key) : name;
}

export function teamSelector(own: OwnAccount, team: ListedTeam): string {
  const nameOf = ({ genesisHash, name }: ListedTeam): string =>
    own.storeOf(genesisHash)?.system.name() || name;
  const name = nameOf(team);
  const withSameName = [...own.notes.teams.values()].filter((each) => !each.isGone && nameOf(each) === name);
  return name === "" || withSameName.length > 1 ? shortForm(storeIdOf(team.genesisHash)) : name;
}

/** Names a team or an account in a sentence. The user of an app never sees the name of the account's store. */
export function rootLabel(root: Store): string {
  // The first write of every account has this fixed timestamp.
  const isAccount = root.history.genesis.intention.timestamp === ACCOUNT_TIMESTAMP;
  return isAccount ? "your account" : `"${teamName(root)}"`;
}
