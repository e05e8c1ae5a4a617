/**
 * The one place from which this package gets its checks of values. An app describes its fields and its presence with
 * any library that implements Standard Schema, such as Zod. `validate` runs such a schema, and `validateToStore` also
 * checks that the result survives being stored as JSON. Both are in `@lattice/store`, because JSON store types use them
 * too.
 */
import type { StandardSchemaV1 } from "@standard-schema/spec";

export { isPlainObject, validate, validateToStore, type Verdict } from "@lattice/store/internal/validate";

export function isSchema(value: unknown): value is StandardSchemaV1 {
  return typeof (value as Partial<StandardSchemaV1> | undefined)?.["~standard"]?.validate === "function";
}
