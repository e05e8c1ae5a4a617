/**
 * Blobs as files in a directory, each named by its hash. The directory is created with the first write. The notes are
 * beside it, in a file with its name and `.json`.
 */
import { closeSync, fstatSync, open as openFd, read as readFd, statSync } from "node:fs";
import { mkdir, open, readdir, readFile, rm, stat, statfs } from "node:fs/promises";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { advice, isOutOfRoom, LatticeError, reason, systemErrorName } from "@lattice/model";
import { system } from "@lattice/system";
import type { BlobStorage } from "./blob-storage.ts";
import { OLD_NOTES } from "../old-notes.ts";
import { Lanes } from "../lanes.ts";
import { COARSE_DIRECTORY_TICK_MS, DIRECTORY_TICK_MS, RESERVE_BYTES_MAX, RESERVE_SHARE } from "../limits.ts";
import { sharedRuns } from "../shared-runs.ts";

const BLOB_NAME = /^[0-9a-f]{64}$/;
const PARTIAL = ".partial";
/** The ending of the file of a blob that is set aside. */
const SET_ASIDE_ENDING = ".damaged-0";
const STAT_COUNT = 64;

/** Node has four threads for files, and the logs need one. So the blobs of all stores together take only three. */
const threads = new Lanes(3);

/**
 * A turn of those threads costs more than a call that the system answers from memory. So a read takes only two turns, which
 * a `FileHandle` does not allow.
 */
const descriptors = { open: promisify(openFd), read: promisify(readFd) };

export class DirectoryStorage implements BlobStorage {
  readonly #directory: string;
  readonly #onMisread: ((path: string) => void) | undefined;
  readonly #setAside = new Set<string>();
  readonly #sync = sharedRuns(() => this.#syncIfChanged());
  readonly #room = sharedRuns(() => this.#measureRoom());
  /** Whether a name may not be durable yet. An earlier process may have left one. */
  #isChanged = true;
  /** The identity and dates of the directory when it last had all blobs. */
  #completeAt: string | undefined;
  #writeCount = 0;
  #exists = false;
  #assertInPlace: (() => void) | undefined;

  /** `onMisread` is called if a read of a file was wrong and the next one right. */
  constructor(directory: string, onMisread?: (path: string) => void) {
    this.#onMisread = onMisread;
    this.#directory = directory;
  }

