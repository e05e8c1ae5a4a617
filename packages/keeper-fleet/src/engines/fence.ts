/**
 * The right to change one team in the database. A process that takes a team gives it a new random *epoch*, and a statement takes effect
 * only while it holds a lock on the team's row with that epoch. So a new owner sees all that the former one has ever confirmed.
 * This needs no clock.
 */
import { LatticeError } from "@lattice/model";
import type { Database } from "./engines.ts";

export const LOCK_TEAM = "select id from lattice.teams where id = $1 and epoch = $2 for share";

export class Fence {
  readonly team: string;
  readonly epoch: string;
  readonly #database: Database;
  readonly #ending = new AbortController();

  constructor(database: Database, { team, epoch }: { team: string; epoch: string }) {
    this.#database = database;
    this.team = team;
    this.epoch = epoch;
  }

  get signal(): AbortSignal {
    return this.#ending.signal;
  }

  /** Nothing runs afterwards. A `fault` says that the team did not end in good order. Returns the error of all later calls. */
  end(fault?: unknown): LatticeError {
    this.#ending.abort(
      new LatticeError("unavailable", "the team moves to another process: try again", { cause: fault }),
    );
    return this.signal.reason as LatticeError;
  }

  get fault(): unknown {
    return (this.signal.reason as Error | undefined)?.cause;
  }

  /**
   * Runs the parts as one statement. `$1` is the team, and `$2` the epoch. The first part locks the row and is named `held`, and
   * the others must depend on it. Any error ends the fence, because the cache may then differ from the truth.
   */
  async run([held, ...parts]: readonly string[], values: readonly unknown[] = []): Promise<void> {
    this.signal.throwIfAborted();
    const text = `with held as (${held})${parts.map((part, at) => `, part${at} as (${part})`).join("")} select from held`;
    const rows = await this.#database
      .query(text, [this.team, this.epoch, ...values])
      .catch((error: unknown) => {
        throw this.end(error);
      });
    if (rows.length === 0)
      throw this.end("another process has taken it, or the database has gone back in time");
  }
}
