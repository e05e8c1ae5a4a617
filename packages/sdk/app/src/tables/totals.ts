/** Live counts and sums of a table. The node sends only the groups that change. */
import { checkOptions } from "@lattice/model";
import type { RowsClient, rowsV1 } from "@lattice/rows/client";
import type { Methods } from "@lattice/store";
import type { Live } from "@lattice/store/live";
import type { People } from "../people/people.ts";
import type { LiveReads } from "../reading/live-reads.ts";
import {
  checkComparable,
  checkOptionNames,
  filterOf,
  selectionOf,
  withDevices,
} from "../reading/selection.ts";
import { storeClosed } from "../reading/store-closed.ts";
import type { Fields } from "../schema/fields.ts";
import type { Total, Where } from "../schema/row-types.ts";
import type { TableSchema } from "../schema/table-schema.ts";

export interface TotalsParts {
  readonly client: Pick<Methods<RowsClient>, "followTotals">;
  readonly people: People;
  readonly reads: LiveReads;
  readonly relations: rowsV1.Relation[];
}

interface Options {
  readonly where?: Where<Fields> | undefined;
  readonly by?: string | undefined;
  readonly sum?: string | undefined;
}

type Groups = ReadonlyMap<unknown, Total>;

const ZERO: Total = Object.freeze({ count: 0, sum: 0 });

export function totalsOf(schema: TableSchema, options: Options, parts: TotalsParts): Live<Groups | Total> {
  const what = `${schema.name}.totals`;
  checkOptions(what, options, { by: "string?", sum: "string?" });
  checkOptionNames(what, options, ["where", "by", "sum"]);
  if (options.by !== undefined && options.by !== "$author")
    checkComparable(schema, options.by, ["value", "set"]);
  if (options.sum !== undefined) checkComparable(schema, options.sum, ["value"]);
  const by = schema.storedField(options.by ?? "");
  const sum = schema.storedField(options.sum ?? "");
  // The node needs the defaults of both fields, as it does for an order.
  const selection = { ...selectionOf(schema, { where: options.where }), orderBy: [by, sum] };
  const { client, people, reads } = parts;
  const relations = schema.relations.length > 0 ? parts.relations : [];
  let last: Groups = new Map();
  const value = () =>
    by === "" ? (last.get(null) ?? ZERO) : by === "$author" ? byPerson(last, people) : last;
  return reads.streamed({
    key: JSON.stringify([what, selection]),
    empty: value(),
    async run(show, signal) {
      const request = { ...filterOf(schema, withDevices(selection, people)), by, sum, relations };
      let next: Map<unknown, Total> | undefined;
      for await (const event of client.followTotals(request, { signal })) {
        if (event.isGap || signal.aborted) return;
        next = event.isFirst ? new Map() : (next ?? new Map(last));
        for (const { key, ...total } of event.totals) {
          const group: unknown = JSON.parse(key);
          const old = last.get(group);
          if (total.count === 0) next.delete(group);
          else
            next.set(group, old?.count === total.count && old.sum === total.sum ? old : Object.freeze(total));
        }
        if (event.more) continue;
        const isSame =
          event.isFirst &&
          next.size === last.size &&
          [...next].every(([group, total]) => last.get(group) === total);
        last = isSame ? last : next;
        next = undefined;
        show(value());
      }
      throw storeClosed();
    },
  });
}

function byPerson(byDevice: Groups, people: People): Groups {
  const merged = new Map<string, Total>();
  // Sums round the same on all devices only in the same order.
  for (const author of ([...byDevice.keys()] as string[]).sort()) {
    const id = people.idOf(author);
    const total = byDevice.get(author)!;
    const other = merged.get(id);
    merged.set(id, other ? { count: other.count + total.count, sum: other.sum + total.sum } : total);
  }
  return merged;
}
