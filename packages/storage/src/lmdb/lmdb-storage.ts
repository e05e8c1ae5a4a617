/**
 * The storage port over an LMDB file.
 *
 * A transaction writes to an overlay in memory over the rows in LMDB. A flush appends the changes to a
 * journal beside the file. When the overlay is large enough, the next flush merges it into LMDB in one sorted
 * commit instead, and the journal starts again. So a durable transaction costs one write and one sync, and
 * thousands of rows share LMDB's copying of pages. In a busy storage another thread merges, so that this one keeps answering.
 *
 * Invariants:
 * 1. LMDB and the journal together have everything that was durable after the last successful flush, or more.
 * 2. Only merges write to LMDB, and each merge is one transaction.
 * 3. There is no merge while a frame is written.
 * 4. Each frame and each merge follows a check that the files are still those at the path.
 *
 * With `durability: "checkpoint"`, there is no journal, and a flush does nothing. `checkpoint()` merges in
 * one durable transaction, so a crash of the process or the machine always leaves a complete checkpoint.
 * Another thread merges a copy of the rows, because it must wait for the disk.
 *
 * With `durability: "lazy"`, there is no journal either. A flush only merges now and then. A crash loses what
 * was not merged, and a crash of the machine may damage the file, so this is for state that can be rebuilt.
 * A transaction is never merged before `flush()`, `writeOut()` or `close()`, so that the caller can first make
 * the source of the state durable.
 */
