/**
 * Checks the query that an app passes to a table, and turns it into a *selection*: its conditions, order and limit, as
 * nodes take them. Nodes know a field only by its *stored* name, which stays the same if the app renames the field.
 * For a field of times, a selection names its *instant field*, which has each time in one form.
 *
 * The checks are strict because all live queries of a team share one stream. A query that the node refused
 * would stop all others. So a bad query must throw here, at the call that has made it.
 */
import { checkOptions, didYouMean, kindOf } from "@lattice/model";
import {
  allConditions,
  alternativesIn,
  CHOICE_COUNT_MAX,
  CONDITION_COUNT_MAX,
  fieldOfInstant,
  instantField,
  instantOf,
  isAuthor,
  markLanguage,
  ORDER_COUNT_MAX,
  orderTermOf,
  withAuthors,
  type Condition,
  type Json,
  type Where,
} from "@lattice/rows/client";
import type { SortKey } from "./sort-key.ts";
import type { People } from "../people/people.ts";
import type { Fields } from "../schema/fields.ts";
import type { Query } from "../schema/row-types.ts";
import { invalid, type TableSchema } from "../schema/table-schema.ts";
import { isPlainObject } from "../schema/validate.ts";

/** A query without its `filter` function. Equal queries give the same JSON, which serves as their key. */
export interface Selection {
  readonly where: Where;
  /** Names of fields. A `-` before a name reverses its order, and a language may follow it, after U+001F. */
  readonly orderBy: readonly string[];
  /** Undefined: all rows. */
  readonly limit: number | undefined;
  /** Only the rows after this key count. A feed sets it when it has dropped its newest rows. */
  readonly after?: SortKey | undefined;
}

/** Every row has these, and a query can compare and sort by them. */
export const BUILT_IN_FIELDS: readonly string[] = ["id", "$created", "$updated"];

const isString = (value: unknown): boolean => typeof value === "string";
/** Whether a value can be the bound of a range, as for `gt`. */
export const isBound = (value: unknown): boolean => isString(value) || Number.isFinite(value);
export const isScalar = (value: unknown): boolean =>
  isBound(value) || typeof value === "boolean" || value === null;
const TEXT_OPERATORS = ["contains", "search", "words"];
/**
 * The operators of conditions, each with the test of its operand. `contains` finds a part of a text, `search` also
 * ignores accents, and `words` searches for each word.
 */
const OPERATORS = new Map<string, (operand: unknown) => boolean>([
  ["in", (operand) => Array.isArray(operand) && operand.every(isScalar)],
  ["not", isScalar],
  ["has", isScalar],
  ...TEXT_OPERATORS.map((name) => [name, isString] as const),
  ...["gt", "gte", "lt", "lte"].map((name) => [name, isBound] as const),
]);

/** Throws `invalid-argument` if the query is invalid. */
export function selectionOf(schema: TableSchema, query: Query<Fields>): Selection {
  const what = `a query of ${schema.name}`;
  checkOptions(what, query, {
    where: "object?",
    orderBy: "string|array?",
    limit: "number?",
    filter: "function?",
  });
  const { where = {}, orderBy = "$created", limit } = query;
  if (limit !== undefined && !(Number.isSafeInteger(limit) && limit >= 0))
    throw invalid(`${what}: limit must be a whole number from 0 up, not ${limit}`);

  // `String` is for a caller without types: a term of another type then fails as an unknown field.
  const order = [orderBy].flat().map((term) => markLanguage(String(term), (name) => schema.fields.has(name)));
  for (const term of order) checkComparable(schema, fieldOfOrderTerm(term), ["value"]);
  const conditions = whereOf(schema, where);
  // The node has the same limits. It counts the alternatives of `$or` too, because those may have no conditions.
  const conditionCount = Math.max(allConditions(conditions).length, alternativesIn(conditions)?.length ?? 0);
  if (order.length > ORDER_COUNT_MAX || conditionCount > CONDITION_COUNT_MAX)
    throw invalid(
      `${what} may sort by ${ORDER_COUNT_MAX} fields, and have conditions for ${CONDITION_COUNT_MAX}`,
    );
  return { where: conditions, orderBy: order.map((term) => storedOrderTerm(schema, term)), limit };
}

function fieldOfOrderTerm(term: string): string {
  return orderTermOf(term).field;
}

/** Replaces the name in a term by the stored one, and keeps the `-`. It keeps the language too, except for times. */
function storedOrderTerm(schema: TableSchema, term: string): string {
  const { field, isReversed } = orderTermOf(term);
  const stored = schema.storedField(field);
  if (schema.isTime(field)) return (isReversed ? "-" : "") + instantField(stored);
  return term.replace(field, () => stored);
}

export function sortsByLanguage({ orderBy }: Selection): boolean {
  return orderBy.some((term) => orderTermOf(term).language);
}

/**
 * Adds the keys of their devices to the people in `$author` conditions. An app names people, but a row names the device
 * that has inserted it. Only under the write rule `author` does it name a person.
 */
export function withDevices(selection: Selection, people: People): Selection {
  return { ...selection, where: withAuthors(selection.where, (id) => people.authorsOf(id)) };
}

/**
 * The fields of a request that say which rows count. The node has no schema, so it also gets the defaults of the fields
 * that the query compares or sorts by. They count for the rows that lack those fields.
 */
export function requestFieldsOf(
  schema: TableSchema,
  { where, orderBy }: Selection,
): { table: string; where: string; defaults: string } {
  const names = [...allConditions(where).map(([name]) => name), ...orderBy.map(fieldOfOrderTerm)];
  const defaults = names.map((name) => {
    const timeField = fieldOfInstant(name);
    const value = schema.defaults.get(timeField ?? name);
    return [name, timeField === undefined ? value : instantOf(value)];
  });
  return {
    table: schema.storedName,
    where: JSON.stringify(where),
    defaults: JSON.stringify(Object.fromEntries(defaults)),
  };
}

