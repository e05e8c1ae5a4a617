import { describe, expect, it } from "vitest";
import { StoreHolder } from "../../../../../test/harness/stores/store-holder.ts";
import { logOf } from "../../../../../test/harness/stores/team.ts";
import { SEALED_VALUE_BYTES_MAX } from "../../src/limits.ts";
import { rows } from "../../src/index.ts";
import { changeOf, DELETE, fileNamed, INSERT, RESTORE, UPSERT } from "../replicas.ts";
import { club, firstOf, NOTES, STORED_NOTES, syncAll, tableIn } from "./club.ts";

const SECRET = { text: "a planted secret", rank: 1 };

it("shows a row to the circle's people, and stores only its plain fields readably", async () => {
  const { ann, ben, cara, eve } = await club();
  await ben.write({ kind: INSERT, fields: SECRET });
  await syncAll(ann, ben, cara, eve);
  expect([await cara.read(), await ann.read(), await eve.read()]).toEqual([{ a: SECRET }, {}, {}]);
  expect(await ben.read({ table: STORED_NOTES })).toEqual({
    a: { rank: 1, text: { $sealed: expect.stringMatching(/^[\w-]{104}$/) } },
  });
  await expect(eve.write({ kind: DELETE })).rejects.toMatchObject({ code: "permission-denied" });
});

it("writes ordinary tables and several circles at once, and names them as the request did", async () => {
  const { ben, cara, eve } = await club();
  const chat = tableIn({ people: [ben.key, eve.key] }, { rule: "admins" });
  await expect(ben.write({ kind: INSERT, table: chat })).rejects.toThrow('write the rows of "notes"');

  const tables = [NOTES, tableIn({ people: [ben.key, eve.key] }), "t"];
  const before = ben.writeCount;
  const undo = await ben.write(...tables.map((table) => ({ kind: INSERT, table, fields: SECRET })));
  expect([ben.writeCount - before, undo.map(({ table }) => table)]).toEqual([1, tables.toReversed()]);
  await syncAll(ben, cara, eve);
  const counts = (member: typeof ben) =>
    Promise.all(tables.map(async (table) => (await member.select({ table })).length));
  expect([await counts(cara), await counts(eve)]).toEqual([
    [1, 0, 1],
    [0, 1, 1],
  ]);
});

it("keeps the order of writes while a key is written, also after one that fails", async () => {
  const { ben, eve } = await club();
  const results = await Promise.allSettled([
    ben.write({ kind: INSERT, fields: { text: "1" } }, { kind: INSERT, table: "t", fields: { n: 1 } }),
    ben.write({ table: "t", fields: { n: 2 } }),
    ben.write({ kind: INSERT, table: tableIn({ name: "other" }) }),
    ben.write(
      { kind: INSERT, table: tableIn({ people: [ben.key, eve.key] }), fields: SECRET },
      { fields: { text: "2" } },
    ),
    ben.write({ fields: { text: "3" } }),
    ben.write({ table: "t", fields: { n: 3 } }),
  ]);
  expect(results.flatMap(({ status }, at) => (status === "rejected" ? at : []))).toEqual([2]);
  expect([await ben.read(), await ben.read({ table: "t" })]).toEqual([{ a: { text: "3" } }, { a: { n: 3 } }]);
});

it("seals with a new key if somebody is removed while the write waits for a file", async () => {
  const { ann, ben, cara } = await club();
  await ben.write({ kind: INSERT, fields: { text: "before" } });
  await ann.choose(cara, false);
  ben.store.state!.useFileHolder(async () => {
    await ben.pull(ann);
    return true;
  });
  await ben.write(
    { kind: INSERT, id: "b", fields: SECRET },
    { kind: INSERT, table: "t", files: [fileNamed("f", 1)] },
  );
  // Cara's modified node ignores her removal, but has no wrap of the new key.
  await cara.pull(ben);
  await ann.choose(cara, true);
  await cara.pull(ann);
  expect(await cara.read()).toEqual({ a: { text: "before" } });
});

