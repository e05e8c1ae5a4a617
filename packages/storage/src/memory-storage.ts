/**
 * The storage port in memory, for pages, tests and the simulator. It is also the simplest definition of what the
 * port means. It can simulate a crash.
 */
import { LatticeError } from "@lattice/model";
import { keyBounds } from "./key-bounds.ts";
import { VIEW_COUNT_MAX } from "./limits.ts";
import { MemoryTable, type MemoryRows, type RowChange } from "./memory-table.ts";
import { MemoryView } from "./memory-view.ts";
import { SortedMap } from "./sorted-map.ts";
import type { CheckpointedStorage, StorageSize, StorageView, Table, TableReader } from "./storage.ts";
import { Transactor } from "./transactor.ts";

/** Options of `MemoryStorage`. */
export interface MemoryStorageOptions {
  readonly tables: readonly string[];
  /**
   * The disk, real or simulated: a flush waits for it. If it rejects, the flush rejects too, and everything that was
   * not durable is rolled back. It must read the changed rows before it awaits anything.
   */
  readonly disk?: (changes: readonly RowChange[]) => Promise<void>;
  /**
   * The call that makes transactions durable: `flush()` or only `checkpoint()`. With the latter, a failed checkpoint
   * rolls nothing back, and `close()` makes nothing durable. Default: "flush".
   */
  readonly durability?: "flush" | "checkpoint";
}

export class MemoryStorage implements CheckpointedStorage {
  readonly #options: MemoryStorageOptions;
  readonly #rows: ReadonlyMap<string, MemoryRows>;
  readonly #tables: ReadonlyMap<string, MemoryTable>;
  readonly #transactor: Transactor<RowChange>;
  /** The end of each transaction, oldest first. Some may already be durable or rolled back. */
  #ends: number[] = [];
  readonly #views = new Set<MemoryView>();
  #closed: Promise<void> | undefined;

  /** `rows` has the durable content of each table, and the storage changes it. Default: empty tables. */
  constructor(options: MemoryStorageOptions, rows?: ReadonlyMap<string, MemoryRows>) {
    this.#options = options;
    this.#rows = rows ?? new Map(options.tables.map((name) => [name, new SortedMap<Uint8Array>()]));
    this.#transactor = new Transactor<RowChange>({
      makeDurable: async (changes) => await options.disk?.(changes),
      schedule: (begin) => queueMicrotask(begin),
      keepsRefused: this.#isCheckpointed,
    });
    this.#tables = new Map(
      [...this.#rows].map(([name, table]) => [name, new MemoryTable(table, this.#transactor)]),
    );
  }

  table(name: string): TableReader {
    return this.#table(name);
  }

  transaction<T>(body: (table: (name: string) => Table) => T): T {
    this.#forgetEnds();
    const result = this.#transactor.transaction(() => body((name) => this.#table(name)));
    this.#ends.push(this.#transactor.position);
    return result;
  }

  get isClosed(): boolean {
    return this.#transactor.hasEnded;
  }

  /** The number of transactions that a crash would lose. */
  get pendingCount(): number {
    return this.#pendingEnds().length;
  }

  async flush(): Promise<void> {
    if (this.#isCheckpointed) this.#transactor.assertOpen();
    else await this.#transactor.flush();
  }

  checkpoint(): Promise<void> {
    return this.#transactor.flush();
  }

  holdCheckpoints(whole: Promise<void>): void {
    this.#transactor.hold = whole;
  }

  defragment(): Promise<void> {
    return this.checkpoint();
  }

  async verify(): Promise<void> {}

  size(): StorageSize {
    let bytes = 0;
    for (const rows of this.#rows.values()) {
      for (const [key, value] of rows.range(keyBounds({}))) bytes += key.length + value.length;
    }
    return { file: bytes, used: bytes };
  }

  bytesPending(): number {
    let bytes = 0;
    for (const { target, key } of this.#transactor.changes())
      bytes += key.length + (target.get(key)?.length ?? 0);
    return bytes;
  }

  view(): StorageView {
    this.#transactor.assertReadable();
    if (this.#views.size >= VIEW_COUNT_MAX) {
      throw new LatticeError("resource-exhausted", `there are ${VIEW_COUNT_MAX} views open`);
    }
    const view = new MemoryView({ rows: this.#durableRows(), onClose: () => this.#views.delete(view) });
    this.#views.add(view);
    return view;
  }

  get rollbackCount(): number {
    return this.#transactor.rollbackCount;
  }

  rollback(): void {
    this.#transactor.rollback();
  }

  /** Refuses reads and transactions from now on, also the current one. For rows that could not be read. */
  fail(error: LatticeError): void {
    this.#transactor.fail(error);
  }

  close(): Promise<void> {
    this.#closed ??= this.#transactor.close().finally(() => this.#end());
    return this.#closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /**
   * Simulates the death of the process, and returns the storage that the next process would open. It has
   * everything durable, and the oldest `keeps` of the other transactions. Default: none. A flush in progress
   * rejects. If the storage was closed, the new one has its final content.
   */
  crash({ keeps = 0 }: { keeps?: number } = {}): MemoryStorage {
    this.#transactor.crash(this.#pendingEnds()[keeps - 1]);
    this.#end();
    return new MemoryStorage(this.#options, this.#rows);
  }

  get #isCheckpointed(): boolean {
    return this.#options.durability === "checkpoint";
  }

  #end(): void {
    this.#transactor.release();
    for (const view of this.#views) view.close();
  }

  /** Copies the durable rows. */
  #durableRows(): Map<string, MemoryRows> {
    const copies = new Map([...this.#rows.values()].map((rows) => [rows, copyOf(rows)]));
    for (const { target, key, before } of [...this.#transactor.changes()].reverse()) {
      copies.get(target)!.restore(key, before);
    }
    return new Map([...this.#rows].map(([name, rows]) => [name, copies.get(rows)!]));
  }

  /**
   * Forgets the ends of transactions that are durable. Also forgets those that were rolled back, because
   * their positions will be reused, and a crash must not cut a later transaction there.
   */
  #forgetEnds(): void {
    const { durablePosition, position } = this.#transactor;
    while ((this.#ends.at(-1) ?? position) > position) this.#ends.pop();
    if ((this.#ends[0] ?? Infinity) <= durablePosition) this.#ends = this.#pendingEnds();
  }

  #pendingEnds(): number[] {
    const { durablePosition, position } = this.#transactor;
    return this.#ends.filter((end) => end > durablePosition && end <= position);
  }

  #table(name: string): MemoryTable {
    const table = this.#tables.get(name);
    if (!table) throw new LatticeError("internal", `there is no table ${name}`);
    return table;
  }
}

function copyOf(rows: MemoryRows): MemoryRows {
  const copy: MemoryRows = new SortedMap();
  for (const [key, value] of rows.range(keyBounds({}))) copy.set(key, value);
  return copy;
}
