/**
 * The storage of a state, with parts of the log's snapshot as the lowest layer of its tables (pruning.md §3). Core.
 *
 * `meta` lists the parts that are *placed*, so they come and go with transactions, as rows do:
 *
 *   "part/" ‖ number u64 → size in memory u64 ‖ length of the first key u64 ‖ first key ‖ last key
 *
 * Invariant: placing a part has the same effect on every read as copying its rows.
 */
import { concatBytes, LatticeError, readSeqBe, u64be, utf8, versioned } from "@lattice/model";
import type { Storage, Table, TableReader } from "@lattice/storage";
import { damagedState } from "@lattice/store";
import { PLACED_BYTES_MAX } from "../../base/limits.ts";
import { META_TABLE } from "../../base/tables.ts";
import type { OpenPart, Snapshot } from "../../log/snapshot.ts";
import { LayeredTable, type PlacedPart } from "./layered-table.ts";
import { cachedPart, dropParts, slotOf } from "./part-cache.ts";
import { PartRows } from "./part-rows.ts";

const LISTED = { gte: utf8("part/"), lt: utf8("part0") };
const KEYS_AT = 16;

export interface LayeredStorageOptions {
  readonly storage: Storage;
  readonly snapshot: Snapshot;
  readonly storeId: Uint8Array;
  readonly open: OpenPart | undefined;
  /** Those of the store type, without its indexes. */
  readonly tables: readonly string[];
  readonly countOf: (table: string) => number;
}

interface Listing {
  readonly byTable: Map<string, PlacedPart[]>;
  bytes: number;
}

export class LayeredStorage implements Pick<Storage, "table" | "transaction"> {
  readonly #options: LayeredStorageOptions;
  /** The slots in the cache, by the number of the part. Another copy of the store may have filled one, so each part is checked first. */
  readonly #slots: string[] = [];
  #changeCount = 0;
  readonly #listing: () => Listing = versioned(
    () => this.#changeCount + this.#options.storage.rollbackCount,
    () => this.#readListing(),
  );
  /** Of the latest transaction. */
  #meta: Table | undefined;
  #fault: LatticeError | undefined;

  constructor(options: LayeredStorageOptions) {
    this.#options = options;
  }

  get hasParts(): boolean {
    return this.#listing().bytes > 0;
  }

  /** Throws `unavailable` if this node has lost the key of the placed parts. That happens only when it stops. */
  assertUnlocked(): void {
    const { storage, snapshot, open } = this.#options;
    const [listed] = storage.table(META_TABLE).range({ ...LISTED, reverse: true, limit: 1 });
    if (open !== undefined && listed !== undefined)
      snapshot.opened(readSeqBe(listed[0], LISTED.gte.length), open);
  }

  table(name: string): TableReader {
    return this.#layered(name, this.#options.storage.table(name) as Table);
  }

  transaction<T>(body: (table: (name: string) => Table) => T): T {
    try {
      return this.#options.storage.transaction((table) => {
        this.#meta = table(META_TABLE);
        this.#takeFault();
        const result = body((name) => this.#layered(name, table(name)));
        // A store type may have caught the error of a read, which other nodes do not get.
        const fault = this.#takeFault();
        if (fault !== undefined) throw fault;
        return result;
      });
    } catch (error) {
      this.#changeCount += 1;
      throw error;
    }
  }

  /** In a transaction: adds a part to the end of its table. Returns undefined if the caller must copy its rows instead. */
  place(index: number, table: string): PartRows | undefined {
    const listing = this.#listing();
    const rows = listing.bytes < PLACED_BYTES_MAX ? this.#read(index) : undefined;
    if (rows?.isSorted() !== true) return undefined;
    const first = rows.key(0);
    const [later] = this.table(table).range({ gte: first, limit: 1 });
    if (later !== undefined) return undefined;
    const key = concatBytes(LISTED.gte, u64be(index));
    const row = concatBytes(u64be(rows.bytes), u64be(first.length), first, rows.key(rows.count - 1));
    this.#meta!.put(key, row);
    this.#list(listing, key, row);
    return rows;
  }

  /** In a transaction: takes all parts out of the tables. */
  removeParts(): void {
    for (const [key] of Array.from(this.#meta!.range(LISTED))) this.#remove(key);
  }

  dropCache(): void {
    dropParts(this.#options.storeId, this.#options.snapshot);
  }

  #remove(key: Uint8Array): void {
    this.#meta!.delete(key);
    this.#changeCount += 1;
  }

  #layered(name: string, stored: Table): Table {
    const { tables, countOf } = this.#options;
    if (!tables.includes(name)) return stored;
    return new LayeredTable(stored, {
      parts: () => this.#listing().byTable.get(name) ?? [],
      count: () => countOf(name),
    });
  }

  #readListing(): Listing {
    const listing: Listing = { byTable: new Map(), bytes: 0 };
    for (const [key, row] of this.#options.storage.table(META_TABLE).range(LISTED))
      this.#list(listing, key, row);
    return listing;
  }

  #list(listing: Listing, key: Uint8Array, row: Uint8Array): void {
    const index = readSeqBe(key, LISTED.gte.length);
    const { table } = this.#options.snapshot.manifest.parts[index - 1] ?? this.#fail();
    const lastAt = KEYS_AT + readSeqBe(row, 8);
    if (!listing.byTable.has(table)) listing.byTable.set(table, []);
    listing.byTable.get(table)!.push({
      first: row.subarray(KEYS_AT, lastAt),
      last: row.subarray(lastAt),
      rows: () => this.#read(index) ?? this.#fail(),
      remove: () => this.#remove(key),
    });
    listing.bytes += readSeqBe(row);
  }

  #read(index: number): PartRows | undefined {
    const { snapshot, open, storeId } = this.#options;
    try {
      const opened = this.#slots[index] === undefined ? snapshot.opened(index, open) : undefined;
      const slot = (this.#slots[index] ??= slotOf(storeId, snapshot.manifest.parts[index - 1]!));
      return cachedPart(slot, () =>
        PartRows.decode(snapshot.expanded(index, opened ?? snapshot.opened(index, open))),
      );
    } catch (error) {
      return this.#fail(error);
    }
  }

  #fail(error: unknown = damagedState("it lists an unknown part of the snapshot")): never {
    throw (this.#fault = LatticeError.from(error));
  }

  #takeFault(): LatticeError | undefined {
    const fault = this.#fault;
    this.#fault = undefined;
    return fault;
  }
}
