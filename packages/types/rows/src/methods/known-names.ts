/** People mistype names, and a node has no schema. So their methods accept only the names that rows have. Core; no I/O. */
import { advice, didYouMean, LatticeError, reason } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import { checkStoredName } from "../names.ts";
import { allConditions, type Condition, type Scalar } from "../query.ts";
import { shownName, splitName } from "../rules.ts";
import { BUILT_IN_FIELDS, orderedField, type Selection } from "../select/selection.ts";
import { fieldsOf, isKnownTable, kindsOf, rowCount, tableNames } from "../state/catalog.ts";
import { kindOf } from "../state/content.ts";

const ALLOW = advice("field", "the option new", "new");

export function assertTable(read: StateReader, table: string, { mayCreate = false } = {}): void {
  checkStoredName(table);
  if (isKnownTable(read, table)) return;
  const names = tableNames(read);
  const ruled = names.find((each) => splitName(each).name === splitName(table).name);
  const guess = ruled
    ? `; did you mean "${shownName(ruled)}"?`
    : didYouMean(shownName(table), names.map(shownName));
  const start = `there is no table "${shownName(table)}"`;
  throw new LatticeError(
    "not-found",
    mayCreate ? reason`${start}${guess || "."} To create it, pass ${ALLOW}` : start + guess,
    { details: { unknown: "table" } },
  );
}

export function assertField(read: StateReader, table: string, { field = "", mayCreate = false }): void {
  if (kindsOf(read, table, field).size > 0 || rowCount(read, table) === 0) return;
  const guess = didYouMean(
    field,
    fieldsOf(read, table).map(({ name }) => name),
  );
  const start = `"${shownName(table)}" has no field "${field}"`;
  throw new LatticeError(
    "invalid-argument",
    mayCreate ? reason`${start}${guess || "."} To add it, pass ${ALLOW}` : start + guess,
    { details: { unknown: "field" } },
  );
}

/** A value of another kind than in the other rows is usually a slip, and fails the app's schema. Any field may be null. */
export function assertKind(
  field: string,
  kind: string,
  { kinds, mayCreate = false }: { kinds: readonly string[]; mayCreate?: boolean },
): void {
  const held = kinds.filter((each) => each !== "null");
  if (kind === "null" || held.length === 0 || held.includes(kind)) return;
  const remedy = held.includes("string")
    ? `write a text in double quotes, in a shell as '"12"'`
    : held.includes("number") && kind === "string"
      ? "write a plain number without a unit, such as 12.50"
      : "correct the value";
  const start = `"${field}" holds ${held.map(pluralOf).join(" and ")}, not ${pluralOf(kind)}`;
  const isList = !mayCreate && held.some((each) => each === "set" || each === "array");
  throw new LatticeError(
    "invalid-argument",
    mayCreate
      ? reason`${start}: ${remedy}, or pass ${ALLOW}`
      : `${start}: ${isList ? 'use the operator "has"' : remedy}`,
    { details: { unknown: "kind" } },
  );
}

function pluralOf(kind: string): string {
  return `${kind === "text" ? "rich text" : kind === "string" ? "text" : kind}s`;
}

export function assertSelectable(read: StateReader, { table, where, orderBy }: Selection): void {
  assertTable(read, table);
  const conditions = allConditions(where).filter(([field]) => field !== "$author");
  for (const [field, condition] of conditions) {
    const kinds = field.startsWith("$") ? ["number"] : [...kindsOf(read, table, field).keys()];
    if (kinds.includes("file") || kinds.includes("text")) continue;
    for (const value of comparedValues(condition)) assertKind(field, kindOf(value), { kinds });
  }
  for (const field of [...conditions.map(([name]) => name), ...orderBy.map(orderedField)]) {
    if (BUILT_IN_FIELDS.includes(field)) continue;
    assertField(read, table, { field });
    const kinds = [...kindsOf(read, table, field).keys()];
    if (kinds.length > 0 && kinds.every((kind) => kind === "file" || kind === "text"))
      throw new LatticeError(
        "invalid-argument",
        `"${field}" holds files or rich texts, by which rows cannot be filtered or sorted`,
      );
  }
}

function comparedValues(condition: Condition): Scalar[] {
  if (typeof condition !== "object" || condition === null) return [condition];
  const { in: among = [], not, gt, gte, lt, lte } = condition;
  return [...among, not, gt, gte, lt, lte].filter((value) => value !== undefined);
}
