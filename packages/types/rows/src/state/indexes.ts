/**
 * The indexes of the rows that exist. A node has no schema, so it indexes every field. Core; no I/O.
 *
 *   values  table 0 field 0 sort key 0 id  → nothing; also for `id`, `$created` and `$updated`
 *   counts  table 0 field 0 kind           → the number of rows; the field `id` counts all rows
 *   files   file [40] ‖ table 0 id 0 field → nothing; also the versions in conflict
 *
 * A write compares the entries of its rows before and after, so the indexes depend only on the state.
 */
import { rangeRegisters, readRegisters, registerIndexes } from "@lattice/kvstore/internal";
import {
  bytesFromKey,
  bytesKey,
  decodeFileRef,
  encodeFileRef,
  FILE_REF_BYTES,
  readSeqBe,
  u64be,
  utf8,
  type FileRef,
} from "@lattice/model";
import type { StateReader, StateTable, StateTx, StoreIndexes } from "@lattice/store";
import { TURN_COST_MAX } from "../limits.ts";
import type { Json } from "../query.ts";
import { textFieldsOf } from "../text/document-name.ts";
import { fileOf, isFile, isValue, valueOf } from "./content.ts";
import { below, CELLS, ELEMENTS, isElementKey, rowKey, textOf } from "./keys.ts";
import { encodeUnits, RANK, sortKey } from "./sort-key.ts";
import { allRows, versionsOf, type StoredRow } from "./stored-row.ts";

export const VALUES = "values";
export const COUNTS = "counts";
const FILES = "files";

export const NOTHING: Uint8Array = new Uint8Array();

/** The keys that a row has in each index. Those of `values` and `files` have one letter for each byte. */
export interface Entries {
  readonly values: string[];
  readonly counts: string[];
  readonly files: string[];
}

/** The start of the keys of a field in `values`. */
export function valuesOf(table: string, field: string): string {
  return `${encodeUnits(table)}\0${encodeUnits(field)}\0`;
}

export function entriesOf(read: StateReader, row: StoredRow): Entries {
  const entries: Entries = { values: [], counts: [], files: [] };
  if (!row.exists) return entries;
  const end = `\0${encodeUnits(row.id)}`;
  const add = (field: string, key: string, kind?: string): void => {
    entries.values.push(valuesOf(row.table, field) + key + end);
    if (kind !== undefined) entries.counts.push(`${row.table}\0${field}\0${kind}`);
  };
  add("id", sortKey(row.id), "string");
  add("$created", sortKey(row.createdMs));
  add("$updated", sortKey(row.updatedMs));
  for (const [field, { content, register }] of row.fields) {
    if (row.sets.has(field)) continue;
    if (isValue(content)) {
      const value = content[0] === "[" ? [] : content[0] === "{" ? {} : valueOf(content);
      add(field, sortKey(value), kindOf(value));
    } else if (isFile(content)) entries.counts.push(`${row.table}\0${field}\0file`);
    for (const version of register.conflicted ? versionsOf(read, row, field) : [{ content }]) {
      if (!isFile(version.content)) continue;
      const file = encodeFileRef(fileOf(field, version.content));
      entries.files.push(bytesKey(file) + bytesKey(utf8(`${rowKey(row)}\0${field}`)));
    }
  }
  for (const [field, elements] of row.sets) {
    add(field, RANK.other, "set");
    for (const element of elements) add(field, RANK.element + sortKey(valueOf(element)));
  }
  for (const field of textFieldsOf(read, row)) add(field, RANK.text, "text");
  return entries;
}

export function kindOf(value: Json): string {
  return value === null ? "null" : Array.isArray(value) ? "array" : typeof value;
}

/** Changes the indexes for the rows of one write. */
export class IndexWriter {
  readonly #tx: StateTx;
  readonly #counts = new Map<string, number>();

  constructor(tx: StateTx) {
    this.#tx = tx;
  }

  replace(before: Entries | undefined, after: Entries): void {
    replaceKeys(this.#tx.table(VALUES), before?.values ?? [], after.values);
    replaceKeys(this.#tx.table(FILES), before?.files ?? [], after.files);
    for (const key of before?.counts ?? []) this.#counts.set(key, (this.#counts.get(key) ?? 0) - 1);
    for (const key of after.counts) this.#counts.set(key, (this.#counts.get(key) ?? 0) + 1);
  }

  finish(): void {
    const table = this.#tx.table(COUNTS);
    for (const [name, change] of this.#counts) {
      if (change === 0) continue;
      const key = utf8(name);
      const count = readSeqBe(table.get(key) ?? NOTHING) + change;
      if (count === 0) table.delete(key);
      else table.put(key, u64be(count));
    }
  }
}

function replaceKeys(table: StateTable, before: readonly string[], after: readonly string[]): void {
  const [had, has] = before.length === 0 ? [] : [new Set(before), new Set(after)];
  for (const key of before) if (!has!.has(key)) table.delete(bytesFromKey(key));
  for (const key of after) if (had?.has(key) !== true) table.put(bytesFromKey(key), NOTHING);
}

export function* filesInState(read: StateReader): Iterable<FileRef & { readonly name: Uint8Array }> {
  for (const [key] of read.table(FILES).range())
    yield { ...decodeFileRef(key), name: utf8(textOf(key, FILE_REF_BYTES).replaceAll("\0", "/")) };
}

const ofRegisters = registerIndexes(CELLS);
/** Each stage reads the indexes of those before it. */
const STAGES: readonly StoreIndexes["fill"][] = [
  (tx, after) => ofRegisters.fill(tx, after),
  fillElements,
  fillRows,
];

export const indexes: StoreIndexes = {
  tables: [...ofRegisters.tables, ELEMENTS, VALUES, COUNTS, FILES],
  fill(tx, after = Uint8Array.of(0)) {
    const stage = after[0]!;
    const last = STAGES[stage]!(tx, after.length > 1 ? after.subarray(1) : undefined);
    if (last !== undefined) return Uint8Array.of(stage, ...last);
    return stage + 1 < STAGES.length ? Uint8Array.of(stage + 1) : undefined;
  },
};

function fillElements(tx: StateTx, after: Uint8Array | undefined): Uint8Array | undefined {
  let last: Uint8Array | undefined;
  const range = { ...(after && { gt: after }), limit: TURN_COST_MAX / 4 };
  for (const [key, { shown }] of rangeRegisters(readRegisters(tx, CELLS), range)) {
    if (isElementKey(key) && shown.value !== undefined) tx.table(ELEMENTS).put(key, NOTHING);
    last = key;
  }
  return last;
}

function fillRows(tx: StateTx, after: Uint8Array | undefined): Uint8Array | undefined {
  const writer = new IndexWriter(tx);
  let last: StoredRow | undefined;
  let cost = 0;
  for (last of allRows(tx, after)) {
    writer.replace(undefined, entriesOf(tx, last));
    if ((cost += last.cost) > TURN_COST_MAX) break;
  }
  writer.finish();
  return last && below(rowKey(last)).lt;
}
