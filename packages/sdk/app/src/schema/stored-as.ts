import { LatticeError } from "@lattice/model";
import type { StandardSchemaV1 } from "@standard-schema/spec";
import type { Field, TableDefinition } from "./fields.ts";

/** A schema loses its methods, because their results would lose the name. */
type Stored<Inner> = Inner extends StandardSchemaV1 ? Pick<Inner, "~standard"> : Inner;

/**
 * Renames a field or a table in the app, and keeps `name` in the data. So older versions of the app share the same values.
 *
 * @example
 * ```ts
 * import { storedAs, table } from "@lattice/app";
 * import { z } from "zod";
 *
 * // The first version of the app called this field "due".
 * const tasks = table({ dueDate: storedAs("due", z.string().optional()) });
 * ```
 */
export function storedAs<Inner extends Field | TableDefinition>(name: string, inner: Inner): Stored<Inner> {
  if (typeof name !== "string" || !inner)
    throw new LatticeError(
      "invalid-argument",
      'storedAs takes the old name and the field or table, as in storedAs("due", z.string())',
    );
  const kept: object = "~lattice" in inner ? inner : { "~standard": inner["~standard"] };
  return { ...kept, optional: undefined, "~stored": name } as unknown as Stored<Inner>;
}

export function nameInData(name: string, definition: unknown): string {
  return (definition as { "~stored"?: string } | undefined)?.["~stored"] ?? name;
}
