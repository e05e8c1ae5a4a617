/**
 * Cuts the rows of `insertMany` into batches, each of which fits into one write. A batch becomes a request as soon as it
 * is full, so a large import is kept as a few long texts and not as an object for each row.
 */
import { INSERTED_ROW_COUNT_MAX, WRITE_BYTES_MAX, type rowsV1 } from "@lattice/rows/client";
import type { TableSchema } from "../schema/table-schema.ts";
import { changeOf, type CheckedRow } from "./changes.ts";

/** Columns hold only values. So rows with sets or files are sent as ordinary changes. */
export type NewRowBatch = rowsV1.InsertManyRequest | { readonly changes: rowsV1.Change[] };

// Sizes are upper bounds for the write that the node makes. Counting the bytes of each text would take too long.
const BYTES_PER_UNIT = 3;
const ROW_BYTES = 320;
/** This includes the id of a write that the value replaces, if a deleted row had the same id. */
const CELL_BYTES = 60;
const FILE_BYTES = 900;
/** A value in a circle grows by at most this factor when it is sealed. */
const SEALING_FACTOR = 2.5;

export class NewRowBatches {
  readonly #schema: TableSchema;
  readonly #bytesMax: number;
  readonly #full: NewRowBatch[] = [];
  #rows: CheckedRow[] = [];
  /** For each stored field, the JSON of the rows' values. A row without a value leaves a hole. */
  #linesByField = new Map<string, string[]>();
  #bytes = 0;

  constructor(schema: TableSchema) {
    this.#schema = schema;
    this.#bytesMax = schema.sealedFields === undefined ? WRITE_BYTES_MAX : WRITE_BYTES_MAX / SEALING_FACTOR;
  }

  add(row: CheckedRow): void {
    const fields = Object.keys(row.values);
    const lines = fields.map((field) => JSON.stringify(row.values[field]));
    let bytes = bytesBesideValues(row.change);
    for (let at = 0; at < fields.length; at++) bytes += cellBytes(fields[at]!, lines[at]!);
    if (this.#rows.length === INSERTED_ROW_COUNT_MAX || this.#bytes + bytes > this.#bytesMax)
      this.#endBatch();

    for (let at = 0; at < fields.length; at++) this.#linesOf(fields[at]!)[this.#rows.length] = lines[at]!;
    this.#rows.push(row);
    this.#bytes += bytes;
  }

  finish(): NewRowBatch[] {
    this.#endBatch();
    return this.#full;
  }

  #linesOf(field: string): string[] {
    let lines = this.#linesByField.get(field);
    if (lines === undefined) this.#linesByField.set(field, (lines = []));
    return lines;
  }

  #endBatch(): void {
    if (this.#rows.length === 0) return;
    const hasOnlyValues = this.#rows.every(({ change }) => change.sets.length + change.files.length === 0);
    this.#full.push(hasOnlyValues ? this.#asColumns() : this.#asChanges());
    this.#rows = [];
    this.#linesByField = new Map();
    this.#bytes = 0;
  }

  #asColumns(): NewRowBatch {
    const schema = this.#schema;
    const columns = Array.from(this.#linesByField, ([field, lines]) => {
      const { refersTo = "" } = schema.field(schema.fieldCalled(field)!) as { refersTo?: string };
      // `join` turns each hole into an empty line.
      lines.length = this.#rows.length;
      return { field, values: lines.join("\n"), refersTo };
    });
    return { table: schema.storedName, ids: this.#rows.map(({ change }) => change.id), columns };
  }

  #asChanges(): NewRowBatch {
    return { changes: this.#rows.map(changeOf) };
  }
}

function bytesBesideValues({ sets, files }: rowsV1.Change): number {
  let bytes = ROW_BYTES + files.length * FILE_BYTES;
  for (const { field, add } of sets) for (const element of add) bytes += cellBytes(field, element);
  return bytes;
}

function cellBytes(field: string, json: string): number {
  return CELL_BYTES + BYTES_PER_UNIT * (field.length + json.length);
}
