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
 * If the file outgrows its map, the binding adds one of twice the size. It keeps the old maps until the file is
 * closed, so reads in other threads and transactions stay valid. If the new map does not fit into the address space, it
 * crashes the process, so `reserve` checks that first.
 *
 * Invariants:
 * 1. After a failed write, the file is reopened before the next one. A failed commit leaves LMDB with wrong lists of free
 *    pages in memory, with which later commits would crash the process or overwrite used pages. The file itself is still
 *    correct.
 * 2. An idle file is closed only while another file is opened, and never during a range.
 */
import { closeSync, openSync, renameSync, rmSync, statfsSync, statSync, truncateSync } from "node:fs";
import { randomBytes } from "node:crypto";
import { dirname } from "node:path";
import { assert, LatticeError, utf8 } from "@lattice/model";
import { open, type RootDatabase, type Transaction } from "lmdb";
import { copyRows } from "./copy-rows.ts";
import { extendFile } from "./extend-file.ts";
import { noAddressSpace, noRoom, toLatticeError, toWriteError, wasMoved } from "./fault.ts";
import { canMap, unshareMap } from "../system-calls.ts";
import { SPARE_MAP_BYTES } from "../limits.ts";
import {
  CONTINUED,
  endRanges,
  LmdbTable,
  VALUE_ENCODER,
  type LmdbRow,
  type Rows,
  type TableSource,
} from "./lmdb-table.ts";
import { nextUse, noteClosed, noteOpened, openWithinBounds, type IdleFile } from "./open-files.ts";
import { hasRoomToOpen, prepareFile } from "./prepare-file.ts";
import { syncDirectory, syncFile } from "../durable-files.ts";

const META = "@storage";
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
  /** See `LmdbStorageOptions`. */
  readonly spareMapBytes?: number;
  /** Set if the file may be closed while it is idle. It opens again at its next use. */
  readonly whenIdle?: { readonly mayClose: () => boolean; readonly onClosed: () => void } | undefined;
}

type Root = RootDatabase<Uint8Array, Uint8Array>;

/** An open file with all its databases. */
interface Handles {
  readonly root: Root;
  readonly databases: ReadonlyMap<string, Rows>;
}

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
  readonly mapSize: number;
  /** The list of free pages. */
  readonly free: TreeStats;
}

export class LmdbFile implements TableSource, IdleFile {
  readonly path: string;
  /** Identifies the journal that belongs to this file. */
  readonly salt: Uint8Array;
  readonly #options: LmdbFileOptions;
  #inode: number;
  /** Undefined while the file is closed. */
  #handles: Handles | undefined;
  #hasEnded = false;
  #lastUse = 0;
  readonly #tables = new Map<string, LmdbTable>();
  readonly #ranges = new Set<Generator<LmdbRow>>();
  /** The error of the last write, until the file is reopened. */
  #fault: LatticeError | undefined;

  private constructor(options: LmdbFileOptions) {
    this.path = options.path;
    this.#options = options;
    this.#inode = statSync(options.path).ino;
    let salt: Uint8Array | undefined;
    this.#open((root) => (salt = claim(root, options.path)));
    this.salt = salt!;
    for (const name of options.tables)
      this.#tables.set(name, new LmdbTable({ name, source: this, ranges: this.#ranges }));
  }

  static open(options: LmdbFileOptions): LmdbFile {
    const { path, isShared = false } = options;
    try {
      const isNew = !isShared && prepareFile(path);
      const file = new LmdbFile(options);
      if (isNew && options.sync) syncDirectory(dirname(path));
      return file;
    } catch (error) {
      throw toLatticeError(error, { file: path });
    }
  }

  rows(name: string): Rows {
    return this.#use().databases.get(name)!;
  }

  longCountOf(name: string): number {
    return readNumber(this.rows(META), `long/${name}`);
  }

  get lastUse(): number {
    return this.#lastUse;
  }

