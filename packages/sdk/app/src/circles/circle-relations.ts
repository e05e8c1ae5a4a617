/** Says which refs cascade in the tables of circles, in a form that holds for every circle. */
import { nameInCircle } from "@lattice/rows/circles";
import type { TableRelations } from "@lattice/rows/client";
import { relationsOf } from "../deleting/store-relations.ts";
import { circleSchemasOf, type AppTables } from "./circle-schema.ts";

export function circleRelationsOf(app: AppTables): TableRelations[] {
  return circleSchemasOf(app)
    .map(relationsOf)
    .map(({ table: open, fields, relations }) => {
      const table = nameInCircle(open);
      // A ref that cascades stays within its circle.
      const own = relations.map(({ field, parent }) => ({ table, field, parent: nameInCircle(parent) }));
      return { table, isInCircles: true, fields, relations: own };
    });
}
