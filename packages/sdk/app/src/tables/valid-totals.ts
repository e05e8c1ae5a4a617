/**
 * Completes the totals of one stream, so that they count exactly the rows that a list would show.
 *
 * The node counts the rows whose values certainly pass the schema. It sends the others as *unchecked* rows, each with
 * only the values in doubt. This file validates those, adds the rows that pass, and reports the ones that fail.
 */
import { Tally, type Json, type rowsV1 } from "@lattice/rows/client";
import { storeClosed } from "../reading/store-closed.ts";
import type { TableSchema } from "../schema/table-schema.ts";

/** An entry with only an id is a row that the node no longer needs checked. */
type UncheckedRow = [id: string, values?: Readonly<Record<string, Json>>, fields?: readonly string[]];

/** A count has these entries instead. One without values has the rows that lack the field. */
type UncheckedValues = [field: string, ids: readonly string[], values: readonly Json[]];

interface Step {
  /** The groups that have changed. A count of 0 means that a group is gone. */
  readonly totals: rowsV1.Total[];
  /** Why each further row fails, by its id. */
  readonly problems: ReadonlyMap<string, string>;
}

/** Reads the only step of a count. The node counts all rows, so this subtracts those that fail. */
export async function validCountOf(
  schema: TableSchema,
  events: AsyncIterable<rowsV1.TotalsEvent>,
): Promise<{ readonly count: number; readonly problems: Step["problems"] }> {
  let count = 0;
  const problems = new Map<string, string>();
  for await (const { isFirst, totals, unchecked = "[]", more } of events) {
    // `isFirst` can come again, because the client restarts a broken stream by itself.
    if (isFirst) {
      count = 0;
      problems.clear();
    }
    count += totals[0]?.count ?? 0;
    for (const [field, ids, values] of JSON.parse(unchecked) as UncheckedValues[])
      ids.forEach((id, at) => {
        const problem = schema.problemWith(field, values[at]);
        if (problem !== undefined && !problems.has(id)) problems.set(id, problem);
      });
    if (!more) return { count: count - problems.size, problems };
  }
  throw storeClosed();
}

export class ValidTotals {
  readonly #schema: TableSchema;
  readonly #tally: Tally;
  // These two have the parts of each group, by its key.
  readonly #countedByNode = new Map<string, rowsV1.Total>();
  readonly #countedHere = new Map<string, rowsV1.Total>();
  readonly #changedKeys = new Set<string>();
  #problems = new Map<string, string>();

  constructor(schema: TableSchema, fields: Pick<rowsV1.TotalsRequest, "by" | "sum">) {
    this.#schema = schema;
    this.#tally = new Tally(fields);
  }

  add({ totals, unchecked = "[]" }: rowsV1.TotalsEvent): void {
    for (const total of totals) this.#note(this.#countedByNode, total);
    for (const row of JSON.parse(unchecked) as UncheckedRow[]) this.#check(row);
  }

  /** Call it after the last event of a step. */
  takeStep(): Step {
    for (const total of this.#tally.takeChanges()) this.#note(this.#countedHere, total);
    const totals = Array.from(this.#changedKeys, (key) => {
      const one = this.#countedByNode.get(key);
      const other = this.#countedHere.get(key);
      return {
        key,
        count: (one?.count ?? 0) + (other?.count ?? 0),
        sum: (one?.sum ?? 0) + (other?.sum ?? 0),
      };
    });
    const problems = this.#problems;
    this.#changedKeys.clear();
    this.#problems = new Map();
    return { totals, problems };
  }

  #check(row: UncheckedRow): void {
    const [id, values] = row;
    const problem = problemOf(this.#schema, row);
    if (problem !== undefined) this.#problems.set(id, problem);
    if (values === undefined || problem !== undefined) this.#tally.delete(id);
    else this.#tally.set(id, (name) => values[name]);
  }

  #note(part: Map<string, rowsV1.Total>, total: rowsV1.Total): void {
    if (total.count === 0) part.delete(total.key);
    else part.set(total.key, total);
    this.#changedKeys.add(total.key);
  }
}

function problemOf(schema: TableSchema, [, values = {}, fields = []]: UncheckedRow): string | undefined {
  for (const field of fields) {
    const problem = schema.problemWith(field, values[field]);
    if (problem !== undefined) return problem;
  }
  return undefined;
}
