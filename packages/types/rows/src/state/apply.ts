/** The ops of core:rows. Core; no I/O. */
import { applyCutWrite, applyWrite, openRegisters } from "@lattice/kvstore/internal";
import { utf8 } from "@lattice/model";
import { Refusal, type Op, type Seeing, type StateTx } from "@lattice/store";
import * as documents from "@lattice/yjs/internal";
import type { RowsOp, RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { documentOpOf } from "../text/document-name.ts";
import { OpenRecord, RECORD_LAYOUT, withCells } from "./cells.ts";
import { refusalOfOp } from "./check-op.ts";
import { birthContent, fileContent, REMOVED } from "./content.ts";
import { entriesOf, IndexWriter } from "./indexes.ts";
import { BIRTH, cellKey, cellName, CELLS, ELEMENTS, EXISTENCE, NO_BYTES, rowKey, TEXTS } from "./keys.ts";
import { NewRows } from "./new-rows.ts";
import { StoredRow } from "./stored-row.ts";

type Write = Op<RowsOp> & Seeing;

/** Each event is the `rowKey` of a row that the op has touched. */
export function apply(tx: StateTx, op: Write): string[] {
  return applyRows(tx, op, false);
}

export function applyCut(tx: StateTx, op: Write): string[] {
  return applyRows(tx, op, true);
}

function applyRows(tx: StateTx, op: Write, isCut: boolean): string[] {
  if (op.layout === RECORD_LAYOUT && op.payload.rows.length === 0) return [];
  const refusal = refusalOfOp(op.id, op.payload);
  if (refusal !== undefined) throw new Refusal(refusal);
  const indexes = new IndexWriter(tx);
  const newRows = op.layout === RECORD_LAYOUT && !isCut ? new NewRows(tx, op) : undefined;
  const rows: RowWrite[] = [];
  for (const row of op.payload.rows) {
    const entries = newRows?.put(row);
    if (entries === undefined) rows.push(row);
    else indexes.replace(entries);
  }
  // A range is slow after a write to its table, so all reads come before the writes or after them.
  const before = rows.map((row) => entriesOf(tx, new StoredRow(tx, row)));
  for (const row of rows) applyRow(tx, row, { op, isCut });
  for (const [at, row] of rows.entries()) indexes.replace(entriesOf(tx, new StoredRow(tx, row)), before[at]);
  indexes.finish();
  return op.payload.rows.map(rowKey);
}

function applyRow(tx: StateTx, row: RowWrite, { op, isCut }: { op: Write; isCut: boolean }): void {
  const record = op.layout === RECORD_LAYOUT ? new OpenRecord(tx, cellKey(row, "")) : undefined;
  const registers = openRegisters(record ? withCells(tx, record) : tx, CELLS);
  const write = (key: Uint8Array, content: string, { supersedes }: Pick<RowWrite, "supersedes">) => {
    const head = {
      id: op.id,
      author: op.author,
      value: content === REMOVED ? undefined : utf8(content),
      supersedes,
    };
    return (isCut ? applyCutWrite : applyWrite)(registers, key, head).after;
  };
  write(cellKey(row, EXISTENCE), row.isDeleted ? REMOVED : String(op.seq), row);
  if (row.birth !== undefined) write(cellKey(row, BIRTH), birthContent(row.birth), row.birth);
  for (const cell of row.cells) {
    const key = cellKey(row, cellName(cell));
    const after = write(key, cell.file === undefined ? cell.value : fileContent(cell.file), cell);
    if (cell.element === "") continue;
    if (after?.shown.value === undefined) tx.table(ELEMENTS).delete(key);
    else tx.table(ELEMENTS).put(key, NO_BYTES);
  }
  record?.save();
  for (const text of row.texts) {
    const payload = documentOpOf(row, text);
    (isCut ? documents.applyCut : documents.apply)(tx, { ...op, payload });
    // A document that has had an update never loses its last.
    if (tx.table(documents.UPDATES).has(documents.keyOf(payload.name, op.id)))
      tx.table(TEXTS).put(utf8(payload.name), NO_BYTES);
  }
}

export function replaceIds({ rows, hasRules }: RowsOp, newIdOf: (id: Uint8Array) => Uint8Array): RowsOp {
  const renamed = <Part extends Pick<RowWrite, "supersedes">>(part: Part): Part => ({
    ...part,
    supersedes: part.supersedes.map(newIdOf),
  });
  return {
    ...(hasRules && { hasRules }),
    rows: rows.map((row) => ({
      ...renamed(row),
      ...(row.birth && { birth: renamed(row.birth) }),
      cells: row.cells.map(renamed),
    })),
  };
}

export function namesFile({ rows }: RowsOp): boolean {
  return rows.some(({ cells }) => cells.some(({ file }) => file !== undefined));
}
