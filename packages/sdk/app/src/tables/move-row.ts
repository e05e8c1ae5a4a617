/**
 * Puts a row at a place in a sorted list, for drag and drop.
 *
 * A row's *rank* is the value of its `order()` field. `between` sees only two ranks, so it cannot know which end of a
 * list is which, and cannot make room between equal ones. This function has the whole list, and can do both. It is not
 * a method of a table, so that only the apps that use it load its code.
 */
import { checkArguments } from "@lattice/model";
import { rowsV1 } from "@lattice/rows/client";
import { between } from "../schema/order.ts";
import { invalid } from "../schema/table-schema.ts";
import type { Team } from "../team.ts";
import { bareChange, withFields } from "../writing/changes.ts";
import { ROW_SOURCE, type RowSource } from "./row-source.ts";

/** A row of any table. */
interface Movable {
  readonly id: string;
  readonly $set: (patch: never) => Promise<void>;
}

type TextField<Row> = { [Name in keyof Row]: Row[Name] extends string ? Name : never }[keyof Row] & string;

/** The place to which {@link moveRow} moves a row. */
export interface MoveRowOptions<Row> {
  /** The rows as the user sees them, from the top. They may include the moved row. */
  readonly list: readonly Row[];
  /** The index that the row has in the list after the move. */
  readonly to: number;
  /** The `order()` field by which the list is sorted, as in its query: `"rank"`, or `"-rank"` for the reverse. */
  readonly orderBy: TextField<Row> | `-${TextField<Row>}`;
}

/**
 * Moves a row to a place in a list that is sorted by an `order()` field. It is one write, and one step of undo. Usually
 * it changes only that row. If the new neighbours have the same rank, as a card and its copy do, the rows above the
 * place that have this rank get new ones too.
 *
 * @example
 * ```ts
 * import { moveRow } from "@lattice/app";
 *
 * // The table has the field `rank: order()`. This moves its second row to the top.
 * const list = await team.tables.tasks.list({ orderBy: "rank" });
 * if (list[1]) await moveRow(team, list[1], { list, to: 0, orderBy: "rank" });
 * ```
 */
export function moveRow<Row extends Movable>(
  team: Pick<Team, "transaction">,
  row: Row,
  options: MoveRowOptions<Row>,
): Promise<void> {
  checkArguments<[unknown, unknown, Record<keyof typeof options, unknown>]>(
    "moveRow",
    [team, row, options],
    ["the team: object", "the row: object", { list: "array?", to: "any?", orderBy: "any?" }],
  );
  const { list, to, orderBy } = options;
  if (!Number.isInteger(to) || to < 0) throw invalid(`to must be an index of the list, not ${to}`);
  const { schema } = sourceOf(row);
  // A program without types may pass any order of a query.
  const field = typeof orderBy === "string" ? orderBy.replace(/^-/, "") : "";
  const described = schema.fields.get(field);
  if (described?.kind !== "value" || !described.isOrder)
    throw invalid(
      `orderBy must name one order() field of ${schema.name}, such as "rank", not ${JSON.stringify(orderBy)}`,
    );

  const isDescending = field !== orderBy;
  const others = list.filter(({ id }) => id !== row.id);
  const ranks = others.map((each) => each[field as keyof Row] as string);
  if (!isSorted(isDescending ? ranks.toReversed() : ranks))
    throw invalid(`the list is not sorted by "${orderBy}": pass the orderBy of its query`);

  const { start, ranksAbove, rank } = placeAmong(ranks, to, isDescending);
  return team.transaction(() => {
    for (const [at, each] of ranksAbove.entries()) makeRoom(sourceOf(others[start + at]!), field, each);
    return row.$set({ [field]: rank } as never);
  });
}

/** Returns the rank for a place in a list. The rows from `start` up to that place must get `ranksAbove`. */
export function placeAmong(
  ranks: readonly string[],
  to: number,
  isDescending: boolean,
): { start: number; ranksAbove: string[]; rank: string } {
  // The room is made above the place, because a list with a limit may lack further rows of that rank below it.
  const end = Math.min(to, ranks.length);
  const below = ranks[end];
  const start = below === undefined ? end : ranks.indexOf(below);
  const above = ranks[start - 1];
  const count = end - start + 1;
  const newRanks = isDescending
    ? ranksBetween([below, above], count).reverse()
    : ranksBetween([above, below], count);
  return { start, ranksAbove: newRanks.slice(0, -1), rank: newRanks.at(-1)! };
}

/** The user has not touched this row, so the node skips it if it was deleted or moved meanwhile. */
function makeRoom({ schema, stored, writer }: RowSource, field: string, rank: string): void {
  const change = withFields(schema, bareChange(schema, rowsV1.Change_Kind.UPDATE, stored.id), {
    [field]: rank,
  });
  const name = schema.storedField(field);
  const fields = JSON.stringify({ [name]: stored.fields[name] });
  void writer.write({ ...change, expected: { fields, files: [] } });
}

function sourceOf(row: Movable): RowSource {
  const source = (row as { readonly [ROW_SOURCE]?: RowSource })[ROW_SOURCE];
  if (source === undefined) throw invalid("moveRow takes rows as a query gives them, not copies");
  return source;
}

function isSorted(ranks: readonly string[]): boolean {
  return ranks.every((rank, at) => at === 0 || ranks[at - 1]! <= rank);
}

/** Returns ascending ranks. Halving the gap keeps them short, whereas adding one after another would not. */
function ranksBetween([low, high]: readonly (string | undefined)[], count: number): string[] {
  if (count === 0) return [];
  const middle = between(low, high);
  const lowerCount = Math.floor(count / 2);
  return [
    ...ranksBetween([low, middle], lowerCount),
    middle,
    ...ranksBetween([middle, high], count - lowerCount - 1),
  ];
}
