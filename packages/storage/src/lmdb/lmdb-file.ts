/**
 * One LMDB file with its tables. It is closed and opened again as needed.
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
 * 3. Once a file with checksums has shown damage, nothing more is written to it.
 * 4. If the path leads to another file, or a copy has overwritten this one, that file is neither written nor opened.
 */
import { rmSync, statfsSync, statSync, truncateSync } from "node:fs";
import { dirname } from "node:path";
import { assert, LatticeError, systemErrorName } from "@lattice/model";
import { system } from "@lattice/system";
import type { Transaction } from "lmdb";
import { SPARE_MAP_BYTES } from "../limits.ts";
import type { LmdbRow } from "./row-cursor.ts";
import type { StorageSize } from "../storage.ts";
import { addChecksums } from "./checksums/add-checksums.ts";
import { readStart } from "./copy-files.ts";
import { copyRows } from "./copy-rows.ts";
import { Databases, endOf, openOrClose, openRoot, statsOf, type RootOptions } from "./databases.ts";
import { matchesStamp, takeStamp, type FileStamp } from "./file-stamp.ts";
import { extendFile } from "./journal/extend-file.ts";
import { noAddressSpace, noRoom, toLatticeError, toWriteError, wasMoved, wasReplaced } from "./fault.ts";
import type { LmdbStorageOptions } from "./lmdb-storage-options.ts";
import { CONTINUED, endRanges, LmdbTable, type TableSource } from "./lmdb-table.ts";
import { nextUse, noteClosed, noteOpened, openWithinBounds, type IdleFile } from "./open-files.ts";
import { hasRoomToOpen, prepareFile } from "./prepare-file.ts";
import { PlainRows, type Root, type Rows } from "./rows.ts";
import { verifyFile, verifyTableList } from "./checksums/verify-file.ts";

/** With this much extra space, the disk cannot fill up during a write. */
const PLENTY_BYTES = 1 << 30;
/** Extra space that a copy needs while it is written in many transactions. */
const COPY_SLACK_BYTES = 1 << 20;
/** With less space than this, an unclear write error counts as a full disk. */
const NEARLY_FULL_BYTES = 16 << 20;

export interface LmdbFileOptions
  extends RootOptions, Pick<LmdbStorageOptions, "checksums" | "verifiedBytesMax" | "onDamage" | "remedy"> {
  /** Set if the file may be closed while it is idle. It opens again at its next use. */
  readonly whenIdle?: { readonly mayClose: () => boolean; readonly onClosed: () => void } | undefined;
}

export class LmdbFile implements TableSource, IdleFile {
  readonly path: string;
  /** Identifies the journal that belongs to this file. */
  readonly salt: Uint8Array;
  readonly #options: LmdbFileOptions;
  #stamp: FileStamp;
  /** Set during a write by any thread, which outdates the stamp. */
  #isChanging = false;
  /** Undefined while the file is closed. */
  #databases: Databases | undefined;
  #hasEnded = false;
  #lastUse = 0;
  readonly #tables = new Map<string, LmdbTable>();
  readonly #ranges = new Set<Generator<LmdbRow>>();
  /** The error of the last write, until the file is reopened. */
  #fault: LatticeError | undefined;
  #damage: LatticeError | undefined;

  private constructor(options: LmdbFileOptions) {
    this.path = options.path;
    this.#options = options;
    const { salt, isChecked } = this.#open();
    this.#stamp = takeStamp(options.path);
    this.salt = salt;
    if (options.checksums === true && !isChecked) this.#addChecksums();
    for (const name of options.tables)
      this.#tables.set(name, new LmdbTable({ name, source: this, ranges: this.#ranges }));
  }

  static open(options: LmdbFileOptions): LmdbFile {
    const {
      path,
      isShared = false,
      checksums = false,
      verifiedBytesMax = checksums ? Infinity : 0,
    } = options;
    try {
      const isNew = !isShared && prepareFile(path);
      if (!isNew && !isShared && statSync(path).size <= verifiedBytesMax) verifyFile(path);
      else if (!isNew && !isShared) verifyTableList(path);
      const file = new LmdbFile(options);
      if (isNew && options.sync) system.sync(dirname(path));
      return file;
    } catch (error) {
      throw toLatticeError(error, { file: path });
    }
  }

