/** An open LMDB file with its databases: the tables, the notes, the rest of long keys, and the checksums of all these. */
import { system } from "@lattice/system";
import { open } from "lmdb";
import { SPARE_MAP_BYTES } from "../limits.ts";
import { CheckedRows, SUMS_PREFIX } from "./checksums/checked-rows.ts";
import { CONTINUED } from "./lmdb-table.ts";
import { NOTES, Notes } from "./notes.ts";
import { pagesOf, PlainRows, type Root, type Rows, type TreeStats } from "./rows.ts";

export interface RootOptions {
  readonly path: string;
  readonly tables: readonly string[];
  /** Whether a write is on disk when it returns. */
  readonly sync: boolean;
  /** Set if another thread of this process has the file open and has already checked it. */
  readonly isShared?: boolean;
  /** Called after each opening of the file, before anything is read. If it throws, the file is closed. */
  readonly onOpened?: () => void;
  /** See `LmdbStorageOptions`. */
  readonly spareMapBytes?: number;
}

/** These fields are missing in the binding's types. */
interface RootStats extends TreeStats {
  readonly pageSize: number;
  readonly lastPageNumber: number;
  readonly mapSize: number;
  /** The list of free pages. */
  readonly free: TreeStats;
}

const META_PAGES = 2;
/** What LMDB stores with each row. */
const ROW_EXTRA_BYTES = 10;

export class Databases {
  readonly root: Root;
  /** All of them by name, those with checksums too, read without checks. */
  readonly plain = new Map<string, PlainRows>();
  readonly #checked = new Map<string, CheckedRows>();
  readonly notes: Notes;
  readonly salt: Uint8Array;
  /** Whether reads are checked, and writes keep the checksums up to date. */
  readonly isChecked: boolean;

  /** Creates missing databases. Requires a write transaction. `checksums` matters only for a new file. */
  constructor(root: Root, options: Pick<RootOptions, "path" | "tables"> & { readonly checksums?: boolean }) {
    this.root = root;
    const notes = this.#open(NOTES);
    const begins = options.checksums === true && notes.count() === 0;
    // Releases 0.1 and 0.2 leave the checksums behind when they copy the file.
    this.isChecked = begins || (new Notes(notes).isMarked && this.#open(SUMS_PREFIX + NOTES).count() > 0);
    for (const name of [NOTES, CONTINUED, ...options.tables]) {
      const rows = this.#open(name);
      if (this.isChecked) this.#checked.set(name, new CheckedRows(rows, this.#open(SUMS_PREFIX + name)));
    }
    this.notes = new Notes(this.rows(NOTES));
    this.salt = this.notes.claim(options.path);
    if (begins) this.notes.writeGeneration(0, this);
  }

  rows(name: string): Rows {
    return this.#checked.get(name) ?? this.plain.get(name)!;
  }

  /** Runs `body`, which writes to tables, in one transaction. */
  write(generation: number, body: () => void): void {
    this.root.transactionSync(() => {
      for (const rows of this.#checked.values()) rows.grownBytes = 0;
      body();
      for (const [name, { grownBytes }] of this.#checked) {
        if (name !== NOTES && grownBytes !== 0)
          this.notes.write(`bytes/${name}`, this.notes.read(`bytes/${name}`) + grownBytes);
      }
      this.notes.writeGeneration(generation, this);
    });
  }

  /** The size of all keys and values of a database. Without checksums, this is the size of its pages. */
  rowBytes(name: string): number {
    if (this.isChecked) return this.notes.read(`bytes/${name}`);
    return this.plain.get(name)!.pageCount * statsOf(this.root).pageSize;
  }

  /** The size of the pages with rows and with LMDB's own data. */
  get pageBytes(): number {
    const root = statsOf(this.root);
    let pages = META_PAGES + pagesOf(root) + pagesOf(root.free);
    for (const rows of this.plain.values()) pages += rows.pageCount;
    return pages * root.pageSize;
  }

  /** Like `pageBytes`, without the room in pages that are partly empty, as far as it is known. */
  get usedBytes(): number {
    const { pageSize } = statsOf(this.root);
    let bytes = this.pageBytes;
    for (const name of this.#checked.keys()) {
      const rows = this.plain.get(name)!;
      const packed = Math.ceil((this.rowBytes(name) + rows.count() * ROW_EXTRA_BYTES) / pageSize);
      bytes -= Math.max(0, rows.pageCount - packed) * pageSize;
    }
    return bytes;
  }

  #open(name: string): PlainRows {
    const rows = this.plain.get(name) ?? new PlainRows(this.root, name);
    this.plain.set(name, rows);
    return rows;
  }
}

export function openRoot(options: RootOptions, bytes: number): Root {
  const { path, tables, sync, isShared = false, onOpened, spareMapBytes = SPARE_MAP_BYTES } = options;
  if (!isShared) system.prepareLmdbLock(`${path}-lock`);
  const root = open<Uint8Array, Uint8Array>({
    path,
    noSubdir: true,
    encoding: "binary",
    keyEncoding: "binary",
    overlappingSync: false,
    noSync: !sync,
    maxDbs: 2 * (tables.length + 2),
    mapSize: bytes + spareMapBytes,
  });
  openOrClose(root, () => {
    // LMDB writes to its lock file through memory, even to read. On a full disk with copy-on-write, such as btrfs, that
    // crashes the process. The file is only needed to coordinate with other processes, and there are none.
    if (!isShared) system.unshareMap(`${path}-lock`);
    onOpened?.();
  });
  return root;
}

export function openOrClose<T>(root: Root, body: () => T): T {
  try {
    return body();
  } catch (error) {
    void root.close();
    throw error;
  }
}

export function statsOf(root: Root): RootStats {
  return root.getStats() as RootStats;
}

/** The size of all pages that were ever used. */
export function endOf(root: Root): number {
  const { lastPageNumber, pageSize } = statsOf(root);
  return (lastPageNumber + 1) * pageSize;
}
