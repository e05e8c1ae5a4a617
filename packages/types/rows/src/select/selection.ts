/**
 * Checks and parses the query in a request. The result is a `Selection`, which the search can trust. Core; no I/O.
 *
 * A query has its conditions as JSON, such as `{"status":"todo","rank":{"gte":2}}`. A plain value means "equal", and an
 * object has operators. `$or` is a list of such objects, of which one must match. What they mean is in query.ts.
 */
import { didYouMean, LatticeError } from "@lattice/model";
import type { Query } from "../gen/lattice/rows/v1/rows.ts";
import { fieldOfInstant } from "../instants.ts";
import { isObject, parseObject } from "../json.ts";
import { CHOICE_COUNT_MAX, CONDITION_COUNT_MAX, ORDER_COUNT_MAX } from "../limits.ts";
import { checkFieldName, checkStoredName } from "../names.ts";
import { orderTermOf } from "../order-term.ts";
import { allConditions, withAuthors, type FieldReader, type Json, type Where } from "../query.ts";
import { isAuthor, shortAuthor } from "../rules.ts";
import type { StoredRow } from "../state/stored-row.ts";

export interface Selection {
  readonly table: string;
  readonly where: Where;
  /** The terms to sort by, which order-term.ts explains. Never empty. */
  readonly orderBy: readonly string[];
  /** Infinity if there is none. */
  readonly limit: number;
  /** The values that count for the fields that a row lacks. They come from the app's schema. */
  readonly defaults: ReadonlyMap<string, Json>;
  /**
   * The ids of the rows that count as deleted because a parent row is. Callers add this and `after` to the parsed
   * query.
   */
  readonly hidden?: ReadonlySet<string> | undefined;
  /** The last row of the previous page. Only rows that sort after it are selected. */
  readonly after?: FieldReader | undefined;
}

/** What an operator takes. */
interface Operand {
  /** For errors. */
  readonly what: string;
  readonly isValid: (operand: Json) => boolean;
}

const SCALAR: Operand = { what: "a text, a number, a boolean or null", isValid: isScalar };
const TEXT: Operand = { what: "a text", isValid: (text) => typeof text === "string" };
const BOUND: Operand = {
  what: "a text or a number",
  isValid: (bound) => typeof bound === "string" || typeof bound === "number",
};
const CHOICES: Operand = {
  what: `an array of at most ${CHOICE_COUNT_MAX} plain values`,
  isValid: (all) => Array.isArray(all) && all.length <= CHOICE_COUNT_MAX && all.every(isScalar),
};

const OPERAND_BY_OPERATOR = new Map<string, Operand>([
  ["in", CHOICES],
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

/** An error quotes at most this much of an unknown operator. */
const QUOTED_LENGTH_MAX = 20;

/** Every row has these. No real field may have such a name. */
export const BUILT_IN_FIELDS: readonly string[] = ["id", "$author", "$created", "$updated"];

/** In a request, an empty text, an empty list and a limit of 0 all mean that the part is not given. */
export function selectionOf(query: Partial<Query> & Pick<Query, "table">): Selection {
  const { table, orderBy = [], limit = 0 } = query;
  checkStoredName(table);

  const where = parseObject(query.where ?? "", "where");
  const { $or: alternatives = [] } = where;
  if (!Array.isArray(alternatives) || !alternatives.every(isAlternative))
    throw new LatticeError(
      "invalid-argument",
      '"$or" needs an array of conditions without a further "$or", such as [{"status":"todo"},{"rank":1}]',
    );

  const conditions = allConditions(where as Where);
  // An alternative can be empty, and so add no condition. That is why their number has a limit too.
  const hasTooManyConditions = Math.max(conditions.length, alternatives.length) > CONDITION_COUNT_MAX;
  if (orderBy.length > ORDER_COUNT_MAX || hasTooManyConditions)
    throw new LatticeError(
      "too-large",
      `a query may sort by ${ORDER_COUNT_MAX} fields, and have conditions for ${CONDITION_COUNT_MAX}`,
    );

  for (const name of [...conditions.map(([field]) => field), ...orderBy.map(orderedField)])
    if (!BUILT_IN_FIELDS.includes(name)) checkFieldName(fieldOfInstant(name) ?? name);
  for (const [field, condition] of conditions) checkCondition(field, condition as Json);

  const defaults = new Map(Object.entries(parseObject(query.defaults ?? "", "defaults")));
  return {
    table,
    // A row's `$author` has only the first 32 hex digits of a key, so the query's keys are shortened too.
    where: withAuthors(where as Where, shortAuthor),
    orderBy: orderBy.length > 0 ? orderBy : ["id"],
    limit: limit || Infinity,
    defaults,
  };
}

/** Returns the field of an entry in `orderBy`, without its direction and its language. */
export function orderedField(order: string): string {
  return orderTermOf(order).field;
}

/** Returns a row as the query sees it, with its defaults. A stored null is a value, so it gets no default. */
export function readerOf(row: Pick<StoredRow, "value">, { defaults }: Selection): FieldReader {
  return (name) => {
    const value = row.value(name);
    return value === undefined ? defaults.get(name) : value;
  };
}

function isAlternative(value: Json): boolean {
  return isObject(value) && !("$or" in value);
}

function checkCondition(field: string, condition: Json): void {
  const invalid = (problem: string): LatticeError =>
    new LatticeError("invalid-argument", `the condition for "${field}" ${problem}`);
  if (Array.isArray(condition))
    throw invalid('is an array: use {"in":[…]} for one of several values, or {"has":…} for an element');
  // The keys of authors are shortened before they are compared, which works only for equality and `in`.
  if (field === "$author" && !namesAuthors(condition))
    throw invalid('needs a whole key in hex, or {"in":[…]} with several');
  // Any plain value is a valid condition.
  if (!isObject(condition)) return;

  for (const [operator, value] of Object.entries(condition)) {
    const operand = OPERAND_BY_OPERATOR.get(operator);
    if (operand === undefined) throw invalid(unknownOperatorProblem(operator));
    if (!operand.isValid(value)) throw invalid(`needs ${operand.what} for "${operator}"`);
  }
}

function unknownOperatorProblem(operator: string): string {
  const quoted = operator.slice(0, QUOTED_LENGTH_MAX);
  const known = [...OPERAND_BY_OPERATOR.keys()];
  // `didYouMean` gives a text with its own punctuation, or an empty one if no name is close.
  const advice = didYouMean(quoted, known) || `: use ${known.join(", ")}`;
  return `has the unknown operator ${JSON.stringify(quoted)}${advice}`;
}

/** Whether a condition is one author's key, or has only the operator `in` with such keys. */
function namesAuthors(condition: Json): boolean {
  const keys = isObject(condition) && Object.keys(condition).length === 1 ? condition["in"] : [condition];
  return Array.isArray(keys) && keys.every(isAuthor);
}

function isScalar(value: Json): boolean {
  return typeof value !== "object" || value === null;
}
