/**
 * Checks a query of an app, and turns it into the form that nodes take. All queries share a stream, so one that a node refused
 * would stop all others.
 */
import { checkOptions, didYouMean, kindOf } from "@lattice/model";
import {
  CHOICE_COUNT_MAX,
  CONDITION_COUNT_MAX,
  ORDER_COUNT_MAX,
  type Condition,
  type Where,
} from "@lattice/rows/client";
import type { Fields } from "../schema/fields.ts";
import type { Query } from "../schema/row-types.ts";
import { invalid, type TableSchema } from "../schema/table-schema.ts";
import { isPlainObject } from "../schema/validate.ts";

/** A query without its predicate. Equal queries give the same JSON. */
export interface Selection {
  readonly where: Where;
  readonly orderBy: readonly string[];
  /** Undefined: all rows. */
  readonly limit: number | undefined;
}

const BUILT_IN = ["id", "$created", "$updated"];
const OPTIONS = ["where", "orderBy", "limit", "filter"];

const isText = (value: unknown): boolean => typeof value === "string";
const isBound = (value: unknown): boolean => isText(value) || Number.isFinite(value);
const isScalar = (value: unknown): boolean => isBound(value) || typeof value === "boolean" || value === null;
const OPERATORS = new Map<string, (operand: unknown) => boolean>([
  ["in", (operand) => Array.isArray(operand) && operand.every(isScalar)],
  ["not", isScalar],
  ["has", isScalar],
  ...["contains", "search"].map((name) => [name, isText] as const),
  ...["gt", "gte", "lt", "lte"].map((name) => [name, isBound] as const),
]);

export function selectionOf(schema: TableSchema, query: Query<Fields>): Selection {
  const what = `a query of ${schema.name}`;
  checkOptions(what, query, { where: "object?", limit: "number?", filter: "function?" });
  for (const name of Object.keys(query))
    if (!OPTIONS.includes(name))
      throw invalid(`${what} has no option "${name}"; it has ${OPTIONS.join(", ")}`);
  const { where = {}, orderBy = "$created", limit } = query;
  if (limit !== undefined && !(Number.isSafeInteger(limit) && limit >= 0))
    throw invalid(`${what}: limit must be a whole number from 0 up, not ${limit}`);
  const order = [orderBy].flat().map(String);
  for (const name of order) checkComparable(schema, name.replace(/^-/, ""), ["value"]);
  const conditions = givenIn(where).map(([name, condition]) => {
    checkComparable(schema, name, ["value", "set"]);
    return [schema.storedField(name), conditionOf(schema, name, condition)] as const;
  });
  if (order.length > ORDER_COUNT_MAX || conditions.length > CONDITION_COUNT_MAX)
    throw invalid(
      `${what} may sort by ${ORDER_COUNT_MAX} fields, and have conditions for ${CONDITION_COUNT_MAX}`,
    );
  return {
    where: Object.fromEntries(conditions),
    orderBy: order.map((each) => each.replace(/[^-].*/s, (name) => schema.storedField(name))),
    limit,
  };
}

/** The fields of a request that say which rows count. */
export function filterOf(
  schema: TableSchema,
  { where, orderBy }: Selection,
): { table: string; where: string; defaults: string } {
  const names = [...Object.keys(where), ...orderBy.map((name) => name.replace(/^-/, ""))];
  const defaults = [...schema.defaults].filter(([name]) => names.includes(name));
  return {
    table: schema.storedName,
    where: JSON.stringify(where),
    defaults: JSON.stringify(Object.fromEntries(defaults)),
  };
}

function checkComparable(schema: TableSchema, name: string, kinds: readonly string[]): void {
  if (BUILT_IN.includes(name)) return;
  const { kind } = schema.field(name);
  if (!kinds.includes(kind))
    throw invalid(
      `${schema.name}.${name} is a ${kind === "text" ? "rich text" : kind}, which a query cannot compare`,
    );
}

function conditionOf(schema: TableSchema, name: string, condition: unknown): Condition {
  const path = `the condition for ${schema.name}.${name}`;
  if (isScalar(condition) && schema.fields.get(name)?.kind === "set")
    throw invalid(`${path} must be { has: … }, because the field is a set`);
  if (isScalar(condition)) return condition as Condition;
  if (!isPlainObject(condition))
    throw invalid(
      `${path} must be a text, a number, a boolean, null or such as { in: […] }, not ${kindOf(condition)}`,
    );
  const given = givenIn(condition);
  for (const [operator, operand] of given) {
    const accepts = OPERATORS.get(operator);
    const hint = didYouMean(operator, OPERATORS.keys()) || `; there are ${[...OPERATORS.keys()].join(", ")}`;
    if (accepts === undefined) throw invalid(`${path} has the unknown operator "${operator}"${hint}`);
    if (!accepts(operand))
      throw invalid(`${path}: "${operator}" cannot take ${kindOf(operand)} such as this one`);
    if (Array.isArray(operand) && operand.length > CHOICE_COUNT_MAX)
      throw invalid(`${path}: "${operator}" takes at most ${CHOICE_COUNT_MAX} values; use a filter`);
  }
  // A copy, because the caller may change its arrays later.
  return JSON.parse(JSON.stringify(Object.fromEntries(given))) as Condition;
}

function givenIn(object: object): [string, unknown][] {
  return Object.entries(object)
    .filter(([, value]) => value !== undefined)
    .sort(([a], [b]) => (a < b ? -1 : 1));
}
