import { readRecords, type TeamRecord } from "@lattice/keeper";
import { assertNotOfFleet } from "./fleet/fleet-options.ts";
import { readAddress } from "./keeper-files.ts";

export interface KeptTeam {
  /** The genesis hash of its root, which names its directory. */
  readonly id: string;
  readonly account: string;
  /** While it is open, these two can be a little behind. */
  readonly storeCount: number;
  readonly bytes: number;
  /** When it was last open. */
  readonly activeMs: number;
  readonly isOpen: boolean;
  /** When it removed the keeper, was destroyed, or lost its last host. It is dropped 30 days later. */
  readonly releasedMs: number | undefined;
  /** Set if it is the account of a person in one of this customer's teams. */
  readonly isGuest?: true;
}

/** Lists the teams in a keeper's directory, and those whose records are unusable. The keeper may run meanwhile. For one with a database, use `reachKeeper`. */
export function keeperTeams(dataDirectory: string): { teams: KeptTeam[]; warnings: string[] } {
  readAddress(dataDirectory);
  assertNotOfFleet(dataDirectory);
  const warnings: string[] = [];
  const records = readRecords(dataDirectory, (id, why) =>
    warnings.push(`the record of team ${id} is unusable: ${why}`),
  );
  return { teams: records.map(keptTeamOf), warnings };
}

export function keptTeamOf({
  id,
  grant: { account },
  stores,
  bytes,
  activeMs,
  isOpen,
  ...rest
}: TeamRecord): KeptTeam {
  const releasedMs = rest.releasedMs ?? rest.hostlessMs;
  return {
    id,
    account,
    storeCount: stores.length,
    bytes,
    activeMs,
    isOpen,
    releasedMs,
    ...(rest.isGuest && { isGuest: true }),
  };
}
