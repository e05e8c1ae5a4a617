/** Runs a Standard Schema, and checks that a value survives being stored as JSON. */
import { kindOf } from "@lattice/model/check-arguments";

export type Verdict =
  | { readonly value: unknown; readonly problem?: undefined }
  | {
      readonly problem: string;
      readonly issues?: readonly Issue[];
      /** The schema has given no verdict of its own. A full stack can be the reason. */
      readonly hasThrown?: boolean | undefined;
      /** The limit that the value passes. */
      readonly excess?: "depth" | "size";
    };

/** The levels of a new operation, of a query's arguments, and of all that an ordered type applies. */
export const DEPTH_MAX = 100;
/** No write holds more JSON. */
const LENGTH_MAX = 1 << 20;
const TOO_LONG = "it has more than 1 MiB of JSON: split it, or store it as a file";

/** The part of a Standard Schema that is used here. It spares each package with a store type a dependency. */
export interface Validator<Input = unknown, Output = Input> {
  readonly "~standard": {
    readonly validate: (value: unknown) => Result | Promise<Result>;
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
  };
}

type Result =
  | { readonly value: unknown; readonly issues?: undefined }
  | { readonly issues: readonly Issue[]; readonly hasThrown?: boolean | undefined };

interface Issue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
  /** The members of an enum. Zod lists them, but the standard does not ask for that. */
  readonly values?: unknown;
}

/** Never throws: the value may come from anybody, and a refinement may not expect it. */
export function validate(schema: Validator, value: unknown): Verdict {
  try {
    const result = schema["~standard"].validate(value);
    if (!(result instanceof Promise))
      return result.issues
        ? { problem: problemOf(result.issues), issues: result.issues, hasThrown: result.hasThrown }
        : result;
    // Some libraries answer with a rejected promise when a refinement throws. The verdict below covers that.
    result.catch(() => undefined);
    return { problem: "its schema must answer at once, without a promise or an exception", hasThrown: true };
  } catch (error) {
    return {
      problem: `its schema threw: ${error instanceof Error ? error.message : String(error)}`,
      hasThrown: true,
    };
  }
}

/** Like `validate`, for a value that will be stored. Readers validate it again, so it must then stay the same. */
export function validateToStore(schema: Validator, input: unknown, depthMax: number = DEPTH_MAX): Verdict {
  const first = validate(schema, input);
  if (first.problem !== undefined) return (first.hasThrown === true && tooDeep(input, depthMax)) || first;
  if (first.value === undefined) return first;
  // The schema has just read this very value, and JSON leaves it as it is.
  if (Object.is(first.value, input) && isSimple(input)) return first;
  const stranger = strangerIn(first.value, LENGTH_MAX);
  if (stranger === TOO_LONG) return { problem: TOO_LONG, excess: "size" };
  if (stranger !== undefined)
    return {
      problem: `${stranger} cannot be stored: use texts, numbers, booleans, null, arrays and plain objects`,
    };
  const excess = tooDeep(first.value, depthMax);
  if (excess !== undefined) return excess;
  const json = JSON.stringify(first.value);
  const second = validate(schema, JSON.parse(json));
  return second.problem === undefined && JSON.stringify(second.value) === json
    ? { value: JSON.parse(json) as unknown }
    : {
        problem: "its schema does not give the same value when it reads its own result: remove the transform",
      };
}

/** Whether this is a text, a number or a boolean that can be stored. JSON turns -0 into 0. */
function isSimple(value: unknown): boolean {
  if (typeof value === "string") return value.length + 2 <= LENGTH_MAX && value.isWellFormed();
  return typeof value === "boolean" || (Number.isFinite(value) && !Object.is(value, -0));
}

/** Lists the parts of an object that a schema complains of. Like `validate`, it never throws. */
export function invalidParts(schema: Validator, value: object): { path: string[]; choice: unknown }[] {
  const verdict = validate(schema, value);
  return (verdict.problem === undefined ? [] : (verdict.issues ?? [])).map((issue) => ({
    path: pathOf(issue),
    choice: Array.isArray(issue.values) ? issue.values[0] : undefined,
  }));
}

function pathOf(issue: Issue | undefined): string[] {
  return (issue?.path ?? []).map((part) => String(typeof part === "object" ? part.key : part));
}

function problemOf([first]: readonly Issue[]): string {
  const path = pathOf(first);
  return `${path.length > 0 ? `${path.join(".")}: ` : ""}${first?.message ?? "it is invalid"}`;
}

/** Returns the verdict on a text that is too long to parse. Its values could take fifty times its size in memory. */
export function tooLong(text: string): (Verdict & { problem: string }) | undefined {
  return text.length > LENGTH_MAX ? { problem: TOO_LONG, excess: "size" } : undefined;
}

/** Returns the verdict on a value with more levels than `depthMax`. */
export function tooDeep(value: unknown, depthMax: number): (Verdict & { problem: string }) | undefined {
  if (depthOf(value, depthMax) <= depthMax) return undefined;
  return { problem: `it is nested more than ${depthMax} levels deep: make it flatter`, excess: "depth" };
}

/** Counts the levels of arrays and plain objects without recursion, and stops at the first level past `depthMax`. */
export function depthOf(value: unknown, depthMax: number): number {
  let depth = 0;
  for (let level = new Set([value]); depth <= depthMax; depth++) {
    const holders = [...level].filter((part) => Array.isArray(part) || isPlainObject(part));
    if (holders.length === 0) break;
    level = new Set();
    for (const holder of holders)
      for (const part of Object.values(holder)) if (typeof part === "object") level.add(part);
  }
  return depth;
}

/**
 * Names the first part that JSON would change or lose. It does not recurse, and returns `TOO_LONG` as soon as the JSON must be
 * longer than `lengthMax`.
 */
export function strangerIn(value: unknown, lengthMax: number = Infinity): string | undefined {
  let leastLength = 0;
  const parents = new Set<unknown>();
  const open: { readonly holder: unknown; readonly parts: readonly unknown[]; at: number }[] = [
    { holder: undefined, parts: [value], at: 0 },
  ];
  for (let last = open.at(-1); last !== undefined; last = open.at(-1)) {
    if (last.at === last.parts.length) {
      parents.delete(open.pop()!.holder);
      continue;
    }
    const part = last.parts[last.at++];
    leastLength += typeof part === "string" ? part.length + 2 : 1;
    if (leastLength > lengthMax) return TOO_LONG;
    if (part === null || typeof part === "boolean" || Number.isFinite(part)) continue;
    if (typeof part === "string") {
      if (part.isWellFormed()) continue;
      return "a text with half a character";
    }
    if (parents.has(part)) return "a value that contains itself";
    if (!Array.isArray(part) && !isPlainObject(part)) return kindOf(part);
    const parts = Array.isArray(part) ? part : Object.values(part).filter((each) => each !== undefined);
    parents.add(part);
    open.push({ holder: part, parts, at: 0 });
  }
  return undefined;
}

/** Also accepts objects of another realm, such as a frame or a test's sandbox. */
export function isPlainObject(value: unknown): value is Record<string, unknown> {
  if (typeof value !== "object" || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}
