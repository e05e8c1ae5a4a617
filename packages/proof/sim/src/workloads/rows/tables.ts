/** The tables of the workload, and the rules that hold whenever somebody reads them. */
import { toHex } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { shortForm } from "@lattice/model/internal/short-form";
import { rows, rowsV1 } from "@lattice/rows";
import { storedName } from "@lattice/rows/client";
import { Violation } from "../../violation.ts";
import { methodsOf } from "../workload.ts";

/** Every write changes both in the same way. */
export const TWINS = ["debits", "credits"] as const;
export const NOTES: string = storedName("notes", "author");
export const RELATIONS: rowsV1.Relation[] = [
  { table: "folders", field: "in", parent: "folders" },
  { table: NOTES, field: "in", parent: "folders" },
  { table: NOTES, field: "also", parent: "folders" },
];
export const TABLES: readonly string[] = ["issues", "marks", ...TWINS, "folders", NOTES];
export const STATUSES = ["todo", "doing", "done"] as const;
export const LABELS = ["bug", "idea"] as const;

export interface ShownRow {
  readonly values: Readonly<Record<string, unknown>>;
  /** The name of a field, then its versions, sorted. */
  readonly conflicts: readonly (readonly string[])[];
  readonly author: Uint8Array;
  readonly createdMs: number;
  readonly updatedMs: number;
  /** Those of its rich text. */
  readonly words: readonly string[];
}

/** By `table/id`. */
export type Rows = Map<string, ShownRow>;

interface Question {
  readonly where: object;
  readonly orderBy: string;
  readonly fits: (values: ShownRow["values"]) => boolean;
  readonly rank: (row: ShownRow) => number;
}

const byCreation = { orderBy: "$created", rank: ({ createdMs }: ShownRow) => createdMs };
const byUpdate = { orderBy: "-$updated", rank: ({ updatedMs }: ShownRow) => -updatedMs };

/** Queries that use the indexes, each with the same as a scan. */
const QUESTIONS: readonly Question[] = [
  { where: { status: "todo" }, fits: ({ status }) => status === "todo", ...byCreation },
  { where: { rank: null }, fits: ({ rank }) => (rank ?? null) === null, ...byUpdate },
  {
    where: { status: { contains: "N" } },
    fits: ({ status }) => status === "doing" || status === "done",
    ...byCreation,
  },
  {
    where: { title: { search: "<1" } },
    fits: ({ title }) => typeof title === "string" && title.includes("<1"),
    ...byUpdate,
  },
  {
    where: { labels: { has: "bug" } },
    fits: ({ labels }) => (labels as string[] | undefined)?.[0] === "bug",
    ...byUpdate,
  },
  { where: { status: { words: " NG dô" } }, fits: ({ status }) => status === "doing", ...byCreation },
  {
    where: { $or: [{ status: { words: "ne do" } }, { title: { words: "> <1" } }] },
    fits: ({ status, title }) => status === "done" || (typeof title === "string" && title.startsWith("<1")),
    ...byUpdate,
  },
  {
    where: { status: { not: "done" }, $or: [{ rank: 2 }, { status: "todo", rank: null }] },
    fits: ({ status, rank = null }) =>
      status !== "done" && (rank === 2 || (status === "todo" && rank === null)),
    ...byCreation,
  },
  {
    where: { rank: { gte: 0 } },
    orderBy: "-rank",
    fits: ({ rank }) => typeof rank === "number" && rank >= 0,
    rank: ({ values }) => -(values["rank"] as number),
  },
];

export const WHOLE_TABLES = TABLES.map((table) => rowsV1.Query.create({ table }));

/** Reads all rows of an idle store, and compares its indexes with a scan of them. */
export async function checkedRows(store: Store): Promise<Rows> {
  const methods = methodsOf(store, rows);
  const all = checkedAnswers(await ask(store, WHOLE_TABLES));
  for (const question of QUESTIONS) {
    const where = JSON.stringify(question.where);
    const { count } = await methods.count({ table: "issues", where, defaults: "{}" });
    assertSame(`the count of ${where}`, count, wantedBy(question, all).length);
  }
  await checkAuthors(store, all);
  const { tables } = await methods.tables({});
  const sizes = Map.groupBy([...all.keys()].toSorted(), (name) => name.split("/")[0]);
  assertSame(
    "the list of tables",
    tables.map(({ name, count }) => [name.startsWith("notes") ? NOTES : name, count]),
    [...sizes].map(([name, { length }]) => [name, length]),
  );
  return all;
}

