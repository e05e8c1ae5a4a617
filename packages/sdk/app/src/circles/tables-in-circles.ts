/** Lists what the node stores for all circles, without opening a value. */
import type { RowsClient, rowsV1 } from "@lattice/rows/client";
import type { Methods } from "@lattice/store";

/** The start of a stored name, with the id of its circle. */
const CIRCLE_PREFIX = /^\$[\w-]{22}:/;

/** Has one entry for each name and write rule, whose counts add up all circles. */
export async function tablesInCircles(client: Pick<Methods<RowsClient>, "tables">): Promise<rowsV1.Table[]> {
  const { tables } = await client.tables({ prefix: "$" });
  const ofCircles = tables.filter(({ name }) => CIRCLE_PREFIX.test(name));
  const byName = Map.groupBy(ofCircles, ({ name }) => name.replace(CIRCLE_PREFIX, ""));
  return Array.from(byName, ([name, same]) => ({
    name,
    count: sumOf(same),
    fields: merged(same.flatMap(({ fields }) => fields)),
  }));
}

function merged(fields: readonly rowsV1.Field[]): rowsV1.Field[] {
  const groups = Map.groupBy(fields, ({ name, kind }) => `${kind} ${name}`);
  return Array.from(groups.values(), (same) => ({ ...same[0]!, count: sumOf(same) }));
}

function sumOf(entries: readonly { readonly count: number }[]): number {
  return entries.reduce((sum, { count }) => sum + count, 0);
}
