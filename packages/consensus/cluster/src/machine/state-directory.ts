/**
 * The directory of the replicated state. The current state is `N/state.db` with the greatest N. A state from
 * the leader is written beside it and takes effect by a rename, so that a crash leaves either the old or the
 * new one.
 *
 *   N           a state; a lower N is left over from a replacement
 *   N.staging   being written
 *   N.staged    complete; the file `id` names its last log entry
 *
 * After the start, other threads wait for the disk, because a member must answer while it receives a state.
 */
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { PackReader, PackWriter, readEntryId, writeEntryId, type EntryId } from "@lattice/raft";
import { makeDirectory, syncInBackground, type CheckpointedStorage } from "@lattice/storage";
import { system } from "@lattice/system";
import { STATE_STAGED_BYTES_MAX } from "../limits.ts";
import { StateReader } from "./state-stream.ts";

/** Opens a storage, and creates it if it does not exist. */
export type OpenStateStorage = (path: string) => CheckpointedStorage;

export interface StateDirectoryOptions {
  readonly directory: string;
  readonly tables: readonly string[];
  readonly open: OpenStateStorage;
  /** Creates a storage without blocking this thread. Default: `open` creates it. */
  readonly create?: ((path: string) => Promise<void>) | undefined;
  /** Checks a received state and builds its indexes. If it rejects, the state is not staged. */
  readonly prepare: (storage: CheckpointedStorage) => Promise<void>;
}

const ID_FILE = "id";
const WHOLLY = { recursive: true, force: true };
const NUMBER = /^\d+$/;

/**
 * Returns the databases of all states in a directory, which need not exist. A running member has one of them
 * open.
 */
export function stateFiles(directory: string): string[] {
  if (!existsSync(directory)) return [];
  const names = readdirSync(directory).filter((name) => NUMBER.test(name));
  return names.map((name) => stateFile(directory, name));
}

/** Whether a database is that of a state that is still being received. */
export function isStaging(path: string): boolean {
  return dirname(path).endsWith(".staging");
}

/** Where a new member has its state. */
export function firstStateFile(directory: string): string {
  return stateFile(directory, "1");
}

function stateFile(directory: string, name: string): string {
  return join(directory, name, "state.db");
}

export class StateDirectory {
  readonly #options: StateDirectoryOptions;
  #current: number;
  #stagedId: EntryId | undefined;

  constructor(options: StateDirectoryOptions) {
    this.#options = options;
    makeDirectory(options.directory);
    const names = readdirSync(options.directory);
    const numbers = names.filter((name) => NUMBER.test(name)).map(Number);
    this.#current = Math.max(1, ...numbers);
    for (const name of names) if (!this.#counts(name)) rmSync(join(options.directory, name), WHOLLY);
    this.#stagedId = names.includes(this.#stagedName) ? this.#readId() : undefined;
  }

  get stagedId(): EntryId | undefined {
    return this.#stagedId;
  }

  openCurrent(): CheckpointedStorage {
    return this.#options.open(this.#pathOf(String(this.#current)));
  }

  async stage(id: EntryId, pieces: AsyncIterable<Uint8Array>): Promise<void> {
    await this.unstage();
    const name = `${this.#current + 1}.staging`;
    try {
      await this.#write(name, pieces);
      await this.#writeId(name, id);
      await this.#rename(name, this.#stagedName);
      this.#stagedId = id;
    } catch (error) {
      await this.#remove(name);
      throw error;
    }
  }

  async unstage(): Promise<void> {
    this.#stagedId = undefined;
    await this.#remove(this.#stagedName);
  }

  /** Makes the staged state the current one. The storage of the last one may stay open until `removeLast`. */
  async adopt(): Promise<void> {
    await this.#rename(this.#stagedName, String(this.#current + 1));
    this.#stagedId = undefined;
    this.#current += 1;
  }

  removeLast(): Promise<void> {
    return this.#remove(String(this.#current - 1));
  }

  async #write(name: string, pieces: AsyncIterable<Uint8Array>): Promise<void> {
    await this.#options.create?.(this.#pathOf(name));
    await using storage = this.#options.open(this.#pathOf(name));
    const reader = new StateReader(storage);
    for await (const piece of pieces) {
      reader.add(piece);
      if (storage.bytesPending() > STATE_STAGED_BYTES_MAX) await storage.checkpoint();
    }
    reader.end();
    await this.#options.prepare(storage);
    await storage.checkpoint();
  }

  #counts(name: string): boolean {
    return name === String(this.#current) || name === this.#stagedName;
  }

  get #stagedName(): string {
    return `${this.#current + 1}.staged`;
  }

  #pathOf(name: string): string {
    return stateFile(this.#options.directory, name);
  }

  #readId(): EntryId {
    const path = join(this.#options.directory, this.#stagedName, ID_FILE);
    return readEntryId(new PackReader(readFileSync(path)));
  }

  async #writeId(name: string, id: EntryId): Promise<void> {
    const writer = new PackWriter();
    writeEntryId(writer, id);
    const directory = join(this.#options.directory, name);
    await writeFile(join(directory, ID_FILE), writer.written, { mode: 0o600, flush: true });
    await syncInBackground(directory);
  }

  async #rename(from: string, to: string): Promise<void> {
    const { directory } = this.#options;
    await system.renameInBackground(join(directory, from), join(directory, to));
    await syncInBackground(directory);
  }

  #remove(name: string): Promise<void> {
    return rm(join(this.#options.directory, name), WHOLLY);
  }
}
