/**
 * A database in the cache, whose transactions go into the frames of its team. A flush resolves when those are committed.
 *
 * Nothing is ever rolled back. Instead, any fault ends the fence, and the team is loaded again.
 */
import { LatticeError } from "@lattice/model";
import type { Storage, Table, TableReader } from "@lattice/storage";
import type { Fence } from "../engines/fence.ts";
import type { FrameLog } from "../frames/frame-log.ts";
import { encodeChange } from "../frames/frame.ts";
import type { TeamDatabases } from "../frames/team-databases.ts";

export interface Recording {
  readonly databases: TeamDatabases;
  readonly frames: FrameLog;
  readonly fence: Fence;
}

export class RecordedStorage implements Storage {
  readonly rollbackCount = 0;
  readonly #recording: Recording;
  readonly #cache: Storage;
  readonly #opening: Uint8Array;

  constructor(path: string, recording: Recording) {
    const { databases, frames, fence } = recording;
    this.#recording = recording;
    this.#opening = encodeChange(["open", path]);
    fence.signal.throwIfAborted();
    if (!databases.paths.has(path)) frames.append([this.#opening]);
    try {
      this.#cache = databases.open(path, (error) => fence.end(error));
    } catch (error) {
      throw LatticeError.from(error).code === "in-use" ? error : fence.end(error);
    }
  }

  table(name: string): TableReader {
    return this.#cache.table(name);
  }

  transaction<T>(body: (table: (name: string) => Table) => T): T {
    const changes = [this.#opening];
    const result = this.#cache.transaction((table) =>
      body((name) => new RecordedTable(table(name), name, changes)),
    );
    if (changes.length > 1) this.#recording.frames.append(changes);
    return result;
  }

  async flush(): Promise<void> {
    const { frames, fence } = this.#recording;
    await Promise.all([frames.flush(), this.#cache.flush()]).catch((error: unknown) => {
      throw LatticeError.from(error).code === "closed" ? error : fence.end(error);
    });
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

class RecordedTable implements Table {
  readonly #table: Table;
  readonly #name: string;
  readonly #changes: Uint8Array[];

  constructor(table: Table, name: string, changes: Uint8Array[]) {
    this.#table = table;
    this.#name = name;
    this.#changes = changes;
  }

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
