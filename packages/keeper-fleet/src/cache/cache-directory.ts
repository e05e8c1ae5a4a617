/**
 * The directory in which a process of a fleet caches its teams. The process looks at it every few seconds, and leaves its
 * teams to the others while it has no room. The database and the bucket have all that is in it, so its loss costs no
 * data. The operator still hears of that, because the caches may now fill another disk than they should.
 */
import { existsSync } from "node:fs";
import { readdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { LatticeError, systemErrorName, type Log } from "@lattice/model";
import type { Outages } from "../outages.ts";
import { cacheRoomBytes } from "./cache-room.ts";

const NOTE_FILE = "README";
const NOTE = "The keeper loads these files from its database and its bucket. They need no backup.\n";
/** A cache is named by a UUID. */
const CACHE_OR_SCRATCH = /^([0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|scratch-\w{6})$/;

interface CacheDirectoryOptions {
  readonly directory: string;
  readonly outages: Outages;
  readonly log?: Log | undefined;
}

export class CacheDirectory {
  /** The room as of the last `look`, which comes before the process can take a team. */
  freeBytes = Infinity;
  readonly #options: CacheDirectoryOptions;
  #hasNote = false;

  constructor(options: CacheDirectoryOptions) {
    this.#options = options;
  }

  /** Deletes the caches of an earlier run. The directory itself stays, because it may be a mount or a link to one. */
  async clear(): Promise<void> {
    const { directory } = this.#options;
    const names = existsSync(directory) ? await readdir(directory) : [];
    for (const name of names.filter((each) => CACHE_OR_SCRATCH.test(each)))
      await rm(join(directory, name), { recursive: true, force: true });
  }

  /** Never rejects. */
  async look(): Promise<void> {
    const { directory, outages } = this.#options;
    try {
      const freeBytes = await cacheRoomBytes(directory);
      await this.#writeNote();
      this.freeBytes = freeBytes;
      outages.noteSuccess("caches");
    } catch (error) {
      // A dead disk counts as a full one.
      this.freeBytes = 0;
      const { message } = LatticeError.from(error);
      outages.noteFailure("caches", `cannot write to ${directory} (${message}): check its disk`);
    }
  }

  /** The note is for the operator. Writing it again shows whether it is still there, and whether the disk takes writes. */
  async #writeNote(): Promise<void> {
    const { directory, log } = this.#options;
    try {
      await writeFile(join(directory, NOTE_FILE), NOTE, { flag: this.#hasNote ? "r+" : "w" });
      this.#hasNote = true;
    } catch (error) {
      if (!this.#hasNote || systemErrorName(error) !== "ENOENT") throw error;
      this.#hasNote = false;
      log?.("warn", "the directory of the caches was emptied or unmounted: check its disk", { directory });
      await this.#writeNote();
    }
  }
}
