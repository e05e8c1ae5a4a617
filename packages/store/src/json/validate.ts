/** Runs a Standard Schema, and checks that a value survives being stored as JSON. */
import { kindOf } from "@lattice/model/check-options";

export type Verdict =
  | { readonly value: unknown; readonly problem?: undefined }
  | { readonly problem: string };

/** The part of a Standard Schema that is used here. It spares each package with a store type a dependency. */
export interface Validator<Input = unknown, Output = Input> {
  readonly "~standard": {
    readonly validate: (value: unknown) => Result | Promise<Result>;
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
  };
}

type Result =
  | { readonly value: unknown; readonly issues?: undefined }
  | { readonly issues: readonly Issue[] };

interface Issue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/** Never throws: the value may come from anybody, and a refinement may not expect it. */
export function validate(schema: Validator, value: unknown): Verdict {
  try {
    const result = schema["~standard"].validate(value);
    if (!(result instanceof Promise)) return result.issues ? { problem: problemOf(result.issues) } : result;
    // Some libraries answer with a rejected promise when a refinement throws. The verdict below covers that.
    result.catch(() => undefined);
    return { problem: "its schema must answer at once, without a promise or an exception" };
  } catch (error) {
    return { problem: `its schema threw: ${error instanceof Error ? error.message : String(error)}` };
  }
}

/** Like `validate`, for a value that will be stored. Readers validate it again, so it must then stay the same. */
export function validateToStore(schema: Validator, input: unknown): Verdict {
  const first = validate(schema, input);
  if (first.problem !== undefined || first.value === undefined) return first;
  const stranger = strangerIn(first.value, []);
  if (stranger !== undefined)
    return {
      problem: `${stranger} cannot be stored: use texts, numbers, booleans, null, arrays and plain objects`,
    };
  // The schema has just read this very value. JSON turns -0 into 0.
  if (first.value === input && typeof input !== "object" && input !== 0) return first;
  const json = JSON.stringify(first.value);
  const second = validate(schema, JSON.parse(json));
  return second.problem === undefined && JSON.stringify(second.value) === json
    ? { value: JSON.parse(json) as unknown }
    : {
        problem: "its schema does not give the same value when it reads its own result: remove the transform",
      };
}

function problemOf([first]: readonly Issue[]): string {
  const path = (first?.path ?? []).map((part) => String(typeof part === "object" ? part.key : part));
  return `${path.length > 0 ? `${path.join(".")}: ` : ""}${first?.message ?? "it is invalid"}`;
}

/** Names the first part that JSON would change or lose. */
export function strangerIn(value: unknown, parents: readonly unknown[]): string | undefined {
  if (value === null || typeof value === "boolean" || Number.isFinite(value)) return undefined;
  if (typeof value === "string") return value.isWellFormed() ? undefined : "a text with half a character";
  if (parents.includes(value)) return "a value that contains itself";
  if (!Array.isArray(value) && !isPlainObject(value)) return kindOf(value);
  const parts: unknown[] = Array.isArray(value)
    ? value
    : Object.values(value).filter((part) => part !== undefined);
  const path = [...parents, value];
  for (const part of parts) {
    const stranger = strangerIn(part, path);
    if (stranger !== undefined) return stranger;
  }
  return undefined;
}

/** Also accepts objects of another realm, such as a frame or a test's sandbox. */
export function isPlainObject(value: unknown): value is Record<string, unknown> {
  if (typeof value !== "object" || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}
