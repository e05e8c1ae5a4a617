/** A row for people, with its rich texts as plain text. */
import { cutText } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import type { Row } from "../gen/lattice/rows/v1/rows.ts";
import { TEXTS_BYTES_MAX } from "../limits.ts";
import { REMOVED } from "../state/content.ts";
import { rowMessage, type Sized } from "../state/row-message.ts";
import type { StoredRow } from "../state/stored-row.ts";
import { documentName, textFieldsOf } from "../text/document-name.ts";
import { loadEditing } from "../text/load-editing.ts";
import { byteCount } from "../utf8.ts";

/** Texts beyond the limit end with "…". */
export async function plainRow(read: StateReader, row: StoredRow): Promise<Sized<Row>> {
  const { message, bytes } = rowMessage(read, row);
  const fields = shownTextsOf(read, row);
  if (fields.length === 0) return { message, bytes };
  const { readText } = await loadEditing();
  const pairs = message.fields === "{}" ? [] : [message.fields.slice(1, -1)];
  let textBytes = 0;
  for (const field of fields) {
    const pair = `${JSON.stringify(field)}:${jsonWithin(readText(read, documentName(row, field)).text, TEXTS_BYTES_MAX - textBytes)}`;
    textBytes += byteCount(pair);
    pairs.push(pair);
  }
  return { message: { ...message, fields: `{${pairs.join()}}` }, bytes: bytes + textBytes };
}

/** A value, a file or a set hides a rich text of the same name. */
export function shownTextsOf(read: StateReader, row: StoredRow): string[] {
  return textFieldsOf(read, row).filter(
    (field) => !row.sets.has(field) && (row.fields.get(field)?.content ?? REMOVED) === REMOVED,
  );
}

function jsonWithin(text: string, bytesMax: number): string {
  const json = JSON.stringify(text);
  if (byteCount(json) <= bytesMax) return json;
  return JSON.stringify(cutText(text, bytesMax, (letter) => byteCount(JSON.stringify(letter)) - 2));
}
