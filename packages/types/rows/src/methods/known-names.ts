/**
 * Catches the typing errors of people who use a table through the command or a node's page. Core; no I/O.
 *
 * A node knows no schema, so a mistyped name would create a new table or field, or silently match nothing. These checks
 * therefore accept only the tables, fields and *kinds* of values that rows already have. A kind is a type of JSON, or
 * "set", "file" or "text". That last one is a rich text, while a plain text is a "string".
 *
 * `mayCreate` only changes the words of an error, and skips no check. It says that the calling method has the option
 * `new`, so the error advises that option. If a request has `new`, the method does not call the check at all.
 *
 * Each error has the detail `unknown`, by which an import sees that the table, the field or the kind is new.
 */
import { advice, didYouMean, LatticeError, reason } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import { checkStoredName, fieldProblem, isCircleTable } from "../names.ts";
import { allConditions, type Condition, type Scalar } from "../query.ts";
import { shownName, splitName } from "../rules.ts";
import { BUILT_IN_FIELDS, orderedField, type Selection } from "../select/selection.ts";
import { fieldsOf, isKnownTable, kindsOf, rowCount, tableNames } from "../state/catalog.ts";
import { kindOf } from "../state/content.ts";
import type { RowReader } from "../state/lens.ts";

/** The advice to set the request's field `new`. Each program words it in its own way, for example as a flag. */
const OPTION_NEW = advice("field", "the option new", "new");

export function assertTable(read: StateReader, table: string, { mayCreate = false } = {}): void {
  assertNotSealed(read, table);
  assertKnownTable(read, table, { mayCreate });
}

/** For a method that neither reads nor writes values, and so also takes a circle's table. */
export function assertKnownTable(read: StateReader, table: string, { mayCreate = false } = {}): void {
  checkStoredName(table);
  if (isKnownTable(read, table)) return;

  const withOtherRule = tableNamedLike(read, table);
  const guess = withOtherRule
    ? `; did you mean "${shownName(withOtherRule)}"?`
    : didYouMean(shownName(table), tableNames(read).map(shownName));

  const problem = `there is no table "${shownName(table)}"`;
  throw new LatticeError(
    "not-found",
    mayCreate ? reason`${problem}${guess || "."} To create it, pass ${OPTION_NEW}` : problem + guess,
    { details: { unknown: "table" } },
  );
}

/** Without a lens, people would get sealed values as if they were data. */
export function assertNotSealed(read: RowReader, table: string): void {
  if (!isCircleTable(table) || read.lensOf?.(table)) return;
  throw new LatticeError(
    "invalid-argument",
    "this table is in a circle: its people can list or export its rows, and only an app can write them",
  );
}

/** For a method that may wait for a table's first row. It refuses only a name with the wrong write rule. */
export function assertNoOtherRule(read: StateReader, table: string): void {
  assertNotSealed(read, table);
  if (!isKnownTable(read, table) && tableNamedLike(read, table) !== undefined) assertTable(read, table);
}

/** A write rule is part of a table's name, as in `posts@author`. People leave it out, or give another. */
function tableNamedLike(read: StateReader, table: string): string | undefined {
  return tableNames(read).find((each) => splitName(each).name === splitName(table).name);
}

/** A table without rows has no fields to compare with, so it accepts any. */
export function isField(read: StateReader, table: string, name: string): boolean {
  // An invalid name is not looked up, because it may be too long for a key.
  const isKnown = fieldProblem(name) === undefined && kindsOf(read, table, name).size > 0;
  return isKnown || rowCount(read, table) === 0;
}

export function assertField(
  read: StateReader,
  table: string,
  { field, mayCreate = false }: { field: string; mayCreate?: boolean },
): void {
  if (isField(read, table, field)) return;

  const knownFields = fieldsOf(read, table).map(({ name }) => name);
  const guess = didYouMean(field, knownFields);
  const problem = `"${shownName(table)}" has no field "${field}"`;
  throw new LatticeError(
    "invalid-argument",
    mayCreate ? reason`${problem}${guess || "."} To add it, pass ${OPTION_NEW}` : problem + guess,
    { details: { unknown: "field" } },
  );
}

