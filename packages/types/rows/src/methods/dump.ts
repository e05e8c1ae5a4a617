/**
 * The method `Dump`, with which an export reads a table page by page. Each row is a JSON object in the form that `Load`
 * takes, so loading them into an empty table gives the same rows:
 *
 *   {"id":"a1","title":"Crash","labels":["bug"],"$created":"2026-01-31T12:00:00.000Z","$kinds":{"labels":"set"}}
 *
 * That form has no files, only the shown version of a field in conflict, and rich texts without their formatting. The
 * reply counts these, so that the export can say what it lacks.
 *
 * An import asks only for the rows that its file may refer to: by `ids`, or by their values, with `where`.
 */
import { LatticeError } from "@lattice/model";
import type { QueryContext, StateReader } from "@lattice/store";
import type { DumpReply, DumpRequest, RowsOp } from "../gen/lattice/rows/v1/rows.ts";
import type { JsonObject } from "../json.ts";
import { BATCH_ROW_COUNT_MAX, REPLY_BYTES_MAX, TEXTS_BYTES_MAX } from "../limits.ts";
import { hiddenIds } from "../parents/stored-relations.ts";
import { selectRows } from "../select/select.ts";
import { selectionOf, type Selection } from "../select/selection.ts";
import { kindsOf } from "../state/catalog.ts";
import { NO_BYTES } from "../state/keys.ts";
import { rowMessage } from "../state/row-message.ts";
import type { StoredRow } from "../state/stored-row.ts";
import { documentName } from "../text/document-name.ts";
import { loadEditing } from "../text/load-editing.ts";
import { byteCount } from "../utf8.ts";
import { decodeCursor, encodeCursor } from "./cursor.ts";
import { assertTable } from "./known-names.ts";
import { shownTextsOf } from "./plain-row.ts";
import { versionOf } from "./row-version.ts";
import type { Form } from "./table-editor.ts";

interface PlainText {
  readonly field: string;
  readonly text: string;
  /**
   * Whether its document consists of blocks, such as paragraphs. An import must create the form that the app's editor
   * reads.
   */
  readonly hasBlocks: boolean;
}

/** `next` is empty in the last page. That page may have no rows, because a full page always gets a cursor. */
export async function dump(
  context: QueryContext<RowsOp>,
  { table, cursor, ids, where, versions = false }: DumpRequest,
): Promise<DumpReply> {
  const { read } = context;
  assertTable(read, table);
  if (where !== "" && ids.length > 0)
    throw new LatticeError("invalid-argument", "give either ids or where, not both");
  const conditions = ids.length === 0 ? where : JSON.stringify({ id: { in: ids } });
  const selection = selectionOf({ table, where: conditions, limit: BATCH_ROW_COUNT_MAX });
  const after = cursor.length === 0 ? undefined : decodeCursor(read, selection, cursor);
  const hidden = await hiddenIds(context, { table });
  return await pageOf(read, selectRows(context, { ...selection, after, hidden }), { selection, versions });
}

async function pageOf(
  read: StateReader,
  rows: AsyncIterable<StoredRow>,
  { selection, versions }: { selection: Selection; versions: boolean },
): Promise<DumpReply> {
  const reply: DumpReply = { rows: [], next: NO_BYTES, fileCount: 0, conflictCount: 0, textCount: 0 };
  const hasForms = formChecker(read, selection.table);
  let bytes = 0;
  for await (const row of rows) {
    const { fields, files, conflicts } = rowMessage(read, row).message;
    // The version comes before the wait, so that it is never newer than the row's texts.
    const version = versions ? versionOf(read, row) : undefined;
    const texts = await textsOf(read, row);
    const json = rowJson(row, hasForms, { values: JSON.parse(fields) as JsonObject, texts, version });
    reply.rows.push(json);
    reply.fileCount += files.length;
    reply.conflictCount += conflicts.length;
    reply.textCount += texts.length;

    bytes += byteCount(json);
    const isFull = reply.rows.length === selection.limit || bytes > REPLY_BYTES_MAX;
    if (isFull) return { ...reply, next: encodeCursor(row, selection) };
  }
  return reply;
}

/**
 * Returns the rich texts of a row as plain text. An empty one is the same as none, and is left out. An export must not
 * shorten a text, so too large ones are an error.
 */
async function textsOf(read: StateReader, row: StoredRow): Promise<PlainText[]> {
  const fields = shownTextsOf(read, row);
  if (fields.length === 0) return [];
  // This loads Yjs, which only a row with rich texts needs.
  const { readText } = await loadEditing();
  const texts = fields.map((field) => ({ field, ...readText(read, documentName(row, field)) }));
  if (byteCount(JSON.stringify(texts)) <= TEXTS_BYTES_MAX) return texts.filter(({ text }) => text !== "");
  throw new LatticeError(
    "too-large",
    `the rich texts of the row "${row.id}" are too large for a file of rows: use a signed export`,
  );
}

/** Says whether a field is a set or a rich text in any row. Asking the catalog for each cell would take longer than the rest. */
function formChecker(read: StateReader, table: string): (field: string) => boolean {
  const answers = new Map<string, boolean>();
  return (field) => {
    if (!answers.has(field)) {
      const kinds = kindsOf(read, table, field);
      answers.set(field, kinds.has("set") || kinds.has("text"));
    }
    return answers.get(field)!;
  };
}

function rowJson(
  row: StoredRow,
  hasForms: (field: string) => boolean,
  {
    values,
    texts,
    version,
  }: { values: JsonObject; texts: readonly PlainText[]; version: string | undefined },
): string {
  // `$kinds` says how a field is stored. Without it, an import goes by the other rows of the table. So a plain value
  // needs it too, if the field is a set or a rich text in any row. `values` has each set as an array.
  const forms = new Map<string, Form>();
  for (const { field, hasBlocks } of texts) forms.set(field, hasBlocks ? "blocks" : "text");
  for (const field of Object.keys(values))
    if (row.sets.has(field)) forms.set(field, "set");
    else if (hasForms(field)) forms.set(field, "value");

  return JSON.stringify({
    id: row.id,
    ...values,
    ...Object.fromEntries(texts.map(({ field, text }) => [field, text])),
    $created: new Date(row.createdMs).toISOString(),
    ...(forms.size > 0 && { $kinds: Object.fromEntries(forms) }),
    $version: version,
  });
}
