/**
 * Refuses a second team with the name of another, because users select teams by name. Names can still be equal, if
 * devices choose them while apart, or if a person joins a team that somebody else has named.
 */
import type { Store } from "@lattice/kernel";
import { advice, LatticeError, reason } from "@lattice/model";
import type { OwnAccount } from "../own-account.ts";
import { missingTeams } from "./team-copies.ts";

/** Throws `already-exists` if one of these roots has the name, or a team of the account that this device lacks. */
export function assertNameIsFree(
  own: OwnAccount,
  name: string,
  { roots }: { roots: readonly Store[] },
): void {
  const { catalog, lifecycle } = own.ports;
  // A team has *moved* if it is archived and names a successor. Its name is then free again.
  const present = roots.filter((root) => !lifecycle.hasMoved(catalog.entryOf(root)!));
  const names = [...present.map((root) => root.system.name()), ...missingTeams(own).map((team) => team.name)];
  // A root needs no name, so any number may have none.
  if (name === "" || !names.includes(name)) return;
  const text = reason`you already have a team named "${name}": choose another name, or see ${advice("list-teams", "the list of teams")}`;
  throw new LatticeError("already-exists", text);
}
