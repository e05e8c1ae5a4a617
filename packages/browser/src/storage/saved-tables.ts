/**
 * The storage port for pages. The port is synchronous and IndexedDB is not, so all rows are in memory, and each flush
 * appends its changes to a `BlockFile`.
 */
import { MemoryStorage, SortedMap, type MemoryRows, type RowChange, type Storage } from "@lattice/storage";
import { STATE_DELAY_MS } from "../limits.ts";
import { putChange, readBlocks, type Block, type Changes } from "./block.ts";
import { BlockFile } from "./block-file.ts";
import type { Lease } from "./lease.ts";

export class SavedTables {
  readonly #file: BlockFile;
  #unread: readonly Block[];
  #rows = new Map<string, MemoryRows>();
  #liveBytes = 0;
  /** The flushes of a lazy storage that are not in the file yet. */
  #unsaved: Changes = new Map();
  #timer: ReturnType<typeof setTimeout> | undefined;
  #saving: Promise<void> = Promise.resolve();

  constructor(lease: Lease, name: string, blocks: readonly Block[]) {
    this.#file = new BlockFile(lease, name, blocks);
    this.#unread = blocks;
  }

  get isEmpty(): boolean {
    return this.#unread.length === 0 && this.#liveBytes === 0;
  }

  get bytes(): number {
    return this.#file.bytes;
  }

  /** A flush resolves when its changes are on disk. Only one storage may be open at a time. */
  openDurable(tables: readonly string[]): Storage {
    return this.#open(tables, async (changes, grownBytes) => {
      await this.#file.append(changes, "strict");
      this.#liveBytes += grownBytes;
      this.#file.compact(this.#liveBytes);
    });
  }

  /** A flush resolves at once, and its changes are saved soon. A crash leaves the rows of some earlier flush. */
  openLazy(tables: readonly string[]): Storage {
    return this.#open(tables, (changes, grownBytes) => {
      overlay(this.#unsaved, changes);
      this.#liveBytes += grownBytes;
      this.#timer ??= setTimeout(() => void this.save(), STATE_DELAY_MS);
    });
  }

  /** Saves the flushes of a lazy storage now. Never rejects: the next call saves what this one could not. */
  save(): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#saving = this.#saving.then(() => this.#saveUnsaved());
    return this.#saving;
  }

  /** The storage must be closed. */
  remove(): void {
    this.#unread = [];
    this.#rows = new Map();
    this.#unsaved = new Map();
    this.#liveBytes = 0;
    this.#file.clear();
  }

  async #saveUnsaved(): Promise<void> {
    const [changes, rows] = [this.#unsaved, this.#rows];
    this.#unsaved = new Map();
    try {
      if (changes.size > 0) {
        await this.#file.append(changes, "relaxed");
        this.#file.compact(this.#liveBytes);
      }
    } catch {
      if (rows === this.#rows) this.#unsaved = overlay(changes, this.#unsaved);
    }
    await this.#file.idle();
  }

  #open(
    tables: readonly string[],
    write: (changes: Changes, grownBytes: number) => Promise<void> | void,
  ): Storage {
    this.#read();
    const rows = new Map(tables.map((name) => [name, this.#table(name)]));
    const names = new Map([...rows].map(([name, table]) => [table, name]));
    const disk = async (changed: readonly RowChange[]): Promise<void> => {
      const changes: Changes = new Map();
      let grownBytes = 0;
      for (const { target, key, before } of changed) {
        const table = names.get(target)!;
        if (changes.get(table)?.has(key) === true) continue;
        const value = target.get(key);
        putChange(changes, table, key, value);
        grownBytes += rowBytes(key, value) - rowBytes(key, before);
      }
      if (changes.size > 0) await write(changes, grownBytes);
    };
    return new MemoryStorage({ tables, disk }, rows);
  }

  #read(): void {
    readBlocks(this.#unread, (name) => {
      const table = this.#table(name);
      return (key, value) => {
        this.#liveBytes += rowBytes(key, value) - rowBytes(key, table.get(key));
        table.restore(key, value);
      };
    });
    this.#unread = [];
  }

  #table(name: string): MemoryRows {
    if (!this.#rows.has(name)) this.#rows.set(name, new SortedMap());
    return this.#rows.get(name)!;
  }
}

function rowBytes(key: string, value: Uint8Array | undefined): number {
  return value === undefined ? 0 : key.length + value.length;
}

/** Returns `older`, with the changes of `newer`. */
function overlay(older: Changes, newer: Changes): Changes {
  for (const [table, rows] of newer) for (const [key, value] of rows) putChange(older, table, key, value);
  return older;
}
