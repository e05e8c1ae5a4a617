/**
 * One LMDB file: its tables, and two databases for this package.
 *
 *   @storage    decimal numbers: format, generation (of the last journal that is fully merged), and
 *               long/‹table› (see `LmdbTable.longCount`); salt: random bytes, created with the file
 *   @continued  the rest of keys that are too long for LMDB, see `LmdbTable`
 *
 * All writes use `transactionSync`. The asynchronous writes of LMDB's binding corrupt the heap if the disk is
 * full, and a transaction whose body returns a promise blocks the process forever.
 *
 * Invariant: after a failed write, the file is reopened before the next one. A failed commit leaves LMDB with
 * wrong lists of free pages in memory, with which later commits would crash the process or overwrite used
 * pages. The file itself is still correct.
 */
import { closeSync, openSync, rmSync, statfsSync, statSync, truncateSync } from "node:fs";
import { randomBytes } from "node:crypto";
import { dirname } from "node:path";
import { assert, LatticeError, utf8 } from "@lattice/model";
import { open, type RootDatabase, type Transaction } from "lmdb";
import { copyRows } from "./copy-rows.ts";
import { extendFile } from "./extend-file.ts";
import { noRoom, toLatticeError, toWriteError } from "./fault.ts";
import { unshareMap } from "../system-calls.ts";
import { MAP_BYTES } from "../limits.ts";
import { LmdbTable, VALUE_ENCODER, type Rows } from "./lmdb-table.ts";
import { hasRoomToOpen, prepareFile } from "./prepare-file.ts";
import { renameDurably, syncDirectory, syncFile } from "../durable-files.ts";

const FORMAT = 1;
const SALT_BYTES = 8;
/** With this much extra space, the disk cannot fill up during a write. */
const PLENTY_BYTES = 1 << 30;
/** Extra space that a copy needs while it is written in many transactions. */
const COPY_SLACK_BYTES = 1 << 20;
const META_PAGES = 2;
/** With less space than this, an unclear write error counts as a full disk. */
const NEARLY_FULL_BYTES = 16 << 20;

const ROW_OPTIONS = { encoding: "binary", keyEncoding: "binary", encoder: VALUE_ENCODER } as const;

export interface LmdbFileOptions {
  readonly path: string;
  readonly tables: readonly string[];
  /** Whether a write is on disk when it returns. */
  readonly sync: boolean;
  /** Set if another thread of this process has the file open and has already checked it. */
  readonly isShared?: boolean;
  /** Called after each opening of the file, before anything is read. If it throws, the file is closed. */
  readonly onOpened?: () => void;
}

type Root = RootDatabase<Uint8Array, Uint8Array>;

interface TreeStats {
  readonly treeBranchPageCount: number;
  readonly treeLeafPageCount: number;
  readonly overflowPages: number;
}

const EXT4 = 0xef53;

/** These fields are missing in the binding's types. */
interface LmdbStats extends TreeStats {
  readonly pageSize: number;
  readonly lastPageNumber: number;
  /** The list of free pages. */
  readonly free: TreeStats;
}

export class LmdbFile {
  readonly path: string;
  /** Identifies the journal that belongs to this file. */
  readonly salt: Uint8Array;
  readonly #options: LmdbFileOptions;
  readonly #inode: number;
  #root: Root;
  #meta: Rows;
  #continued: Rows;
  readonly #tables = new Map<string, LmdbTable>();
  /** The error of the last write, until the file is reopened. */
  #fault: LatticeError | undefined;

  private constructor(options: LmdbFileOptions, root: Root) {
    this.path = options.path;
    this.#options = options;
    this.#inode = statSync(options.path).ino;
    this.#root = root;
    this.#meta = openRows(root, "@storage");
    this.salt = this.#claim();
    this.#continued = openRows(root, "@continued");
    const continued = this.#continued;
    for (const name of options.tables) {
      const readLongCount = (): number => this.#readNumber(`long/${name}`);
      this.#tables.set(name, new LmdbTable({ name, rows: openRows(root, name), continued, readLongCount }));
    }
  }

  static open(options: LmdbFileOptions): LmdbFile {
    const { path, isShared = false } = options;
    try {
      const isNew = !isShared && prepareFile(path);
      const root = openRoot(options);
      const create = (): LmdbFile => new LmdbFile(options, root);
      // Otherwise each table is created in a transaction of its own, with a sync and with unused pages.
      const file = openOrClose(root, () => (isNew ? root.transactionSync(create) : create()));
      if (isNew && options.sync) syncDirectory(dirname(path));
      return file;
    } catch (error) {
      throw toLatticeError(error, { file: path });
    }
  }

