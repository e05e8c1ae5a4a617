/**
 * Writes the rows that exist as new ops, for a copy of the store that has no history and no deleted data. `store copy`
 * and `team.copy` fill an empty store. When a person's private tables move to another account, they are merged into a
 * `target`, which is the state of a store that has rows already.
 *
 * A field keeps all concurrent writes as its versions, and shows the latest. To keep such a conflict, each version goes
 * into another op and replaces no write. The versions that can share an op form a *layer*. The layer with the shown
 * versions is written last, so that they are the latest writes again. A *cell* is the write of one field, or of one
 * element of a set.
 */
import { assert, compareBytes, counted } from "@lattice/model";
import type { StateReader, TeamCopy } from "@lattice/store";
import type { CellWrite, RowsOp, RowWrite, TextWrite } from "./gen/lattice/rows/v1/rows.ts";
import { BATCH_ROW_COUNT_MAX, WRITE_BYTES_MAX } from "./limits.ts";
import { isCircleTable } from "./names.ts";
import { hiddenIn, parseRelations } from "./parents/hidden.ts";
import { isHidden } from "./parents/hidden-rows.ts";
import { RELATIONS_TABLE } from "./parents/relation-rows.ts";
import { storedRelations } from "./parents/stored-relations.ts";
import { authorIn, AUTHORS_TABLE, shortAuthor, shownName, splitName } from "./rules.ts";
import { isKnownTable, rowCount, tableNames } from "./state/catalog.ts";
import { contentFields, fileOf, isFile, PRESENT, REMOVED } from "./state/content.ts";
import { NO_ELEMENT, rowKey, SEEN_FIELD } from "./state/keys.ts";
import { allRows } from "./state/scan.ts";
import { StoredRow, versionsOf } from "./state/stored-row.ts";
import { documentName, textFieldsOf, textWriteOf } from "./text/document-name.ts";
import { loadedEditing } from "./text/load-editing.ts";
import { cellBytes, opOf, rowBytes } from "./write/submit.ts";

/** Tells the user what the copy does not preserve. */
type Warn = (text: string) => void;

/** A row, with the state from which it was read. */
interface RowInState {
  readonly read: StateReader;
  readonly row: StoredRow;
}

/**
 * A large row is written in several parts. Each ends once it is larger than this, which leaves room in its op for the
 * last cell.
 */
const PART_BYTES = WRITE_BYTES_MAX / 2;

/** The rows that an app hides would come back in the copy. */
const UNKNOWN_CASCADES = {
  what: "the deletes of rows that went with their parents, which only the team's app knows",
  remedy: "copy the team in its app, or let an admin open the updated app first",
};

/** Leaves out the rows that deleted parents hide. `relations` is the JSON of an app's, which count besides the stored ones. */
export function recreate(
  read: StateReader,
  warn: Warn,
  target?: StateReader,
  relations?: string,
  team?: TeamCopy,
): Iterable<RowsOp> {
  function* writes(): Iterable<RowWrite> {
    const hidden = hiddenIn(
      read,
      storedRelations(read, { table: "", relations: parseRelations(relations ?? "[]") }),
    );
    const knowsRelations = relations !== undefined || isKnownTable(read, RELATIONS_TABLE);
    let hasCascaded = false;
    const authors = new Set<string | undefined>();
    for (const row of allRows(read)) {
      // A sealed value opens only in this team, and with its author.
      if (isCircleTable(row.table)) continue;
      hasCascaded ||= !row.exists && row.sets.has(SEEN_FIELD);
      if (!row.exists || isHidden(hidden, row)) continue;
      if (splitName(row.table).rule === "author") authors.add(authorIn(row.id));
      yield* writesFor({ read, row }, target, warn);
    }
    if (team === undefined) return;
    if (hasCascaded && !knowsRelations) team.lack(UNKNOWN_CASCADES);
    yield* authorWrites(read, authors, team);
  }
  return inOps(writes());
}

