/** `store restore` for tables. */
import { utf8 } from "@lattice/model";
import { MemoryReplica } from "@lattice/testkit";
import { expect, test } from "vitest";
import { rows } from "../src/index.ts";
import { BATCH_ROW_COUNT_MAX } from "../src/limits.ts";
import { storedName } from "../src/rules.ts";
import { DELETE, fileNamed, INSERT, pair, replica, rowOf, sync, write, type Replica } from "./replicas.ts";

async function restore(on: Replica, past: Replica, { prefix = "", dryRun = false, holdsFiles = true } = {}) {
  const context = { ...on.commandContext(), holdFile: async () => holdsFiles };
  const lines: string[] = [];
  for await (const items of rows.past!.restore!(context, {
    past: past.state.reader,
    prefix: utf8(prefix),
    dryRun,
  }))
    for (const { action, subject, hadConflict } of items)
      lines.push(`${action} ${Buffer.from(subject).toString()}${hadConflict ? "!" : ""}`);
  return lines;
}

const dumpOf = async (on: Replica) =>
  (await on.methods.dump({ table: "t" })).rows.map((row) => JSON.parse(row));
const load = (on: Replica, ...all: object[]) =>
  on.methods.load({ table: "t", new: true, rows: all.map((row) => JSON.stringify(row)) });

test("values, sets, texts and deleted rows come back, and newer rows go", async () => {
  const ann = replica("ann");
  const $kinds = { tags: "set", note: "text", body: "blocks" };
  await load(
    ann,
    { id: "a", n: 1, tags: ["x", "y"], note: "one two", body: "a\nb", $kinds },
    { id: "b", n: 2 },
    { id: "c" },
  );
  const past = ann.reopen();
  const before = await dumpOf(ann);
  await load(
    ann,
    { id: "a", n: 3, more: true, tags: ["y", "z"], note: "one 2", body: "a\nc\nd" },
    { id: "d" },
  );
  await write(ann, { kind: DELETE, id: "b" }, { kind: INSERT, table: "u" });
  const changes = ["changed t/a", "added t/b", "unchanged t/c", "deleted t/d"];
  const { length } = ann.log;
  expect([await restore(ann, past, { dryRun: true }), ann.log.length]).toEqual([
    [...changes, "deleted u/a"],
    length,
  ]);
  expect(await restore(ann, past, { prefix: "t/" })).toEqual(changes);
  expect([await dumpOf(ann), await ann.methods.count({ table: "u" })]).toEqual([before, { count: 1 }]);
  expect(await restore(ann, past, { prefix: "t/" })).toEqual([
    "unchanged t/a",
    "unchanged t/b",
    "unchanged t/c",
  ]);
});

test("a row that was replaced gets its old time of creation and its text again", async () => {
  const ann = replica("ann");
  await load(ann, { id: "a", note: "old", $created: 7, $kinds: { note: "text" } });
  const past = ann.reopen();
  const before = await dumpOf(ann);
  await write(ann, { kind: DELETE });
  await write(ann, { kind: INSERT, fields: { n: 1 } });
  expect([await restore(ann, past), await dumpOf(ann)]).toEqual([["changed t/a"], before]);
});

test("a field that had a conflict gets the value that was shown", async () => {
  const [ann, ben] = await pair();
  await write(ann, { fields: { n: 1 } });
  await write(ben, { fields: { n: 2 } });
  sync(ann, ben);
  const past = ann.reopen();
  const before = await dumpOf(ann);
  expect(await restore(ann, past)).toEqual(["unchanged t/a!"]);
  await write(ann, { fields: { n: 3 } });
  expect([await restore(ann, past), await dumpOf(ann)]).toEqual([["changed t/a!"], before]);
});

test("a conflict that the past did not have ends, although it shows the right value", async () => {
  for (const earlier of [[2], [0, 2]]) {
    const [ann, ben] = await pair();
    const writeApart = async (values: number[]) => {
      for (const [at, n] of values.entries())
        await write([ann, ben].at(at - values.length)!, { fields: { n } });
      sync(ann, ben);
    };
    await writeApart(earlier);
    const past = ann.reopen();
    const before = await dumpOf(ann);
    await write(ann, { fields: { n: 3 } });
    sync(ann, ben);
    await writeApart([1, 2]);
    expect(await dumpOf(ann)).toEqual(before);
    expect(await restore(ann, past)).toEqual([earlier.length > 1 ? "changed t/a!" : "changed t/a"]);
    expect((await rowOf(ann))!.conflicts).toEqual([]);
  }
});

test.each([
  ["many rows", BATCH_ROW_COUNT_MAX + 1, ""],
  ["large rows", 5, "x".repeat(250_000)],
])("%s come back in several writes, and a repetition writes nothing", async (_, count, text) => {
  const ann = replica("ann");
  for (let at = 0; at < count; at++) await write(ann, { kind: INSERT, id: `r${at}`, fields: { text } });
  const past = ann.reopen();
  await write(
    ann,
    ...Array.from({ length: count }, (_each, at) => ({ id: `r${at}`, fields: { text: "new" } })),
  );
  const { length } = ann.log;
  for (const _round of [1, 2]) expect(await restore(ann, past)).toHaveLength(count);
  expect([ann.log.length - length, await dumpOf(ann)]).toEqual([2, await dumpOf(past)]);
});

test("a row whose file is gone stays as it is", async () => {
  const ann = replica("ann");
  await write(ann, { kind: INSERT, files: [fileNamed("a", 1)] }, { kind: INSERT, id: "b" });
  const past = ann.reopen();
  await write(ann, { files: [fileNamed("b", 2)] }, { kind: DELETE, id: "b" });
  expect(await restore(ann, past, { holdsFiles: false })).toEqual(["missing-file t/a", "added t/b"]);
  expect(await restore(ann, past)).toEqual(["changed t/a", "unchanged t/b"]);
});

test("many rows come back from a state in the other layout, each once", async () => {
  const past = new MemoryReplica(rows, { author: "ann", schema: 1 });
  const ids = Array.from({ length: 300 }, (_, at) => `r${at}`);
  await write(past, ...ids.map((id) => ({ kind: INSERT, id, fields: { n: 1, o: 2 } })));
  const ben = replica("ben");
  ben.pull(past);
  await write(ben, ...ids.map((id) => ({ id, fields: { n: 2 } })));
  expect(await restore(ben, past)).toEqual(ids.toSorted().map((id) => `changed t/${id}`));
  expect(await dumpOf(ben)).toEqual(await dumpOf(past));
});

test("a writer restores nothing that a rule forbids", async () => {
  const ann = new MemoryReplica(rows, { author: "ann", role: "admin" });
  const ben = replica("ben");
  await write(ann, { kind: INSERT, table: storedName("prices", "admins") });
  ben.pull(ann);
  await expect(restore(ben, replica("empty"), { dryRun: true })).rejects.toThrow("only admins");
  for (const prefix of ["prices@admins/", "prices/"])
    expect(await restore(ann, replica("empty"), { prefix, dryRun: true })).toEqual([
      "deleted prices@admins/a",
    ]);
});
