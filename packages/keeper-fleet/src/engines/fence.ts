/**
 * A *fence* is the right of one process to change one team in the database. It protects the team from a former owner
 * that was only frozen or cut off, and still tries to write.
 *
 * A process that takes a team writes a new random *epoch* into the team's row. Each later change is one statement,
 * which locks that row and takes effect only if the epoch is still the same. So a new owner sees all that the former
 * one has ever confirmed, and no clock is needed.
 *
 * This is not the op of the same name that pauses outdated software.
 *
 * A fence ends once and for good. Its `signal` then makes the process close the team and delete its cache.
 */
import { LatticeError } from "@lattice/model";
import type { Database } from "./engines.ts";

/** Statements with this lock can run side by side, but the epoch cannot change until they have committed. */
const SHARED_LOCK = "select id from lattice.teams where id = $1 and epoch = $2 for share";
const MOVE_TEXT = "the team moves to another process: try again";

/**
 * The pieces of one SQL statement. In all of them, `$1` is the team, `$2` the epoch, and `$3` the first of `values`.
 */
interface FencedStatement {
  /**
   * Locks the team's row if it has the epoch, and returns it under the name `held`. A statement that changes the row
   * itself does so here. Default: a shared lock.
   */
  readonly lock?: string;
  /** Each change must read from `held`, so that it does nothing if the epoch is outdated. */
  readonly changes: readonly string[];
  readonly values: readonly unknown[];
}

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

  /** Aborts when the fence ends. */
  get signal(): AbortSignal {
    return this.#ending.signal;
  }

  /** What has gone wrong. Undefined while the fence lasts, and if it has ended in good order. */
  get fault(): unknown {
    return (this.signal.reason as Error | undefined)?.cause;
  }

  /**
   * Ends the fence, so that no further statement starts. Only the first call counts, with or without a `fault`.
   * Returns the error that `run` throws from now on.
   */
  end(fault?: unknown): LatticeError {
    // Clients get the same text whatever has happened, because their remedy is the same. The fault is only the cause.
    this.#ending.abort(moveError(fault));
    return this.signal.reason as LatticeError;
  }

  /** Applies all changes atomically. Any error ends the fence, because the cache may then differ from the database. */
  async run({ lock = SHARED_LOCK, changes, values }: FencedStatement): Promise<void> {
    this.signal.throwIfAborted();

    // Each change becomes a `with` query. PostgreSQL runs those that change rows even if nothing refers to them, and
    // none sees the changes of another. The final `select` needs no columns, because only the number of its rows
    // matters.
    const parts = changes.map((change, index) => `, part${index} as (${change})`).join("");
    const heldRows = await this.#database
      .query(`with held as (${lock})${parts} select from held`, [this.team, this.epoch, ...values])
      .catch((error: unknown) => {
        throw this.end(error);
      });

    if (heldRows.length === 0)
      throw this.end("another process has taken it, or the database has gone back in time");
  }
}

/** The error of work on a team that this process does not own any more. */
export function moveError(cause?: unknown): LatticeError {
  return new LatticeError("unavailable", MOVE_TEXT, { cause });
}

/** This compares the text, because the error may have come from another process. */
export function isMoveError(error: unknown): boolean {
  return error instanceof LatticeError && error.message === MOVE_TEXT;
}
