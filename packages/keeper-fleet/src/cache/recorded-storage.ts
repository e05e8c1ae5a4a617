/**
 * A log or the inventory of a team in a fleet. Reads and writes use a local file, which is only a cache. Each write is
 * also *recorded*: it goes into the *frames* that the team's owner commits to PostgreSQL, and a flush waits for that
 * commit.
 *
 * A recorded write cannot be taken back, so `rollback` cannot work here. Instead it ends the `Fence`, which is this
 * process's right to change the team, and so does any fault. The team then closes, and is loaded again from what was
 * committed.
 */
import { LatticeError } from "@lattice/model";
import type { Storage, Table, TableReader } from "@lattice/storage";
import type { Fence } from "../engines/fence.ts";
import type { FrameLog } from "../frames/frame-log.ts";
import { encodeChange } from "../frames/frame.ts";
import type { TeamDatabases } from "../frames/team-databases.ts";

/** What all databases of one team share. */
export interface Recording {
  readonly databases: TeamDatabases;
  readonly frames: FrameLog;
  readonly fence: Fence;
}

export class RecordedStorage implements Storage {
  /** Nothing is ever rolled back here; see `rollback`. */
  readonly rollbackCount = 0;
  readonly #recording: Recording;
  readonly #cache: Storage;
  /** This change precedes the rows of each transaction, and says which database they belong to. */
  readonly #openChange: Uint8Array;

  constructor(path: string, recording: Recording) {
    const { databases, frames, fence } = recording;
    this.#recording = recording;
    this.#openChange = encodeChange(["open", path]);
    fence.signal.throwIfAborted();

    // A new database must exist after the next load, even if it gets no rows. This comes before `open`, which adds the
    // path.
    if (!databases.paths.has(path)) frames.append([this.#openChange]);

    try {
      this.#cache = databases.open(path, (error) => fence.end(error));
    } catch (error) {
      // Opening a database twice is a mistake of the caller, and no fault of the cache.
      throw LatticeError.from(error).code === "in-use" ? error : fence.end(error);
    }
  }

  table(name: string): TableReader {
    return this.#cache.table(name);
  }

  transaction<T>(body: (table: (name: string) => Table) => T): T {
    // The changes are recorded only after the transaction has succeeded, and all at once, so that they are in one
    // frame.
    const changes = [this.#openChange];
    const result = this.#cache.transaction((table) =>
      body((name) => new RecordedTable(table(name), name, changes)),
    );
    const hasWritten = changes.length > 1;
    if (hasWritten) this.#recording.frames.append(changes);
    return result;
  }

  async flush(): Promise<void> {
    const { frames, fence } = this.#recording;
    // Only the commit makes the writes durable. The cache is flushed too, because it keeps its writes in memory until a
    // flush.
    await Promise.all([frames.flush(), this.#cache.flush()]).catch((error: unknown) => {
      // A flush after `close` is not a fault of the cache.
      throw LatticeError.from(error).code === "closed" ? error : fence.end(error);
    });
    // A process that has lost the team must confirm nothing, even if it had nothing to commit.
    fence.signal.throwIfAborted();
  }

  rollback(): void {
    throw this.#recording.fence.end("a write was taken back");
  }

  /** Never rejects, so that a team that has lost its fence still closes all its files. */
  async close(): Promise<void> {
    const { frames, fence } = this.#recording;
    await Promise.all(
      [frames.flush(), this.#cache.close()].map((work) => work.catch((error: unknown) => fence.end(error))),
    );
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/** A table within one transaction, which adds each write to `changes`. */
class RecordedTable implements Table {
  readonly #table: Table;
  readonly #name: string;
  readonly #changes: Uint8Array[];

  constructor(table: Table, name: string, changes: Uint8Array[]) {
    this.#table = table;
    this.#name = name;
    this.#changes = changes;
  }

  // These reads are only passed on. They are properties, so that they can take their types from `Table`.
  get: Table["get"] = (key, into) => this.#table.get(key, into);
  has: Table["has"] = (key) => this.#table.has(key);
  range: Table["range"] = (range) => this.#table.range(range);
  count: Table["count"] = () => this.#table.count();

  put(key: Uint8Array, value: Uint8Array): void {
    this.#table.put(key, value);
    this.#changes.push(encodeChange(["put", this.#name, key, value]));
  }

  delete(key: Uint8Array): boolean {
    const hasExisted = this.#table.delete(key);
    if (hasExisted) this.#changes.push(encodeChange(["delete", this.#name, key]));
    return hasExisted;
  }
}