describe("opened values are compared", () => {
  it("so a write that changes nothing writes nothing", async () => {
    const { ben, cara } = await club();
    await ben.write({ kind: UPSERT, fields: SECRET, defaults: '{"done":false}' });
    await cara.pull(ben);
    const before = cara.writeCount;
    const undo = await cara.write(
      { kind: UPSERT, fields: SECRET, defaults: '{"done":true}' },
      { fields: SECRET },
    );
    expect([undo, cara.writeCount, await cara.read()]).toEqual([
      [],
      before,
      { a: { ...SECRET, done: false } },
    ]);
  });

  it("so only different concurrent values are a conflict, which `seen` ends", async () => {
    const { ben, cara } = await club();
    await ben.write({ kind: INSERT, fields: SECRET });
    await cara.pull(ben);
    await ben.write({ fields: { text: "same", note: "Ben's" } });
    await cara.write({ fields: { text: "same", note: "Cara's" } });
    await syncAll(ben, cara);
    const [conflict, ...others] = (await ben.select())[0]!.conflicts;
    expect([conflict!.versions.map(({ value }) => value).sort(), others]).toEqual([
      [`"Ben's"`, `"Cara's"`],
      [],
    ]);
    await ben.write({ fields: { note: "both" }, seen: { ids: conflict!.versions.map(({ id }) => id) } });
    expect((await ben.select())[0]!.conflicts).toEqual([]);
    expect((await ben.methods.conflicts({})).conflicts).toEqual([]);
  });

  it("so undo and redo work after a value was sealed again, and spare the work of others", async () => {
    const { ben, cara } = await club();
    const undoInsert = await ben.write({ kind: INSERT, fields: SECRET });
    const undoEdit = await ben.write({ fields: { text: "edited" } });
    const redoEdit = await ben.undo(undoEdit);
    const redoInsert = await ben.undo(undoInsert);
    expect(await ben.read()).toEqual({});
    await ben.undo(redoInsert);
    const undoAgain = await ben.undo(redoEdit);
    expect(await ben.read()).toEqual({ a: { ...SECRET, text: "edited" } });

    await cara.pull(ben);
    await cara.write({ fields: { text: "Cara's" } });
    await ben.pull(cara);
    await ben.undo([...undoAgain, ...undoInsert]);
    await ben.write({ kind: DELETE });
    await ben.write({ kind: RESTORE });
    expect(await ben.read()).toEqual({ a: { ...SECRET, text: "Cara's" } });
  });

  it("and a plain value that looks sealed comes back as it was", async () => {
    const { ben } = await club();
    await ben.write({ kind: INSERT, fields: { topic: { $sealed: "AAAA" } } });
    expect(await ben.read()).toEqual({ a: { topic: { $sealed: "AAAA" } } });
  });
});

it("names the true limits, and the table as the app does", async () => {
  const { ben } = await club();
  const text = "x".repeat(SEALED_VALUE_BYTES_MAX - 2);
  await ben.write({ kind: INSERT, fields: { text, more: text } });
  expect(await ben.read()).toEqual({ a: { text, more: text } });
  for (const tooLong of [`${text}x`, text + text])
    await expect(ben.write({ fields: { text: tooLong } })).rejects.toThrow(
      "(190.0 KiB) are allowed in a circle",
    );
  await expect(ben.write({ fields: { third: text } })).rejects.toThrow(
    /^the row "a" of "notes" would .*: split it$/,
  );
  await expect(ben.write({ id: "b" })).rejects.toThrow('"notes" has no row "b"');
  const table = tableIn({ name: "board" }, { name: "n".repeat(41) });
  await expect(ben.write({ kind: INSERT, table })).rejects.toThrow("at most 40 are allowed");
});

