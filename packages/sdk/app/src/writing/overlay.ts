/**
 * Shows own writes before the node has them: their changes lie over the rows of one table.
 *
 * A change stays until the slices are known to contain it. For a moment it can therefore lie over a row that has it already,
 * which is harmless, because each change gives the same row when it is repeated.
 */
import { compareValues, rowsV1, type Json } from "@lattice/rows/client";
import type { RowSlice } from "../reading/row-slice.ts";
import { StoredRow } from "../reading/stored-row.ts";
import type { TableSchema } from "../schema/table-schema.ts";

const { Change_Kind: Kind, Row } = rowsV1;

export interface OwnChange {
  readonly change: rowsV1.Change;
  readonly author: Uint8Array;
  readonly timeMs: number;
}

interface Entry {
  changes: OwnChange[];
  /** Kept here too, because an earlier own write can take the row out of all slices. */
  base: StoredRow | undefined;
  /** The base with the changes, once it is worked out. */
  shown: { readonly row: StoredRow | undefined } | undefined;
}

/** The rows of a slice with the own changes. It stays the same object until they change. */
export interface Merged {
  readonly rows: StoredRow[];
  /** The ids of the rows that own changes have placed. */
  readonly placed: Set<string>;
  readonly sliceVersion: number;
}

export class Overlay {
  readonly #schema: TableSchema;
  readonly #find: (id: string) => StoredRow | undefined;
  readonly #entries = new Map<string, Entry>();
  /** Kept between own writes, so that each of many places only its own row. */
  readonly #merged = new Map<RowSlice, Merged>();
  /** The rows that have lost a change or got another base since `#merged` was checked. */
  readonly #outdated = new Set<string>();

  /** `find` returns a row as the node has last sent it. */
  constructor(schema: TableSchema, find: (id: string) => StoredRow | undefined) {
    this.#schema = schema;
    this.#find = find;
  }

  over(slice: RowSlice): Merged {
    if (this.#outdated.size > 0) this.#dropOutdated();
    let merged = this.#merged.get(slice);
    if (merged?.sliceVersion === slice.version) return merged;
    const rows = slice.rows.filter(({ id }) => !this.#entries.has(id));
    merged = { rows, placed: new Set(), sliceVersion: slice.version };
    for (const id of this.#entries.keys()) place(this.#shown(id), slice, merged);
    this.#merged.set(slice, merged);
    return merged;
  }

  forget(slice: RowSlice): void {
    this.#merged.delete(slice);
  }

  /** Returns a function that takes the change away again. */
  add(own: OwnChange): () => void {
    const { id } = own.change;
    const entry = this.#entries.get(id) ?? { changes: [], base: this.#find(id), shown: undefined };
    this.#entries.set(id, entry);
    entry.changes.push(own);
    entry.shown &&= { row: this.#changed(entry.shown.row, own) };
    const shown = this.#merged.size > 0 ? this.#shown(id) : undefined;
    for (const [slice, merged] of this.#merged) {
      const at =
        merged.placed.delete(id) || slice.get(id) ? merged.rows.findIndex((row) => row.id === id) : -1;
      if (at >= 0) merged.rows.splice(at, 1);
      if (place(shown, slice, merged) || at >= 0) this.#merged.set(slice, { ...merged });
    }
    return () => {
      entry.changes = entry.changes.filter((each) => each !== own);
      this.#outdate(id, entry);
      if (entry.changes.length === 0) this.#entries.delete(id);
    };
  }

  rebase(id: string, base: StoredRow | undefined): void {
    const entry = this.#entries.get(id);
    if (entry === undefined || entry.base === base) return;
    entry.base = base;
    this.#outdate(id, entry);
  }

  #outdate(id: string, entry: Entry): void {
    entry.shown = undefined;
    if (this.#merged.size > 0) this.#outdated.add(id);
  }

  #dropOutdated(): void {
    for (const id of this.#outdated) {
      const shown = this.#shown(id);
      for (const [slice, { placed }] of this.#merged)
        if (placed.has(id) || slice.get(id) || (shown && slice.covers(shown))) this.forget(slice);
    }
    this.#outdated.clear();
  }

  /** Undefined if the row has no own changes, is deleted, or is not loaded. */
  #shown(id: string): StoredRow | undefined {
    const entry = this.#entries.get(id);
    if (entry === undefined) return undefined;
    const found = this.#find(id);
    if (found !== undefined) this.rebase(id, found);
    entry.shown ??= { row: entry.changes.reduce((row, own) => this.#changed(row, own), entry.base) };
    return entry.shown.row;
  }

  #changed(row: StoredRow | undefined, { change, author, timeMs }: OwnChange): StoredRow | undefined {
    if (change.kind === Kind.DELETE || (change.kind === Kind.UPDATE && row === undefined)) return undefined;
    if (change.kind === Kind.RESTORE || (change.kind === Kind.INSERT && row !== undefined)) return row;
    const before = row?.message ?? Row.create({ id: change.id, author, createdMs: timeMs });
    const parsed = (json: string | undefined) => JSON.parse(json || "{}") as Record<string, Json>;
    const values = { ...(row === undefined && parsed(change.defaults)), ...parsed(change.fields) };
    const written = [...Object.keys(values), ...change.files.map(({ field }) => field)];
    const isKept = ({ field }: { field: string }): boolean =>
      !written.includes(field) && !change.unset.includes(field);
    const fields: Record<string, Json | undefined> = { ...row?.fields, ...values };
    for (const name of change.unset) fields[name] = undefined;
    for (const set of change.sets) fields[set.field] = changedSet(fields[set.field], set);
    const message = {
      ...before,
      fields: JSON.stringify(fields),
      files: [...before.files.filter(isKept), ...change.files],
      writes: [
        ...before.writes.map((write) => ({
          ...write,
          fields: write.fields.filter((field) => isKept({ field })),
        })),
        { id: new Uint8Array(0), author, timeMs, fields: written },
      ].filter((write) => write.fields.length > 0),
      conflicts: before.conflicts.filter(isKept),
      updatedMs: Math.max(before.updatedMs, timeMs),
      tips: [],
    };
    const ownTimes = new Map(row === undefined ? [["$created", timeMs]] : row.ownTimes);
    return new StoredRow(this.#schema, message, ownTimes.set("$updated", timeMs));
  }
}

function place(row: StoredRow | undefined, slice: RowSlice, { rows, placed }: Merged): boolean {
  const isPlaced = row !== undefined && slice.place(row, rows);
  if (isPlaced) placed.add(row.id);
  return isPlaced;
}

function changedSet(before: Json | undefined, { add, remove }: rowsV1.SetChange): Json[] {
  const elements = new Set((Array.isArray(before) ? before : []).map((element) => JSON.stringify(element)));
  for (const element of remove) elements.delete(element);
  for (const element of add) elements.add(element);
  return Array.from(elements, (element) => JSON.parse(element) as Json).sort(compareValues);
}
