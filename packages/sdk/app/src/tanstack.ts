/**
 * The entry `@lattice/app/tanstack`: a table as a collection of TanStack DB, which adds joins and aggregates.
 *
 * `collectionOptions` connects both directions. Its `sync` feeds the rows of live queries into the
 * collection, and its handlers turn the collection's mutations into writes to the table. The file imports
 * only the types of that library, which is an optional peer.
 */
import { instantOf } from "@lattice/rows/client";
import type { CollectionConfig, PendingMutation } from "@tanstack/db";
import type { Fields, RichTextField } from "./schema/fields.ts";
import type { Query, Row } from "./schema/row-types.ts";
import { invalid } from "./schema/table-schema.ts";
import { setPatchOf } from "./tables/set-patch.ts";
import { sourceOfTable } from "./tables/table-source.ts";
import type { Table } from "./tables/table.ts";
import { CollectionFeed, type Sync } from "./tanstack/collection-feed.ts";
import { subsetConditions } from "./tanstack/subset-conditions.ts";
import type { Writer } from "./writing/writer.ts";

/**
 * The fields of a row, without the rich texts. They are not `readonly`, because TanStack DB updates an item
 * through a draft.
 */
type Values<Own extends Fields> = {
  -readonly [Name in keyof Own as Own[Name] extends RichTextField ? never : Name]: Row<Own>[Name];
};
/** Makes the properties optional that may be `undefined`. */
type Loose<Of> = { [Name in keyof Of as undefined extends Of[Name] ? never : Name]: Of[Name] } & Partial<Of>;

/** The plain data of a row. An item that is being inserted has no times yet. */
export type Item<Own extends Fields> = Loose<Values<Own>> & {
  id: string;
  $created?: number;
  $updated?: number;
};

/** The parts of a mutation that `persist` reads. */
type Mutation = Pick<PendingMutation<object>, "type" | "original" | "modified" | "changes"> & {
  readonly key: unknown;
  readonly collection: { readonly config: { readonly sync: object } };
};

type FieldsOf<Of> = Of extends Table<infer Own> ? Own : never;

/** The table behind a collection. */
interface Source {
  /** A team and its circles have the same one. */
  readonly writer: Writer | undefined;
  readonly table: Table;
}

/**
 * `persist` must find the table of a mutation, which knows only its collection. A collection keeps the `sync` object of
 * its options unchanged, so that object serves as the key.
 */
const sourceBySync = new WeakMap<object, Source>();

/**
 * Returns the options for `createCollection`, for a table of a team or a circle. The collection has all rows that the
 * query selects. With `syncMode: "on-demand"`, it has only those of them that its live queries need. `schema?: never`
 * selects the overload of `createCollection` that takes the type of the items from these options.
 */
export function collectionOptions<Tables extends object, Name extends keyof Tables & string>(
  owner: { readonly tables: Tables },
  name: Name,
  {
    syncMode = "eager",
    ...query
  }: Query<FieldsOf<Tables[Name]>> & { readonly syncMode?: "eager" | "on-demand" } = {},
): CollectionConfig<Item<FieldsOf<Tables[Name]>>, string> & { schema?: never } {
  const table = owner.tables[name] as Table;
  if (!["eager", "on-demand"].includes(syncMode)) throw invalid('syncMode must be "eager" or "on-demand"');
  const syncOf = syncMode === "eager" ? eagerSync : onDemandSync;
  // `full`: an update has the whole row, so a field that it lacks is removed from the item.
  const sync: Sync = { rowUpdateMode: "full", sync: syncOf(table, query as Query<Fields>) };
  sourceBySync.set(sync, { writer: sourceOfTable(table)?.writer, table });
  const handlers = { onInsert: persist, onUpdate: persist, onDelete: persist };
  return { getKey: ({ id }) => id, syncMode, sync: sync as never, ...handlers, ...collationOf(table) };
}

/** TanStack DB has one order of texts for a whole collection. This one differs from its default only for times. */
function collationOf(table: Table): Pick<CollectionConfig, "defaultStringCollation"> {
  const schema = sourceOfTable(table)?.schema;
  const hasTimes = Object.keys(table.fields).some((name) => schema?.isTime(name));
  return hasTimes ? { defaultStringCollation: { stringSort: "custom", compare: compareWithTimes } } : {};
}

