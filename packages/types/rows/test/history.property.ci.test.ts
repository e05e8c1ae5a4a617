/** Any history of three members, with offline writes, cuts and checkpoints, beside a naive model of what rows mean. */
import { concatBytes, toHex } from "@lattice/model";
import { MemoryReplica, MemoryState } from "@lattice/testkit";
import fc from "fast-check";
import { expect, test } from "vitest";
import { effort } from "../../../../test/harness/effort.ts";
import {
  compareRows,
  matches,
  rows,
  type FieldReader,
  type Json,
  type rowsV1,
  type Where,
} from "../src/index.ts";
import { RECORD_CELL_COUNT_MAX, RECORD_VALUE_BYTES_MAX } from "../src/limits.ts";
import { DELETE, RESTORE, select, UPSERT, write, type Draft, type Replica } from "./replicas.ts";

const LARGE = "é".repeat(RECORD_VALUE_BYTES_MAX / 2);
/** They come between `p` and `q`, and push `q` out of the record. */
const WIDE = Object.fromEntries(Array.from({ length: RECORD_CELL_COUNT_MAX }, (_, at) => [`p${at}`, at]));

const who = fc.nat(2);
const id = fc.constantFrom("a", "b", "c", "d");
const value = fc.constantFrom<Json>(0, 1, 2, "a", "b", null, LARGE, `${LARGE}!`);
const elements = fc.subarray(["1", "2"]);
const draft = fc.oneof(
  {
    weight: 8,
    arbitrary: fc
      .record(
        { id, p: value, q: value, isWide: fc.nat(9), add: elements },
        { requiredKeys: ["id", "isWide"] },
      )
      .map(({ id, isWide, add, ...fields }): Draft => ({
        kind: UPSERT,
        id,
        fields: { ...fields, ...(isWide === 0 && WIDE) },
        sets: add === undefined ? [] : [{ field: "s", add }],
      })),
  },
  fc.record({ id, unset: fc.subarray(["p", "q"]) }),
  fc.record({ id, sets: elements.map((remove) => [{ field: "s", remove }]) }),
  fc.record({ id, kind: fc.constantFrom(DELETE, DELETE, RESTORE) }),
);
const query = fc.record({
  where: fc.constantFrom<Where>(
    {},
    { p: 1 },
    { q: { not: null } },
    { p: { gte: "b" }, q: { not: 0 } },
    { s: { has: 1 } },
    { q: { search: "e!" } },
  ),
  orderBy: fc.constantFrom<string[]>([], ["p"], ["-q"], ["q", "-p"]),
  limit: fc.constantFrom(0, 2),
});
const step = fc.oneof(
  { weight: 6, arbitrary: fc.record({ who, draft }) },
  { weight: 3, arbitrary: fc.record({ who, from: who }) },
  { weight: 1, arbitrary: fc.record({ who, cut: fc.nat() }) },
);

/** A register shows the latest value that no write has replaced. A cut write replaces too, but only for one that replaces it. */
function modelOf({ log }: Replica): Record<string, Json>[] {
  const registers = new Map<
    string,
    { id: string; rank: string; content: string; replaced: string[]; isCut: boolean }[]
  >();
  for (const { op, role } of log)
    for (const row of (op.payload as rowsV1.RowsOp).rows) {
      const existence = {
        field: "",
        element: "",
        value: row.isDeleted ? "" : "1",
        supersedes: row.supersedes,
      };
      for (const { field, element, value: content, supersedes } of [existence, ...row.cells]) {
        const key = JSON.stringify([row.id, field, element]);
        const rank = toHex(concatBytes(op.id.subarray(0, 8), op.author, op.id));
        const written = {
          id: toHex(op.id),
          rank,
          content,
          replaced: supersedes.map(toHex),
          isCut: role === "cut",
        };
        registers.set(key, [...(registers.get(key) ?? []), written]);
      }
    }
  const all = new Map<string, Record<string, Json>>();
  for (const [key, writes] of [...registers].sort(([a], [b]) => (a < b ? -1 : 1))) {
    const [id, field, element] = JSON.parse(key) as [string, string, string];
    const replaced = new Set(writes.flatMap((each) => (each.isCut ? [] : each.replaced)));
    for (const name of replaced)
      for (const more of writes.find((each) => each.id === name)!.replaced) replaced.add(more);
    const shown = writes
      .filter((each) => !each.isCut && !replaced.has(each.id) && each.content !== "")
      .sort((a, b) => (a.rank < b.rank ? 1 : -1))[0];
    const row = all.get(id);
    if (shown === undefined) continue;
    if (field === "") all.set(id, { id });
    else if (row === undefined) continue;
    else if (element === "") row[field] = JSON.parse(shown.content);
    else row[field] = [...((row[field] ?? []) as Json[]), JSON.parse(element)];
  }
  return [...all.values()];
}

async function expectModel(
  on: Replica,
  { where, orderBy, limit }: { where: Where; orderBy: string[]; limit: number },
) {
  const readerOf =
    (row: Record<string, Json>): FieldReader =>
    (name) =>
      row[name];
  const expected = modelOf(on)
    .filter((row) => matches(where, readerOf(row)))
    .sort((a, b) => compareRows(orderBy, readerOf(a), readerOf(b)));
  const request = { table: "t", where: JSON.stringify(where), orderBy, limit, defaults: "{}" };
  const found = (await select(on, request)).map(({ id, fields }) => ({ id, ...JSON.parse(fields) }));
  expect(found).toEqual(expected.slice(0, limit || undefined));
  const { orderBy: _orderBy, limit: _limit, ...counted } = request;
  expect((await on.methods.count(counted)).count).toBe(expected.length);
}

function converted({ state }: Replica): MemoryState {
  const next = new MemoryState(rows.tables);
  for (const table of rows.tables)
    for (const [key, value] of state.reader.table(table).range())
      rows.convertRow!(next, { table, key, value }, 1);
  return next;
}

test("queries give the rows of the model in both layouts, and the first converts into the second", async () => {
  const steps = fc.array(fc.tuple(step, query), { minLength: 10, maxLength: 40, size: "max" });
  await fc.assert(
    fc.asyncProperty(steps, async (all) => {
      const members = [1, 2, 2].map(
        (schema, at) => new MemoryReplica(rows, { author: `m${at}`, schema, hasWindow: true }),
      );
      for (const [each, asked] of all) {
        const on = members[each.who]!;
        if ("from" in each) on.pull(members[each.from]!);
        else if ("draft" in each)
          await write(on, each.draft).catch((error: unknown) =>
            expect(error).toMatchObject({ code: "not-found" }),
          );
        else if (on.log.length > 0) {
          const { id } = on.log[each.cut % on.log.length]!.op;
          for (const member of members) if (member.has(id)) member.reapply([{ id, role: "cut" }]);
        }
        await expectModel(on, asked);
        await expectModel(on, { ...asked, where: { p: { contains: "É" } } });
      }
      for (const member of members) for (const other of members) member.pull(other);
      const [old, ...others] = members as [Replica, Replica, Replica];
      for (const other of others) expect(await select(other)).toEqual(await select(old));
      expect(others[1].state.dump()).toBe(others[0].state.dump());
      const contentOf = (state: MemoryState) =>
        rows.tables.map((name) => Array.from(state.table(name).range(), (row) => row.map(toHex).join()));
      expect(contentOf(converted(old))).toEqual(contentOf(others[0].state));
      for (const member of members) {
        member.prune();
        await expectModel(member, all[0]![1]);
      }
    }),
    { numRuns: effort(15, 500) },
  );
});
