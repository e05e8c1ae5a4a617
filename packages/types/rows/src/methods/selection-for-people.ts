/**
 * Checks and parses a query of the command or of another program that knows no schema. Core; no I/O.
 *
 * A node does not know which fields are times, but the values show it. An operand with a time of day compares instants,
 * as in an app. An order sorts each time by its instant, and all other values as they are.
 */
import type { StateReader } from "@lattice/store";
import type { Query } from "../gen/lattice/rows/v1/rows.ts";
import { instantField, instantOf, isTime } from "../instants.ts";
import {
  alternativesIn,
  requiredConditions,
  type Condition,
  type Json,
  type Operators,
  type Where,
} from "../query.ts";
import { BUILT_IN_FIELDS, orderedField, selectionOf, type Selection } from "../select/selection.ts";
import { kindsOf } from "../state/catalog.ts";
import { assertSelectable } from "./known-names.ts";

const TEXT_OPERATORS: readonly string[] = ["contains", "search", "words"];

export function selectionForPeople(
  read: StateReader,
  query: Partial<Query> & Pick<Query, "table">,
): Selection {
  const selection = selectionOf(query);
  assertSelectable(read, selection);
  const orderBy = selection.orderBy.map((term) => {
    const field = orderedField(term);
    const mayHaveTimes = !BUILT_IN_FIELDS.includes(field) && kindsOf(read, query.table, field).has("string");
    return mayHaveTimes ? term.replace(field, () => instantField(field)) : term;
  });
  return { ...selection, where: convertedWhere(selection.where), orderBy };
}

function convertedWhere(where: Where): Where {
  const conditions = requiredConditions(where).flatMap(convertedCondition);
  const alternatives = alternativesIn(where)?.map(convertedWhere);
  return { ...Object.fromEntries(conditions), ...(alternatives && { $or: alternatives as Condition }) };
}

/** The operators that compare with a time move to the instant field, and all others stay. */
function convertedCondition([field, condition]: [string, Condition]): [string, Condition][] {
  if (BUILT_IN_FIELDS.includes(field)) return [[field, condition]];
  if (isTime(condition)) return [[instantField(field), instantOf(condition)]];
  if (typeof condition !== "object" || condition === null) return [[field, condition]];
  const ofText: Record<string, unknown> = {};
  const ofInstant: Record<string, Json> = {};
  for (const [operator, operand] of Object.entries(condition as Record<string, Json>)) {
    const comparesTime = !TEXT_OPERATORS.includes(operator) && [operand].flat(1).some(isTime);
    if (comparesTime) ofInstant[operator] = instantOf(operand);
    else ofText[operator] = operand;
  }
  const both = Object.entries<Operators>({ [field]: ofText, [instantField(field)]: ofInstant });
  return both.filter(([, operators]) => Object.keys(operators).length > 0);
}
