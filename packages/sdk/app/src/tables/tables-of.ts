/** Builds the objects `team.tables` and `circle.tables`. */
import { didYouMean } from "@lattice/model";
import { tableNews } from "../news/table-news.ts";
import { invalid } from "../schema/table-schema.ts";
import type { TeamOptions } from "../team-options.ts";
import type { TeamParts } from "../team-parts.ts";
import type { TableGroup } from "./table-group.ts";
import { tableOf, type Table } from "./table.ts";

export function tablesOf(
  group: TableGroup,
  parts: TeamParts,
  options: TeamOptions,
): Readonly<Record<string, Table>> {
  const { client, schemas } = group.options;
  const { writer, whenReadable } = parts;
  const tables = schemas.map((schema) => {
    const queries = group.queries.get(schema.storedName)!;
    const news = tableNews({ schema, group, parts }, options);
    return tableOf(schema, { ...group, client, writer, whenReadable, queries, news });
  });
  return tablesByName(tables);
}

/**
 * A name that the app lacks gives a table whose functions throw, with a better
 * message than "undefined has no property insert".
 */
function tablesByName(tables: readonly Table[]): Readonly<Record<string, Table>> {
  const names = tables.map(({ name }) => name);
  const tableByName = Object.freeze(Object.fromEntries(tables.map((table) => [table.name, table])));

  return new Proxy(tableByName, {
    get(target, name): unknown {
      // Frameworks and printers look for their own marks on any object, under symbols or names such as `$$typeof`.
      if (typeof name === "symbol" || name in target || /^[$_@]/.test(name)) return Reflect.get(target, name);

      const refuse = (): never => {
        const hint = didYouMean(name, names) || `; it has ${names.join(", ")}`;
        throw invalid(`the app has no table "${name}"${hint}`);
      };
      // All tables have the same members, so any one gives their names.
      const methods = Object.keys(tables[0] ?? {});
      return { ...Object.fromEntries(methods.map((method) => [method, refuse])), name };
    },
  });
}
