/**
 * A row as `List`, `Get` and `Watch` give it to people. Apps open rich texts in an editor, so the usual message of a
 * row lacks them. The command and a node's page have no editor, so here each rich text is added to the row's JSON as
 * plain text.
 */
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

/** The quotes around a text in JSON. */
const QUOTES_BYTES = 2;

/** The texts of a row share one limit, beyond which they end with "…". Yjs is loaded only if the row has any. */
export async function plainRow(read: StateReader, row: StoredRow): Promise<Sized<Row>> {
  const { message, bytes } = rowMessage(read, row);
  const textFields = shownTextsOf(read, row);
  if (textFields.length === 0) return { message, bytes };
  const { readText } = await loadEditing();

  // `fields` is the JSON of an object. The texts are appended inside its braces, which saves parsing it.
  const jsonMembers = message.fields === "{}" ? [] : [message.fields.slice(1, -1)];
  let textBytes = 0;
  for (const field of textFields) {
    const { text } = readText(read, documentName(row, field));
    const member = `${JSON.stringify(field)}:${jsonWithin(text, TEXTS_BYTES_MAX - textBytes)}`;
    textBytes += byteCount(member);
    jsonMembers.push(member);
  }
  return { message: { ...message, fields: `{${jsonMembers.join()}}` }, bytes: bytes + textBytes };
}

/** Returns the fields in which a row shows a rich text. A value, a file or a set of the same name hides one. */
export function shownTextsOf(read: StateReader, row: StoredRow): string[] {
  return textFieldsOf(read, row).filter((field) => {
    const content = row.fields.get(field)?.content ?? REMOVED;
    // `REMOVED` also stands for a field that never had a value.
    return content === REMOVED && !row.sets.has(field);
  });
}

/** Returns a text as JSON, shortened to about `bytesMax`. Each letter counts with its escapes. */
function jsonWithin(text: string, bytesMax: number): string {
  const json = JSON.stringify(text);
  if (byteCount(json) <= bytesMax) return json;
  const bytesInJson = (letter: string): number => byteCount(JSON.stringify(letter)) - QUOTES_BYTES;
  return JSON.stringify(cutText(text, bytesMax, bytesInJson));
}
