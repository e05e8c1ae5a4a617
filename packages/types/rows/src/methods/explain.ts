/** Explains the conflict of a field. Core; no I/O. */
import { cutText, LatticeError, sizeText, utf8 } from "@lattice/model";
import type { Contest, ContestResolution, QueryContext } from "@lattice/store";
import { checkFieldName, checkRowId, checkStoredName } from "../names.ts";
import { fileOf, isFile, REMOVED } from "../state/content.ts";
import { type RowName } from "../state/keys.ts";
import { StoredRow, versionsOf } from "../state/stored-row.ts";
import { storedTableName } from "./table-names.ts";
import { decodeUtf8 } from "../utf8.ts";

const RULE =
  "a value wins over a removal that had not seen it. Among several values, the latest wins; if the times are " +
  "equal, the one with the greater author key";
const SHOWN_LENGTH_MAX = 60;

/** The subject is TABLE/ID/FIELD. Only the id may contain a slash. */
export function explain({ read }: QueryContext<unknown>, subject: Uint8Array): Contest {
  const [, table, id = "", field = ""] =
    /^([^/]+)\/(.+)\/([^/]+)$/.exec(decodeUtf8(subject.subarray(0, 1024))) ?? [];
  if (table === undefined)
    throw new LatticeError("invalid-argument", "name a field as TABLE/ID/FIELD, such as issues/a1/title");
  const name = { table: storedTableName(read, table), id };
  checkStoredName(name.table);
  checkRowId(id);
  checkFieldName(field);
  const row = new StoredRow(read, name);
  const versions = row.exists ? versionsOf(read, row, field) : [];
  return {
    heads: versions.map(({ head, content }) => ({
      id: head.id,
      author: head.author,
      value: isFile(content) ? utf8(`(${fileText(content)})`) : head.value,
    })),
    rule: RULE,
    resolutions:
      versions.length < 2 ? [] : versions.map(({ content }) => keep({ table, id }, field, content)),
  };
}

function keep(row: RowName, field: string, content: string): ContestResolution {
  const resolution = (request: object, kept: string): ContestResolution => {
    return { method: "update", request: { ...row, ...request }, text: `keep ${kept}` };
  };
  if (content === REMOVED) return resolution({ unset: [field] }, "it removed");
  if (isFile(content)) return resolution({ files: [fileOf(field, content)] }, `the ${fileText(content)}`);
  return resolution(
    { fields: `{${JSON.stringify(field)}:${content}}` },
    cutText(content, SHOWN_LENGTH_MAX, () => 1),
  );
}

function fileText(content: string): string {
  const { name, size } = fileOf("", content);
  return `file ${JSON.stringify(name)}, ${sizeText(size)}`;
}
