/**
 * Decides whether an op of core:rows is valid, before `apply` writes anything. An invalid op has no effect.
 * Core; no I/O.
 *
 * The op may come from any member, so nothing in it is trusted. All nodes must give the same verdict and the same
 * reason, so both depend only on the op, and never on the state. That is also why a refusal does not use the text of
 * `tableProblem`, `idProblem` or `fieldProblem`: that text may quote the name, which JavaScript engines might do
 * differently.
 *
 * Each `refusalOf…` returns the reason for a refusal, or undefined if its part of the op is valid. A *cell* is a field
 * or one element of a set. A *birth* is the part of a row's write that only an insertion has. The updates of rich texts
 * are checked by `lattice:yjs`, when they are applied.
 */
import { refusalOfWrite } from "@lattice/kvstore/internal";
import type { IntentionId } from "@lattice/model";
import type { CellWrite, RowsOp, RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { isCanonical } from "../json.ts";
import { ELEMENT_BYTES_MAX, TIME_MS_MAX, VALUE_BYTES_MAX } from "../limits.ts";
import { fieldProblem, idProblem, tableProblem } from "../names.ts";
import { splitName } from "../rules.ts";
import { fitsInBytes } from "../utf8.ts";
import { fileProblem, PRESENT, REMOVED } from "./content.ts";
import { cellName, NO_ELEMENT, rowKey } from "./keys.ts";

/** The first letters of an array, an object and null in JSON. A set takes none of those. */
const NON_ELEMENT_STARTS = "[{n";

export function refusalOfOp(id: IntentionId, { rows, hasRules = false }: RowsOp): string | undefined {
  if (rows.length === 0) return "it writes nothing";
  if (hasDuplicates(rows, rowKey)) return "it writes a row twice";
  for (const [at, row] of rows.entries()) {
    // For speed, a row skips the checks of names that the row before it has passed. The order of the checks decides the
    // reason, so it must not change.
    const hasNewNames = at === 0 || !hasSameNames(row, rows[at - 1]!);
    const refusal =
      (hasNewNames ? refusalOfTable(row, hasRules) : undefined) ??
      refusalOfId(row) ??
      (hasNewNames ? refusalOfFields(row) : undefined) ??
      refusalOfBirth(row) ??
      (hasNewNames ? refusalOfRepeats(row) : undefined) ??
      firstRefusal(row.cells, refusalOfCell) ??
      refusalOfSuperseded(id, row);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

/** Whether a `Date` can hold this time. */
export function isTime(ms: number): boolean {
  return Number.isInteger(ms) && Math.abs(ms) <= TIME_MS_MAX;
}

/** Whether a set may have this element. It is part of a key, so equal values must have equal JSON. */
export function isElement(json: string): boolean {
  return !NON_ELEMENT_STARTS.includes(json[0]!) && fitsInBytes(json, ELEMENT_BYTES_MAX) && isCanonical(json);
}

/**
 * A *write rule* says who may write a table's rows. It follows the table's name after a control character. Only an op
 * with `hasRules`, which needs schema 2, may name such a table. In any other op the name is not split, so the control
 * character makes it invalid. A node that knows only schema 1 gives the same verdict.
 */
function refusalOfTable({ table, texts }: RowWrite, hasRules: boolean): string | undefined {
  const { name, rule } = hasRules ? splitName(table) : { name: table, rule: undefined };
  if (tableProblem(name) !== undefined) return "the name of a table is invalid";
  // A rule cannot protect a rich text. A write that breaks the rule is cut, but its letters keep their Yjs ids, as
  // deleted letters. So any member could take the ids that the row's author will use next, and so blank those letters.
  return rule !== undefined && texts.length > 0 ? "a table with a rule has no rich texts" : undefined;
}

/** Whether a row has no rich texts, and the same table and cells as another. Their values may differ. */
function hasSameNames({ table, cells, texts }: RowWrite, other: RowWrite): boolean {
  if (table !== other.table || cells.length !== other.cells.length || texts.length > 0) return false;
  return cells.every(
    ({ field, element }, at) => field === other.cells[at]!.field && element === other.cells[at]!.element,
  );
}

function refusalOfId({ id }: RowWrite): string | undefined {
  return idProblem(id) === undefined ? undefined : "the id of a row is invalid";
}

function refusalOfFields({ cells, texts }: RowWrite): string | undefined {
  const isValid = cells.every(hasValidField) && texts.every(hasValidField);
  return isValid ? undefined : "the name of a field is invalid";
}

function hasValidField({ field }: { readonly field: string }): boolean {
  return fieldProblem(field) === undefined;
}

function refusalOfBirth({ birth }: RowWrite): string | undefined {
  const isValid = birth?.createdMs === undefined || isTime(birth.createdMs);
  return isValid ? undefined : "a time of creation is invalid";
}

function refusalOfRepeats({ cells, texts }: RowWrite): string | undefined {
  // The elements of a set share their field, so only `cellName` shows a real repeat. The first test is for speed: most
  // rows repeat no field, and need not build those names.
  const repeatsCell = hasDuplicates(cells, fieldOf) && hasDuplicates(cells, cellName);
  return repeatsCell || hasDuplicates(texts, fieldOf) ? "it writes a field twice" : undefined;
}

/** The row, its birth and each cell list the earlier writes that they replace, which must be older than the op's `id`. */
function refusalOfSuperseded(id: IntentionId, row: RowWrite): string | undefined {
  const refusalOf = ({ supersedes }: Pick<RowWrite, "supersedes">): string | undefined =>
    refusalOfWrite({ id, supersedes });
  return refusalOf(row) ?? (row.birth && refusalOf(row.birth)) ?? firstRefusal(row.cells, refusalOf);
}

function refusalOfCell({ element, value, file }: CellWrite): string | undefined {
  if (element !== NO_ELEMENT) {
    const isValid = isElement(element) && file === undefined && (value === REMOVED || value === PRESENT);
    return isValid ? undefined : "an element of a set is invalid";
  }
  // A file takes the place of the value, which must then be empty.
  if (file !== undefined) {
    const isValid = value === "" && fileProblem(file) === undefined;
    return isValid ? undefined : "a file is invalid";
  }
  if (!fitsInBytes(value, VALUE_BYTES_MAX)) return `a value has more than ${VALUE_BYTES_MAX} bytes`;
  return value === REMOVED || isCanonical(value) ? undefined : "a value is not canonical JSON";
}

function fieldOf({ field }: { readonly field: string }): string {
  return field;
}

function hasDuplicates<Item>(items: readonly Item[], keyOf: (item: Item) => string): boolean {
  return items.length > 1 && new Set(items.map(keyOf)).size < items.length;
}

function firstRefusal<Item>(
  items: readonly Item[],
  refusalOf: (item: Item) => string | undefined,
): string | undefined {
  for (const item of items) {
    const refusal = refusalOf(item);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}