  /**
   * Reopens the file to free the memory of its pages, which count as memory of this process while they are
   * mapped. Returns false, and does nothing, during a read. No view may be open.
   */
  renewMap(): boolean {
    return hasRoomToOpen(this.path) && this.#reopen(() => {});
  }

  /**
   * Writes a copy without unused pages, which is on disk when this returns. Copies rows, because after LMDB's
   * own compacting copy, a later write crashes the process. Throws `disk-full`.
   */
  copyTo(path: string): void {
    try {
      prepareFile(path);
      const root = openRoot({ path, tables: this.#options.tables, sync: false });
      try {
        if (!this.hasPlenty(this.bytesUsed)) extendFile(path, this.bytesUsed + COPY_SLACK_BYTES);
        for (const [name, rows] of this.#databases()) copyRows(rows, { root, rows: openRows(root, name) });
        truncateSync(path, endOf(root));
      } finally {
        void root.close();
        rmSync(`${path}-lock`, { force: true });
      }
      syncFile(path);
    } catch (error) {
      throw this.#writeFault(error);
    }
  }

  /** Replaces the file with a copy that has all its rows. Returns false during a read. No view may be open. */
  replaceBy(copy: string): boolean {
    const { size } = statSync(copy);
    if (!hasRoomToOpen(this.path)) throw noRoom(this.path);
    return this.#reopen(
      () => {
        renameDurably(copy, this.path);
      },
      () => assert(endOf(this.#root) === size, "a file that was replaced is opened again"),
    );
  }

  /** The size of the pages with rows and with LMDB's own data. */
  get bytesUsed(): number {
    const root = statsOf(this.#root);
    let pages = META_PAGES + pagesOf(root) + pagesOf(root.free);
    for (const [, rows] of this.#databases()) pages += pagesOf(statsOf(rows));
    return pages * root.pageSize;
  }

  #reopen(between: () => void, after: () => void = () => {}): boolean {
    if ([...this.#tables.values()].some((table) => table.isBeingRead)) return false;
    // All writes are synchronous, so the file is closed when this returns.
    void this.#root.close();
    between();
    this.#root = openRoot(this.#options);
    this.#meta = openRows(this.#root, "@storage");
    this.#continued = openRows(this.#root, "@continued");
    const continued = this.#continued;
    for (const [name, table] of this.#tables) table.reopened({ rows: openRows(this.#root, name), continued });
    after();
    return true;
  }

  get tables(): ReadonlyMap<string, LmdbTable> {
    return this.#tables;
  }

  /** The generation of the last journal that is fully merged; 0 if there was none. */
  get generation(): number {
    return this.#readNumber("generation");
  }

  /** Reserves space on a nearly full disk, so that a write fails before LMDB starts. Throws `disk-full`. */
  reserve(bytes: number): void {
    if (this.hasPlenty(bytes)) return;
    try {
      extendFile(this.path, endOf(this.#root) + bytes);
    } catch (error) {
      throw toWriteError(error, { file: this.path });
    }
  }

  /** Must be called before any thread writes. Throws the last error while the file cannot be reopened. */
  recover({ hasViews }: { hasViews: boolean }): void {
    if (this.#fault !== undefined && (hasViews || !this.renewMap())) throw this.#fault;
    this.#fault = undefined;
  }

  /**
   * Must be called after a failed write, because LMDB may not be able to read any more. Reopens the file and
   * syncs it. Returns the generation; undefined if the file cannot be reopened yet.
   */
  settle(): number | undefined {
    if (!this.renewMap()) return undefined;
    this.sync();
    this.#fault = undefined;
    return this.generation;
  }

  /** Must be called when another thread failed to write to the file. */
  noteFault(fault: LatticeError): void {
    this.#fault = fault;
  }

  /** Runs `body`, which writes to tables, in one transaction. */
  write(generation: number, body: () => void): void {
    if (this.#fault !== undefined) throw this.#fault;
    try {
      this.#root.transactionSync(() => {
        for (const [name, table] of this.#tables) table.longCount = this.#readNumber(`long/${name}`);
        body();
        this.#writeNumber("generation", generation);
        for (const [name, table] of this.#tables) this.#writeNumber(`long/${name}`, table.longCount);
      });
    } catch (error) {
      this.#fault = this.#writeFault(error);
      throw this.#fault;
    }
  }

  /** Makes earlier writes durable. Needed only without the option `sync`. */
  sync(): void {
    try {
      syncFile(this.path);
    } catch (error) {
      throw toWriteError(error, { file: this.path });
    }
  }

  /** Must be called after another thread wrote to the file, so that later reads see the changes. */
  refresh(): void {
    this.#root.resetReadTxn();
  }

  /** Opens a transaction that reads the current content until `done` is called. */
  read(): Transaction {
    // Otherwise the binding reuses an older transaction of the same turn.
    this.refresh();
    return this.#root.useReadTransaction();
  }

  get bytes(): number {
    return statSync(this.path).size;
  }

  /** Whether the path still leads to the file that was first opened, so that another thread finds it there. */
  get isAtPath(): boolean {
    return statSync(this.path, { throwIfNoEntry: false })?.ino === this.#inode;
  }

  /** The free space of the disk. */
  get bytesFree(): number {
    const { bavail, bsize } = statfsSync(this.path);
    return bavail * bsize;
  }

  async close(): Promise<void> {
    for (const table of this.#tables.values()) table.endRanges();
    await this.#root.close();
  }

  #databases(): [name: string, rows: Rows][] {
    const tables = [...this.#tables].map(([name, { rows }]): [string, Rows] => [name, rows]);
    return [["@storage", this.#meta], ["@continued", this.#continued], ...tables];
  }

  /** Whether the disk cannot fill up during a write of this size. */
  hasPlenty(bytes: number): boolean {
    return this.bytesFree > bytes + PLENTY_BYTES;
  }

  /** Initializes a new file, or checks the format of an existing one. */
  #claim(): Uint8Array {
    const salt = this.#meta.get(utf8("salt"));
    if (salt === undefined) return this.#claimNew();
    const format = this.#readNumber("format");
    if (format !== FORMAT) {
      throw new LatticeError(
        "failed-precondition",
        `${this.path} has format ${format}, and this version reads format ${FORMAT}: update Lattice`,
      );
    }
    return salt;
  }

  #claimNew(): Uint8Array {
    const salt = new Uint8Array(randomBytes(SALT_BYTES));
    this.#root.transactionSync(() => {
      this.#meta.putSync(utf8("salt"), salt);
      this.#writeNumber("format", FORMAT);
    });
    return salt;
  }

  /** On a full disk, a write can end early, and LMDB reports that as an input/output error. */
  #writeFault(error: unknown): LatticeError {
    const fault = toWriteError(error, { file: this.path });
    const isClear = fault.code !== "internal" && fault.details["system"] === undefined;
    if (isClear || this.bytesFree > NEARLY_FULL_BYTES) return fault;
    return noRoom(this.path, error);
  }

  #readNumber(name: string): number {
    const text = this.#meta.get(utf8(name));
    return text === undefined ? 0 : Number(new TextDecoder().decode(text));
  }

  #writeNumber(name: string, value: number): void {
    this.#meta.putSync(utf8(name), utf8(String(value)));
  }
}

function openRoot({ path, tables, sync, isShared = false, onOpened }: LmdbFileOptions): Root {
  const root = open<Uint8Array, Uint8Array>({
    path,
    noSubdir: true,
    encoding: "binary",
    keyEncoding: "binary",
    overlappingSync: false,
    noSync: !sync,
    maxDbs: tables.length + 2,
    // If the file outgrows the map, the binding creates another one and keeps the old one.
    mapSize: MAP_BYTES,
  });
  openOrClose(root, () => {
    if (!isShared) unshareLock(path);
    onOpened?.();
  });
  return root;
}

/**
 * Maps LMDB's lock file privately. LMDB writes to it through memory, even to read. On a full disk with
 * copy-on-write, such as btrfs, that crashes the process. The file is only needed to coordinate with other
 * processes, and there are none. Finding the map takes a while, so this skips ext4, which writes in place.
 */
function unshareLock(path: string): void {
  if (statfsSync(path).type === EXT4) return;
  const fd = openSync(`${path}-lock`, "r+");
  try {
    unshareMap(`${path}-lock`, fd);
  } finally {
    closeSync(fd);
  }
}

function statsOf(database: { getStats(): object }): LmdbStats {
  return database.getStats() as LmdbStats;
}

/** The size of all pages that were ever used. */
function endOf(root: Root): number {
  const { lastPageNumber, pageSize } = statsOf(root);
  return (lastPageNumber + 1) * pageSize;
}

function pagesOf({ treeBranchPageCount, treeLeafPageCount, overflowPages }: TreeStats): number {
  return treeBranchPageCount + treeLeafPageCount + overflowPages;
}

function openRows(root: Root, name: string): Rows {
  return root.openDB<Uint8Array, Uint8Array>({ name, ...ROW_OPTIONS });
}

function openOrClose<T>(root: Root, body: () => T): T {
  try {
    return body();
  } catch (error) {
    void root.close();
    throw error;
  }
}
