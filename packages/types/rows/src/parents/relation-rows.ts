/**
 * The form in which a store keeps the relations of its app, for the programs that know no schema. It is a released
 * format. Core; no I/O.
 *
 * The table `$relations@admins` has one row for each table with refs that cascade. Each field names a parent's table:
 *
 *   {"id":"comments@author","card":"cards@writers"}
 *   {"id":"replies@author@circles","post":"posts@author"}     holds in each circle
 *
 * The write rule is what protects it. A writer who could add a relation could hide rows that they may not delete.
 */
import { Change, Change_Kind, type Relation, type Row } from "../gen/lattice/rows/v1/rows.ts";
import { splitName, storedName, WRITE_RULES } from "../rules.ts";

export const RELATIONS_TABLE: string = storedName("$relations", "admins");

const NO_RULE = "writers";
const IN_CIRCLES = "@circles";

/** What an app's schema says about one table. All names are stored ones, without the id of a circle. */
export interface TableRelations {
  readonly table: string;
  readonly isInCircles: boolean;
  readonly fields: readonly string[];
  readonly relations: readonly Relation[];
}

/**
 * Returns the changes that bring the stored rows in line with a schema. They leave the tables and fields that the schema
 * lacks, because it may be that of an older version, or of a script that needs only a few.
 */
export function relationChanges(rows: readonly Row[], schema: readonly TableRelations[]): Change[] {
  return schema.flatMap(({ table, isInCircles, fields, relations }) => {
    const id = spelled(table) + (isInCircles ? IN_CIRCLES : "");
    const row = rows.find((each) => each.id === id);
    const stored = new Map(Object.entries(JSON.parse(row?.fields || "{}") as object));
    const wanted = new Map(relations.map(({ field, parent }) => [field, spelled(parent)]));

    const added = [...wanted].filter(([field, parent]) => stored.get(field) !== parent);
    const unset = fields.filter((field) => stored.has(field) && !wanted.has(field));
    if (added.length + unset.length === 0) return [];
    const values = JSON.stringify(Object.fromEntries(added));
    return Change.create({ kind: Change_Kind.UPSERT, table: RELATIONS_TABLE, id, fields: values, unset });
  });
}

/** Reads one field of a row. Undefined if it has another form, because an admin can write anything into the table. */
export function relationIn(
  id: string,
  field: string,
  value: unknown,
): { readonly relation: Relation; readonly isInCircles: boolean } | undefined {
  const isInCircles = id.endsWith(IN_CIRCLES);
  const table = tableSpelled(isInCircles ? id.slice(0, -IN_CIRCLES.length) : id);
  const parent = typeof value === "string" ? tableSpelled(value) : undefined;
  return table && parent ? { relation: { table, field, parent }, isInCircles } : undefined;
}

/** Turns the relations for all circles into those of the circle that has this stored table. */
export function inCircleOf(circleTable: string, relations: readonly Relation[]): Relation[] {
  const start = circleTable.slice(0, circleTable.indexOf(":") + 1);
  return relations.map(({ table, field, parent }) => ({
    table: start + table,
    field,
    parent: start + parent,
  }));
}

/** An id cannot have the separator of a stored name. The rule is never left out, because a name may contain "@". */
function spelled(table: string): string {
  const { name, rule = NO_RULE } = splitName(table);
  return `${name}@${rule}`;
}

function tableSpelled(text: string): string | undefined {
  const at = text.lastIndexOf("@");
  const ending = text.slice(at + 1);
  const rule = WRITE_RULES.find((each) => each === ending);
  return at > 0 && (rule !== undefined || ending === NO_RULE)
    ? storedName(text.slice(0, at), rule)
    : undefined;
}
