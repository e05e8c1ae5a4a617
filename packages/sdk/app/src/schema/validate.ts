import type { StandardSchemaV1 } from "@standard-schema/spec";

export { isPlainObject, validate, validateToStore, type Verdict } from "@lattice/store/internal/validate";

export function isSchema(value: unknown): value is StandardSchemaV1 {
  return typeof (value as Partial<StandardSchemaV1> | undefined)?.["~standard"]?.validate === "function";
}
