/** Reads the rows of a table. */
import type { Fields, Live, LiveRows, Query, Row, Snapshot, Table } from "@lattice/app";
import { useInsertionEffect, useRef, useSyncExternalStore } from "react";
import { useLive, useSnapshot, useValueOf } from "./use-live.ts";

interface Shown<Own extends Fields> {
  readonly table: Table<Own>;
  readonly live: LiveRows<readonly Row<Own>[]>;
  readonly rows: readonly Row<Own>[];
}

const NO_ROW: Snapshot<undefined> = { value: undefined, isReady: true, error: undefined };
const NOTHING: Live<undefined> = {
  getSnapshot: () => NO_ROW,
  subscribe: () => () => undefined,
  ready: () => Promise.resolve(undefined),
};

/**
 * Reads the matching rows, and renders again when they change. Suspends until the first result. When the query changes,
 * the previous one shows until the new one is ready. The query and its filter may be written inline.
 *
 * @example
 * ```tsx
 * import { useRows, useTeam } from "@lattice/react";
 *
 * function OpenTasks() {
 *   const tasks = useRows(useTeam(app).tables.tasks, { where: { isDone: false }, orderBy: "rank" });
 *   return tasks.map(({ id, title }) => <p key={id}>{title}</p>);
 * }
 * ```
 */
export function useRows<Own extends Fields>(table: Table<Own>, query: Query<Own> = {}): readonly Row<Own>[] {
  const wanted = table.query(query);
  // An inline filter makes a new query in each render. The one without it stays the same, and covers the same rows.
  const { watch } = query.filter === undefined ? wanted : table.query({ ...query, filter: undefined });
  const snapshot = useSyncExternalStore(watch, wanted.getSnapshot, wanted.getSnapshot);
  const committed = useRef<Shown<Own>>(undefined);
  const last = committed.current?.table === table ? committed.current : undefined;
  const previous =
    snapshot.isReady || snapshot.isPreview || snapshot.error !== undefined ? undefined : last?.live;
  const kept = useSnapshot<Snapshot<unknown>>(previous ?? NOTHING) as typeof snapshot;
  const live = previous ?? wanted;
  const value = useValueOf(live, previous === undefined ? snapshot : kept);
  const rows =
    last?.rows.length === value.length && last.rows.every((row, at) => row === value[at]) ? last.rows : value;
  useInsertionEffect(() => void (committed.current = { table, live, rows }));
  return rows;
}

/**
 * Reads one row, and renders again when it changes. Undefined without an id, or if there is no such row. Suspends for a
 * row that no query has loaded.
 */
export function useRow<Own extends Fields>(
  table: Table<Own>,
  id: string | null | undefined,
): Row<Own> | undefined {
  return useLive<Row<Own> | undefined>(id === undefined || id === null ? NOTHING : table.row(id));
}
