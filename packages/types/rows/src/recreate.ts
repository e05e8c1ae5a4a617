/**
 * Writes the rows that exist as new ops, for `store copy`.
 *
 * Each version of a field goes into another op and supersedes nothing, so a conflict stays a conflict. The shown version comes
 * last, so it is shown again.
 */
import { assert, compareBytes } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import type { CellWrite, RowsOp, RowWrite, TextWrite } from "./gen/lattice/rows/v1/rows.ts";
import { BATCH_ROW_COUNT_MAX, WRITE_BYTES_MAX } from "./limits.ts";
import { hiddenIn, isHidden } from "./parents/hidden.ts";
import { shownName } from "./rules.ts";
import { contentFields, fileOf, isFile, PRESENT, REMOVED } from "./state/content.ts";
import { rowKey, SEEN_FIELD } from "./state/keys.ts";
import { allRows } from "./state/scan.ts";
import { StoredRow, versionsOf } from "./state/stored-row.ts";
import { documentName, textFieldsOf, textWriteOf } from "./text/document-name.ts";
import { loadedEditing } from "./text/load-editing.ts";
import { cellBytes, opOf, rowBytes } from "./write/submit.ts";

type Warn = (text: string) => void;

interface Side {
  readonly read: StateReader;
  readonly row: StoredRow;
}

export function* recreate(
  read: StateReader,
  warn: Warn,
  target?: StateReader,
  relations = "[]",
): Iterable<RowsOp> {
  const hidden = hiddenIn(read, relations);
  let rows: RowWrite[] = [];
  let bytes = 0;
  for (const row of allRows(read)) {
    if (!row.exists || isHidden(hidden, row)) continue;
    // An edit that has outlived a delete leaves its marks behind.
    row.sets.delete(SEEN_FIELD);
    if (row.isCropped)
      warn(
        `the row "${row.id}" of "${shownName(row.table)}" is over its limits, so the copy has only the part that it shows`,
      );
    const known = target && new StoredRow(target, row);
    for (const write of known?.existence
      ? mergesOf({ read, row }, { read: target!, row: known }, warn)
      : writesOf(read, row, warn)) {
      const isRepeated = rows.length > 0 && rowKey(rows.at(-1)!) === rowKey(write);
      if (isRepeated || rows.length === BATCH_ROW_COUNT_MAX || bytes + rowBytes(write) > WRITE_BYTES_MAX) {
        yield opOf(rows);
        rows = [];
        bytes = 0;
      }
      rows.push(write);
      bytes += rowBytes(write);
    }
  }
  if (rows.length > 0) yield opOf(rows);
}

/** For a row that the target has had. Values that differ become a conflict, which shows the later one. Sets and texts are united. */
function* mergesOf(from: Side, to: Side, warn: Warn): Iterable<RowWrite> {
  if (!to.row.exists) return;
  const layers: [CellWrite[], CellWrite[]] = [[], []];
  for (const [field, { content, register }] of from.row.fields) {
    const other = to.row.fields.get(field);
    if (
      content === REMOVED ||
      versionsOf(to.read, to.row, field).some((each) => isSame(each.content, content))
    )
      continue;
    layers[0].push(cellOf(field, content));
    if (other && compareBytes(other.register.shown.id, register.shown.id) > 0)
      layers[1].push(cellOf(field, other.content));
  }
  for (const [field, elements] of from.row.sets)
    for (const element of elements.filter((each) => to.row.sets.get(field)?.includes(each) !== true))
      layers[0].push({ field, element, value: PRESENT, supersedes: [] });
  for (const cells of layers.filter(({ length }) => length > 0).flatMap(split))
    yield { ...emptyWrite(to.row), cells };
  // A snapshot would replace what the target has.
  for (const { snapshot: _, ...text } of textsOf(from, warn))
    yield { ...emptyWrite(to.row), texts: [{ ...text, generation: to.row.generation }] };
}

/** A file has another hash in each encrypted store. */
function isSame(one: string, other: string): boolean {
  if (!isFile(one) || !isFile(other)) return one === other;
  const a = fileOf("", one);
  const b = fileOf("", other);
  return a.size === b.size && a.name === b.name;
}

function* writesOf(read: StateReader, row: StoredRow, warn: Warn): Iterable<RowWrite> {
  const empty = emptyWrite(row);
  const [first, ...others] = layersOf(read, row).toReversed().flatMap(split);
  yield { ...empty, birth: { generation: 0, createdMs: row.createdMs, supersedes: [] }, cells: first! };
  for (const cells of others) yield { ...empty, cells };
  for (const text of textsOf({ read, row }, warn)) yield { ...empty, texts: [{ ...text, generation: 0 }] };
}

function emptyWrite({ table, id }: StoredRow): RowWrite {
  return { table, id, isDeleted: false, supersedes: [], cells: [], texts: [] };
}

function cellOf(field: string, content: string): CellWrite {
  return { field, element: "", ...contentFields(field, content), supersedes: [] };
}

function* textsOf({ read, row }: Side, warn: Warn): Iterable<TextWrite> {
  for (const field of textFieldsOf(read, row)) {
    const editing = loadedEditing();
    assert(editing !== undefined, "beforeRecreate has run");
    for (const op of editing.recreateDocument(read, documentName(row, field), warn)) yield textWriteOf(op);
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
      (layers[at] ??= []).push(cellOf(field, content));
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
    if (bytes > WRITE_BYTES_MAX / 2) {
      bytes = 0;
      parts[parts.length] = [];
    }
    parts.at(-1)!.push(cell);
    bytes += cellBytes(cell);
  }
  return parts;
}