  /** If the disk is too full for the checksums, the file is used without them until it is next opened. */
  #addChecksums(): void {
    const { bytes } = this;
    if (this.bytesFree < this.bytesUsed + NEARLY_FULL_BYTES) return;
    this.#reopen(() => {
      try {
        addChecksums(this.#options, bytes);
      } catch (error) {
        const fault = this.#writeFault(error);
        if (fault.code !== "disk-full") throw fault;
      }
    });
  }

  /** The first damage that a file with checksums has shown. */
  get damage(): LatticeError | undefined {
    return this.#damage;
  }

  /** Converts the error of a read, and notes damage. */
  faultOf(error: unknown, where?: string): LatticeError {
    const fault = toLatticeError(error, { file: this.path, ...(where && { where }) });
    // A copy over an open file looks like damage, and a repair would harm that copy.
    if ((fault.code === "corrupt" || fault.code === "internal") && this.#isReplacedByCopy)
      return wasMoved(this.path);
    const { checksums, remedy, onDamage } = this.#options;
    if (fault.code !== "corrupt" || checksums !== true) return fault;
    if (this.#damage !== undefined) return this.#damage;
    const { message, details } = fault;
    this.#damage = remedy
      ? new LatticeError("corrupt", `${message}; ${remedy}`, {
          cause: fault,
          details: { ...details, remedy },
        })
      : fault;
    onDamage?.(this.#damage);
    return this.#damage;
  }

  /** Unlike damage, a copy leaves valid meta pages. */
  get #isReplacedByCopy(): boolean {
    return this.#damage === undefined && this.isAtPath && !this.isInPlace && readStart(this.path).length > 0;
  }

  rows(name: string): Rows {
    return this.#use().rows(name);
  }

  longCountOf(name: string): number {
    return this.#use().notes.read(`long/${name}`);
  }

  get lastUse(): number {
    return this.#lastUse;
  }

  closeIfIdle(): void {
    const { mayClose, onClosed } = this.#options.whenIdle!;
    try {
      if (this.#ranges.size > 0 || !this.isInPlace || !mayClose()) return;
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
    return this.isInPlace && hasRoomToOpen(this.path) && this.#reopen(() => {});
  }

  /**
   * Writes a copy without unused pages, which is on disk when this returns. Copies rows, because after LMDB's
   * own compacting copy, a later write crashes the process. Throws `disk-full`.
   */
  copyTo(path: string): void {
    try {
      prepareFile(path);
      const root = openRoot({ path, tables: this.#options.tables, sync: false }, this.bytesUsed);
      let end: number;
      try {
        if (!this.hasPlenty(this.bytesUsed)) extendFile(path, this.bytesUsed + COPY_SLACK_BYTES);
        // Checksums are copied as they are, so that damage stays visible.
        for (const [name, rows] of this.#use().plain) {
          const copy = new PlainRows(root, name);
          copyRows(rows, root, ({ key, value }) => copy.append(key, value));
        }
        end = endOf(root);
      } finally {
        void root.close();
        rmSync(`${path}-lock`, { force: true });
      }
      // Windows cannot shorten a file that is mapped.
      truncateSync(path, end);
      system.sync(path);
    } catch (error) {
      throw this.#writeFault(error);
    }
  }

  /**
   * Replaces the file with a copy that has all its rows. Returns false during a read. No view may be open. The directory
   * must be synced before the next write.
   */
  replaceBy(copy: string): boolean {
    this.assertInPlace();
    const { size } = statSync(copy);
    if (!hasRoomToOpen(this.path)) throw noRoom(this.path);
    return this.#reopen(
      () => {
        system.rename(copy, this.path);
        this.#stamp = takeStamp(this.path);
      },
      () => assert(endOf(this.#root) === size, "a file that was replaced is opened again"),
    );
  }

  /** The size of the pages with rows and with LMDB's own data. */
  get bytesUsed(): number {
    return this.#use().pageBytes;
  }

  get size(): StorageSize {
    const databases = this.#use();
    try {
      const names = [CONTINUED, ...this.#tables.keys()];
      const tables = new Map(names.map((name) => [name, databases.rowBytes(name)]));
      return { file: this.bytes, used: databases.usedBytes, tables };
    } catch (error) {
      if (systemErrorName(error) === "ENOENT") throw wasMoved(this.path);
      throw this.faultOf(error);
    }
  }

  #reopen(between: () => void, after: () => void = () => {}): boolean {
    if (this.#ranges.size > 0) return false;
    this.#close();
    between();
    this.#open();
    this.#stamp = takeStamp(this.path);
    after();
    return true;
  }

  get #root(): Root {
    return this.#use().root;
  }

  #use(): Databases {
    this.#lastUse = nextUse();
    return this.#databases ?? this.#openAgain();
  }

  #openAgain(): Databases {
    const { path } = this;
    if (this.#hasEnded) throw new LatticeError("closed", `${path} is closed`);
    try {
      this.assertInPlace();
      prepareFile(path);
      const databases = this.#open();
      this.#noteChanged();
      return databases;
    } catch (error) {
      throw this.faultOf(error);
    }
  }

  #open(): Databases {
    const { whenIdle } = this.#options;
    const connect = (): Root => openRoot(this.#options, this.bytes);
    const root = whenIdle ? openWithinBounds(connect) : connect();
    // Otherwise each table is opened in a transaction of its own, a new one with a sync and with unused pages.
    this.#databases = openOrClose(root, () => root.transactionSync(() => new Databases(root, this.#options)));
    this.#lastUse = nextUse();
    if (whenIdle) noteOpened(this);
    return this.#databases;
  }

  /** All writes are synchronous, so the file is closed when this returns. */
  #close(): void {
    void this.#databases?.root.close();
    this.#databases = undefined;
    noteClosed(this);
  }

  get tables(): ReadonlyMap<string, LmdbTable> {
    return this.#tables;
  }

  /** The generation of the last journal that is fully merged; 0 if there was none. */
  get generation(): number {
    return this.#use().notes.read("generation");
  }

  /** Whether there is address space for a write of this size. */
  canGrowBy(bytes: number): boolean {
    const end = endOf(this.#root) + bytes;
    const { mapSize } = statsOf(this.#root);
    // A write that outgrows more than one map gets several.
    return end < mapSize || system.canMap((end < 2 * mapSize ? 2 : 4) * end + SPARE_MAP_BYTES);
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
    if (this.#damage !== undefined || !this.renewMap()) return undefined;
    this.sync();
    this.#fault = undefined;
    return this.generation;
  }

  /** Must be called when another thread failed to write to the file. */
  noteFault(fault: LatticeError): void {
    this.#fault = this.faultOf(fault);
  }

  /** Runs `body`, which writes to tables, in one transaction. */
  write(generation: number, body: () => void): void {
    if (this.#fault !== undefined) throw this.#fault;
    try {
      const databases = this.#use();
      this.#isChanging = true;
      databases.write(generation, () => {
        for (const [name, table] of this.#tables) table.longCount = this.longCountOf(name);
        body();
        for (const [name, table] of this.#tables) databases.notes.write(`long/${name}`, table.longCount);
      });
      // LMDB writes the page that commits last, and asks for no sync after it.
      if (this.#options.sync && !system.writesThrough) system.sync(this.path);
    } catch (error) {
      this.#fault = this.faultOf(this.#writeFault(error));
      throw this.#fault;
    } finally {
      if (this.#isChanging) this.#noteChanged();
    }
  }

  /** Runs a request to the other thread, which opens the file by its path, and so must check the stamp first. */
  async lend(request: (stamp: FileStamp) => Promise<void>): Promise<void> {
    this.#isChanging = true;
    try {
      await request(this.#stamp);
    } catch (error) {
      // The other thread has written nothing, so the stamp still counts.
      if (wasReplaced(error)) this.#isChanging = false;
      throw error;
    } finally {
      if (this.#isChanging) this.#noteChanged();
    }
  }

  #noteChanged(): void {
    this.#isChanging = false;
    if (this.isAtPath) this.#stamp = takeStamp(this.path);
  }

  /** Makes earlier writes durable. Needed only without the option `sync`. */
  sync(): void {
    try {
      system.sync(this.path);
    } catch (error) {
      throw toWriteError(error, { file: this.path });
    }
  }

  /** Must be called after another thread wrote to the file, so that later reads see the changes. */
  refresh(): void {
    this.#databases?.root.resetReadTxn();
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

  /** Whether the path still leads to the file that was opened. */
  get isAtPath(): boolean {
    return statSync(this.path, { bigint: true, throwIfNoEntry: false })?.ino === this.#stamp.inode;
  }

  /** Like `isAtPath`, but also false if a copy has overwritten the file. */
  get isInPlace(): boolean {
    return this.#isChanging ? this.isAtPath : matchesStamp(this.path, this.#stamp);
  }

  assertInPlace(): void {
    if (!this.isInPlace) throw wasMoved(this.path);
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
