/**
 * Says which of the teams that an account lists are on this device. A team is *missing* if another device has created
 * or joined it, and this one has not fetched it yet, or cannot.
 */
import type { Store } from "@lattice/kernel";
import type { OwnAccount } from "../own-account.ts";
import type { ListedTeam } from "../own/notes.ts";

/** A team that the person has left is *gone*, and so not missing. */
export function missingTeams(own: OwnAccount): ListedTeam[] {
  return [...own.notes.teams.values()].filter(
    (team) => !team.isGone && usableCopyOf(own, team) === undefined,
  );
}

/** This node's open copies of all teams that the account has ever listed, including those that are gone. */
export function listedCopies(own: OwnAccount): Store[] {
  return [...own.notes.teams.values()].flatMap(({ genesisHash }) => own.storeOf(genesisHash) ?? []);
}

/**
 * This node's open copy of a team. An unfinished join can leave a copy that has never admitted this node, or that it
 * cannot decrypt, and neither counts. A copy of a team that has removed this node does count: that team has ended for
 * this device, and is not missing.
 */
export function usableCopyOf(own: OwnAccount, { genesisHash }: ListedTeam): Store | undefined {
  const copy = own.storeOf(genesisHash);
  const wasAdmitted = copy?.system.admissionOf(copy.author) !== undefined;
  return wasAdmitted && !lacksAllKeys(copy) ? copy : undefined;
}

/**
 * A store's gate has the entry `locked` while this node cannot decrypt some writes. The entry names their authors, or
 * nobody if the node has no encryption key at all.
 */
export function lacksAllKeys({ gate }: Store): boolean {
  return gate.find("locked")?.authors.length === 0;
}
