/**
 * Translates a predicate of TanStack DB into the conditions of a query, for a collection that loads its rows
 * on demand.
 *
 * A predicate is a tree of functions, such as `and(eq(status, "todo"), gt(rank, 2))`. TanStack DB applies it
 * again to the loaded rows. So the conditions may select more rows than the predicate, but never fewer. Each
 * part that a node cannot evaluate becomes `{}`, which selects all rows.
 */
import { CHOICE_COUNT_MAX, CONDITION_COUNT_MAX } from "@lattice/rows/client";
import type { LoadSubsetOptions } from "@tanstack/db";
import { BUILT_IN_FIELDS, isBound, isScalar } from "../reading/selection.ts";
import { sourceOfTable } from "../tables/table-source.ts";
import type { Table } from "../tables/table.ts";

type Conditions = Record<string, object>;
type Predicate = LoadSubsetOptions["where"];

/** The conditions inside `$or` may use half of what a query may have, which leaves room for those outside. */
const OR_CONDITION_COUNT_MAX = CONDITION_COUNT_MAX / 2;
const RANGE_OPERATORS = ["gt", "gte", "lt", "lte"];
const DAY_MS = 24 * 60 * 60_000;

export function subsetConditions(table: Table, predicate: Predicate): Conditions {
  if (predicate?.type !== "func") return {};
  const { name, args } = predicate;
  if (name === "and") return allOf(args.map((each) => subsetConditions(table, each)));
  if (name === "or") return anyOf(args.map((each) => subsetConditions(table, each)));

  // Only the comparison of a top-level field with a constant is translated.
  const [left, right] = args;
  if (left?.type !== "ref" || left.path.length !== 1 || right?.type !== "val") return {};
  const field = left.path[0]!;
  // Sets, files, rich texts and the sealed fields of a circle cannot be compared with a constant.
  const schema = sourceOfTable(table)?.schema;
  const isSealed = schema?.sealedFields?.has(field) ?? false;
  const isComparable = (table.fields[field] === "value" && !isSealed) || BUILT_IN_FIELDS.includes(field);
  const isTimeRange = RANGE_OPERATORS.includes(name) && schema?.isTime(field) === true;
  const condition = conditionOf(name, isTimeRange ? widenedTime(name, right.value) : right.value);
  return isComparable && condition !== undefined ? { [field]: condition } : {};
}

/**
 * A query can have only one `$or`, and each operator only once for a field. If two parts have the same one, the earlier
 * is dropped, which can only select more rows.
 */
function allOf(parts: readonly Conditions[]): Conditions {
  const all: Conditions = {};
  for (const [name, condition] of parts.flatMap((part) => Object.entries(part)))
    all[name] = name === "$or" ? condition : { ...all[name], ...condition };
  return all;
}

function anyOf(parts: readonly Conditions[]): Conditions {
  // `$or` cannot be nested. A part that has one is replaced by its alternatives, and loses its other conditions, which
  // can only select more rows.
  const alternatives = parts.flatMap((part) => (part["$or"] as Conditions[] | undefined) ?? part);
  const fieldsOfEach = alternatives.map((each) => Object.keys(each));
  const selectsAllRows = fieldsOfEach.some((fields) => fields.length === 0);
  const isTooLarge = fieldsOfEach.flat().length > OR_CONDITION_COUNT_MAX;
  return selectsAllRows || isTooLarge ? {} : { $or: alternatives };
}

/**
 * TanStack DB compares times as texts, and a query by their instants. An offset is less than a day, so a bound that
 * lies a whole day further out loses no row. Undefined if the bound does not start with a date.
 */
function widenedTime(operator: string, bound: unknown): string | undefined {
  const dayMs = Date.parse(/^\d{4}-\d\d-\d\d/.exec(String(bound))?.[0] ?? "");
  const widened = new Date(dayMs + (operator.startsWith("g") ? -DAY_MS : 2 * DAY_MS));
  // `toJSON` gives null for an invalid date.
  return /^\d{4}-\d\d-\d\d/.exec(widened.toJSON())?.[0];
}

/** Undefined if a query has no such operator, or would refuse the value. */
function conditionOf(operator: string, value: unknown): object | undefined {
  if (RANGE_OPERATORS.includes(operator)) return isBound(value) ? { [operator]: value } : undefined;
  // Equality becomes `in`, so that each condition is an object of operators, which `allOf` can merge with others.
  if (operator === "eq") return oneOf([value]);
  return operator === "in" ? oneOf(value) : undefined;
}

function oneOf(values: unknown): object | undefined {
  const isValid = Array.isArray(values) && values.length <= CHOICE_COUNT_MAX && values.every(isScalar);
  return isValid ? { in: values } : undefined;
}
