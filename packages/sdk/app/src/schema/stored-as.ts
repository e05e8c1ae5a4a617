/**
 * Lets an app rename a field or a table without a migration. Members run different versions of an app at the same time,
 * so the name in the data must never change. `storedAs` puts that name on the definition, under the key `~stored`, and
 * `nameInData` reads it when the schema is checked.
 */
import { LatticeError } from "@lattice/model";
import type { StandardSchemaV1 } from "@standard-schema/spec";
import type { Field, TableDefinition } from "./fields.ts";

/**
 * The result of {@link storedAs}. A schema loses its methods, such as `optional()`, because their results would lose
 * the name.
 */
type Stored<Inner> = Inner extends StandardSchemaV1
  ? Pick<Inner, "~standard" | ("~lattice" & keyof Inner)>
  : Inner;

/**
 * Renames a field or a table in the app, and keeps `name` in the data. So older versions of the app share the same
 * values.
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

  // Lattice's own definitions are plain objects, and are copied whole. A library's schema is reduced to the part that
  // validates, so it has no methods that would return a schema without the stored name. Counts read the
  // definition of the original.
  const isFromLattice = "~lattice" in inner;
  const kept: object = isFromLattice ? inner : { "~standard": inner["~standard"], "~original": inner };
  // A ref has one such method too, `optional()`, which this removes.
  return { ...kept, optional: undefined, "~stored": name } as unknown as Stored<Inner>;
}

/** Returns the name that `storedAs` has given to a field or a table, and otherwise the app's own `name`. */
export function nameInData(name: string, definition: unknown): string {
  return (definition as { "~stored"?: string } | undefined)?.["~stored"] ?? name;
}
