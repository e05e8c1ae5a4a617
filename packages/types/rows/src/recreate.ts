/**
 * Writes the rows that exist as new ops, for `store copy`.
 *
 * Each version of a field goes into another op and supersedes nothing, so a conflict stays a conflict. The shown version comes
 * last, so it is shown again.
 */
import { assert, compareBytes } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import type { CellWrite, RowsOp, RowWrite } from "./gen/lattice/rows/v1/rows.ts";
import { BATCH_ROW_COUNT_MAX, WRITE_BYTES_MAX } from "./limits.ts";
import { shownName } from "./rules.ts";
import { contentFields, PRESENT, REMOVED } from "./state/content.ts";
import { rowKey } from "./state/keys.ts";
import { allRows } from "./state/scan.ts";
import { StoredRow, versionsOf } from "./state/stored-row.ts";
import { documentName, textFieldsOf, textWriteOf } from "./text/document-name.ts";
import { loadedEditing } from "./text/load-editing.ts";
import { cellBytes, opOf, rowBytes } from "./write/submit.ts";

type Warn = (text: string) => void;

export function* recreate(read: StateReader, warn: Warn, target?: StateReader): Iterable<RowsOp> {
  let rows: RowWrite[] = [];
  let bytes = 0;
  for (const row of allRows(read)) {
    if (!row.exists) continue;
    if (row.isCropped)
      warn(
        `the row "${row.id}" of "${shownName(row.table)}" is over its limits, so the copy has only the part that it shows`,
      );
    const known = target && new StoredRow(target, row);
    for (const write of known?.existence ? laterEdits(row, known) : writesOf(read, row, warn)) {
      const isRepeated = rows.length > 0 && rowKey(rows.at(-1)!) === rowKey(write);
      if (isRepeated || rows.length === BATCH_ROW_COUNT_MAX || bytes + rowBytes(write) > WRITE_BYTES_MAX) {
        yield opOf(rows);
        [rows, bytes] = [[], 0];
      }
      rows.push(write);
      bytes += rowBytes(write);
    }
  }
  if (rows.length > 0) yield opOf(rows);
}

/** For a row that the target has had. A field that was written later here becomes a conflict there, so both values stay. */
function laterEdits({ table, id, fields }: StoredRow, known: StoredRow): RowWrite[] {
  const edits = [...fields].flatMap(([field, { content, register }]) => {
    const other = known.fields.get(field);
    const isLater = other === undefined || compareBytes(register.shown.id, other.register.shown.id) > 0;
    const isNews = isLater && content !== (other?.content ?? REMOVED);
    return isNews ? { field, element: "", ...contentFields(field, content), supersedes: [] } : [];
  });
  if (!known.exists || edits.length === 0) return [];
  return split(edits).map((cells) => ({ table, id, isDeleted: false, supersedes: [], cells, texts: [] }));
}

function* writesOf(read: StateReader, row: StoredRow, warn: Warn): Iterable<RowWrite> {
  const empty: RowWrite = {
    table: row.table,
    id: row.id,
    isDeleted: false,
    supersedes: [],
    cells: [],
    texts: [],
  };
  const [first, ...others] = layersOf(read, row).toReversed().flatMap(split);
  yield { ...empty, birth: { generation: 0, createdMs: row.createdMs, supersedes: [] }, cells: first! };
  for (const cells of others) yield { ...empty, cells };
  for (const field of textFieldsOf(read, row)) {
    const editing = loadedEditing();
    assert(editing !== undefined, "beforeRecreate has run");
    for (const op of editing.recreateDocument(read, documentName(row, field), warn))
      yield { ...empty, texts: [{ ...textWriteOf(op), generation: 0 }] };
  }
}

/** The first layer has what the row shows, the second has the second version of each field in conflict, and so on. */
function layersOf(read: StateReader, row: StoredRow): CellWrite[][] {
  const layers: CellWrite[][] = [[]];
  for (const [field, shown] of row.fields) {
    if (shown.content === REMOVED) continue;
    for (const [at, { content }] of (shown.register.conflicted
      ? versionsOf(read, row, field)
      : [shown]
    ).entries())
      (layers[at] ??= []).push({ field, element: "", ...contentFields(field, content), supersedes: [] });
  }
  for (const [field, elements] of row.sets)
    for (const element of elements) layers[0]!.push({ field, element, value: PRESENT, supersedes: [] });
  return layers;
}

/** Concurrent writes can make a row larger than an op. */
function split(cells: readonly CellWrite[]): CellWrite[][] {
  const parts: CellWrite[][] = [[]];
  let bytes = 0;
  for (const cell of cells) {
    if (bytes > WRITE_BYTES_MAX / 2) [bytes, parts[parts.length]] = [0, []];
    parts.at(-1)!.push(cell);
    bytes += cellBytes(cell);
  }
  return parts;
}
