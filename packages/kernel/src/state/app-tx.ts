/**
 * The tables of a store type in one transaction. Core.
 *
 * The writes of one step often change the same rows, such as a counter. So a new value for an existing row stays *pending*
 * in memory, and only the last one is hashed and stored. Insertions and deletions are stored at once.
 *
 * Invariant: a store type cannot tell whether a value is pending. It reads the same rows, and gets the same errors from the
 * same calls. Otherwise poison would depend on where a step ends, which differs between nodes (weaver.md §3).
 */
import { bytesKey, copyBytes, equalBytes } from "@lattice/model";
import { checkRow, type Table } from "@lattice/storage";
import type { StateRange, StateTable, StateTx, StoreType } from "@lattice/store";
import { DigestTable, isSameValue } from "./digest-table.ts";
import type { PendingSums } from "./pending-sums.ts";
import { appTable, assertDeclared } from "../base/tables.ts";

/** A row that was read or is pending. Undefined means that there is no row. */
interface OpenRow {
  readonly key: Uint8Array;
  readonly stored: Uint8Array | undefined;
  readonly value: Uint8Array | undefined;
  /** The `bytesKey` of `key`, if the row is pending. */
  readonly pendingKey: string | undefined;
}

export class AppTx implements StateTx {
  readonly #table: (name: string) => Table;
  readonly #sums: PendingSums;
  readonly #type: StoreType;
  readonly #undo: (() => void)[] = [];
  readonly #open = new Map<string, AppTable>();
  #isFinished = false;

  constructor(table: (name: string) => Table, sums: PendingSums, type: StoreType) {
    this.#table = table;
    this.#sums = sums;
    this.#type = type;
  }

  table(name: string): StateTable {
    const known = this.#open.get(name);
    if (known !== undefined) return known;
    assertDeclared(this.#type, name);
    const full = appTable(name);
    const opened = new AppTable(new DigestTable(this.#table(full), this.#sums.of(full)), this.#undo);
    // The storage must refuse a write that comes after the transaction.
    if (this.#isFinished) opened.writeThrough();
    this.#open.set(name, opened);
    return opened;
  }

  begin(): void {
    this.#undo.length = 0;
  }

  /** Reverts everything since the last `begin`. */
  undo(): void {
    for (const step of this.#undo.splice(0).toReversed()) step();
  }

  /** Stores the pending values. It must be called before the transaction ends, and before its sums are used. */
  finish(): void {
    this.#isFinished = true;
    for (const table of this.#open.values()) table.writeThrough();
  }
}

class AppTable implements StateTable {
  readonly #table: DigestTable;
  readonly #undo: (() => void)[];
  readonly #pending = new Map<string, OpenRow>();
  #isWritingThrough = false;
  /** Most writes follow a read of the same row. */
  #last: OpenRow | undefined;

  constructor(table: DigestTable, undo: (() => void)[]) {
    this.#table = table;
    this.#undo = undo;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.#rowOf(key).value;
  }

  has(key: Uint8Array): boolean {
    return this.#table.has(key);
  }

  /** A range throws if it is continued after a write, so the storage must see each write from now on. */
  range(range?: StateRange): ReturnType<StateTable["range"]> {
    this.writeThrough();
    return this.#table.range(range);
  }

  count(): number {
    return this.#table.count();
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.#change(this.#rowOf(key), value);
  }

  delete(key: Uint8Array): boolean {
    return this.#change(this.#rowOf(key), undefined);
  }

  /** Stores the pending values, and each later one at once. */
  writeThrough(): void {
    this.#isWritingThrough = true;
    for (const row of this.#pending.values()) this.#store(row, row.value);
  }

  #rowOf(key: Uint8Array): OpenRow {
    if (this.#last === undefined || !equalBytes(this.#last.key, key)) this.#last = this.#read(key);
    return this.#last;
  }

  /** Like the storage, this copies what it keeps and what it returns, because the caller may reuse its arrays. */
  #read(key: Uint8Array): OpenRow {
    const pending = this.#pending.size > 0 ? this.#pending.get(bytesKey(key)) : undefined;
    if (pending !== undefined) return { ...pending, value: copyBytes(pending.value!) };
    const stored = this.#table.get(key);
    return { key: copyBytes(key), stored, value: stored, pendingKey: undefined };
  }

  /** Returns whether the row has changed. */
  #change(row: OpenRow, value: Uint8Array | undefined): boolean {
    const { key, value: before } = row;
    if (isSameValue(before, value)) return false;
    if (before === undefined || value === undefined || this.#isWritingThrough) this.#store(row, value);
    else this.#defer(row, value);
    this.#undo.push(() => this.#change(this.#rowOf(key), before));
    return true;
  }

  #defer({ key, stored, pendingKey = bytesKey(key) }: OpenRow, value: Uint8Array): void {
    checkRow(key, value);
    this.#pending.set(pendingKey, { key, stored, value: copyBytes(value), pendingKey });
    this.#last = undefined;
  }

  #store({ key, stored, pendingKey }: OpenRow, value: Uint8Array | undefined): void {
    this.#table.replace(key, stored, value);
    if (pendingKey !== undefined) this.#pending.delete(pendingKey);
    this.#last = undefined;
  }
}