import { existsSync, rmSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { setImmediate } from "node:timers/promises";
import { assert, LatticeError } from "@lattice/model";
import { DirectoryWatch } from "@lattice/system";
import {
  FRAME_BYTES_MAX,
  IDLE_OVERLAY_BYTES_MAX,
  IN_PLACE_BYTES_MAX,
  JOURNAL_BYTES_MAX,
  JOURNAL_GROWTH_MAX,
  MAP_RENEWAL_BYTES,
  OVERLAY_BYTES_MAX,
  SPARE_MAP_BYTES,
  VERIFIED_BYTES_MAX,
  VIEW_COUNT_MAX,
} from "../limits.ts";
import { SHARE_OR_CLOSE } from "../lock-file.ts";
import { realPath } from "../real-path.ts";
import type { CheckpointedStorage, StorageSize, Table, TableReader } from "../storage.ts";
import { Transactor } from "../transactor.ts";
import { defragmentFile } from "./defragment-file.ts";
import { toWriteError, wasMoved, wasReplaced } from "./fault.ts";
import { copyFiles, readHead } from "./copy-files.ts";
import {
  assertNoKnownDamage,
  clearSuspect,
  isSuspect,
  markSuspect,
  noteDamage,
  stampOf,
} from "./damage/suspect-mark.ts";
import { verifyClosed } from "./damage/verify-closed.ts";
import { Journal, journalPath, removeJournal } from "./journal/journal.ts";
import { LmdbFile } from "./lmdb-file.ts";
import type { LmdbStorage, LmdbStorageOptions } from "./lmdb-storage-options.ts";
import { LmdbView } from "./lmdb-view.ts";
import { Merger } from "./merger.ts";
import { OverlayTable } from "./overlay/overlay-table.ts";
import { StorageLock } from "./storage-lock.ts";
import { syncInBackground } from "./journal/sync-in-background.ts";
import { verifyInSteps } from "./checksums/verify-file.ts";

/** Files that this process has open. Two overlays over one file would not see each other. */
const openPaths = new Map<string, OverlaidLmdb>();

/**
 * Opens a storage. Unless it verifies the file, this takes milliseconds at any size, because it reads only the journal. Throws `in-use`,
 * `corrupt`, `permission-denied`, `disk-full` or `internal`, or `failed-precondition` if the path is not a
 * file or has an unknown format.
 */
export function openLmdbStorage(
  options: LmdbStorageOptions & { durability: "checkpoint" },
): CheckpointedStorage;
export function openLmdbStorage(options: LmdbStorageOptions): LmdbStorage;
export function openLmdbStorage(options: LmdbStorageOptions): LmdbStorage & CheckpointedStorage {
  const path = resolve(options.path);
  if (openPaths.has(realPath(path)))
    throw new LatticeError("in-use", `${path} is in use by this program: ${SHARE_OR_CLOSE}`, {
      details: { file: path },
    });
  const storage = new OverlaidLmdb({ ...options, path });
  openPaths.set(storage.realPath, storage);
  return storage;
}

/**
 * Checks a storage in small steps, whether or not this process has it open. Rejects with `corrupt`, and so does the next opening
 * of one with a journal. If it is opened meanwhile, a rejection may be wrong.
 */
export async function verifyLmdbStorage(path: string): Promise<void> {
  const storage = openPaths.get(realPath(path));
  if (storage !== undefined) return await storage.verify();
  const stamp = stampOf(path);
  try {
    await verifyClosed(path);
    if (!openPaths.has(realPath(path))) clearSuspect(path);
  } catch (error) {
    if (LatticeError.from(error).code === "corrupt") noteDamage(resolve(path), error, stamp);
    throw error;
  }
}

/** Calls `assertInPlace` of the storage that this process has open at the path, if there is one. */
export function assertLmdbInPlace(path: string): void {
  openPaths.get(realPath(path))?.assertInPlace();
}

/** Copies a storage as a crash would leave it now. If this process has it open, it stays in use. The copy is on disk afterwards. */
export async function copyLmdbStorage(
  from: string,
  to: string,
  copy: typeof copyFiles = copyFiles,
): Promise<void> {
  await (openPaths.get(realPath(from))?.copyTo(to, copy) ?? copy(from, to, readHead(from)));
}

/** Deletes the database, its lock and its journal, if they exist. */
export function removeLmdbStorage(path: string): void {
  if (openPaths.has(realPath(path))) throw new LatticeError("in-use", `${path} is open`);
  // The journal comes last, because without the database it is never replayed.
  rmSync(path, { force: true });
  rmSync(`${path}-lock`, { force: true });
  clearSuspect(path);
  removeJournal(journalPath(path));
}

/** Deletes the journal of a database that was last closed with `isMovedAfterClose`, and so has all its rows. */
export function removeLmdbJournal(path: string): void {
  removeJournal(journalPath(path));
}

class OverlaidLmdb implements LmdbStorage, CheckpointedStorage {
  readonly realPath: string;
  readonly #options: Required<Omit<LmdbStorageOptions, "listedIn">>;
  /** Undefined for a state that can be rebuilt, because the lock of its log protects it. */
  readonly #lock: StorageLock | undefined;
  readonly #file: LmdbFile;
  readonly #tables = new Map<string, OverlayTable>();
  readonly #transactor: Transactor<OverlayTable>;
  readonly #journal: Journal | undefined;
  readonly #merger: Merger;
  readonly #watch: DirectoryWatch;
  /** The real path of `listedIn`. */
  readonly #listPath: string | undefined;
  /** A merge in another thread that no flush waits for: of a lazy storage, or the last one. */
  #merging: Promise<unknown> | undefined;
  readonly #views = new Set<LmdbView>();
  #defragments: PromiseWithResolvers<void>[] = [];
  #verifying: Promise<void> | undefined;
  #bytesSinceRenewal = 0;
  /**
   * The error of a merge outside a flush that may or may not have reached the disk. If it has, recovery would ignore
   * later frames of the journal.
   */
  #idleFault: LatticeError | undefined;
  #closed: Promise<void> | undefined;

  constructor(options: LmdbStorageOptions) {
    this.realPath = realPath(options.path);
    this.#watch = new DirectoryWatch(dirname(options.path));
    this.#listPath = options.listedIn === undefined ? undefined : realPath(options.listedIn);
    this.#options = {
      overlayBytesMax: OVERLAY_BYTES_MAX,
      journalBytesMax: JOURNAL_BYTES_MAX,
      frameBytesMax: FRAME_BYTES_MAX,
      inPlaceBytesMax: IN_PLACE_BYTES_MAX,
      checksums: false,
      verifiedBytesMax:
        options.durability === "journal" ? VERIFIED_BYTES_MAX : options.checksums === true ? Infinity : 0,
      onDamage: () => undefined,
      removesDamagedFile: false,
      remedy: "",
      spareMapBytes: SPARE_MAP_BYTES,
      closesIdleFile: false,
      residentTables: [],
      isMovedAfterClose: false,
      syncsOnClose: true,
      onFlush: () => undefined,
      ...options,
    };
    this.#transactor = new Transactor<OverlayTable>({
      makeDurable: () => this.#timed(() => this.#makeDurable()),
      // Runs after all other ready work, so that its callers can share the flush.
      schedule: (begin) => process.nextTick(begin),
      keepsRefused: this.#isCheckpointed,
    });
    if (options.durability !== "lazy") {
      const journal = this.#hasJournal ? journalPath(options.path) : undefined;
      this.#lock = new StorageLock({ path: options.path, journal });
    }
    this.#file = this.#openFile();
    try {
      this.#openTables();
      this.#merger = new Merger({
        ...this.#options,
        file: this.#file,
        tables: [...this.#tables.values()],
        hasViews: () => this.#views.size > 0,
      });
      this.#journal = this.#openJournal();
    } catch (error) {
      void this.#file.close();
      this.#lock?.release();
      throw error;
    }
  }

  table(name: string): TableReader {
    return this.#table(name);
  }

  transaction<T>(body: (table: (name: string) => Table) => T): T {
    const result = this.#transactor.transaction(() => body((name) => this.#table(name)));
    // A crash or rollback drops the whole overlay, so single changes need not be remembered.
    if (!this.#hasJournal) this.#transactor.forgetChanges();
    if (this.#isCheckpointed) for (const { overlay } of this.#tables.values()) overlay.squash();
    return result;
  }

  async #timed(write: () => Promise<void>): Promise<void> {
    const sinceMs = performance.now();
    await write();
    this.#options.onFlush(performance.now() - sinceMs);
  }

  async flush(): Promise<void> {
    if (this.#isCheckpointed) this.#transactor.assertOpen();
    else await this.#transactor.flush();
    // This bounds the overlay. It is not part of the commit, during which the storage cannot be rolled back.
    if (this.#merging && this.#merger.isDue) await this.#merging;
  }

  assertInPlace(): void {
    if (this.#transactor.hasEnded) return;
    const { path } = this.#options;
    try {
      if (!this.#file.isInPlace || this.#journal?.isInPlace === false) throw wasMoved(path);
    } catch (error) {
      throw toWriteError(error, { file: path });
    }
  }

  async writeOut(): Promise<void> {
    if (this.#options.durability !== "lazy") return await this.flush();
    await this.#mergeNow();
    // If the other thread has failed, this one tries again, and reports the error.
    if (this.#merger.fault) await this.#mergeNow();
  }

  async #mergeNow(): Promise<void> {
    await this.#merging;
    if (this.#merger.hasRows) this.#merger.makeDue();
    await this.flush();
    await this.#merging;
  }

  get rollbackCount(): number {
    return this.#transactor.rollbackCount;
  }

  rollback(): void {
    this.#transactor.rollback();
    if (!this.#hasJournal) for (const table of this.#tables.values()) table.drop();
  }

  checkpoint(): Promise<void> {
    assert(this.#isCheckpointed, "a storage that flushes makes no checkpoints");
    return this.#transactor.flush();
  }

  holdCheckpoints(whole: Promise<void>): void {
    this.#transactor.hold = whole;
  }

  async defragment(): Promise<void> {
    assert(this.#isCheckpointed, "a storage that flushes is not defragmented");
    const done = Promise.withResolvers<void>();
    // If the flush fails, it throws the same error and nobody awaits this.
    done.promise.catch(() => {});
    this.#defragments.push(done);
    await this.#transactor.flush();
    await done.promise;
  }

  size(): StorageSize {
    this.#transactor.assertReadable();
    return { ...this.#file.size, isChanging: this.#merger.background !== undefined };
  }

  verify(): Promise<void> {
    this.#verifying ??= this.#verify().finally(() => (this.#verifying = undefined));
    return this.#verifying;
  }

  async #verify(): Promise<void> {
    while (this.#merger.background) await this.#merger.background;
    using view = this.view();
    try {
      for (const _ of verifyInSteps(this.#options.path)) {
        await setImmediate();
        view.assertOpen();
      }
    } catch (error) {
      throw this.#file.faultOf(error);
    }
  }

  async copyTo(path: string, copy: typeof copyFiles): Promise<void> {
    while (this.#merger.background) await this.#merger.background;
    using view = this.view();
    await copy(this.#options.path, path, readHead(this.#options.path));
    view.assertOpen();
  }

  view(): LmdbView {
    this.#transactor.assertReadable();
    if (this.#views.size >= VIEW_COUNT_MAX) {
      throw new LatticeError("resource-exhausted", `${this.#options.path} has ${VIEW_COUNT_MAX} views open`);
    }
    const view = new LmdbView({ file: this.#file, onClose: () => this.#views.delete(view) });
    this.#views.add(view);
    return view;
  }

  bytesPending(): number {
    return this.#merger.bytesPending;
  }

  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  get #hasJournal(): boolean {
    return this.#options.durability === "journal";
  }

  get #isCheckpointed(): boolean {
    return this.#options.durability === "checkpoint";
  }

  #table(name: string): OverlayTable {
    const table = this.#tables.get(name);
    if (!table)
      throw new LatticeError("internal", `${this.#options.path} was opened without a table ${name}`);
    return table;
  }

  #openFile(): LmdbFile {
    const { path, durability, closesIdleFile } = this.#options;
    try {
      const onOpened = () => this.#lock?.opened();
      // Closing LMDB ends the lock on its file too.
      const whenIdle = closesIdleFile
        ? { mayClose: () => this.#prepareIdle(), onClosed: onOpened }
        : undefined;
      const onDamage = (error: LatticeError): void => {
        this.#transactor.fail(error);
        this.#options.onDamage(error);
      };
      if (this.#hasJournal) assertNoKnownDamage(path);
      const verifiedBytesMax =
        this.#hasJournal && isSuspect(path) ? Infinity : this.#options.verifiedBytesMax;
      if (this.#hasJournal) markSuspect(path);
      return LmdbFile.open({
        ...this.#options,
        sync: durability !== "lazy",
        verifiedBytesMax,
        onOpened,
        onDamage,
        whenIdle,
      });
    } catch (error) {
      if (!existsSync(path)) clearSuspect(path);
      this.#lock?.release();
      throw error;
    }
  }

  /** Frees the memory of a large overlay. Returns false if a view or another thread may use the file. */
  #prepareIdle(): boolean {
    if (this.#views.size > 0 || this.#merging || this.#transactor.isCommitting) return false;
    const isLarge = this.#merger.bytesPending > IDLE_OVERLAY_BYTES_MAX;
    // After an error, the overlay stays for a flush, which can report it.
    if (isLarge && this.#transactor.isFlushed && !this.#isCheckpointed && !this.#merger.fault)
      this.#mergeIdle();
    for (const name of this.#options.residentTables) this.#tables.get(name)?.keepInMemory();
    return true;
  }

  #mergeIdle(): void {
    this.assertInPlace();
    try {
      this.#merger.tryMerge(this.#journal);
    } catch (cause) {
      this.#idleFault = new LatticeError(
        "internal",
        `${this.#options.path} has failed in a merge: check the disk`,
        { cause },
      );
      throw cause;
    }
  }

  #openTables(): void {
    const transactor = this.#transactor;
    for (const [name, base] of this.#file.tables) {
      this.#tables.set(name, new OverlayTable({ name, file: this.#file, base, transactor }));
    }
  }

  #openJournal(): Journal | undefined {
    const path = journalPath(this.#options.path);
    if (!this.#hasJournal && !existsSync(path)) return undefined;
    const journal = Journal.open({
      path,
      fd: this.#lock?.journal,
      salt: this.#file.salt,
      mergedGeneration: this.#file.generation,
      replay: ({ table, rows }) => this.#table(table).replay(rows),
    });
    if (this.#hasJournal) return journal;
    // An earlier storage with another durability left this journal.
    journal.close();
    if (!this.#merger.tryMerge(journal)) throw this.#merger.fault!;
    this.#file.sync();
    removeJournal(path);
    return undefined;
  }

  #makeDurable(): Promise<void> {
    if (this.#isCheckpointed) return this.#checkpointAndDefragment();
    return this.#journal ? this.#writeJournal(this.#journal) : this.#mergeOrDrop();
  }

  async #writeJournal(journal: Journal): Promise<void> {
    if (this.#idleFault) throw this.#idleFault;
    this.#assertStillInPlace(journal);
    if (this.#listPath !== undefined) openPaths.get(this.#listPath)?.assertInPlace();
    const { frameBytesMax, journalBytesMax } = this.#options;
    const merger = this.#merger;
    const changed = [...this.#tables.values()]
      .filter(({ overlay }) => overlay.unsealedBytes > 0)
      .map(({ name, overlay }) => ({ name, overlay }));
    if (changed.length === 0) return;
    const mustMerge =
      changed.reduce((sum, { overlay }) => sum + overlay.unsealedBytes, 0) > frameBytesMax ||
      journal.bytes > journalBytesMax * JOURNAL_GROWTH_MAX;
    if (mustMerge || merger.isDue || (journal.bytes > journalBytesMax && !merger.fault)) {
      if (merger.prefersBackground) {
        if (await merger.tryMergeInBackground(journal)) return;
      } else if (merger.tryMerge(journal)) return;
      else if (mustMerge) throw merger.fault!;
      this.assertInPlace();
    }
    await journal.append(changed.map(({ name, overlay }) => ({ table: name, rows: overlay.seal() })));
  }

  /** A cheaper `assertInPlace` for flushes in quick succession. */
  #assertStillInPlace(journal: Journal): void {
    try {
      // Right after a merge, an older copy of the storage may have the same journal.
      if (journal.bytes > 0 && this.#watch.isUnchanged() && journal.hasLastFrame) return;
      const found = statSync(dirname(this.#options.path), { throwIfNoEntry: false });
      this.assertInPlace();
      this.#watch.noteChecked(found);
    } catch (error) {
      throw toWriteError(error, { file: this.#options.path });
    }
  }

  async #checkpointAndDefragment(): Promise<void> {
    const asked = this.#defragments.splice(0);
    await this.#writeCheckpoint();
    if (asked.length === 0) return;
    try {
      await defragmentFile(this.#file, {
        hasViews: () => this.#views.size > 0,
        verified: () => this.#verifying,
      });
      for (const { resolve } of asked) resolve();
    } catch (error) {
      // The checkpoint itself succeeded.
      for (const { reject } of asked) reject(error);
    }
  }

  async #writeCheckpoint(): Promise<void> {
    this.#transactor.assertReadable();
    this.assertInPlace();
    const bytes = this.bytesPending();
    if (bytes === 0) return;
    await this.#merger.checkpoint();
    this.#renewMapAfter(bytes);
  }

  #renewMapAfter(bytes: number): void {
    this.#bytesSinceRenewal += bytes;
    if (this.#bytesSinceRenewal < MAP_RENEWAL_BYTES || this.#views.size > 0) return;
    if (this.#file.renewMap()) this.#bytesSinceRenewal = 0;
  }

  async #mergeOrDrop(): Promise<void> {
    const merger = this.#merger;
    if (!merger.isDue || this.#merging || this.#file.damage) return;
    if (merger.prefersBackground) {
      this.#merging = merger
        .tryMergeInBackground(undefined)
        // The next merge runs in this thread and reports the error.
        .catch(() => false)
        .finally(() => (this.#merging = undefined));
    } else if (!merger.tryMerge(undefined)) {
      for (const table of this.#tables.values()) table.drop();
      throw merger.fault!;
    }
  }

  async #close(): Promise<void> {
    let isIntact = true;
    try {
      await this.#transactor.close();
      await this.#merging;
      await this.#mergeLast();
    } catch (error) {
      isIntact = !wasReplaced(error);
      throw error;
    } finally {
      this.#transactor.release();
      for (const view of this.#views) view.close();
      await this.#file.close();
      this.#journal?.close();
      if (this.#hasJournal && isIntact && !this.#file.damage) clearSuspect(this.#options.path);
      this.#lock?.release();
      openPaths.delete(this.realPath);
      if (this.#options.removesDamagedFile && this.#file.damage && this.#file.isAtPath)
        rmSync(this.#options.path);
    }
  }

  async #mergeLast(): Promise<void> {
    if (this.#isCheckpointed || this.#file.damage) return;
    try {
      if (this.#merger.prefersBackground)
        await (this.#merging = this.#merger.tryMergeInBackground(this.#journal));
      if (this.#merger.hasRows && !this.#merger.tryMerge(this.#journal)) throw this.#merger.fault!;
      if (!this.#journal && this.#options.syncsOnClose) await syncInBackground(this.#options.path);
    } catch (error) {
      // The journal keeps unmerged rows, as long as it stays beside the file.
      if (!this.#journal || this.#options.isMovedAfterClose || wasReplaced(error)) throw error;
    }
  }
}
