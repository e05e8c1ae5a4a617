/** The databases of one team in a directory, with the names that a keeper with one process gives them. Nothing here is synced to disk. */
import { existsSync, renameSync } from "node:fs";
import { join } from "node:path";
import { TEAM_TABLES } from "@lattice/keeper";
import { INVENTORY_FILE } from "@lattice/keeper/internal";
import { LOG_TABLES } from "@lattice/kernel";
import { defined, LatticeError } from "@lattice/model";
import { openLmdbStorage, removeLmdbStorage, type Storage } from "@lattice/storage";
import { PART_BYTES } from "../limits.ts";
import { decodeFrame, encodeChange, encodeFrame, type Change } from "./frame.ts";

const PATH = /^(meta\.db|stores\/[\w-]+\/intentions\/\w[\w.-]*)$/;

export class TeamDatabases {
  readonly directory: string;
  /** Those that must exist. */
  readonly paths: Set<string> = new Set();

  constructor(directory: string) {
    this.directory = directory;
  }

  fileOf(path: string): string {
    if (!PATH.test(path)) throw new LatticeError("corrupt", `"${path}" is not the name of a database`);
    return join(this.directory, path);
  }

  /** Throws `corrupt` if the file is gone, because an empty one would be taken for the truth. */
  open(path: string, onDamage?: (error: LatticeError) => void): Storage {
    const file = this.fileOf(path);
    if (this.paths.has(path) && !existsSync(file))
      throw new LatticeError("corrupt", `${file} is gone`, { details: { file } });
    this.paths.add(path);
    return openLmdbStorage({
      path: file,
      tables: tablesOf(path),
      durability: "lazy",
      syncsOnClose: false,
      checksums: true,
      verifiedBytesMax: 0,
      closesIdleFile: true,
      residentTables: ["tips", "meta"],
      ...(onDamage && { onDamage }),
    });
  }

  /** The databases must be closed. */
  move([, path, target]: Extract<Change, { 0: "rename" | "remove" }>): void {
    if (target !== undefined) {
      removeLmdbStorage(this.fileOf(target));
      renameSync(this.fileOf(path), this.fileOf(target));
      this.paths.add(target);
    }
    removeLmdbStorage(this.fileOf(path));
    this.paths.delete(path);
  }

  async replay(frames: AsyncIterable<Uint8Array>): Promise<void> {
    const opened = new Map<string, Storage>();
    const close = async (): Promise<void> => {
      await Promise.all(opened.values().map((each) => each.close()));
      opened.clear();
    };
    try {
      for await (const frame of frames) {
        let storage: Storage | undefined;
        for (const change of decodeFrame(frame)) {
          if (change[0] === "open")
            opened.set(change[1], (storage = opened.get(change[1]) ?? this.open(change[1])));
          else if (change[0] === "put" || change[0] === "delete")
            write(defined(storage, "a row has a database"), change);
          else await close().then(() => this.move(change));
        }
        for (const each of opened.values()) await each.flush();
      }
    } finally {
      await close();
    }
  }

  /** Yields frames from which `replay` makes the same databases. Those must be closed. */
  async *dump(): AsyncIterable<Uint8Array> {
    let changes = [] as Uint8Array[];
    let bytes = 0;
    for (const path of this.paths) {
      await using storage = this.open(path);
      changes.push(encodeChange(["open", path]));
      for (const table of tablesOf(path))
        for (const [key, value] of storage.table(table).range()) {
          changes.push(encodeChange(["put", table, key, value]));
          bytes += changes.at(-1)!.length;
          if (bytes < PART_BYTES) continue;
          yield encodeFrame(changes);
          changes = [encodeChange(["open", path])];
          bytes = 0;
        }
    }
    yield encodeFrame(changes);
  }
}

function write(storage: Storage, [, name, key, value]: Extract<Change, { 0: "put" | "delete" }>): void {
  storage.transaction((table) =>
    value === undefined ? table(name).delete(key) : table(name).put(key, value),
  );
}

function tablesOf(path: string): readonly string[] {
  return path === INVENTORY_FILE ? TEAM_TABLES : LOG_TABLES;
}
