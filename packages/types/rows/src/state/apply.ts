/**
 * Applies the ops of core:rows to the state. Every node runs this for every write, so it must be deterministic, and
 * give the same state in any order of concurrent writes. Core; no I/O.
 *
 * An op writes some *cells* of each of its rows: whether the row exists, its birth if the op inserts it, fields, and
 * elements of sets. Each cell is one of kvstore's multi-value registers, which do the merging. Rich texts are passed on
 * to `lattice:yjs`. The *layout* is the format of the state: layout 1 has an entry for each cell, and layout 2 packs
 * most cells of a row into one *record*.
 *
 * A *cut* op is one that a revocation or a write rule has denied. It shows nowhere, but the registers and documents
 * still note it, because writes that count may build on it. If one does, the writes that the cut op has replaced stay
 * replaced. So applying a cut op can change a row, and it updates the indexes and gives events like any other.
 */
import { applyCutWrite, applyWrite, openRegisters } from "@lattice/kvstore/internal";
import { utf8, type FileRef } from "@lattice/model";
import { Refusal, type Op, type Seeing, type StateTx } from "@lattice/store";
import * as documents from "@lattice/yjs/internal";
import type { RowsOp, RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { documentOpOf } from "../text/document-name.ts";
import { OpenRecord, RECORD_LAYOUT, withCells } from "./cells.ts";
import { refusalOfOp } from "./check-op.ts";
import { birthContent, fileContent, REMOVED } from "./content.ts";
import { IndexChange } from "./index-change.ts";
import { IndexWriter } from "./indexes.ts";
import {
  BIRTH,
  cellKey,
  cellName,
  CELLS,
  ELEMENTS,
  EXISTENCE,
  NO_BYTES,
  NO_ELEMENT,
  recordKey,
  rowKey,
  TEXTS,
} from "./keys.ts";
import { NewRows } from "./new-rows.ts";

type Write = Op<RowsOp> & Seeing;

interface Applying {
  readonly op: Write;
  readonly isCut: boolean;
}

/** Returns the events for streams: the `rowKey` of each row that the op has touched. */
export function apply(tx: StateTx, op: Write): string[] {
  return applyRows(tx, { op, isCut: false });
}

export function applyCut(tx: StateTx, op: Write): string[] {
  return applyRows(tx, { op, isCut: true });
}

function applyRows(tx: StateTx, applying: Applying): string[] {
  const { op, isCut } = applying;
  const hasRecords = op.layout === RECORD_LAYOUT;
  // A node writes one empty op after the upgrade to schema 2, which makes release 0.3 pause. A store with records has
  // that schema, and accepts the op. Any other must refuse it below, as release 0.3 does.
  if (hasRecords && op.payload.rows.length === 0) return [];
  const refusal = refusalOfOp(op.id, op.payload);
  if (refusal !== undefined) throw new Refusal(refusal);

  // For speed, simple insertions bypass the registers, and `newRows` writes their records directly. The state is the
  // same either way. `put` returns undefined for a row that needs the registers.
  const indexes = new IndexWriter(tx);
  const newRows = hasRecords && !isCut ? new NewRows(tx, op) : undefined;
  const otherRows: RowWrite[] = [];
  for (const row of op.payload.rows) {
    const entries = newRows?.put(row);
    if (entries === undefined) otherRows.push(row);
    else indexes.replace(entries);
  }

  // The indexes follow from the rows before and after the write. Reading a row can take a range, which is slow right
  // after a write to its table. So there are three loops and not one: read all, write all, and read all again.
  const changes = otherRows.map((row) => new IndexChange(tx, row));
  const records = otherRows.map((row) => {
    const record = applyCells(tx, row, applying);
    applyTexts(tx, row, applying);
    return record;
  });
  for (const [at, change] of changes.entries()) change.finish(indexes, records[at]);
  indexes.finish();

  return op.payload.rows.map(rowKey);
}

/** Returns the row's new record. Undefined if that has not changed, or if the layout has none. */
function applyCells(tx: StateTx, row: RowWrite, { op, isCut }: Applying): Uint8Array | undefined {
  // The record takes the place of the table `CELLS` for the registers. It is changed in memory, and saved once.
  const record = op.layout === RECORD_LAYOUT ? new OpenRecord(tx, recordKey(row)) : undefined;
  const registers = openRegisters(record ? withCells(tx, record) : tx, CELLS);

  /** Returns the register after the write. `supersedes` has the ids of the earlier writes that this one replaces. */
  const writeCell = (key: Uint8Array, content: string, { supersedes }: Pick<RowWrite, "supersedes">) => {
    const value = content === REMOVED ? undefined : utf8(content);
    const write = { id: op.id, author: op.author, value, supersedes };
    return (isCut ? applyCutWrite : applyWrite)(registers, key, write).after;
  };

  // The value of the existence is the write's sequence number, so readers can name a row's latest writes without the
  // log.
  writeCell(cellKey(row, EXISTENCE), row.isDeleted ? REMOVED : String(op.seq), row);
  if (row.birth !== undefined) writeCell(cellKey(row, BIRTH), birthContent(row.birth), row.birth);

  for (const cell of row.cells) {
    const key = cellKey(row, cellName(cell));
    const after = writeCell(key, cell.file === undefined ? cell.value : fileContent(cell.file), cell);
    if (cell.element === NO_ELEMENT) continue;
    // The index of elements follows the register and not this write, because a concurrent addition wins over a removal,
    // and a cut write shows nowhere. `after` is undefined if the cell has had only cut writes.
    if (after?.shown.value === undefined) tx.table(ELEMENTS).delete(key);
    else tx.table(ELEMENTS).put(key, NO_BYTES);
  }
  return record?.save();
}

function applyTexts(tx: StateTx, row: RowWrite, { op, isCut }: Applying): void {
  for (const text of row.texts) {
    const payload = documentOpOf(row, text);
    (isCut ? documents.applyCut : documents.apply)(tx, { ...op, payload });
    // `TEXTS` is an index of the documents that have updates. A cut write or an outdated snapshot stores none, so this
    // looks whether one was stored. A document never loses its last update, so no name is ever removed.
    const isStored = tx.table(documents.UPDATES).has(documents.keyOf(payload.name, op.id));
    if (isStored) tx.table(TEXTS).put(utf8(payload.name), NO_BYTES);
  }
}

/**
 * Rewrites the ids that an op supersedes. Ids change when a node corrects the time of unsent writes, or copies a
 * history. The edits of rich texts name no writes, so they stay as they are.
 */
export function replaceIds({ rows, hasRules }: RowsOp, newIdOf: (id: Uint8Array) => Uint8Array): RowsOp {
  const withNewIds = <Part extends Pick<RowWrite, "supersedes">>(part: Part): Part => ({
    ...part,
    supersedes: part.supersedes.map(newIdOf),
  });
  return {
    // The field is optional, and even false would be encoded. So an op without rules stays without it.
    ...(hasRules && { hasRules }),
    rows: rows.map((row) => ({
      ...withNewIds(row),
      ...(row.birth && { birth: withNewIds(row.birth) }),
      cells: row.cells.map(withNewIds),
    })),
  };
}

/** The files that an op puts into fields, with the names that `filesInState` gives them. */
export function* filesOfOp({ rows }: RowsOp): Iterable<FileRef & { readonly name: Uint8Array }> {
  for (const { table, id, cells } of rows)
    for (const { field, file } of cells)
      if (file) yield { size: file.size, hash: file.hash, name: utf8(`${table}/${id}/${field}`) };
}

/** Whether an op puts a file into a field. */
export function namesFile({ rows }: RowsOp): boolean {
  return rows.some(({ cells }) => cells.some(({ file }) => file !== undefined));
}
