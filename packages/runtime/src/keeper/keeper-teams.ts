/**
 * Lists the teams of a keeper for its operator. The keeper has a *record* of each team, with all that it must know
 * while the team is closed. A `KeptTeam` is the public part of that record.
 *
 * `keeperTeams` reads the records from a directory, and needs no running keeper. A running one answers with the same
 * type.
 */
import { diskError, readRecords, type TeamRecord } from "@lattice/keeper";
import { assertNotOfFleet } from "./fleet/fleet-options.ts";
import { readAddress } from "./keeper-files.ts";

export interface KeptTeam {
  /** The genesis hash of its root, which names its directory. */
  readonly id: string;
  /** The customer that pays for it. */
  readonly account: string;
  /** While the team is open, this and `bytes` can be a little behind. */
  readonly storeCount: number;
  readonly bytes: number;
  /** When it was last open. */
  readonly activeMs: number;
  readonly isOpen: boolean;
  /**
   * When the team stopped needing the keeper: it has removed the keeper or was destroyed, or it is a guest for which no
   * team pays. The keeper drops it 30 days later.
   */
  readonly releasedMs: number | undefined;
  /**
   * Set if it is a *guest*: a person's private account store, which the keeper holds like a team because that person is
   * in one of this customer's teams.
   */
  readonly isGuest?: true;
}

/**
 * Lists the teams in a keeper's directory, with a warning for each whose record is unusable. The keeper may run
 * meanwhile. For a keeper with a database, use `reachKeeper`.
 */
export function keeperTeams(dataDirectory: string): { teams: KeptTeam[]; warnings: string[] } {
  // This throws if no keeper has run there, so that a wrong path does not look like a keeper without teams.
  readAddress(dataDirectory);
  // A keeper with a database has its teams in that database, so its directory would look empty too.
  assertNotOfFleet(dataDirectory);

  const warnings: string[] = [];
  try {
    const records = readRecords(dataDirectory, (id, why) =>
      warnings.push(`the record of team ${id} is unusable: ${why}`),
    );
    return { teams: records.map(keptTeamOf), warnings };
  } catch (error) {
    throw diskError(error, dataDirectory);
  }
}

export function keptTeamOf(record: TeamRecord): KeptTeam {
  return {
    id: record.id,
    account: record.grant.account,
    storeCount: record.stores.length,
    bytes: record.bytes,
    activeMs: record.activeMs,
    isOpen: record.isOpen,
    // `hostlessMs` is the time at which a guest lost the last team that paid for it.
    releasedMs: record.releasedMs ?? record.hostlessMs,
    ...(record.isGuest && { isGuest: true }),
  };
}