/** Notes the names of the people who own copied rows, because the copy does not have them as members. */
function* authorWrites(
  read: StateReader,
  authors: ReadonlySet<string | undefined>,
  { nameByPerson }: TeamCopy,
): Iterable<RowWrite> {
  for (const [person, name] of nameByPerson) {
    const row = new StoredRow(read, { table: AUTHORS_TABLE, id: shortAuthor(person) });
    // The copy of a copy has that row already.
    if (!authors.has(row.id) || name === "" || row.exists) continue;
    const birth = { generation: 0, supersedes: [] };
    yield { ...emptyWrite(row), birth, cells: [fieldCell("name", JSON.stringify(name))] };
  }
}

/** The writes of a row must come one after the other. */
export function* inOps(writes: Iterable<RowWrite>): Iterable<RowsOp> {
  let batch: RowWrite[] = [];
  let bytes = 0;
  for (const write of writes) {
    // An op may name each row only once.
    const repeatsRow = batch.length > 0 && rowKey(batch.at(-1)!) === rowKey(write);
    const writeBytes = rowBytes(write);
    if (repeatsRow || batch.length === BATCH_ROW_COUNT_MAX || bytes + writeBytes > WRITE_BYTES_MAX) {
      yield opOf(batch);
      batch = [];
      bytes = 0;
    }
    batch.push(write);
    bytes += writeBytes;
  }
  if (batch.length > 0) yield opOf(batch);
}

/** Names the rows that `recreate` leaves out although they exist. */
export function notRecreated(read: StateReader): string | undefined {
  const tables = tableNames(read, "$").filter(isCircleTable);
  const count = tables.reduce((sum, table) => sum + rowCount(read, table), 0);
  return count === 0 ? undefined : `${counted(count, "row")} in circles`;
}

function writesFor(source: RowInState, target: StateReader | undefined, warn: Warn): Iterable<RowWrite> {
  const { row } = source;
  // A delete notes in this set which child rows it has seen. The row still has the set if a concurrent edit has won
  // over that delete. It names writes of the old log, so it is not copied. This changes only the row in memory.
  row.sets.delete(SEEN_FIELD);
  // Concurrent writes can make a row so large that only its first fields are read.
  if (row.isCropped)
    warn(
      `the row "${row.id}" of "${shownName(row.table)}" is over its limits, so the copy has only the part that it shows`,
    );

  if (target !== undefined) {
    const targetRow = new StoredRow(target, row);
    const wasWritten = targetRow.existence !== undefined;
    if (wasWritten) return mergingWrites(source, { read: target, row: targetRow }, warn);
  }
  return insertingWrites(source, warn);
}

/**
 * Writes a row that the copy has never had. The first write inserts it, with a `birth` that keeps its time of creation.
 * Its *generation*, which counts the insertions over a deleted row of the same id, therefore starts at 0.
 */
function* insertingWrites(source: RowInState, warn: Warn): Iterable<RowWrite> {
  const { row } = source;
  const empty = emptyWrite(row);
  // The layers are reversed, so that the shown versions are written last.
  const [firstPart, ...otherParts] = layersOf(source).toReversed().flatMap(splitBySize);
  yield { ...empty, birth: { generation: 0, createdMs: row.createdMs, supersedes: [] }, cells: firstPart! };
  for (const cells of otherParts) yield { ...empty, cells };
  // A large rich text has several parts, and an op may have only one of them. So each gets its own write.
  for (const text of textsOf(source, warn)) yield { ...empty, texts: [{ ...text, generation: 0 }] };
}

/**
 * The first layer has what the row shows, the second has the second version of each field in conflict, and so on. There
 * is a first layer even for a row without fields, which must still be inserted.
 */
function layersOf({ read, row }: RowInState): CellWrite[][] {
  const layers: CellWrite[][] = [[]];
  for (const [field, shown] of row.fields) {
    if (shown.content === REMOVED) continue;
    const versions = shown.register.conflicted ? versionsOf(read, row, field) : [shown];
    for (const [at, { content }] of versions.entries()) {
      layers[at] ??= [];
      layers[at].push(fieldCell(field, content));
    }
  }
  for (const [field, elements] of row.sets)
    for (const element of elements) layers[0]!.push(elementCell(field, element));
  return layers;
}

