/** Decides whether an op is valid. It takes untrusted input, and depends only on the op. Core; no I/O. */
import { refusalOfWrite } from "@lattice/kvstore/internal";
import type { IntentionId } from "@lattice/model";
import type { CellWrite, RowsOp, RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { isCanonical } from "../json.ts";
import { ELEMENT_BYTES_MAX, TIME_MS_MAX, VALUE_BYTES_MAX } from "../limits.ts";
import { fieldProblem, idProblem, tableProblem } from "../names.ts";
import { splitName } from "../rules.ts";
import { fileProblem, PRESENT } from "./content.ts";
import { cellName, rowKey } from "./keys.ts";
import { fitsInBytes } from "../utf8.ts";

export function refusalOfOp(id: IntentionId, { rows, hasRules = false }: RowsOp): string | undefined {
  if (rows.length === 0) return "it writes nothing";
  if (repeats(rows, rowKey)) return "it writes a row twice";
  return firstOf(rows, (row) => tableRefusal(row, hasRules) ?? rowProblem(id, row));
}

export function isTime(ms: number): boolean {
  return Number.isInteger(ms) && Math.abs(ms) <= TIME_MS_MAX;
}

export function isElement(json: string): boolean {
  return !"[{n".includes(json[0]!) && fitsInBytes(json, ELEMENT_BYTES_MAX) && isCanonical(json);
}

/** The problems of names quote them, which older and newer engines might do differently. */
function tableRefusal({ table, texts }: RowWrite, hasRules: boolean): string | undefined {
  const { name, rule } = hasRules ? splitName(table) : { name: table, rule: undefined };
  if (tableProblem(name) !== undefined) return "the name of a table is invalid";
  // A cut edit could blank the letters that the author types next.
  return rule !== undefined && texts.length > 0 ? "a table with a rule has no rich texts" : undefined;
}

function rowProblem(id: IntentionId, row: RowWrite): string | undefined {
  const { birth, cells, texts } = row;
  if (idProblem(row.id) !== undefined) return "the id of a row is invalid";
  if (firstOf([...cells, ...texts], ({ field }) => fieldProblem(field)) !== undefined)
    return "the name of a field is invalid";
  if (birth?.createdMs !== undefined && !isTime(birth.createdMs)) return "a time of creation is invalid";
  if ((repeats(cells, fieldOf) && repeats(cells, cellName)) || repeats(texts, fieldOf))
    return "it writes a field twice";
  return (
    firstOf(cells, cellProblem) ??
    firstOf([row, birth ?? row, ...cells], ({ supersedes }) => refusalOfWrite({ id, supersedes }))
  );
}

function cellProblem({ element, value, file }: CellWrite): string | undefined {
  if (element !== "") {
    const isValid = isElement(element) && file === undefined && (value === "" || value === PRESENT);
    return isValid ? undefined : "an element of a set is invalid";
  }
  if (file !== undefined)
    return value === "" && fileProblem(file) === undefined ? undefined : "a file is invalid";
  if (!fitsInBytes(value, VALUE_BYTES_MAX)) return `a value has more than ${VALUE_BYTES_MAX} bytes`;
  return value === "" || isCanonical(value) ? undefined : "a value is not canonical JSON";
}

function fieldOf({ field }: { readonly field: string }): string {
  return field;
}

function repeats<Item>(items: readonly Item[], keyOf: (item: Item) => string): boolean {
  return items.length > 1 && new Set(items.map(keyOf)).size < items.length;
}

function firstOf<Item>(
  items: readonly Item[],
  problemOf: (item: Item) => string | undefined,
): string | undefined {
  for (const item of items) {
    const problem = problemOf(item);
    if (problem !== undefined) return problem;
  }
  return undefined;
}
