/** A query that has been checked and parsed. Core; no I/O. */
import { didYouMean, LatticeError } from "@lattice/model";
import type { Query } from "../gen/lattice/rows/v1/rows.ts";
import { isObject, parseObject } from "../json.ts";
import { CHOICE_COUNT_MAX, CONDITION_COUNT_MAX, ORDER_COUNT_MAX } from "../limits.ts";
import { checkFieldName, checkStoredName } from "../names.ts";
import { allConditions, withAuthors, type FieldReader, type Json, type Where } from "../query.ts";
import { isAuthor, shortAuthor } from "../rules.ts";
import type { StoredRow } from "../state/stored-row.ts";

export interface Selection {
  readonly table: string;
  readonly where: Where;
  /** Never empty. */
  readonly orderBy: readonly string[];
  /** Infinity if there is none. */
  readonly limit: number;
  readonly defaults: ReadonlyMap<string, Json>;
  /** The ids of the rows that deleted parents hide. */
  readonly hidden?: ReadonlySet<string> | undefined;
  /** Only rows that sort after this one. */
  readonly after?: FieldReader | undefined;
}

type Operand = readonly [what: string, isValid: (operand: Json) => boolean];

const SCALAR: Operand = ["a text, a number, a boolean or null", isScalar];
const TEXT: Operand = ["a text", (part) => typeof part === "string"];
const BOUND: Operand = [
  "a text or a number",
  (bound) => typeof bound === "string" || typeof bound === "number",
];
const OPERATORS = new Map<string, Operand>([
  [
    "in",
    [
      `an array of at most ${CHOICE_COUNT_MAX} plain values`,
      (all) => Array.isArray(all) && all.length <= CHOICE_COUNT_MAX && all.every(isScalar),
    ],
  ],
  ["not", SCALAR],
  ["gt", BOUND],
  ["gte", BOUND],
  ["lt", BOUND],
  ["lte", BOUND],
  ["has", SCALAR],
  ["contains", TEXT],
  ["search", TEXT],
  ["words", TEXT],
]);

export const BUILT_IN_FIELDS: readonly string[] = ["id", "$author", "$created", "$updated"];

export function selectionOf(query: Partial<Query> & Pick<Query, "table">): Selection {
  const { table, orderBy = [], limit = 0 } = query;
  checkStoredName(table);
  const where = parseObject(query.where ?? "", "where");
  const { $or: alternatives = [] } = where;
  if (!Array.isArray(alternatives) || !alternatives.every((each: Json) => isObject(each) && !("$or" in each)))
    throw new LatticeError(
      "invalid-argument",
      '"$or" needs an array of conditions without a further "$or", such as [{"status":"todo"},{"rank":1}]',
    );
  const conditions = allConditions(where as Where);
  if (
    orderBy.length > ORDER_COUNT_MAX ||
    Math.max(conditions.length, alternatives.length) > CONDITION_COUNT_MAX
  )
    throw new LatticeError(
      "too-large",
      `a query may sort by ${ORDER_COUNT_MAX} fields, and have conditions for ${CONDITION_COUNT_MAX}`,
    );
  for (const name of [...conditions.map(([field]) => field), ...orderBy.map(orderedField)])
    if (!BUILT_IN_FIELDS.includes(name)) checkFieldName(name);
  for (const [name, condition] of conditions) checkCondition(name, condition as Json);
  const defaults = new Map(Object.entries(parseObject(query.defaults ?? "", "defaults")));
  return {
    table,
    where: withAuthors(where as Where, shortAuthor),
    orderBy: orderBy.length > 0 ? orderBy : ["id"],
    limit: limit || Infinity,
    defaults,
  };
}

export function orderedField(order: string): string {
  return order.startsWith("-") ? order.slice(1) : order;
}

export function readerOf(row: Pick<StoredRow, "value">, { defaults }: Selection): FieldReader {
  return (name) => {
    const value = row.value(name);
    return value === undefined ? defaults.get(name) : value;
  };
}

function checkCondition(field: string, condition: Json): void {
  const fail = (problem: string): never => {
    throw new LatticeError("invalid-argument", `the condition for "${field}" ${problem}`);
  };
  if (Array.isArray(condition))
    fail('is an array: use {"in":[…]} for one of several values, or {"has":…} for an element');
  if (field === "$author" && !namesAuthors(condition))
    fail('needs a whole key in hex, or {"in":[…]} with several');
  if (!isObject(condition)) return;
  for (const [name, operand] of Object.entries(condition)) {
    const names = [...OPERATORS.keys()];
    const [what, isValid] =
      OPERATORS.get(name) ??
      fail(
        `has the unknown operator ${JSON.stringify(name.slice(0, 20))}${didYouMean(name.slice(0, 20), names) || `: use ${names.join(", ")}`}`,
      );
    if (!isValid(operand)) fail(`needs ${what} for "${name}"`);
  }
}

function namesAuthors(condition: Json): boolean {
  const keys = isObject(condition) && Object.keys(condition).length === 1 ? condition["in"] : [condition];
  return Array.isArray(keys) && keys.every(isAuthor);
}

function isScalar(value: Json): boolean {
  return typeof value !== "object" || value === null;
}