  async open(assertInPlace?: () => void): Promise<Map<string, number>> {
    this.#assertInPlace = assertInPlace;
    const names = await this.#read(readdir(this.#directory));
    const sizes = new Map<string, number>();
    const note = async (name: string): Promise<void> => {
      if (name.endsWith(PARTIAL)) await this.remove(name);
      if (name.endsWith(SET_ASIDE_ENDING)) this.#setAside.add(name.slice(0, -SET_ASIDE_ENDING.length));
      const found = BLOB_NAME.test(name) ? await this.#read(stat(this.#path(name))) : undefined;
      if (found !== undefined) sizes.set(name, found.size);
    };
    for (let at = 0; names !== undefined && at < names.length; at += STAT_COUNT)
      await Promise.all(names.slice(at, at + STAT_COUNT).map(note));
    // A sound copy has come from a backup, or a crash has interrupted its `write`.
    for (const name of this.#setAside.intersection(sizes)) await this.#removeSetAside(name);
    return sizes;
  }

  read(name: string): Promise<Uint8Array | undefined> {
    return threads.run(() => this.#readBlob(name));
  }

  async #readBlob(name: string): Promise<Uint8Array | undefined> {
    const path = this.#path(this.#setAside.has(name) ? name + SET_ASIDE_ENDING : name);
    const fd = await this.#read(descriptors.open(path, "r"));
    if (fd === undefined) return undefined;
    try {
      // `readFile` would take several turns for a chunk.
      const bytes = Buffer.allocUnsafeSlow(fstatSync(fd).size);
      const { bytesRead } = await descriptors.read(fd, bytes, 0, bytes.length, 0);
      return bytesRead === bytes.length ? new Uint8Array(bytes.buffer) : new Uint8Array(await readFile(path));
    } catch (error) {
      // A chunk on a bad sector counts as missing, so that it is fetched from another member.
      if (systemErrorName(error) === "EIO") return undefined;
      throw this.#described(error, "read");
    } finally {
      closeSync(fd);
    }
  }

  /** The system answers from memory, because `open` or `write` has looked at the blob. */
  async has(name: string): Promise<boolean> {
    try {
      return statSync(this.#path(name), { throwIfNoEntry: false }) !== undefined;
    } catch (error) {
      throw this.#described(error, "read");
    }
  }

  /** Each removal changes the date of the directory, so this lists it only if that date is new. */
  async findMissing(names: Iterable<string>): Promise<string[]> {
    const nowMs = Date.now();
    const stats = await this.#read(stat(this.#directory));
    if (stats === undefined) return [...names];
    const { ino, mtimeMs, ctimeMs } = stats;
    const mark = `${ino} ${mtimeMs} ${ctimeMs}`;
    if (mark === this.#completeAt) return [];
    const present = new Set(await this.#read(readdir(this.#directory)));
    const missing = [...names].filter((name) => !present.has(name));
    const tickMs = mtimeMs % 1000 === 0 ? COARSE_DIRECTORY_TICK_MS : DIRECTORY_TICK_MS;
    const isDateFinal = Math.abs(nowMs - mtimeMs) > tickMs;
    this.#completeAt = missing.length === 0 && isDateFinal ? mark : undefined;
    return missing;
  }

  async write(name: string, bytes: Uint8Array): Promise<void> {
    const paths = { partial: this.#path(`${this.#writeCount++}${PARTIAL}`), whole: this.#path(name) };
    await threads.run(() => this.#replace(paths, bytes));
    this.#isChanged = true;
    if (!this.#setAside.has(name)) return;
    // The new name must be durable before the old file goes.
    await this.flush();
    await this.#removeSetAside(name);
  }

  async remove(name: string): Promise<void> {
    await this.#removeFile(name);
    this.#isChanged = true;
    if (this.#setAside.has(name)) await this.#removeSetAside(name);
  }

  async setAside(name: string): Promise<void> {
    this.#assertInPlace?.();
    await system.renameInBackground(this.#path(name), this.#path(name + SET_ASIDE_ENDING));
    this.#isChanged = true;
    this.#setAside.add(name);
  }

  namesSetAside(): Iterable<string> {
    return this.#setAside;
  }

  noteMisread(name: string): void {
    this.#onMisread?.(this.#path(name));
  }

  async flush(): Promise<void> {
    await this.#sync();
    this.#assertInPlace?.();
  }

  roomBytes(): Promise<number> {
    return this.#room();
  }

  async #measureRoom(): Promise<number> {
    const disk = (await this.#read(statfs(this.#directory))) ?? (await statfs(dirname(this.#directory)));
    const reserveBytes = Math.min(RESERVE_BYTES_MAX, disk.blocks * disk.bsize * RESERVE_SHARE);
    // Some file systems do not report their size.
    return disk.blocks === 0 ? Infinity : disk.bavail * disk.bsize - reserveBytes;
  }

  async readNotes(): Promise<string | undefined> {
    const text = await this.#read(readFile(`${this.#directory}.json`, "utf8"));
    return text ?? (await this.#read(readFile(this.#path(OLD_NOTES), "utf8")));
  }

  async writeNotes(text: string): Promise<void> {
    const whole = `${this.#directory}.json`;
    await this.#replace({ partial: whole + PARTIAL, whole }, Buffer.from(text));
    await this.#read(system.syncInBackground(dirname(whole)));
    await this.#removeFile(OLD_NOTES);
  }

  async #syncIfChanged(): Promise<void> {
    if (!this.#isChanged) return;
    this.#isChanged = false;
    try {
      await this.#read(system.syncInBackground(this.#directory));
    } catch (error) {
      this.#isChanged = true;
      throw error;
    }
  }

  #removeSetAside(name: string): Promise<void> {
    this.#setAside.delete(name);
    return this.#removeFile(name + SET_ASIDE_ENDING);
  }

  async #removeFile(name: string): Promise<void> {
    this.#assertInPlace?.();
    await rm(this.#path(name), { force: true }).catch((error: unknown) => {
      throw this.#described(error, "write to");
    });
  }

  async #replace(
    { partial, whole }: { partial: string; whole: string },
    bytes: Uint8Array,
    isRepeat = false,
  ): Promise<void> {
    this.#assertInPlace?.();
    try {
      if (!this.#exists) await this.#create();
      const file = await open(partial, "w", 0o600);
      try {
        for (let at = 0; at < bytes.length;) at += (await file.write(bytes, at)).bytesWritten;
        await file.datasync();
      } finally {
        await file.close();
      }
      await system.renameInBackground(partial, whole);
    } catch (error) {
      const wasRemoved = !isRepeat && systemErrorName(error) === "ENOENT";
      this.#exists = false;
      // The next start removes a partial file that is left.
      await rm(partial, { force: true }).catch(() => undefined);
      if (wasRemoved) return await this.#replace({ partial, whole }, bytes, true);
      throw this.#described(error, "write to");
    }
  }

  async #create(): Promise<void> {
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    await system.syncInBackground(dirname(this.#directory));
    this.#exists = true;
  }

  /** Undefined if the file does not exist. */
  #read<T>(reading: Promise<T>): Promise<T | undefined> {
    return reading.catch((error: unknown) => {
      if (systemErrorName(error) === "ENOENT") return undefined;
      throw this.#described(error, "read");
    });
  }

  #path(name: string): string {
    return join(this.#directory, name);
  }

  #described(cause: unknown, verb: string): LatticeError {
    if (isOutOfRoom(cause)) {
      const text = reason`the disk has no room for the file: free some space, for example ${advice("free-files", "by dropping files that are unused or that others hold")}`;
      return new LatticeError("disk-full", text, { cause });
    }
    const text = `cannot ${verb} ${this.#directory} (${systemErrorName(cause) ?? "unknown error"}): check the disk and the permissions`;
    return new LatticeError("failed-precondition", text, { cause });
  }
}
