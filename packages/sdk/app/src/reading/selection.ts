/**
 * Checks a query of an app, and turns it into the form that nodes take. All queries share a stream, so one that a node refused
 * would stop all others.
 */
import { checkOptions, didYouMean, kindOf } from "@lattice/model";
import {
  allConditions,
  alternativesIn,
  CHOICE_COUNT_MAX,
  CONDITION_COUNT_MAX,
  isAuthor,
  ORDER_COUNT_MAX,
  withAuthors,
  type Condition,
  type Where,
} from "@lattice/rows/client";
import type { People } from "../people/people.ts";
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

export const BUILT_IN: readonly string[] = ["id", "$created", "$updated"];
const OPTIONS = ["where", "orderBy", "limit", "filter"];

const isText = (value: unknown): boolean => typeof value === "string";
export const isBound = (value: unknown): boolean => isText(value) || Number.isFinite(value);
export const isScalar = (value: unknown): boolean =>
  isBound(value) || typeof value === "boolean" || value === null;
const OPERATORS = new Map<string, (operand: unknown) => boolean>([
  ["in", (operand) => Array.isArray(operand) && operand.every(isScalar)],
  ["not", isScalar],
  ["has", isScalar],
  ...["contains", "search", "words"].map((name) => [name, isText] as const),
  ...["gt", "gte", "lt", "lte"].map((name) => [name, isBound] as const),
]);

export function selectionOf(schema: TableSchema, query: Query<Fields>): Selection {
  const what = `a query of ${schema.name}`;
  checkOptions(what, query, { where: "object?", limit: "number?", filter: "function?" });
  checkOptionNames(what, query, OPTIONS);
  const { where = {}, orderBy = "$created", limit } = query;
  if (limit !== undefined && !(Number.isSafeInteger(limit) && limit >= 0))
    throw invalid(`${what}: limit must be a whole number from 0 up, not ${limit}`);
  const order = [orderBy].flat().map(String);
  for (const name of order) checkComparable(schema, name.replace(/^-/, ""), ["value"]);
  const checked = whereOf(schema, where);
  const count = Math.max(allConditions(checked).length, alternativesIn(checked)?.length ?? 0);
  if (order.length > ORDER_COUNT_MAX || count > CONDITION_COUNT_MAX)
    throw invalid(
      `${what} may sort by ${ORDER_COUNT_MAX} fields, and have conditions for ${CONDITION_COUNT_MAX}`,
    );
  return {
    where: checked,
    orderBy: order.map((each) => each.replace(/[^-].*/s, (name) => schema.storedField(name))),
    limit,
  };
}

export function checkOptionNames(what: string, options: object, names: readonly string[]): void {
  for (const name of Object.keys(options))
    if (!names.includes(name)) throw invalid(`${what} has no option "${name}"; it has ${names.join(", ")}`);
}

/** Whether a node of release 0.4 would refuse the query, or include hidden rows. */
export function needsNewNode({ relations }: TableSchema, { where }: Selection): boolean {
  return (
    relations.length > 0 ||
    "$or" in where ||
    "$author" in where ||
    Object.values(where).some((each) => isPlainObject(each) && "words" in each)
  );
}

/** An app names people as authors, but most rows name only a device. */
export function withDevices(selection: Selection, people: People): Selection {
  return { ...selection, where: withAuthors(selection.where, (id) => people.authorsOf(id)) };
}

/** The fields of a request that say which rows count. */
export function filterOf(
  schema: TableSchema,
  { where, orderBy }: Selection,
): { table: string; where: string; defaults: string } {
  const names = [
    ...allConditions(where).map(([name]) => name),
    ...orderBy.map((name) => name.replace(/^-/, "")),
  ];
  const defaults = [...schema.defaults].filter(([name]) => names.includes(name));
  return {
    table: schema.storedName,
    where: JSON.stringify(where),
    defaults: JSON.stringify(Object.fromEntries(defaults)),
  };
}

function whereOf(schema: TableSchema, where: object): Where {
  const conditions = givenIn(where).map(([name, condition]) => {
    if (name === "$or") return [name, alternativesOf(schema, condition)];
    if (name === "$author") return [name, authorsOf(schema, condition)];
    checkComparable(schema, name, ["value", "set"]);
    return [schema.storedField(name), conditionOf(schema, name, condition)];
  });
  return Object.fromEntries(conditions) as Where;
}

function alternativesOf(schema: TableSchema, list: unknown): Where[] {
  if (Array.isArray(list) && list.every((each) => isPlainObject(each) && each["$or"] === undefined))
    return list.map((each: object) => whereOf(schema, each));
  throw invalid(`$or of ${schema.name} must be a list such as [{ … }, { … }], without a further $or`);
}

function authorsOf(schema: TableSchema, condition: unknown): Condition {
  const ids = isPlainObject(condition) && givenIn(condition).length === 1 ? condition["in"] : [condition];
  if (Array.isArray(ids) && ids.every(isAuthor)) return conditionOf(schema, "$author", { in: ids });
  throw invalid(
    `$author of ${schema.name} must be the id of a person, such as me.id, or { in: […] } with several`,
  );
}

export function checkComparable(schema: TableSchema, name: string, kinds: readonly string[]): void {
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