function compareWithTimes(a: string, b: string): number {
  return sortKeyOf(a).localeCompare(sortKeyOf(b));
}

/** An instant beyond the year 9999 starts with ":", which a language would sort before the digits. */
function sortKeyOf(text: string): string {
  const instant = instantOf(text);
  return instant === text ? text : instant.replace(/^:/, "9999:");
}

/** The `mutationFn` of a transaction. All its mutations become one write, so they must belong to one team. */
export async function persist({
  transaction,
}: {
  readonly transaction: { readonly mutations: readonly Mutation[] };
}): Promise<void> {
  const { mutations } = transaction;
  const sources = mutations.map(({ collection }) => sourceBySync.get(collection.config.sync));
  const writer = sources[0]?.writer;
  if (sources.some((source) => source === undefined || source.writer !== writer))
    throw invalid(
      "a transaction must change only collections of one team: use one for each team, and for other collections",
    );
  // There is no writer if there are no mutations.
  await writer?.transaction(() => {
    // The promise of the transaction reports the outcome of all its writes.
    for (const [at, mutation] of mutations.entries()) void write(sources[at]!.table, mutation);
  });
}

/** Keeps all rows of the query in the collection. */
function eagerSync(table: Table, query: Query<Fields>): Sync["sync"] {
  // This runs before the sync starts, so an invalid query throws in `collectionOptions`.
  const live = table.query(query);
  return (target) => {
    const feed = new CollectionFeed(target);
    let isFirst = true;
    const update = (): void => {
      const { value, isReady, error } = live.getSnapshot();
      // A query that is not ready may have the rows that a page saved before its reload. They may be outdated, and are
      // not passed on. `markError` is meant for a first sync that fails, so after a later error the rows just stay.
      if (!isReady) {
        if (error !== undefined) target.markError(error);
        return;
      }
      feed.show(value);
      if (isFirst) target.markReady();
      isFirst = false;
    };
    const stop = live.subscribe(update);
    update();
    return stop;
  };
}

/**
 * Starts one live query for each *subset* that TanStack DB asks for. The collection is ready at once, because it loads
 * nothing before that. This ignores the order and the limit of a subset, and loads all rows that meet its conditions:
 * TanStack DB sorts texts by locale and a node does not, so their first rows could differ.
 */
function onDemandSync(table: Table, query: Query<Fields>): Sync["sync"] {
  if (query.limit !== undefined)
    throw invalid("a collection that loads on demand takes no limit: put it into the live query");
  // This loads nothing, but makes an invalid query throw in `collectionOptions`.
  table.query(query);
  return (target) => {
    const feed = new CollectionFeed(target);
    target.markReady();
    return {
      loadSubset(subset) {
        // If both have a condition for a field, the collection's own wins, unless it is undefined. That loses nothing,
        // because TanStack DB applies the subset's conditions again to the loaded rows.
        const ownConditions = Object.entries(query.where ?? {}).filter(([, each]) => each !== undefined);
        const where = { ...subsetConditions(table, subset.where), ...Object.fromEntries(ownConditions) };
        // Without a limit, any order gives the same rows. The node stores rows by id, so this order usually needs no
        // sorting.
        return feed.add(subset, table.query({ ...query, where, orderBy: "id" }));
      },
      unloadSubset: (subset) => feed.remove(subset),
      cleanup: () => feed.close(),
    };
  };
}

function write(table: Table, { type, key, original, modified, changes }: Mutation): Promise<unknown> {
  const id = key as string;
  if (type === "delete") return table.delete(id);
  // Names that start with `$`, such as `$created`, are not fields.
  const given = Object.entries(type === "insert" ? modified : changes).filter(
    ([name]) => !name.startsWith("$"),
  );
  if (type === "insert") return table.insert(Object.fromEntries(given) as never);

  // A mutation has the whole new array of a set. Only the difference is written, so that the elements that others add
  // at the same time stay.
  const patch = given.map(([name, value]) => {
    if (table.fields[name] !== "set") return [name, value] as const;
    const before = (original as Record<string, unknown[]>)[name] ?? [];
    return [name, setPatchOf(before, value as unknown[])] as const;
  });
  return table.update(id, Object.fromEntries(patch) as never);
}