function whereOf(schema: TableSchema, where: object): Where {
  for (const [name, condition] of Object.entries(where)) checkNamesRows(schema, name, condition);
  const conditions = definedEntriesOf(where).flatMap(([name, condition]): [string, unknown][] => {
    if (name === "$or") return [[name, alternativesOf(schema, condition)]];
    if (name === "$author") return [[name, authorConditionOf(schema, condition)]];
    checkComparable(schema, name, ["value", "set"]);
    const stored = schema.storedField(name);
    const checked = conditionOf(schema, name, condition);
    return schema.isTime(name) ? timeConditionsOf(stored, checked) : [[stored, checked]];
  });
  return Object.fromEntries(conditions) as Where;
}

/** A search in a time still looks at the stored text. All other conditions compare instants. */
function timeConditionsOf(field: string, condition: Condition): [name: string, condition: unknown][] {
  if (typeof condition !== "object" || condition === null)
    return [[instantField(field), instantOf(condition)]];
  const ofText: Record<string, Json> = {};
  const ofInstant: Record<string, Json> = {};
  for (const [operator, operand] of Object.entries(condition as Record<string, Json>)) {
    if (TEXT_OPERATORS.includes(operator)) ofText[operator] = operand;
    else ofInstant[operator] = instantOf(operand);
  }
  const both = Object.entries({ [field]: ofText, [instantField(field)]: ofInstant });
  return both.filter(([, operators]) => Object.keys(operators).length > 0);
}

/**
 * An undefined condition is an unused filter, and is ignored. But an id, a ref and `in` name rows. Ignoring those would
 * select all rows for a caller that has lost a value, and it may delete them next.
 */
function checkNamesRows(schema: TableSchema, name: string, condition: unknown): void {
  const field = schema.fields.get(name);
  const isRef = field !== undefined && "refersTo" in field && field.refersTo !== undefined;
  const isId = name === "id" || isRef;
  const lacks = (operator: string): boolean =>
    isPlainObject(condition) && operator in condition && condition[operator] === undefined;
  if (lacks("in") || (isId && (condition === undefined || lacks("has"))))
    throw invalid(`the condition for ${schema.name}.${name} is undefined: give a value, or leave it out`);
}

function alternativesOf(schema: TableSchema, list: unknown): Where[] {
  if (Array.isArray(list) && list.every((each) => isPlainObject(each) && each["$or"] === undefined))
    return list.map((each: object) => whereOf(schema, each));
  throw invalid(`$or of ${schema.name} must be a list such as [{ … }, { … }], without a further $or`);
}

/** Takes one id or `{ in: […] }`, and always returns the second form. */
function authorConditionOf(schema: TableSchema, condition: unknown): Condition {
  // An object must have `in` and nothing else. Any other value is taken for one id, and the next line checks that.
  const ids =
    isPlainObject(condition) && definedEntriesOf(condition).length === 1 ? condition["in"] : [condition];
  if (Array.isArray(ids) && ids.every(isAuthor)) return conditionOf(schema, "$author", { in: ids });
  throw invalid(
    `$author of ${schema.name} must be the id of a person, such as me.id, or { in: […] } with several`,
  );
}

/** Throws `invalid-argument` unless the field is built in, or is of one of these kinds. */
export function checkComparable(schema: TableSchema, name: string, kinds: readonly string[]): void {
  if (BUILT_IN_FIELDS.includes(name)) return;
  const { kind } = schema.queriedField(name);
  if (!kinds.includes(kind))
    throw invalid(
      `${schema.name}.${name} is a ${kind === "text" ? "rich text" : kind}, which a query cannot compare`,
    );
}

function conditionOf(schema: TableSchema, name: string, condition: unknown): Condition {
  const path = `the condition for ${schema.name}.${name}`;
  // A set never equals a single value, so that query would silently select nothing. A built-in field is not in
  // `fields`.
  if (isScalar(condition) && schema.fields.get(name)?.kind === "set")
    throw invalid(`${path} must be { has: … }, because the field is a set`);
  if (isScalar(condition)) return condition as Condition;
  if (!isPlainObject(condition))
    throw invalid(
      `${path} must be a text, a number, a boolean, null or such as { in: […] }, not ${kindOf(condition)}`,
    );
  const entries = definedEntriesOf(condition);
  for (const [operator, operand] of entries) checkOperator(path, operator, operand);
  // This is a deep copy, because the caller may change its arrays later.
  return JSON.parse(JSON.stringify(Object.fromEntries(entries))) as Condition;
}

function checkOperator(path: string, operator: string, operand: unknown): void {
  const accepts = OPERATORS.get(operator);
  if (accepts === undefined) {
    const hint = didYouMean(operator, OPERATORS.keys()) || `; there are ${[...OPERATORS.keys()].join(", ")}`;
    throw invalid(`${path} has the unknown operator "${operator}"${hint}`);
  }
  if (!accepts(operand))
    throw invalid(`${path}: "${operator}" cannot take ${kindOf(operand)} such as this one`);
  if (Array.isArray(operand) && operand.length > CHOICE_COUNT_MAX)
    throw invalid(`${path}: "${operator}" takes at most ${CHOICE_COUNT_MAX} values; use a filter`);
}

/**
 * Leaves out the entries that are `undefined`, and sorts the rest by name, so that equal queries give the
 * same JSON.
 */
function definedEntriesOf(object: object): [name: string, value: unknown][] {
  return Object.entries(object)
    .filter(([, value]) => value !== undefined)
    .sort(([a], [b]) => (a < b ? -1 : 1));
}
