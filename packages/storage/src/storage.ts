/**
 * The storage port: named, ordered tables of byte strings that are changed in transactions.
 *
 * Everything is synchronous except durability. A transaction is atomic and immediately visible to later
 * reads. It is *durable* once a `flush()` that was called after it has resolved. A crash can lose
 * transactions that are not durable, but only the latest ones: if a transaction survives, so do all earlier
 * ones. A storage on disk also keeps or loses each flush whole.
 *
 * Keys have 1 to `KEY_BYTES_MAX` bytes and sort by their unsigned bytes. Values have up to `VALUE_BYTES_MAX`
 * bytes. No other storage may have the same files open.
 */

export interface Range {
  /** Lower bound. Set at most one of the two. */
  readonly gte?: Uint8Array;
  readonly gt?: Uint8Array;
  /** Upper bound. Set at most one of the two. */
  readonly lt?: Uint8Array;
  readonly lte?: Uint8Array;
  readonly reverse?: boolean;
  readonly limit?: number;
  /** As for `get`. Each row may overwrite the value of the one before it. */
  readonly into?: Uint8Array;
}

export type Row = readonly [key: Uint8Array, value: Uint8Array];

/** Reads one table. */
export interface TableReader {
  /**
   * The caller must not change the value. It stays valid, unless it is a view of `into`: the storage may copy a
   * value there if it fits, because new memory costs more than the read.
   */
  get(key: Uint8Array, into?: Uint8Array): Uint8Array | undefined;
  has(key: Uint8Array): boolean;
  /**
   * Yields rows in the order of their keys. Reads lazily, so it throws if it is continued after a write to
   * the table. Bounds may be any byte strings.
   */
  range(range?: Range): Iterable<Row>;
  count(): number;
  /** Differs after every change, also after a rollback. Without it, readers cannot cache what they derive from the rows. */
  readonly version?: number;
}

/** Reads and writes one table in a transaction. */
export interface Table extends TableReader {
  /** Copies both. Throws `invalid-argument` for an empty key, and `too-large` if the key or value is too long. */
  put(key: Uint8Array, value: Uint8Array): void;
  /** Returns whether the row existed. */
  delete(key: Uint8Array): boolean;
}

export interface Storage extends AsyncDisposable {
  /** Throws `internal` if the storage was opened without this table. */
  table(name: string): TableReader;
  /**
   * Runs `body` and keeps all of its writes, or none if it throws. Transactions cannot be nested, and `body`
   * must not return a promise. The tables passed to it refuse writes after the transaction.
   */
  transaction<T>(body: (table: (name: string) => Table) => T): T;
  /**
   * Resolves when all transactions so far are on disk. Concurrent calls share one write. Rejects with
   * `disk-full` or `internal` after rolling back everything that was not durable; the storage remains usable.
   * If the rollback includes transactions that were committed after the last call to `flush()`, the next call
   * rejects too, so that every writer learns of its loss. It also rejects as `assertInPlace` throws.
   */
  flush(): Promise<void>;
  /**
   * Throws `failed-precondition` if the files were deleted, moved, replaced or overwritten since they were opened. The storage
   * then leaves the files at its path alone. Only a storage with files has it.
   */
  assertInPlace?(): void;
  /**
   * Only a lazy storage has it, whose `flush()` may keep transactions in memory. Like `flush()`, but they then outlast
   * the end of the process.
   */
  writeOut?(): Promise<void>;
  /** Rolls back all transactions that are not durable, as a crash would. Throws during a flush. */
  rollback(): void;
  /**
   * The number of rollbacks, by `rollback()` or after failed writes. It rises at once, whereas callers of
   * `flush()` get the error later. Code that caches rows must check it before it relies on them.
   */
  readonly rollbackCount: number;
  /** Flushes, then closes the files, also if the flush rejects. Can be called twice. */
  close(): Promise<void>;
}

/** A snapshot of a storage, which later writes do not change. */
export interface StorageView extends Disposable {
  /** Throws `internal` if the storage was opened without this table. */
  table(name: string): TableReader;
  /** Releases the snapshot. Its tables throw `closed` afterwards. Can be called twice. */
  close(): void;
}

/** Sizes in bytes. */
export interface StorageSize {
  readonly file: number;
  /** The part of the file that rows take. */
  readonly used: number;
  /** Whether a checkpoint is being written, whose rows are neither in these sizes nor pending. */
  readonly isChanging?: boolean;
  /** The size of the keys and values by table, if the storage knows it. Other names stand for rows of several tables. */
  readonly tables?: ReadonlyMap<string, number>;
}

/**
 * A storage that is written to disk only on request, for state that can be computed from a log. Transactions
 * stay in memory until a checkpoint. `flush()` and `close()` make nothing durable. A crash leaves all tables
 * as the last checkpoint wrote them.
 */
export interface CheckpointedStorage extends Storage {
  /**
   * Resolves when all transactions before the call are on disk, and perhaps the first ones after it; a view
   * shows which. Later writes wait for the next checkpoint. If it rejects with `disk-full` or `internal`,
   * nothing is lost: the disk has the previous checkpoint, and the call can be repeated.
   */
  checkpoint(): Promise<void>;
  /**
   * Makes the last transaction and the following ones reach the disk together: no checkpoint begins until `whole`
   * resolves, not even one that was requested earlier. If it rejects, so do all checkpoints. The tables of a transaction
   * also work in later ones.
   */
  holdCheckpoints(whole: Promise<void>): void;
  /** The approximate memory of all writes since the last checkpoint. It tells when the next one is due. */
  bytesPending(): number;
  size(): StorageSize;
  /** Checks all that is on disk, in small steps, while the storage is in use. Rejects with `corrupt`. It counts as a view. */
  verify(): Promise<void>;
  /**
   * Makes a checkpoint and then rewrites the file without its unused parts. Rejects like `checkpoint`, or
   * with `in-use` if a view is open; nothing is lost then.
   */
  defragment(): Promise<void>;
  /**
   * Returns a snapshot of the last successful checkpoint. The file cannot reuse pages that an open view sees,
   * so it grows with every write. Views are for streaming a snapshot, not for keeping. Throws
   * `resource-exhausted` if `VIEW_COUNT_MAX` views are open. Closing the storage closes its views.
   */
  view(): StorageView;
}
