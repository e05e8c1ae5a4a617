/** Long lists with many equal sort keys, random writes to them, and a naive oracle. */
import fc from "fast-check";
import { onTestFinished, vi } from "vitest";
import { z } from "zod";
import { defineApp, storedAs, table, type Query, type RowOf, type Team } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";

const app = defineApp({
  tables: {
    notes: table({
      title: storedAs("name", z.string()),
      rank: z.number().optional(),
      room: z.string().default("hall"),
    }),
  },
});
type Notes = Team<typeof app.schema>;
type Note = RowOf<typeof app, "notes">;

export interface List {
  readonly name: string;
  readonly query: Pick<Query<(typeof app.schema.tables.notes)["fields"]>, "where" | "orderBy">;
  readonly matches?: (note: Note) => boolean;
  readonly compare: (a: Note, b: Note) => number;
}

const LONG = "é".repeat(256);
const TITLES = ["Äpfel", "apfel", "Café 01", "Café 1", "cafe 10", "Zoo", LONG, `${LONG}a`, `${LONG}b`];

const byUnits = (a: string, b: string): number => Number(a > b) - Number(a < b);
const byId = (a: Note, b: Note): number => byUnits(a.id, b.id);
const byRank = (a: Note, b: Note): number => (a.rank ?? -1) - (b.rank ?? -1);
const german = new Intl.Collator("de", { numeric: true });

export const LISTS: readonly List[] = [
  {
    name: "by time",
    query: { where: { room: "hall" }, orderBy: "-$created" },
    matches: ({ room }) => room === "hall",
    compare: (a, b) => b.$created - a.$created || byId(b, a),
  },
  { name: "by id", query: { orderBy: "-id" }, compare: (a, b) => byId(b, a) },
  {
    name: "by two fields",
    query: { orderBy: ["-rank", "title"] },
    compare: (a, b) => byRank(b, a) || byUnits(a.title, b.title) || byId(b, a),
  },
  {
    name: "by a language",
    query: { orderBy: "title@de" },
    compare: (a, b) => german.compare(a.title.slice(0, 256), b.title.slice(0, 256)) || byId(a, b),
  },
  {
    name: "a search",
    query: { where: { title: { search: "e" } }, orderBy: ["room", "rank"] },
    matches: ({ title }) => title !== "Zoo",
    compare: (a, b) => byUnits(a.room, b.room) || byRank(a, b) || byId(a, b),
  },
];

export const ids = (rows: readonly { id: string }[]): string[] => rows.map(({ id }) => id);

export async function twoWriters() {
  const network = await inMemory(app, "ann", "ben");
  onTestFinished(network.close);
  const [ann, ben] = network.members;
  return { ...network, ann, ben, notes: ann.tables.notes };
}

/** One write makes all rows, so they have the same time. */
export async function fill(team: Notes, count: number): Promise<void> {
  await team.transaction(() => {
    for (let n = 0; n < count; n++)
      void team.tables.notes.insert({
        id: `r${n}`,
        title: TITLES[n % TITLES.length]!,
        rank: n % 4 || undefined,
      });
  });
  await team.flush();
}

export async function naiveIds(team: Notes, { matches = () => true, compare }: List): Promise<string[]> {
  return ids((await team.tables.notes.list({ orderBy: "id" })).filter(matches).sort(compare));
}

export const WRITE = fc.record({
  isOwn: fc.boolean(),
  isDelete: fc.constantFrom(false, false, false, true),
  n: fc.nat(119),
  title: fc.constantFrom(...TITLES),
  rank: fc.option(fc.nat(4), { nil: undefined }),
  room: fc.constantFrom("hall", "hall", "hall", "yard"),
});

export function write(
  { ann, ben }: { readonly ann: Notes; readonly ben: Notes },
  { isOwn, isDelete, n, ...fields }: typeof WRITE extends fc.Arbitrary<infer Write> ? Write : never,
): void {
  const { notes } = (isOwn ? ann : ben).tables;
  // Deletions of rows that do not exist are part of the search.
  (isDelete ? notes.delete(`r${n}`) : notes.upsert({ id: `r${n}`, ...fields })).catch(() => undefined);
}

/** Counts the rows of all results. */
export function spyOnFollow({ store: { client } }: Notes) {
  const seen: { rowCount: number; before?: (() => Promise<unknown>) | undefined } = {
    rowCount: 0,
  };
  const { follow } = { ...client };
  vi.spyOn(client, "follow").mockImplementation(async function* (request, options) {
    await seen.before?.();
    for await (const event of follow(request, options)) {
      for (const { rows } of event.results) seen.rowCount += rows.length;
      yield event;
    }
  });
  return seen;
}
