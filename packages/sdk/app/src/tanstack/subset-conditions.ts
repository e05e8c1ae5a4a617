/** Turns a predicate of TanStack DB into conditions. They may select more rows, because that library filters them again. */
import { CHOICE_COUNT_MAX, CONDITION_COUNT_MAX } from "@lattice/rows/client";
import type { LoadSubsetOptions } from "@tanstack/db";
import { BUILT_IN, isBound, isScalar } from "../reading/selection.ts";
import type { Table } from "../tables/table.ts";

type Conditions = Record<string, object>;
type Predicate = LoadSubsetOptions["where"];

/** Leaves room for the conditions outside of `$or`. */
const ALTERNATIVE_COUNT_MAX = CONDITION_COUNT_MAX / 2;

export function subsetConditions(table: Table, predicate: Predicate): Conditions {
  if (predicate?.type !== "func") return {};
  const { name, args } = predicate;
  if (name === "and") return allOf(args.map((each) => subsetConditions(table, each)));
  if (name === "or") return anyOf(args.map((each) => subsetConditions(table, each)));
  const [left, right] = args;
  if (left?.type !== "ref" || left.path.length !== 1 || right?.type !== "val") return {};
  const field = left.path[0]!;
  const condition = comparison(name, right.value);
  return condition && (table.fields[field] === "value" || BUILT_IN.includes(field))
    ? { [field]: condition }
    : {};
}

function allOf(parts: readonly Conditions[]): Conditions {
  const all: Conditions = {};
  for (const [name, condition] of parts.flatMap((part) => Object.entries(part)))
    all[name] = name === "$or" ? condition : { ...all[name], ...condition };
  return all;
}

function anyOf(parts: readonly Conditions[]): Conditions {
  const $or = parts.flatMap((part) => (part["$or"] as Conditions[] | undefined) ?? part);
  const names = $or.map((each) => Object.keys(each));
  return names.every(({ length }) => length > 0) && names.flat().length <= ALTERNATIVE_COUNT_MAX
    ? { $or }
    : {};
}

function comparison(name: string, value: unknown): object | undefined {
  if (["gt", "gte", "lt", "lte"].includes(name)) return isBound(value) ? { [name]: value } : undefined;
  const values = name === "eq" ? [value] : name === "in" && value;
  return Array.isArray(values) && values.length <= CHOICE_COUNT_MAX && values.every(isScalar)
    ? { in: values }
    : undefined;
}