/**
 * Checks the kind of a value against the `kinds` that the field has in the table. Another one is usually a mistake, and
 * fails the app's schema. Any field may be null.
 */
export function assertKind(
  field: string,
  kind: string,
  { kinds, mayCreate = false }: { kinds: readonly string[]; mayCreate?: boolean },
): void {
  const heldKinds = kinds.filter((each) => each !== "null");
  if (kind === "null" || heldKinds.length === 0 || heldKinds.includes(kind)) return;

  const problem = `"${field}" holds ${heldKinds.map(pluralOf).join(" and ")}, not ${pluralOf(kind)}`;
  const remedy = remedyFor(kind, heldKinds);
  // An import has its own advice for a text in a field of numbers.
  const isTextAmongNumbers = kind === "string" && heldKinds.join() === "number";
  const details = { unknown: "kind", ...(isTextAmongNumbers && { numberField: field }) };
  if (mayCreate)
    throw new LatticeError("invalid-argument", reason`${problem}: ${remedy}, or pass ${OPTION_NEW}`, {
      details,
    });

  // Only queries call this without `mayCreate`. A person who compares a list with a value probably means to ask for an
  // element.
  const holdsLists = heldKinds.includes("set") || heldKinds.includes("array");
  const queryRemedy = holdsLists ? 'use the operator "has"' : remedy;
  throw new LatticeError("invalid-argument", `${problem}: ${queryRemedy}`, { details });
}

/** The command reads `name=12` as a number and `price=12kg` as a text, so these two mistakes are the usual ones. */
function remedyFor(kind: string, heldKinds: readonly string[]): string {
  if (heldKinds.includes("string")) return `write a text in double quotes, in a shell as '"12"'`;
  if (heldKinds.includes("number") && kind === "string")
    return "write a plain number without a unit, such as 12.50";
  return "correct the value";
}

function pluralOf(kind: string): string {
  if (kind === "text") return "rich texts";
  return kind === "string" ? "texts" : `${kind}s`;
}

/**
 * Checks the table, the values and the fields of a query. Parsing the query has checked the condition for `$author`.
 */
export function assertSelectable(read: StateReader, { table, where, orderBy }: Selection): void {
  assertTable(read, table);
  const conditions = allConditions(where).filter(([field]) => field !== "$author");

  for (const [field, condition] of conditions) {
    // The other fields with "$" are `$created` and `$updated`.
    const kinds = field.startsWith("$") ? ["number"] : [...kindsOf(read, table, field).keys()];
    // The next loop refuses a field with only files or rich texts, and has the better error. A field that has them in
    // only some rows accepts any value.
    if (kinds.some(isInvisibleToQueries)) continue;
    for (const value of comparedValues(condition)) assertKind(field, kindOf(value), { kinds });
  }

  for (const field of [...conditions.map(([name]) => name), ...orderBy.map(orderedField)]) {
    if (BUILT_IN_FIELDS.includes(field)) continue;
    assertField(read, table, { field });
    const kinds = [...kindsOf(read, table, field).keys()];
    // A field has no kinds if the table has no rows.
    if (kinds.length > 0 && kinds.every(isInvisibleToQueries))
      throw new LatticeError(
        "invalid-argument",
        `"${field}" holds files or rich texts, by which rows cannot be filtered or sorted`,
      );
  }
}

function isInvisibleToQueries(kind: string): boolean {
  return kind === "file" || kind === "text";
}

/** The values that a condition compares with the whole field. Operators such as `has` look only at a part of it. */
function comparedValues(condition: Condition): Scalar[] {
  if (typeof condition !== "object" || condition === null) return [condition];
  const { in: among = [], not, gt, gte, lt, lte } = condition;
  return [...among, not, gt, gte, lt, lte].filter((value) => value !== undefined);
}
