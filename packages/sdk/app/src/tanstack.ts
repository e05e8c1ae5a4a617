/** A table as a collection of TanStack DB, for joins and aggregates. It needs only the types of that library. */
import type { CollectionConfig, PendingMutation } from "@tanstack/db";
import type { Fields, RichTextField } from "./schema/fields.ts";
import type { Query, Row } from "./schema/row-types.ts";
import { invalid } from "./schema/table-schema.ts";
import type { LiveRows } from "./tables/live-rows.ts";
import type { Table } from "./tables/table.ts";
import { CollectionFeed, type Sync } from "./tanstack/collection-feed.ts";
import { subsetConditions } from "./tanstack/subset-conditions.ts";
import type { AppSchema, Team } from "./team.ts";

type Values<Own extends Fields> = {
  -readonly [Name in keyof Own as Own[Name] extends RichTextField ? never : Name]: Row<Own>[Name];
};
type Loose<Of> = { [Name in keyof Of as undefined extends Of[Name] ? never : Name]: Of[Name] } & Partial<Of>;

/** The plain data of a row. An item that is being inserted has no times yet. */
export type Item<Own extends Fields> = Loose<Values<Own>> & {
  id: string;
  $created?: number;
  $updated?: number;
};

type Mutation = Pick<PendingMutation<object>, "type" | "original" | "modified" | "changes"> & {
  readonly key: unknown;
  readonly collection: { readonly config: { readonly sync: object } };
};

interface Source {
  readonly team: Pick<Team, "transaction">;
  readonly table: Table;
}

/** By `sync`, which a collection keeps as it is. */
const sources = new WeakMap<object, Source>();

/**
 * Returns the options for `createCollection`. The collection has all rows that the query selects. With `syncMode: "on-demand"`,
 * it has only those of them that its live queries need.
 */
export function collectionOptions<Schema extends AppSchema, Name extends keyof Schema["tables"] & string>(
  team: Team<Schema>,
  name: Name,
  {
    syncMode = "eager",
    ...query
  }: Query<Schema["tables"][Name]["fields"]> & { readonly syncMode?: "eager" | "on-demand" } = {},
): CollectionConfig<Item<Schema["tables"][Name]["fields"]>, string> & { schema?: never } {
  const table = team.tables[name] as unknown as Table;
  if (!["eager", "on-demand"].includes(syncMode)) throw invalid('syncMode must be "eager" or "on-demand"');
  const sync: Sync = {
    rowUpdateMode: "full",
    sync:
      syncMode === "eager"
        ? eagerly(table.query(query as Query<Fields>))
        : onDemand(table, query as Query<Fields>),
  };
  sources.set(sync, { team, table });
  const handlers = { onInsert: persist, onUpdate: persist, onDelete: persist };
  return { getKey: ({ id }) => id, syncMode, sync: sync as never, ...handlers };
}

/** The `mutationFn` of a transaction. All its mutations become one write, so they must belong to one team. */
export async function persist({
  transaction,
}: {
  readonly transaction: { readonly mutations: readonly Mutation[] };
}): Promise<void> {
  const { mutations } = transaction;
  const found = mutations.map(({ collection }) => sources.get(collection.config.sync));
  const team = found[0]?.team;
  if (found.some((source) => source === undefined || source.team !== team))
    throw invalid(
      "a transaction must change only collections of one team: use one for each team, and for other collections",
    );
  await team?.transaction(() => mutations.forEach((mutation, at) => void write(found[at]!.table, mutation)));
}

function eagerly(live: LiveRows<readonly Row[]>): Sync["sync"] {
  return (target) => {
    const feed = new CollectionFeed(target);
    let isFirst = true;
    const update = (): void => {
      const { value, isReady, error } = live.getSnapshot();
      if (!isReady) return void (error !== undefined && target.markError(error));
      feed.show(value);
      if (isFirst) target.markReady();
      isFirst = false;
    };
    const stop = live.subscribe(update);
    update();
    return stop;
  };
}

/** It ignores the order and the limit of a subset, because TanStack DB sorts texts by locale. */
function onDemand(table: Table, query: Query<Fields>): Sync["sync"] {
  if (query.limit !== undefined)
    throw invalid("a collection that loads on demand takes no limit: put it into the live query");
  return (target) => {
    const feed = new CollectionFeed(target);
    target.markReady();
    return {
      loadSubset(subset) {
        const given = Object.entries(query.where ?? {}).filter(([, each]) => each !== undefined);
        const where = { ...subsetConditions(table, subset.where), ...Object.fromEntries(given) };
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
  const given = Object.entries(type === "insert" ? modified : changes).filter(
    ([name]) => !name.startsWith("$"),
  );
  if (type === "insert") return table.insert(Object.fromEntries(given) as never);
  const patch = given.map(([name, value]): [string, unknown] => [
    name,
    table.fields[name] === "set"
      ? setPatchOf((original as Record<string, unknown[]>)[name] ?? [], value as unknown[])
      : value,
  ]);
  return table.update(id, Object.fromEntries(patch) as never);
}

/** Only the difference is written, so elements that others add at the same time stay. */
function setPatchOf(
  before: readonly unknown[],
  after: readonly unknown[] = [],
): { add: unknown[]; remove: unknown[] } {
  return {
    add: after.filter((each) => !before.includes(each)),
    remove: before.filter((each) => !after.includes(each)),
  };
}
