/**
 * `table.totals`: live counts and sums, which the node computes so that the app loads no rows.
 *
 * The node groups the rows by the value of one field, and streams the totals in *steps*, each of which may span several
 * events. The first step has all groups, and each later one only those that have changed. This file merges the steps
 * into one map. The total of such a group stays the same object while its numbers do, because frameworks compare by
 * identity.
 */
import type { RowsClient, rowsV1 } from "@lattice/rows/client";
import type { Methods } from "@lattice/store";
import type { Live } from "@lattice/store/live";
import type { People } from "../people/people.ts";
import type { LiveReads } from "../reading/live-reads.ts";
import { checkComparable, requestFieldsOf, selectionOf, withDevices } from "../reading/selection.ts";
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

interface TotalsOptions {
  readonly where?: Where<Fields> | undefined;
  readonly by?: string | undefined;
  readonly sum?: string | undefined;
}

/** The totals, by the value that the rows of each group have in the field `by`. */
type Groups = ReadonlyMap<unknown, Total>;

const ZERO: Total = Object.freeze({ count: 0, sum: 0 });
/**
 * How a request says that it has no field for `by` or `sum`. Without `by`, the node sends one group, whose
 * key is null.
 */
const NO_FIELD = "";

export function totalsOf(
  schema: TableSchema,
  options: TotalsOptions,
  parts: TotalsParts,
): Live<Groups | Total> {
  const what = `${schema.name}.totals`;
  checkTotalsOptions(schema, options);
  const by = schema.storedField(options.by ?? NO_FIELD);
  const sum = schema.storedField(options.sum ?? NO_FIELD);
  // Totals have no order. The two fields are put into `orderBy` for two side effects: they become part of `key` below,
  // and `requestFieldsOf` sends their defaults, which count for the rows that lack them.
  const selection = { ...selectionOf(schema, { where: options.where }), orderBy: [by, sum] };
  const { client, people, reads } = parts;
  // *Relations* are the refs through which a deleted parent hides rows, which then do not count. A table without such a
  // ref needs none. Any other needs those of all tables, because a parent can be hidden in turn.
  const relations = schema.relations.length > 0 ? parts.relations : [];

  // `last` outlives each run of the stream, so that a restart keeps the objects that the app has.
  let last: Groups = new Map();
  return reads.streamed({
    key: JSON.stringify([what, selection]),
    empty: shownValueOf(last, by, people),
    async run(show, signal) {
      // Each run looks the devices of `$author` up again. A team restarts its live values when it learns of a
      // new device.
      const request = { ...requestFieldsOf(schema, withDevices(selection, people)), by, sum, relations };
      /** The groups of the step that is arriving. Undefined between two steps. */
      let next: Map<unknown, Total> | undefined;
      for await (const event of client.followTotals(request, { signal })) {
        // A *gap* means that too much has changed to report. The stream then ends, and `reads` calls `run` again.
        if (event.isGap || signal.aborted) return;
        // `isFirst` can come again, because the client restarts a broken stream by itself.
        next = event.isFirst ? new Map() : (next ?? new Map(last));
        applyTotals(next, event.totals, last);
        if (event.more) continue;

        // A restarted stream often begins with the totals that the app has already.
        const isRepetition = event.isFirst && areSameGroups(next, last);
        if (!isRepetition) last = next;
        next = undefined;
        // A repetition is shown too, because that clears an error, and ends any wait for the restarted stream.
        show(shownValueOf(last, by, people));
      }
      // Only a store that closes ends the stream without a gap.
      throw storeClosed();
    },
  });
}

function checkTotalsOptions(schema: TableSchema, options: TotalsOptions): void {
  // `$author` is not a field of the schema, but rows can be grouped by it.
  if (options.by !== undefined && options.by !== "$author")
    checkComparable(schema, options.by, ["value", "set"]);
  if (options.sum !== undefined) checkComparable(schema, options.sum, ["value"]);
}

/** Writes the totals of an event into `groups`. It reuses the object in `last` for a total that is equal. */
function applyTotals(groups: Map<unknown, Total>, totals: readonly rowsV1.Total[], last: Groups): void {
  for (const { key, ...total } of totals) {
    const group: unknown = JSON.parse(key);
    const old = last.get(group);
    const isUnchanged = old?.count === total.count && old.sum === total.sum;
    // A count of 0 is how the node says that a group is gone.
    if (total.count === 0) groups.delete(group);
    else groups.set(group, isUnchanged ? old : Object.freeze(total));
  }
}

function areSameGroups(a: Groups, b: Groups): boolean {
  return a.size === b.size && [...a].every(([group, total]) => b.get(group) === total);
}

/** Without `by`, the app gets a single total instead of a map. */
function shownValueOf(groups: Groups, by: string, people: People): Groups | Total {
  if (by === NO_FIELD) return groups.get(null) ?? ZERO;
  return by === "$author" ? mergeByPerson(groups, people) : groups;
}

/**
 * The node groups rows by the device that has inserted them, but an app wants one group for each person. Under the
 * write rule `author`, the node's groups are people already, and `idOf` accepts those too.
 */
function mergeByPerson(byDevice: Groups, people: People): Groups {
  const merged = new Map<string, Total>();
  // Floating-point sums are the same on all devices only if they are added in the same order.
  for (const author of ([...byDevice.keys()] as string[]).sort()) {
    const id = people.idOf(author);
    const total = byDevice.get(author)!;
    const other = merged.get(id);
    merged.set(id, other ? { count: other.count + total.count, sum: other.sum + total.sum } : total);
  }
  return merged;
}