async function checkAuthors(store: Store, all: Rows): Promise<void> {
  const issues = [...all].filter(([name]) => name.startsWith("issues/"));
  for (const [$author, own] of Map.groupBy(issues, ([, { author }]) => toHex(author))) {
    for (const where of [{ $author }, { $or: [{ $author }] }].map((each) => JSON.stringify(each))) {
      const found = await methodsOf(store, rows).list({ table: "issues", where });
      assertSame(
        where,
        found.rows.map(({ id }) => `issues/${id}`),
        own.map(([name]) => name).toSorted(),
      );
    }
  }
}

/** For a store in use, whose indexes and columns of text must then follow all that happens to it. */
export async function checkQueries(store: Store, signal: AbortSignal): Promise<void> {
  const issues = WHOLE_TABLES.map((query, at) => (at === 0 ? query : { ...query, table: "none" }));
  const events = await ask(store, issues, signal);
  const isWhole = events.some(({ position }) => position.length > 0);
  if (isWhole && events.every(({ changes }) => changes.length === 0)) checkedAnswers(events);
}

async function ask(
  store: Store,
  tables: rowsV1.Query[],
  signal?: AbortSignal,
): Promise<rowsV1.FollowEvent[]> {
  const queries = QUESTIONS.map(({ where, orderBy }) => ({
    table: "issues",
    where: JSON.stringify(where),
    orderBy: [orderBy],
  }));
  const events: rowsV1.FollowEvent[] = [];
  for await (const event of methodsOf(store, rows).follow(
    { queries: [...tables, ...queries] },
    signal && { signal },
  ))
    if (events.push(event) > 0 && event.position.length > 0) break;
  return events;
}

function checkedAnswers(events: readonly rowsV1.FollowEvent[]): Rows {
  const all: Rows = new Map();
  applyStep(all, events);
  const results = events.flatMap((event) => event.results);
  for (const [at, question] of QUESTIONS.entries()) {
    const found = results.flatMap((result) => (result.query === TABLES.length + at ? result.rows : []));
    assertSame(
      JSON.stringify(question.where),
      found.map(({ id }) => `issues/${id}`),
      wantedBy(question, all),
    );
  }
  return all;
}

function wantedBy({ orderBy, fits, rank }: Question, all: Rows): string[] {
  const sign = orderBy.startsWith("-") ? -1 : 1;
  return [...all]
    .filter(([name, { values }]) => name.startsWith("issues/") && fits(values))
    .toSorted(([a, x], [b, y]) => rank(x) - rank(y) || (a < b ? -sign : sign))
    .map(([name]) => name);
}

/** Throws if the rows then show half a write. */
export function applyStep(all: Rows, events: readonly rowsV1.FollowEvent[]): void {
  for (const result of events.flatMap(({ results }) => results).filter(({ query }) => query < TABLES.length))
    for (const row of result.rows) all.set(`${TABLES[result.query]}/${row.id}`, shownRow(row));
  for (const change of events.flatMap(({ changes }) => changes)) {
    for (const row of change.rows) all.set(`${change.table}/${row.id}`, shownRow(row));
    for (const id of change.deleted) all.delete(`${change.table}/${id}`);
  }
  const [a, b] = TWINS.map((table) =>
    [...all]
      .flatMap(([name, row]) => (name.startsWith(table) ? rowText(name.slice(table.length), row) : []))
      .toSorted()
      .join("; "),
  );
  if (a !== b)
    throw new Violation(
      "transaction",
      `a reader sees half a write: ${a} in ${TWINS[0]}, but ${b} in ${TWINS[1]}`,
    );
}

export function rowText(
  name: string,
  { values, conflicts, author, createdMs, updatedMs, words }: ShownRow,
): string {
  const parts = [Object.entries(values).map((pair) => JSON.stringify(pair)), conflicts.map(String), words];
  return [name, ...parts.flatMap((part) => part.toSorted()), shortForm(author), createdMs, updatedMs].join(
    " ",
  );
}

function shownRow({ fields, conflicts, author, createdMs, updatedMs }: rowsV1.Row): ShownRow {
  return {
    values: JSON.parse(fields) as ShownRow["values"],
    conflicts: conflicts.map(({ field, versions }) => [
      field,
      ...versions.map(({ value }) => value).toSorted(),
    ]),
    author,
    createdMs,
    updatedMs,
    words: [],
  };
}

function assertSame(what: string, found: unknown, wanted: unknown): void {
  const a = JSON.stringify(found);
  const b = JSON.stringify(wanted);
  if (a !== b) throw new Violation("index", `${what} gives ${a}, but a scan gives ${b}`);
}