  closeIfIdle(): void {
    const { mayClose, onClosed } = this.#options.whenIdle!;
    try {
      if (this.#ranges.size > 0 || !this.isAtPath || !mayClose()) return;
      this.#close();
      onClosed();
    } catch {
      // The caller works on another file. The next use of this one meets the error again.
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
      const root = openRoot({ path, tables: this.#options.tables, sync: false }, this.bytesUsed);
      try {
        if (!this.hasPlenty(this.bytesUsed)) extendFile(path, this.bytesUsed + COPY_SLACK_BYTES);
        for (const [name, rows] of this.#use().databases)
          copyRows(rows, { root, rows: openRows(root, name) });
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

  /**
   * Replaces the file with a copy that has all its rows. Returns false during a read. No view may be open. The directory
   * must be synced before the next write.
   */
  replaceBy(copy: string): boolean {
    const { size } = statSync(copy);
    if (!hasRoomToOpen(this.path)) throw noRoom(this.path);
    return this.#reopen(
      () => {
        renameSync(copy, this.path);
        this.#inode = statSync(this.path).ino;
      },
      () => assert(endOf(this.#root) === size, "a file that was replaced is opened again"),
    );
  }

  /** The size of the pages with rows and with LMDB's own data. */
  get bytesUsed(): number {
    const root = statsOf(this.#root);
    let pages = META_PAGES + pagesOf(root) + pagesOf(root.free);
    for (const [, rows] of this.#use().databases) pages += pagesOf(statsOf(rows));
    return pages * root.pageSize;
  }

  #reopen(between: () => void, after: () => void = () => {}): boolean {
    if (this.#ranges.size > 0) return false;
    this.#close();
    between();
    this.#open();
    after();
    return true;
  }

  get #root(): Root {
    return this.#use().root;
  }

  #use(): Handles {
    this.#lastUse = nextUse();
    return this.#handles ?? this.#openAgain();
  }

  #openAgain(): Handles {
    const { path } = this;
    if (this.#hasEnded) throw new LatticeError("closed", `${path} is closed`);
    try {
      if (!this.isAtPath || this.bytes === 0) throw wasMoved(path);
      prepareFile(path);
      return this.#open();
    } catch (error) {
      throw toLatticeError(error, { file: path });
    }
  }

  #open(check: (root: Root) => void = () => {}): Handles {
    const { tables, whenIdle } = this.#options;
    const connect = (): Root => openRoot(this.#options, this.bytes);
    const root = whenIdle ? openWithinBounds(connect) : connect();
    const openAll = (): Handles["databases"] => {
      check(root);
      return new Map([META, CONTINUED, ...tables].map((name) => [name, openRows(root, name)]));
    };
    // Otherwise each table is opened in a transaction of its own, a new one with a sync and with unused pages.
    this.#handles = { root, databases: openOrClose(root, () => root.transactionSync(openAll)) };
    this.#lastUse = nextUse();
    if (whenIdle) noteOpened(this);
    return this.#handles;
  }

  /** All writes are synchronous, so the file is closed when this returns. */
  #close(): void {
    void this.#handles?.root.close();
    this.#handles = undefined;
    noteClosed(this);
  }

  get tables(): ReadonlyMap<string, LmdbTable> {
    return this.#tables;
  }

  /** The generation of the last journal that is fully merged; 0 if there was none. */
  get generation(): number {
    return readNumber(this.rows(META), "generation");
  }

  /** Whether there is address space for a write of this size. */
  canGrowBy(bytes: number): boolean {
    const end = endOf(this.#root) + bytes;
    const { mapSize } = statsOf(this.#root);
    // A write that outgrows more than one map gets several.
    return end < mapSize || canMap((end < 2 * mapSize ? 2 : 4) * end + SPARE_MAP_BYTES);
  }

  /**
   * Reserves space on a nearly full disk, so that a write fails before LMDB starts. Throws `disk-full`, or
   * `resource-exhausted` if the address space is full.
   */
  reserve(bytes: number): void {
    if (!this.canGrowBy(bytes)) throw noAddressSpace(this.path);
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
        for (const [name, table] of this.#tables) table.longCount = this.longCountOf(name);
        body();
        const meta = this.rows(META);
        writeNumber(meta, "generation", generation);
        for (const [name, table] of this.#tables) writeNumber(meta, `long/${name}`, table.longCount);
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
    this.#handles?.root.resetReadTxn();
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

  close(): Promise<void> {
    this.#hasEnded = true;
    endRanges(this.#ranges);
    this.#close();
    return Promise.resolve();
  }

  /** Whether the disk cannot fill up during a write of this size. */
  hasPlenty(bytes: number): boolean {
    return this.bytesFree > bytes + PLENTY_BYTES;
  }

  /** On a full disk, a write can end early, and LMDB reports that as an input/output error. */
  #writeFault(error: unknown): LatticeError {
    const fault = toWriteError(error, { file: this.path });
    const isClear = fault.code !== "internal" && fault.details["system"] === undefined;
    if (isClear || this.bytesFree > NEARLY_FULL_BYTES) return fault;
    return noRoom(this.path, error);
  }
}

/** Initializes a new file, or checks the format of an existing one. Returns the salt. Requires a write transaction. */
function claim(root: Root, path: string): Uint8Array {
  const meta = openRows(root, META);
  if (meta.get(utf8("salt")) === undefined) {
    meta.putSync(utf8("salt"), new Uint8Array(randomBytes(SALT_BYTES)));
    writeNumber(meta, "format", FORMAT);
  }
  const format = readNumber(meta, "format");
  if (format !== FORMAT) {
    throw new LatticeError(
      "failed-precondition",
      `${path} has format ${format}, and this version reads format ${FORMAT}: update Lattice`,
    );
  }
  return meta.get(utf8("salt"))!;
}

function readNumber(meta: Rows, name: string): number {
  const text = meta.get(utf8(name));
  return text === undefined ? 0 : Number(new TextDecoder().decode(text));
}

function writeNumber(meta: Rows, name: string, value: number): void {
  meta.putSync(utf8(name), utf8(String(value)));
}

function openRoot(options: LmdbFileOptions, bytes: number): Root {
  const { path, tables, sync, isShared = false, onOpened, spareMapBytes = SPARE_MAP_BYTES } = options;
  const root = open<Uint8Array, Uint8Array>({
    path,
    noSubdir: true,
    encoding: "binary",
    keyEncoding: "binary",
    overlappingSync: false,
    noSync: !sync,
    maxDbs: tables.length + 2,
    mapSize: bytes + spareMapBytes,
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
