/**
 * The storage port for pages. The port is synchronous and IndexedDB is not. So changes are made in memory and saved in a
 * `BlockFile`, and all other rows are read from its runs.
 */
import { LatticeError } from "@lattice/model";
import { MemoryStorage, type MemoryRows, type RowChange, type Storage } from "@lattice/storage";
import { REMOVE_RETRY_MS, STATE_DELAY_MS, type FileLimits } from "../limits.ts";
import { putChange, readBlocks, type Block, type Changes, type Counts } from "./block.ts";
import { BlockFile, type Durability, type FileOptions } from "./block-file.ts";
import type { FileRecord } from "./file-record.ts";
import { LayeredRows } from "./layered-rows.ts";

type OnFault = (error: LatticeError) => LatticeError;

export class SavedTables {
  readonly #limits: FileLimits;
  #file: BlockFile;
  #unread: Block[];
  #rows = new Map<string, LayeredRows>();
  /** The flushes that are not in the file yet, and the counts after them. */
  #unsaved: Changes = new Map();
  #counts: Counts = new Map();
  /** What the journal has gained since the last attempt to turn it into a run. */
  #gained = { bytes: 0, blockCount: 0 };
  #isMakingRun = false;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #queue: Promise<unknown> = Promise.resolve();
  #onFault: OnFault = (error) => error;

  constructor(options: FileOptions, records: readonly FileRecord[]) {
    this.#limits = options.limits;
    this.#file = new BlockFile(options, records);
    this.#unread = records.filter((record) => "sections" in record);
  }

  get bytes(): number {
    return this.#file.bytes;
  }

