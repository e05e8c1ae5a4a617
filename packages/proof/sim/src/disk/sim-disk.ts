/**
 * The disk of a simulated machine: named files that survive crashes as far as they would on a real disk. It
 * can be slow, full or failing, and it can be copied.
 */
import { LatticeError } from "@lattice/model";
import { MemoryStorage, type Storage } from "@lattice/storage";
import type { Prng } from "../prng.ts";
import type { Scheduler } from "../scheduler.ts";

export type DiskFault = "none" | "full" | "failing";

export interface SimDiskOptions {
  readonly scheduler: Scheduler;
  readonly random: Prng;
  readonly owner: string;
}

export type DiskImage = ReadonlyMap<string, FileImage>;

interface FileImage {
  readonly tables: readonly string[];
  readonly rows: readonly (readonly [table: string, key: Uint8Array, value: Uint8Array])[];
}

interface File {
  /** Closed while no process has the file open. */
  readonly storage: MemoryStorage;
  readonly tables: readonly string[];
}

/** Files that may be corrupt after a power failure. */
const STATE = /\/state$/;

export class SimDisk {
  readonly #options: SimDiskOptions;
  readonly #files = new Map<string, File>();
  #fault: DiskFault = "none";
  #bootCount = 0;
  readonly #label: string;
  flushMs: readonly [from: number, to: number] = [0.1, 2];

  constructor(options: SimDiskOptions) {
    this.#options = options;
    this.#label = `disk ${options.owner}`;
  }

  get fault(): DiskFault {
    return this.#fault;
  }

  setFault(fault: DiskFault): void {
    this.#fault = fault;
  }

  get bootId(): string {
    return `${this.#options.owner} ${this.#bootCount}`;
  }

  has(name: string): boolean {
    return this.#files.has(name);
  }

  /** The rest of each name that starts with the prefix. */
  list(prefix: string): string[] {
    return [...this.#files.keys()]
      .filter((name) => name.startsWith(prefix))
      .map((name) => name.slice(prefix.length));
  }

  open(name: string, tables: readonly string[]): Storage {
    const known = this.#files.get(name);
    if (known?.storage.isClosed === false) throw new LatticeError("in-use", `${name} is in use`);
    // A closed storage rejects everything. Simulating a crash that loses nothing reopens it.
    const storage = known?.storage.crash() ?? this.#newStorage(tables);
    this.#files.set(name, { storage, tables });
    return storage;
  }

  /** Reads a file, also while a process has it open. Returns undefined if there is none. */
  peek<T>(name: string, read: (storage: Storage) => T): T | undefined {
    const file = this.#files.get(name);
    if (file?.storage.isClosed !== true) return file && read(file.storage);
    const readable = file.storage.crash();
    try {
      return read(readable);
    } finally {
      this.#files.set(name, { storage: closed(readable), tables: file.tables });
    }
  }

  remove(name: string): void {
    this.#files.delete(name);
  }

  rename(from: string, to: string): void {
    const file = this.#files.get(from);
    if (file === undefined) throw new LatticeError("internal", `there is no file ${from}`);
    this.#files.delete(from);
    this.#files.set(to, file);
  }

  /**
   * Ends all processes on the machine. Each file keeps its durable transactions, and perhaps some later ones.
   * `machine`: the power failed. `keepsFlushesWhole`: as on a real disk, it keeps all of those later ones or none.
   */
  crash({ machine, keepsFlushesWhole = false }: { machine: boolean; keepsFlushesWhole?: boolean }): void {
    const { random } = this.#options;
    if (machine) this.#bootCount += 1;
    for (const [name, file] of this.#files) {
      if (file.storage.isClosed) continue;
      const pending = file.storage.pendingCount;
      const drawn = random.chance(0.5) ? 0 : random.below(pending + 1);
      const left = file.storage.crash({ keeps: keepsFlushesWhole && drawn > 0 ? pending : drawn });
      if (machine && STATE.test(name) && random.chance(0.5)) this.#garble(left, file.tables);
      this.#files.set(name, { storage: closed(left), tables: file.tables });
    }
  }

  /** Copies the disk. The machine must be off. */
  image(): DiskImage {
    return new Map([...this.#files].map(([name, file]) => [name, this.#imageOf(name, file)]));
  }

  /** Replaces all files with those of an image. */
  restore(image: DiskImage): void {
    this.wipe();
    for (const [name, { tables, rows }] of image) {
      const storage = this.#newStorage(tables);
      storage.transaction((table) => {
        for (const [of, key, value] of rows) table(of).put(key, value);
      });
      this.#files.set(name, { storage: closed(storage.crash({ keeps: 1 })), tables });
    }
  }

  /** Takes the files of a machine that is off, without the states, which a power failure may have garbled. */
  copyFrom(other: SimDisk): void {
    this.restore(new Map([...other.image()].filter(([name]) => !name.endsWith("/state"))));
  }

  /** Flips one bit of a value. The machine must be off. Returns false if the table is empty. */
  rot(name: string, table: string, random: Prng): boolean {
    const file = this.#files.get(name);
    if (file === undefined) return false;
    const readable = file.storage.crash();
    const rows = [...readable.table(table).range()];
    // Skips the first record: without the genesis there is no store.
    const [key, value] = rows[random.between(1, Math.max(1, rows.length - 1))] ?? [];
    if (key !== undefined && value !== undefined && value.length > 0) {
      const changed = new Uint8Array(value);
      changed[random.below(changed.length)]! ^= 1 << random.below(8);
      readable.transaction((of) => of(table).put(key, changed));
    }
    this.#files.set(name, { storage: closed(readable), tables: file.tables });
    return key !== undefined;
  }

  wipe(): void {
    this.#files.clear();
    this.#bootCount += 1;
  }

  bytes(name: string): number {
    return this.#files.has(name) ? 4096 : 0;
  }

  #newStorage(tables: readonly string[]): MemoryStorage {
    return new MemoryStorage({ tables, disk: () => this.sync() });
  }

  /** Takes the time of one write, and fails as one would. */
  sync(): Promise<void> {
    const { scheduler, random } = this.#options;
    const [from, to] = this.flushMs;
    return new Promise((resolve, reject) => {
      scheduler.after(random.spread(from, to), this.#label, () => {
        if (this.#fault === "full") reject(new LatticeError("disk-full", "the disk is full"));
        else if (this.#fault === "failing") reject(new LatticeError("internal", "the disk failed"));
        else resolve();
      });
    });
  }

  #imageOf(name: string, file: File): FileImage {
    const { storage, tables } = file;
    if (!storage.isClosed) throw new LatticeError("internal", `${name} is in use`);
    const readable = storage.crash();
    const rows = tables.flatMap((table) =>
      [...readable.table(table).range()].map(([key, value]) => [table, key, value] as const),
    );
    this.#files.set(name, { storage: closed(readable), tables });
    return { tables, rows };
  }

  /** Deletes random rows, as if some pages had not reached the disk. */
  #garble(storage: MemoryStorage, tables: readonly string[]): void {
    const { random } = this.#options;
    storage.transaction((table) => {
      for (const name of tables) {
        for (const [key] of [...table(name).range()]) if (random.chance(0.3)) table(name).delete(key);
      }
    });
  }
}

/** Closes a storage without losing anything. */
function closed(storage: MemoryStorage): MemoryStorage {
  storage.crash({ keeps: storage.pendingCount });
  return storage;
}