it("refuses what a circle cannot do", async () => {
  const { ben } = await club();
  const table = NOTES;
  const refusals: [() => Promise<unknown>, string][] = [
    [
      () => ben.select({ where: '{"$or":[{"text":"x"}]}' }),
      '"text" of "notes" is sealed, so a node cannot filter',
    ],
    [() => ben.select({ orderBy: ["-text"] }), "cannot sort by it"],
    [() => ben.methods.count({ table, where: '{"text":"x"}', defaults: "{}" }), "cannot filter by it"],
    [() => firstOf(ben.methods.followTotals({ table, by: "text" })), "cannot group by it"],
    [() => firstOf(ben.methods.followTotals({ table, sum: "cost" })), "cannot add up"],
    [() => firstOf(ben.methods.followUnread({ table, by: "text" })), "cannot group by it"],
    [() => ben.write({ kind: INSERT, files: [fileNamed("f", 1)] }), "is a file, which a circle cannot have"],
    [() => ben.write({ kind: INSERT, sets: [{ field: "tags", add: ["1"] }] }), "is a set"],
    [() => ben.methods.pushText({ table, id: "a", field: "body" }), "has no rich texts"],
    [() => firstOf(ben.methods.followText({ table, id: "a", field: "body" })), "has no rich texts"],
  ];
  for (const [call, message] of refusals) await expect(call()).rejects.toThrow(message);
});

it("writes no plain value under the stored name, which only deletes and restores", async () => {
  const { ben } = await club();
  await ben.write({ kind: INSERT, fields: SECRET });
  const stored = { table: STORED_NOTES, id: "a" };
  const row = { ...stored, new: true };
  const fields = '{"other":"plain"}';
  const calls = [
    () => ben.methods.insert({ ...row, id: "b", fields }),
    () => ben.methods.update({ ...row, fields }),
    () => ben.methods.load({ table: STORED_NOTES, new: true, rows: [fields] }),
    () => ben.methods.attach({ ...row, field: "image", file: fileNamed("f", 1) }),
    () => ben.write({ table: STORED_NOTES, fields }),
    () =>
      ben.write(
        { fields: { text: "x" } },
        { table: STORED_NOTES.replace("notes", "more"), kind: INSERT, fields },
      ),
  ];
  for (const call of calls) await expect(call()).rejects.toThrow("only an app can write");
  const { Doc, encodeStateAsUpdate } = await import("yjs");
  const doc = new Doc();
  doc.getText().insert(0, "plain");
  const push = ben.methods.pushText({ ...stored, field: "body", update: encodeStateAsUpdate(doc) });
  await expect(push).rejects.toThrow("has no rich texts");

  await ben.methods.delete(stored);
  await ben.methods.restore(stored);
  expect(await ben.read()).toEqual({ a: SECRET });
});

it("says what a team needs for circles", async () => {
  const changes = (device: StoreHolder) => {
    const table = tableIn({ people: [device.signer.publicKey, new StoreHolder("ben").signer.publicKey] });
    return [changeOf({ kind: INSERT, table, fields: SECRET })];
  };
  for (const [isEncrypted, message] of [
    [false, "need an encrypted team"],
    [true, "an admin must open this store"],
  ] as const) {
    const ann = await StoreHolder.foundAtLevel3("ann", { isEncrypted });
    const store = await ann.createChild(rows);
    await expect(store.methods.write({ changes: changes(ann) })).rejects.toThrow(message);
    expect(logOf(store)).toHaveLength(1);
  }
});

it("moves no row out of its circle or into one", async () => {
  const { ben } = await club();
  await ben.write({ kind: INSERT, fields: { text: "secret" } }, { table: "tasks", kind: INSERT });
  const moves = [
    { table: "tasks", id: "b", movedFrom: { table: NOTES, id: "a" } },
    { table: "tasks", id: "b", movedFrom: { table: STORED_NOTES, id: "a" } },
    { id: "b", movedFrom: { table: "tasks", id: "a" } },
  ];
  for (const move of moves)
    await expect(ben.write({ kind: INSERT, ...move })).rejects.toMatchObject({ code: "invalid-argument" });
  expect(await ben.read()).toEqual({ a: { text: "secret" } });
});
