/** The method `Dump`, for exports. Loading its rows into an empty table gives the same rows. */
import { LatticeError } from "@lattice/model";
import type { QueryContext, StateReader } from "@lattice/store";
import type { DumpReply, DumpRequest, RowsOp } from "../gen/lattice/rows/v1/rows.ts";
import type { JsonObject } from "../json.ts";
import { BATCH_ROW_COUNT_MAX, REPLY_BYTES_MAX, TEXTS_BYTES_MAX } from "../limits.ts";
import { selectRows } from "../select/select.ts";
import { selectionOf } from "../select/selection.ts";
import { kindsOf } from "../state/catalog.ts";
import { NO_BYTES } from "../state/keys.ts";
import { rowMessage } from "../state/row-message.ts";
import type { StoredRow } from "../state/stored-row.ts";
import { documentName } from "../text/document-name.ts";
import { loadEditing } from "../text/load-editing.ts";
import { decodeCursor, encodeCursor } from "./cursor.ts";
import { assertTable } from "./known-names.ts";
import { shownTextsOf } from "./plain-row.ts";
import type { Form } from "./table-editor.ts";
import { byteCount } from "../utf8.ts";

export async function dump(
  context: QueryContext<RowsOp>,
  { table, cursor }: DumpRequest,
): Promise<DumpReply> {
  const { read } = context;
  assertTable(read, table);
  const selection = selectionOf({ table, limit: BATCH_ROW_COUNT_MAX });
  const after = cursor.length === 0 ? undefined : decodeCursor(read, selection, cursor);
  const reply: DumpReply = { rows: [], next: NO_BYTES, fileCount: 0, conflictCount: 0, textCount: 0 };
  let bytes = 0;
  for await (const row of selectRows(context, { ...selection, after })) {
    const { fields, files, conflicts } = rowMessage(read, row).message;
    const texts = await textsOf(read, row);
    const json = rowJson(read, row, { values: JSON.parse(fields) as JsonObject, texts });
    reply.fileCount += files.length;
    reply.conflictCount += conflicts.length;
    reply.textCount += texts.length;
    bytes += byteCount(json);
    if (reply.rows.push(json) === selection.limit || bytes > REPLY_BYTES_MAX)
      return { ...reply, next: encodeCursor(row, selection) };
  }
  return reply;
}

interface PlainText {
  readonly field: string;
  readonly text: string;
  readonly hasBlocks: boolean;
}

/** An empty text is the same as none. An export must not shorten a long one. */
async function textsOf(read: StateReader, row: StoredRow): Promise<PlainText[]> {
  const fields = shownTextsOf(read, row);
  if (fields.length === 0) return [];
  const { readText } = await loadEditing();
  const texts = fields.map((field) => ({ field, ...readText(read, documentName(row, field)) }));
  if (byteCount(JSON.stringify(texts)) <= TEXTS_BYTES_MAX) return texts.filter(({ text }) => text !== "");
  throw new LatticeError(
    "too-large",
    `the rich texts of the row "${row.id}" are too large for a file of rows: use a signed export`,
  );
}

function rowJson(
  read: StateReader,
  row: StoredRow,
  { values, texts }: { values: JsonObject; texts: readonly PlainText[] },
): string {
  const forms = texts.map(({ field, hasBlocks }): [string, Form] => [field, hasBlocks ? "blocks" : "text"]);
  for (const field of Object.keys(values)) {
    const kinds = kindsOf(read, row.table, field);
    if (kinds.has("set") || kinds.has("text")) forms.push([field, row.sets.has(field) ? "set" : "value"]);
  }
  return JSON.stringify({
    id: row.id,
    ...values,
    ...Object.fromEntries(texts.map(({ field, text }) => [field, text])),
    $created: new Date(row.createdMs).toISOString(),
    ...(forms.length > 0 && { $kinds: Object.fromEntries(forms) }),
  });
}