  /** A flush resolves when its changes are on disk. Only one storage may be open at a time. */
  openDurable(tables: readonly string[]): Storage {
    return this.#open(tables, "strict", ({ code, message, cause }) => {
      const advice = "reload the page; if that does not help, forget the store and join again";
      return new LatticeError(code, `${message}: ${advice}`, { cause });
    });
  }

  /**
   * A flush never fails, and its changes are saved soon. A crash leaves the rows of some earlier flush. If a read fails,
   * all rows are removed.
   */
  openLazy(tables: readonly string[], onDamage?: (error: LatticeError) => void): Storage {
    return this.#open(tables, "relaxed", (cause) => {
      const remedy = "it is rebuilt from the log when the store opens again";
      const error = new LatticeError("corrupt", `${cause.message}; ${remedy}`, {
        cause,
        details: { remedy },
      });
      this.remove();
      onDamage?.(error);
      return error;
    });
  }

  /** Saves the flushes of a lazy storage now. Never rejects: the next call saves what this one could not. */
  save(): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    return this.#inTurn(() => this.#saveUnsaved());
  }

  /** Resolves when no write or merge is running. */
  async idle(): Promise<void> {
    await this.#queue;
    await this.#file.merged();
  }

  /** A storage that is still open saves nothing more. */
  remove(): void {
    this.#file = this.#file.remove();
    this.#unread = [];
    this.#rows = new Map();
    this.#unsaved = new Map();
    this.#gained = { bytes: 0, blockCount: 0 };
    void this.#deleteLeftovers();
  }

  /** A file that a switch has replaced gets no later write, and may hold what was erased. */
  async #deleteLeftovers(): Promise<void> {
    const file = this.#file;
    if (await this.#inTurn(() => file.deleteLeftovers())) return;
    setTimeout(() => void this.#deleteLeftovers(), REMOVE_RETRY_MS);
  }

  #open(tables: readonly string[], durability: Durability, onFault: OnFault): Storage {
    this.#read();
    const file = this.#file;
    const rows = new Map(tables.map((name) => [name, this.#table(name)]));
    const names = new Map<MemoryRows, string>([...rows].map(([name, table]) => [table, name]));
    const disk = async (changed: readonly RowChange[]): Promise<void> => {
      if (changed.length === 0 || file !== this.#file) return;
      const changes: Changes = durability === "strict" ? new Map() : this.#unsaved;
      for (const { target, key } of changed) {
        const value = target.get(key);
        putChange(changes, names.get(target)!, key, value);
        this.#gained.bytes += key.length + (value?.length ?? 0);
      }
      await (durability === "strict" ? this.#flushDurable(changes) : this.#flushLazy());
    };
    const storage = new MemoryStorage({ tables, disk }, rows);
    this.#onFault = (cause) => {
      const error = onFault(cause);
      storage.fail(error);
      return error;
    };
    return storage;
  }

  async #flushDurable(changes: Changes): Promise<void> {
    const file = this.#file;
    const counts = this.#countRows();
    if (this.#isFull && (await this.#makeRun())) return;
    await this.#inTurn(() => file.append(changes, counts, "strict"));
    this.#gained.blockCount += 1;
  }

  /** It waits for the run, so that writes cannot fill the memory faster than the disk takes them. */
  async #flushLazy(): Promise<void> {
    this.#counts = this.#countRows();
    this.#timer ??= setTimeout(() => void this.save(), STATE_DELAY_MS);
    if (this.#isFull) await this.#makeRun(() => (this.#unsaved = new Map()));
  }

  async #saveUnsaved(): Promise<void> {
    const changes = this.#unsaved;
    const file = this.#file;
    if (changes.size === 0) return;
    this.#unsaved = new Map();
    try {
      await file.append(changes, this.#counts, "relaxed");
      this.#gained.blockCount += 1;
    } catch {
      // The next save tries again. After a crash, the state is rebuilt from the log.
      if (file === this.#file) this.#unsaved = overlay(changes, this.#unsaved);
    }
  }

  get #isFull(): boolean {
    const { bytes, blockCount } = this.#gained;
    return (
      !this.#isMakingRun &&
      (bytes >= this.#limits.journalBytes || blockCount >= this.#limits.journalBlockCount)
    );
  }

  /** Saves all changes in memory as a run. They must all be saved already, or be part of the current flush. */
  #makeRun(onSaved?: () => void): Promise<boolean> {
    const file = this.#file;
    const counts = this.#countRows();
    const tables = [...this.#rows].map(([name, rows]) => [name, rows.recent(), rows] as const);
    this.#gained = { bytes: 0, blockCount: 0 };
    this.#isMakingRun = true;
    return this.#inTurn(async () => {
      try {
        await file.replaceJournal(
          tables.map(([name, entries]) => [name, entries]),
          counts,
        );
      } catch {
        // Nothing has changed. The journal takes the changes instead, and reports the error if it lasts.
        return false;
      } finally {
        this.#isMakingRun = false;
      }
      for (const [, entries, rows] of tables) rows.forget(entries);
      if (file === this.#file) onSaved?.();
      return true;
    });
  }

  #read(): void {
    const blocks = this.#unread.splice(0);
    if (blocks.length === 0) return;
    const hasRuns = this.#file.runs.length > 0;
    readBlocks(blocks, (name) => {
      const rows = this.#table(name);
      return (key, value) => (hasRuns ? rows.replay(key, value) : rows.restore(key, value));
    });
    if (hasRuns) for (const [name, count] of blocks.at(-1)!.counts!) this.#table(name).size = count;
    this.#gained = { bytes: blocks.reduce((sum, { bytes }) => sum + bytes, 0), blockCount: blocks.length };
    // Release 0.2 has left everything in the journal.
    if (this.#gained.bytes >= this.#limits.journalBytes) void this.#makeRun();
  }

  #countRows(): Counts {
    return new Map([...this.#rows].flatMap(([name, { size }]) => (size > 0 ? [[name, size]] : [])));
  }

  #table(table: string): LayeredRows {
    const file = this.#file;
    const onFault: OnFault = (error) => (file === this.#file ? this.#onFault(error) : error);
    if (!this.#rows.has(table))
      this.#rows.set(table, new LayeredRows({ table, runs: () => file.runs, onFault }));
    return this.#rows.get(table)!;
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#queue.then(work);
    // The caller gets the error. The next work must run all the same.
    this.#queue = done.catch(() => undefined);
    return done;
  }
}

/** Returns `older`, with the changes of `newer`. */
function overlay(older: Changes, newer: Changes): Changes {
  for (const [table, rows] of newer) for (const [key, value] of rows) putChange(older, table, key, value);
  return older;
}
