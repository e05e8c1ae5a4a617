/**
 * The public side of a *feed*: a live list that scrolls back, and keeps a bounded number of rows. `feedOf` is not a
 * method of a table, so that an app without feeds does not carry their code.
 */
import { checkOptions, type OptionRules } from "@lattice/model";
import type { Live } from "@lattice/store/live";
import { FEED_PAGE_SIZE_DEFAULT, FEED_ROW_COUNT_DEFAULT } from "../limits.ts";
import { selectionOf } from "../reading/selection.ts";
import type { Fields } from "../schema/fields.ts";
import type { Query, Row } from "../schema/row-types.ts";
import { invalid } from "../schema/table-schema.ts";
import { liveRowsOf } from "../tables/live-rows.ts";
import { sourceOfTable } from "../tables/table-source.ts";
import type { Table } from "../tables/table.ts";
import { FeedSource, type FeedSnapshot } from "./feed-source.ts";

/** Which rows a feed has, and how many of them it keeps. */
export interface FeedOptions<Own extends Fields> {
  /** The conditions that a row must meet. Default: all rows. */
  readonly where?: Query<Own>["where"];
  /** The order, with the newest row first. Default: `-$created`. */
  readonly orderBy?: Query<Own>["orderBy"];
  /** The number of rows at the start, and that each load adds. Default: 50. */
  readonly pageSize?: number | undefined;
  /** Beyond this number, rows are dropped at the other end. It must be at least two pages. Default: 300. */
  readonly maxRows?: number | undefined;
}

const FEED_RULES: OptionRules<FeedOptions<Fields>> = {
  where: "object?",
  orderBy: "string|array?",
  pageSize: "number?",
  maxRows: "number?",
};

/** The rows of a feed, newest first, and the functions that move through it. These need no `this`. */
export interface LiveFeed<Item> extends Live<readonly Item[], FeedSnapshot<Item>> {
  /** Adds a page of older rows. Does nothing if there are none, or while they are loading. */
  readonly loadOlder: () => void;
  /** Adds a page of the newer rows that were dropped. Does nothing if there are none, or while they are loading. */
  readonly loadNewer: () => void;
  /** Returns to the newest page at once, if it was dropped. */
  readonly showLatest: () => void;
  /**
   * Names the newest visible row, or none if the user follows the new rows. If those would push it or the page after it
   * out of a full feed, the feed drops the newest ones instead. `showLatest` clears it.
   */
  readonly keepRow: (id: string | undefined) => void;
  /** Raises `maxRows`, if it is too low for a load to keep this many rows. Pass the number that the screen needs. */
  readonly reserve: (rowCount: number) => void;
}

/**
 * Returns a live list for a chat or a feed. It starts with the newest page, and keeps at most `maxRows` rows however
 * far it is scrolled. Each call makes a new feed, so loading a page in one does not change another.
 * In React, call `useFeed`.
 *
 * @example
 * ```ts
 * import { feedOf } from "@lattice/app";
 *
 * const feed = feedOf(team.tables.comments, { where: { task: "roof" } });
 * const stop = feed.subscribe(({ value, hasOlder }) => console.log(value, hasOlder));
 * await feed.ready();
 * feed.loadOlder();
 * ```
 */
export function feedOf<Own extends Fields>(
  table: Table<Own>,
  options: FeedOptions<Own> = {},
): LiveFeed<Row<Own>> {
  const parts = sourceOfTable(table);
  if (parts === undefined) throw invalid("a feed needs a table of a team, such as team.tables.messages");
  const { schema, queries } = parts;

  const what = `a feed of ${schema.name}`;
  checkOptions<unknown>(what, options, FEED_RULES);
  const { where, orderBy = "-$created", pageSize = FEED_PAGE_SIZE_DEFAULT } = options;
  const { maxRows = Math.max(FEED_ROW_COUNT_DEFAULT, 2 * pageSize) } = options;
  if (!Number.isSafeInteger(pageSize) || pageSize < 1)
    throw invalid(`${what}: pageSize must be a whole number from 1 up, not ${pageSize}`);
  // With less, a load would drop the rows that the user is looking at.
  if (!Number.isSafeInteger(maxRows) || maxRows < 2 * pageSize)
    throw invalid(`${what}: maxRows must be a whole number from ${2 * pageSize} up, which is two pages`);

  const selection = selectionOf(schema, { where, orderBy } as Query<Fields>);
  const source = new FeedSource(queries, selection, { pageSize, maxRows });
  const { getSnapshot, subscribe, ready } = liveRowsOf(source);
  return {
    ...({ getSnapshot, subscribe, ready } as unknown as Live<readonly Row<Own>[], FeedSnapshot<Row<Own>>>),
    loadOlder: () => source.loadOlder(),
    loadNewer: () => source.loadNewer(),
    showLatest: () => source.showLatest(),
    keepRow: (id) => source.keepRow(id),
    reserve: (rowCount) => {
      if (!Number.isSafeInteger(rowCount))
        throw invalid(`${what}: reserve needs a whole number of rows, not ${rowCount}`);
      source.reserve(rowCount);
    },
  };
}
