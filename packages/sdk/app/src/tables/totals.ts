/**
 * `table.totals`: live counts and sums, and `table.count`. The node computes them, so that the app loads no rows. Like
 * lists, they leave out the rows that fail the schema; see valid-totals.ts.
 *
 * The node groups the rows by the value of one field, and streams the totals in *steps*, each of which may span several
 * events. The first step has all groups, and each later one only those that have changed. This file merges the steps
 * into one map. The total of such a group stays the same object while its numbers do, because frameworks compare by
 * identity.
 */
import { compareValues, instantOf, type Json, type RowsClient, type rowsV1 } from "@lattice/rows/client";
import type { Methods } from "@lattice/store";
import type { Live } from "@lattice/store/live";
import type { People } from "../people/people.ts";
import type { LiveReads } from "../reading/live-reads.ts";
import {
  checkComparable,
  requestFieldsOf,
  selectionOf,
  withDevices,
  type Selection,
} from "../reading/selection.ts";
import { storeClosed } from "../reading/store-closed.ts";
import { acceptedValuesOf } from "../schema/accepted-values.ts";
import type { Fields } from "../schema/fields.ts";
import type { Total, Where } from "../schema/row-types.ts";
import type { TableSchema } from "../schema/table-schema.ts";
import type { LiveQueries } from "./live-queries.ts";
import { validCountOf, ValidTotals } from "./valid-totals.ts";

export interface TotalsParts {
  readonly client: Pick<Methods<RowsClient>, "followTotals">;
  readonly people: People;
  readonly queries: LiveQueries;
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
  const { client, people, queries, reads } = parts;
  const isByTime = schema.isTime(options.by ?? NO_FIELD);
  const shownValueOf = (groups: Groups): Groups | Total => {
    // Without `by`, the app gets a single total instead of a map.
    if (by === NO_FIELD) return groups.get(null) ?? ZERO;
    if (by === "$author") return mergeGroups(groups, new Map(), (author) => people.idOf(author as string));
    return isByTime ? mergeGroups(groups, new MapByInstant(), (time) => time) : groups;
  };

  // `last` outlives each run of the stream, so that a restart keeps the objects that the app has.
  let last: Groups = new Map();
  return reads.streamed({
    key: JSON.stringify([what, selection]),
    empty: shownValueOf(last),
    async run(show, signal) {
      const request = { ...requestOf(schema, selection, parts), by, sum };
      let valid = new ValidTotals(schema, request);
      let isFirstStep = true;
      for await (const event of client.followTotals(request, { signal })) {
        // A *gap* means that too much has changed to report. The stream then ends, and `reads` calls `run` again.
        if (event.isGap || signal.aborted) return;
        // `isFirst` can come again, because the client restarts a broken stream by itself.
        if (event.isFirst) {
          valid = new ValidTotals(schema, request);
          isFirstStep = true;
        }
        valid.add(event);
        if (event.more) continue;

        const { totals, problems } = valid.takeStep();
        queries.noteInvalid(problems);
        if (!isFirstStep && totals.length === 0) continue;
        const next = new Map(isFirstStep ? [] : last);
        applyTotals(next, totals, last);
        isFirstStep = false;
        // A restarted stream often begins with the totals that the app has already.
        if (!areSameGroups(next, last)) last = next;
        // A repetition is shown too, because that clears an error, and ends any wait for the restarted stream.
        show(shownValueOf(last));
      }
      // Only a store that closes ends the stream without a gap.
      throw storeClosed();
    },
  });
}

export async function countOf(
  schema: TableSchema,
  selection: Selection,
  parts: TotalsParts,
): Promise<number> {
  const request = { ...requestOf(schema, selection, parts), by: NO_FIELD, sum: NO_FIELD, isCount: true };
  const { count, problems } = await validCountOf(schema, parts.client.followTotals(request));
  parts.queries.noteInvalid(problems);
  return count;
}

/** Each call looks the devices of `$author` up again. A team restarts its live values when it learns of a new device. */
function requestOf(
  schema: TableSchema,
  selection: Selection,
  { people, relations }: TotalsParts,
): Omit<rowsV1.TotalsRequest, "by" | "sum"> {
  return {
    ...requestFieldsOf(schema, withDevices(selection, people)),
    accepted: acceptedValuesOf(schema),
    // *Relations* are the refs through which a deleted parent hides rows, which then do not count. A table without such
    // a ref needs none. Any other needs those of all tables, because a parent can be hidden in turn.
    relations: schema.relations.length > 0 ? relations : [],
  };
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

/**
 * Fills `merged` with the groups under their new keys. The node groups rows by the device that has inserted them, but an
 * app wants one group for each person. Likewise, the node has a group for each spelling of a time.
 */
function mergeGroups(
  groups: Groups,
  merged: Map<unknown, Total>,
  keyOf: (group: unknown) => unknown,
): Groups {
  // Floating-point sums are the same on all devices only if they are added in the same order.
  for (const group of [...groups.keys()].sort((a, b) => compareValues(a as Json, b as Json))) {
    const key = keyOf(group);
    const total = groups.get(group)!;
    const other = merged.get(key);
    merged.set(key, other ? { count: other.count + total.count, sum: other.sum + total.sum } : total);
  }
  return merged;
}

/** Its key for an instant is the first spelling that was set, and any other spelling finds it too. */
class MapByInstant extends Map<unknown, Total> {
  readonly #keyByInstant = new Map<unknown, unknown>();

  override get(time: unknown): Total | undefined {
    return super.get(this.#keyOf(time));
  }

  override has(time: unknown): boolean {
    return super.has(this.#keyOf(time));
  }

  override set(time: unknown, total: Total): this {
    const key = this.#keyOf(time);
    this.#keyByInstant.set(instantOf(time as Json), key);
    return super.set(key, total);
  }

  #keyOf(time: unknown): unknown {
    return this.#keyByInstant.get(instantOf(time as Json)) ?? time;
  }
}