/**
 * Merges a row into the target's row of the same id, unless that one is deleted: it then stays deleted, and gets
 * nothing. Sets and rich texts are united. Values that differ become a conflict, which shows the one that was written
 * later. Only the shown version of each field is merged.
 */
function* mergingWrites(from: RowInState, to: RowInState, warn: Warn): Iterable<RowWrite> {
  if (!to.row.exists) return;

  const added: CellWrite[] = [];
  // The added values get new times, and so would be shown. If the target's value was the later one, it is written once
  // more. If that is a removal, the added value is still shown, because a value wins over a concurrent removal.
  const shownAgain: CellWrite[] = [];
  for (const [field, { content, register }] of from.row.fields) {
    if (content === REMOVED) continue;
    // Any version in the target counts, so a merge that is repeated adds no value twice.
    const isInTarget = versionsOf(to.read, to.row, field).some((each) =>
      isSameContent(each.content, content),
    );
    if (isInTarget) continue;
    added.push(fieldCell(field, content));

    // The id of a write starts with its time.
    const ofTarget = to.row.fields.get(field);
    if (ofTarget && compareBytes(ofTarget.register.shown.id, register.shown.id) > 0)
      shownAgain.push(fieldCell(field, ofTarget.content));
  }
  for (const [field, elements] of from.row.sets) {
    const ofTarget = to.row.sets.get(field) ?? [];
    for (const element of elements) if (!ofTarget.includes(element)) added.push(elementCell(field, element));
  }

  const layers = [added, shownAgain].filter((layer) => layer.length > 0);
  for (const cells of layers.flatMap(splitBySize)) yield { ...emptyWrite(to.row), cells };

  // `textsOf` gives snapshots, and a snapshot would replace the target's text. Without the property `snapshot`, the
  // same bytes are a plain update, which is added to that text.
  for (const { snapshot: _snapshot, ...text } of textsOf(from, warn))
    yield { ...emptyWrite(to.row), texts: [{ ...text, generation: to.row.generation }] };
}

/**
 * A file has another hash in each encrypted store, so files are compared by size and name. The name of the field, which
 * `fileOf` takes first, does not matter here.
 */
export function isSameContent(one: string, other: string): boolean {
  if (!isFile(one) || !isFile(other)) return one === other;
  const a = fileOf("", one);
  const b = fileOf("", other);
  return a.size === b.size && a.name === b.name;
}

export function* textsOf({ read, row }: RowInState, warn: Warn): Iterable<TextWrite> {
  for (const field of textFieldsOf(read, row)) {
    // `recreate` cannot wait, so the type's hook `beforeRecreate` has loaded Yjs.
    const editing = loadedEditing();
    assert(editing !== undefined, "beforeRecreate has run");
    for (const op of editing.recreateDocument(read, documentName(row, field), warn)) yield textWriteOf(op);
  }
}

/** Concurrent writes can make a row larger than an op. It always returns at least one part. */
export function splitBySize(cells: readonly CellWrite[]): CellWrite[][] {
  const parts: CellWrite[][] = [[]];
  let bytes = 0;
  for (const cell of cells) {
    if (bytes > PART_BYTES) {
      parts.push([]);
      bytes = 0;
    }
    parts.at(-1)!.push(cell);
    bytes += cellBytes(cell);
  }
  return parts;
}

export function emptyWrite({ table, id }: StoredRow): RowWrite {
  return { table, id, isDeleted: false, supersedes: [], cells: [], texts: [] };
}

function fieldCell(field: string, content: string): CellWrite {
  return { field, element: NO_ELEMENT, ...contentFields(field, content), supersedes: [] };
}

function elementCell(field: string, element: string): CellWrite {
  return { field, element, value: PRESENT, supersedes: [] };
}
