/** Checks the option `circleTables`. In Node, `defineApp` does so at once. */
import { utf8 } from "@lattice/model";
import { CIRCLE_TABLE_NAME_BYTES_MAX as NAME_BYTES_MAX } from "@lattice/rows/circles";
import type { RefField } from "../schema/fields.ts";
import { nameInData } from "../schema/stored-as.ts";
import { invalid, latticeKindOf, storedTableName, TableSchema } from "../schema/table-schema.ts";
import type { AppTables } from "./circle-schema.ts";

/** Begins the stored names of a circle's tables during the check, so that they differ from the team's. */
const IN_CIRCLE = "\0";

/** Throws `invalid-argument` for the first mistake. A ref names a table of its own kind first, so names can repeat. */
export function checkCircleTables({ tables, circleTables }: AppTables): void {
  const all = { ...tables, ...circleTables };
  const storedNameOf = (name: string): string =>
    (name in circleTables ? IN_CIRCLE : "") + storedTableName(name, all);
  for (const [name, definition] of Object.entries(circleTables)) {
    const { fields, relations } = new TableSchema(name, all, storedNameOf);
    if (utf8(nameInData(name, definition)).length > NAME_BYTES_MAX)
      throw invalid(`${name}: the name of a circle's table has at most ${NAME_BYTES_MAX} bytes`);
    for (const [field, { kind }] of fields)
      if (kind !== "value")
        throw invalid(
          `${name}.${field}: a circle cannot have files, rich texts or sets; use a text or an array`,
        );
    for (const { field, parent } of relations)
      if (!parent.startsWith(IN_CIRCLE))
        throw invalid(`${name}.${field}: a ref from a circle to the team cannot cascade; remove onDelete`);
    // Without a rule, a private message would show under its author's name after anybody's edit.
    if (definition.write === undefined)
      throw invalid(
        `${name}: a circle's table must say who may change a row: pass { write: "author" }, or { write: "writers" } to let everybody change all rows and to keep those that it has`,
      );
  }

  for (const [name, definition] of Object.entries(tables))
    for (const [field, given] of Object.entries(definition?.fields ?? {})) {
      const { table } = given as RefField;
      if (latticeKindOf(given) === "ref" && table in circleTables && !(table in tables))
        throw invalid(
          `${name}.${field}: the team's tables cannot refer to a circle's; keep the id in a text`,
        );
    }
}
