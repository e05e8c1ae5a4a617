import type { TeamProblem, TeamRecord } from "@lattice/keeper";
import { LatticeError, type Clock } from "@lattice/model";
import type { Engines } from "../engines/engines.ts";

export interface MovePorts extends Engines {
  /** For temporary files. */
  readonly directory: string;
  readonly clock: Clock;
  readonly signal?: AbortSignal | undefined;
}

export interface MoveReport {
  /** Those that have arrived whole, with the accounts of their people. */
  readonly teamCount: number;
  /** How many of them an earlier import had copied already. */
  readonly unchangedCount: number;
  readonly problems: readonly TeamProblem[];
}

/** A problem of one team does not stop the others, but one of an engine or a disk does. `move` resolves with whether it had work. */
export async function moveEach(
  records: Iterable<TeamRecord> | AsyncIterable<TeamRecord>,
  { signal }: MovePorts,
  move: (record: TeamRecord) => Promise<boolean>,
): Promise<MoveReport> {
  const problems: TeamProblem[] = [];
  let teamCount = 0;
  let unchangedCount = 0;
  for await (const record of records) {
    signal?.throwIfAborted();
    try {
      if (!(await move(record))) unchangedCount += 1;
      teamCount += 1;
    } catch (error) {
      const { code, message, cause } = LatticeError.from(error);
      // A fence hides the error of the database.
      if (!["corrupt", "conflict", "not-found"].includes(code))
        throw cause instanceof LatticeError ? cause : error;
      problems.push({ team: record.id, text: message });
    }
  }
  return { teamCount, unchangedCount, problems };
}
