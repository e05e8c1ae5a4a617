/**
 * Remembers the order of the columns of imported files, for exports. The fields of a row have no order, so it is an
 * ordinary row of the table `$columns`, which every release syncs and backs up.
 */
import { utf8 } from "@lattice/model";
import { isField } from "./row-lines.ts";
import type { Table } from "./table.ts";

const ORDERS = "$columns";

/** Returns the remembered columns, even empty ones, and then the other fields by name. */
export async function orderColumns(table: Table, fields: Iterable<string>): Promise<string[]> {
  const saved = table.allowsSiblings ? (await table.sibling(ORDERS).rows()).get(table.name)?.["names"] : [];
  const names = Array.isArray(saved) ? saved.filter((name) => typeof name === "string") : [];
  return [...new Set([...names, ...[...fields].toSorted()])].filter(isField);
}

/** Only a file with all fields of the table sets the order. */
export async function rememberColumns(table: Table, columns: readonly string[]): Promise<void> {
  const kinds = await table.kinds();
  const fields = [...kinds.keys()].filter((name) => kinds.get(name)!.some((kind) => kind !== "file"));
  if (!table.allowsSiblings || fields.length === 0 || !fields.every((name) => columns.includes(name))) return;
  if (JSON.stringify(await orderColumns(table, fields)) === JSON.stringify(columns)) return;
  const row = JSON.stringify({ id: table.name, names: columns });
  await table.sibling(ORDERS).write([{ key: utf8(table.name), value: utf8(row) }]);
}
