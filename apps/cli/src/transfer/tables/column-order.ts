/**
 * Remembers the order of the columns of an imported CSV file, so that an export of the table has the same
 * order.
 *
 * The fields of a row have no order in the store. So the order is an ordinary row of the table `$columns`,
 * which every release syncs and backs up. Its id is the name of the table, and its field `names` lists the
 * columns. A store type in which an import cannot create tables keeps no order.
 */
import { utf8 } from "@lattice/model";
import { isField } from "./row-lines.ts";
import type { Table } from "./table.ts";

const ORDER_TABLE = "$columns";

/**
 * Returns the remembered columns, even those in which no row has a value, and then the other fields by name. It leaves
 * out "id" and names such as `$created`, which have fixed places.
 */
export async function orderColumns(table: Table, fields: Iterable<string>): Promise<string[]> {
  const names = await savedColumns(table);
  return [...new Set([...names, ...[...fields].toSorted()])].filter(isField);
}

/**
 * Saves the order, unless an export would have it anyway. Only a CSV file with all fields of the table sets the order,
 * so a file that updates a few columns leaves it alone. The file need not have the fields that hold only attached
 * files, because CSV cannot contain those.
 */
export async function rememberColumns(table: Table, columns: readonly string[]): Promise<void> {
  const kinds = await table.kinds();
  const fields = [...kinds.keys()].filter((name) => kinds.get(name)!.some((kind) => kind !== "file"));
  // `kinds` is empty if the table is, or if the store cannot list its fields. Then no order is saved.
  const hasAllFields = fields.length > 0 && fields.every((name) => columns.includes(name));
  if (!table.allowsSiblings || !hasAllFields) return;

  const current = await orderColumns(table, fields);
  if (JSON.stringify(current) === JSON.stringify(columns)) return;
  const row = JSON.stringify({ id: table.name, names: columns });
  await table.sibling(ORDER_TABLE).write([{ key: utf8(table.name), value: utf8(row) }]);
}

/** Somebody may have edited the row, so its shape is checked. */
async function savedColumns(table: Table): Promise<string[]> {
  if (!table.allowsSiblings) return [];
  const orders = await table.sibling(ORDER_TABLE).rows([table.name]);
  const saved = orders.get(table.name)?.["names"];
  return Array.isArray(saved) ? saved.filter((name) => typeof name === "string") : [];
}
