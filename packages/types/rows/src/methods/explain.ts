/**
 * Answers the command `explain`, with which a person asks why a field shows its value. Core; no I/O.
 *
 * A field keeps all concurrent writes as its versions, and shows one. The answer lists them, the shown one first, with
 * the rule that has chosen it. For each version, it also has the call that would keep that one, and so end the
 * conflict.
 */
import { cutText, LatticeError, sizeText, utf8 } from "@lattice/model";
import type { Contest, ContestResolution, QueryContext } from "@lattice/store";
import { checkFieldName, checkRowId, checkStoredName } from "../names.ts";
import { fileOf, isFile, REMOVED } from "../state/content.ts";
import type { RowName } from "../state/keys.ts";
import { StoredRow, versionsOf } from "../state/stored-row.ts";
import { decodeUtf8 } from "../utf8.ts";
import { assertNotSealed } from "./known-names.ts";
import { storedTableName } from "./table-names.ts";

const RULE =
  "a value wins over a removal that had not seen it. Among several values, the latest wins; if the times are " +
  "equal, the one with the greater author key";

/** TABLE/ID/FIELD. Only the id may contain a slash. */
const SUBJECT = /^([^/]+)\/(.+)\/([^/]+)$/;
/** Every valid subject is far shorter. The limit bounds the work for an invalid one. */
const SUBJECT_BYTES_MAX = 1024;
/** The characters of a value that the label of a resolution shows. */
const SHOWN_LENGTH_MAX = 60;

/** `subject` is the text that the person has typed. A row that is missing or deleted has no versions. */
export function explain({ read }: QueryContext<unknown>, subject: Uint8Array): Contest {
  const [, table, id = "", field = ""] =
    SUBJECT.exec(decodeUtf8(subject.subarray(0, SUBJECT_BYTES_MAX))) ?? [];
  if (table === undefined)
    throw new LatticeError("invalid-argument", "name a field as TABLE/ID/FIELD, such as issues/a1/title");
  const name = { table: storedTableName(read, table), id };
  checkStoredName(name.table);
  assertNotSealed(read, name.table);
  checkRowId(id);
  checkFieldName(field);

  const row = new StoredRow(read, name);
  const versions = row.exists ? versionsOf(read, row, field) : [];
  const heads = versions.map(({ head, content }) => ({
    id: head.id,
    author: head.author,
    // People read this value, so a file is described in words. A removal has no value.
    value: isFile(content) ? utf8(`(${fileText(content)})`) : head.value,
  }));

  // A table with a write rule has another stored name than people type. `Update` takes the typed one, so this passes
  // `table` and not `name`.
  const hasConflict = versions.length > 1;
  const resolutions = hasConflict
    ? versions.map(({ content }) => keeping({ table, id }, field, content))
    : [];
  return { heads, rule: RULE, resolutions };
}

/** Returns the update that writes one version again. `content` is a removal, a file, or the JSON of a value. */
function keeping(row: RowName, field: string, content: string): ContestResolution {
  const update = (change: object, kept: string): ContestResolution => ({
    method: "update",
    request: { ...row, ...change },
    text: `keep ${kept}`,
  });
  if (content === REMOVED) return update({ unset: [field] }, "it removed");
  if (isFile(content)) return update({ files: [fileOf(field, content)] }, `the ${fileText(content)}`);
  // The callback gives the width of a character, so the limit counts characters.
  const shown = cutText(content, SHOWN_LENGTH_MAX, () => 1);
  return update({ fields: `{${JSON.stringify(field)}:${content}}` }, shown);
}

function fileText(content: string): string {
  // `fileOf` wants the name of a field, which this text does not use.
  const { name, size } = fileOf("", content);
  return `file ${JSON.stringify(name)}, ${sizeText(size)}`;
}
