/**
 * Checks and parses a query of the command or of another program that knows no schema. Core; no I/O.
 *
 * A node does not know which fields are times. But a bound with a time of day shows that the caller means one, so that
 * bound compares instants, as in an app.
 */
import type { StateReader } from "@lattice/store";
import type { Query } from "../gen/lattice/rows/v1/rows.ts";
import { instantField, instantOf, isTime } from "../instants.ts";
import { alternativesIn, requiredConditions, type Condition, type Operators, type Where } from "../query.ts";
import { BUILT_IN_FIELDS, selectionOf, type Selection } from "../select/selection.ts";
import { assertSelectable } from "./known-names.ts";

const RANGE_OPERATORS: readonly string[] = ["gt", "gte", "lt", "lte"];

export function selectionForPeople(
  read: StateReader,
  query: Partial<Query> & Pick<Query, "table">,
): Selection {
  const selection = selectionOf(query);
  assertSelectable(read, selection);
  return { ...selection, where: convertedWhere(selection.where) };
}

function convertedWhere(where: Where): Where {
  const conditions = requiredConditions(where).flatMap(convertedCondition);
  const alternatives = alternativesIn(where)?.map(convertedWhere);
  return { ...Object.fromEntries(conditions), ...(alternatives && { $or: alternatives as Condition }) };
}

/** The bounds that are times move to the instant field, and all other operators stay. */
function convertedCondition([field, condition]: [string, Condition]): [string, Condition][] {
  if (typeof condition !== "object" || condition === null || BUILT_IN_FIELDS.includes(field))
    return [[field, condition]];
  const ofText: Record<string, unknown> = {};
  const ofInstant: Record<string, string> = {};
  for (const [operator, operand] of Object.entries(condition)) {
    if (RANGE_OPERATORS.includes(operator) && isTime(operand)) ofInstant[operator] = instantOf(operand);
    else ofText[operator] = operand;
  }
  const both = Object.entries<Operators>({ [field]: ofText, [instantField(field)]: ofInstant });
  return both.filter(([, operators]) => Object.keys(operators).length > 0);
}
