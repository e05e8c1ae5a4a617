import { HANDLE_VERSION } from "@lattice/handle";

/** A database of a lower version belongs to tabs that name no version, neither to each other nor to their worker. */
export const FIRST_NAMED_VERSION = 3;

/** The name of the lock and of the channel that the tabs of one version share. */
export function tabsName(database: string, version: number = HANDLE_VERSION): string {
  return version < FIRST_NAMED_VERSION ? `lattice:${database}` : `lattice@${version}:${database}`;
}
