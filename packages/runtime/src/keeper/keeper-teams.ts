import { readRecords } from "@lattice/keeper";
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

/** Lists the teams in a keeper's directory, and those whose records are unusable. The keeper may run meanwhile. */
export function keeperTeams(dataDirectory: string): { teams: KeptTeam[]; warnings: string[] } {
  readAddress(dataDirectory);
  const warnings: string[] = [];
  const records = readRecords(dataDirectory, (id, why) =>
    warnings.push(`the record of team ${id} is unusable: ${why}`),
  );
  const teams = records.map(({ id, grant: { account }, stores, bytes, activeMs, isOpen, ...rest }) => {
    const [releasedMs, guest] = [
      rest.releasedMs ?? rest.hostlessMs,
      rest.isGuest === true && { isGuest: true as const },
    ];
    return { id, account, storeCount: stores.length, bytes, activeMs, isOpen, releasedMs, ...guest };
  });
  return { teams, warnings };
}
