/**
 * Describes to the node which values certainly pass the schema of a table, so that it can count rows without sending
 * them. The app validates each value that the description leaves out, so that costs only time.
 *
 * Single values, such as null or the options of an enum, are tried on the schema. For texts, numbers and arrays, this
 * reads the definitions of zod and valibot. Any check that it does not know, such as a refinement, describes nothing.
 */
import type { Accepted, Scalar } from "@lattice/rows/client";
import type { StandardSchemaV1 } from "@standard-schema/spec";
import { isScalar } from "../reading/selection.ts";
import { latticeKindOf, type TableSchema, type Validated } from "./table-schema.ts";
import { validate } from "./validate.ts";

/** One level of a library's schema. */
interface Shape {
  readonly type: string | undefined;
  /** What a wrapper such as `optional` wraps, or the element of an array. */
  readonly inner: unknown;
  readonly options: Iterable<unknown>;
  readonly checks: readonly Check[];
}

interface Check {
  readonly name: string | undefined;
  readonly operand: unknown;
}

/** The parts of zod's definitions of schemas and checks that are read here. */
interface ZodPart {
  readonly _zod?: {
    readonly values?: Iterable<unknown>;
    readonly def: {
      readonly type?: string;
      readonly check?: string;
      readonly format?: string;
      readonly checks?: readonly ZodPart[];
      readonly [name: string]: unknown;
    };
  };
}

/** The same for valibot's schemas and actions. */
interface ValibotPart {
  readonly kind?: string;
  readonly type?: string;
  readonly pipe?: readonly ValibotPart[];
  readonly options?: unknown;
  readonly [name: string]: unknown;
}

/** Each of these accepts all that its inner schema does, except perhaps null and a missing value. */
const WRAPPERS = [
  "optional",
  "exact_optional",
  "nullable",
  "nullish",
  "default",
  "prefault",
  "catch",
  "readonly",
];

const jsonBySchema = new WeakMap<TableSchema, string>();

/** Returns `accepted` for a request. */
export function acceptedValuesOf(table: TableSchema): string {
  if (!jsonBySchema.has(table)) {
    const entries = [...table.fields].flatMap(([name, field]) => {
      if (!("schema" in field)) return [];
      const stored = table.storedField(name);
      const mayLack = table.problemWith(stored, undefined) === undefined;
      const values = acceptedBy(field);
      return [[stored, { ...(field.kind === "set" ? { elements: values } : values), mayLack }] as const];
    });
    jsonBySchema.set(table, JSON.stringify(Object.fromEntries(entries)));
  }
  return jsonBySchema.get(table)!;
}

function acceptedBy({ schema, refersTo }: Validated): Accepted {
  if (refersTo !== undefined) return { texts: { min: 1 } };
  if (latticeKindOf(schema) === "order") return { ranks: true };
  return withTriedValues((schema as { "~original"?: StandardSchemaV1 })["~original"] ?? schema);
}

function withTriedValues(schema: StandardSchemaV1): Accepted {
  const { values = [], ...described } = describe(schema);
  const passes = (value: Scalar): boolean => validate(schema, value).problem === undefined;
  return { ...described, values: [null, true, false, ...values].filter(passes) };
}

/** The `values` of the result are only candidates. */
function describe(schema: unknown): Accepted {
  const { type = "", inner, options, checks } = shapeOf(schema);
  if (type === "string") return describeTexts(checks);
  if (type === "number") return describeNumbers(checks);
  if (checks.length === 0) {
    if (WRAPPERS.includes(type)) return describe(inner);
    if (type === "any" || type === "unknown") return { isAny: true };
    if (type === "array") return { elements: withTriedValues(inner as StandardSchemaV1) };
  }
  return { values: [...options].filter(isScalar) as Scalar[] };
}

function describeTexts(checks: readonly Check[]): Accepted {
  let min = 0;
  let max = Infinity;
  for (const { name, operand } of checks) {
    if (name === "non_empty") min = Math.max(min, 1);
    // A library may count code points, each of which has one or two code units.
    else if (name === "min_length" && isNumber(operand)) min = Math.max(min, 2 * operand - 1);
    else if (name === "max_length" && isNumber(operand)) max = Math.min(max, operand);
    else return {};
  }
  return { texts: { min, ...(max < Infinity && { max }) } };
}

function describeNumbers(checks: readonly Check[]): Accepted {
  let above = -Infinity;
  let below = Infinity;
  let isWhole = false;
  for (const { name = "", operand } of checks) {
    if (["safeint", "integer", "safe_integer"].includes(name)) isWhole = true;
    else if (["greater_than", "min_value"].includes(name) && isNumber(operand))
      above = Math.max(above, operand);
    else if (["less_than", "max_value"].includes(name) && isNumber(operand)) below = Math.min(below, operand);
    else return {};
  }
  const numbers = { isWhole, ...(isNumber(above) && { above }), ...(isNumber(below) && { below }) };
  return { numbers, values: [above, below].filter(isNumber) };
}

function shapeOf(schema: unknown): Shape {
  const { vendor } = (schema as StandardSchemaV1)["~standard"];
  if (vendor === "valibot") return shapeInValibot(schema as ValibotPart);
  const zod = vendor === "zod" ? (schema as ZodPart)._zod : undefined;
  if (zod === undefined) return { type: undefined, inner: undefined, options: [], checks: [] };

  // A format, such as `z.email()` or `z.int()`, is a schema and its own first check.
  const { def } = zod;
  const checks = [
    ...(def.check === undefined ? [] : [def]),
    ...(def.checks ?? []).map(({ _zod }) => _zod?.def),
  ];
  return {
    type: def.type,
    inner: def["innerType"] ?? def["element"],
    options: zod.values ?? [],
    checks: checks.map((each) => ({
      name: each?.check === "number_format" ? each.format : each?.check,
      operand: each?.["minimum"] ?? each?.["maximum"] ?? each?.["value"],
    })),
  };
}

function shapeInValibot(schema: ValibotPart): Shape {
  const stepsOf = (part: ValibotPart): readonly ValibotPart[] => part.pipe?.flatMap(stepsOf) ?? [part];
  const [first = {}, ...rest] = stepsOf(schema);
  return {
    type: first.type,
    inner: first["wrapped"] ?? first["item"],
    options: Array.isArray(first.options) ? first.options : [first["literal"]],
    checks: rest
      .filter(({ kind }) => kind !== "metadata")
      .map(({ type, requirement }) => ({ name: type, operand: requirement })),
  };
}

function isNumber(value: unknown): value is number {
  return Number.isFinite(value);
}
