/** Restores, reverts, erasures and other changes of the past, after which each value must still open. */
import { redateWrites } from "@lattice/kernel";
import { Past } from "@lattice/kernel/internal";
import { copiedSnapshot, switchStore, writeSnapshot } from "@lattice/kernel/internal/pruning";
import { sha256, toHex, utf8 } from "@lattice/model";
import { expect, it } from "vitest";
import { logOf } from "../../../../../test/harness/stores/team.ts";
import { everyCircleTableName } from "../../src/circles/index.ts";
import { rows, rowsV1 } from "../../src/index.ts";
import { DELETE, INSERT } from "../replicas.ts";
import { club, Member, NOTES, STORED_NOTES, syncAll, tableIn } from "./club.ts";

const OLD = { text: "old", rank: 1 };

/** Returns the time before the next write. */
function now({ device: { clock } }: Member): number {
  clock.advance(1000);
  const atMs = clock.now();
  clock.advance(1000);
  return atMs;
}

/** By default, it names the board. */
function restore({ store }: Member, atMs: number, { dryRun = false, prefix = STORED_NOTES } = {}) {
  return new Past().restore(store, { atMs, prefix: utf8(prefix), dryRun });
}

/** Returns a function that reverts the last write. */
function reverter(writer: Member) {
  const writes = [toHex(sha256(logOf(writer.store).at(-1)!.body))];
  return ({ store }: Member) => new Past().revert(store, { writes, dryRun: false });
}

it("an insider restores values by sealing them again, with a new key if needed, and only once", async () => {
  const { ann, ben, cara } = await club();
  await ben.write({ kind: INSERT, fields: OLD }, { kind: INSERT, id: "b", fields: OLD });
  const atMs = now(ben);
  await ben.write({ fields: { text: "new", rank: 2, more: 1 } }, { kind: DELETE, id: "b" });
  await ben.write({ kind: INSERT, id: "b", fields: { text: "another row" } });
  await ann.choose(ann, true);
  await cara.pull(ann);
  await cara.pull(ben);
  const rootCount = cara.device.all().length;
  expect((await restore(cara, atMs, { dryRun: true })).counts.changed).toBe(2);
  expect(cara.device.all()).toHaveLength(rootCount);

  expect((await restore(cara, atMs)).counts.changed).toBe(2);
  expect((await restore(cara, atMs)).counts).toMatchObject({ changed: 0, unchanged: 2 });
  await ben.pull(cara);
  expect(await ben.read()).toEqual({ a: OLD, b: OLD });
  expect((await ben.read({ table: STORED_NOTES }))["a"]).toEqual({
    rank: 1,
    text: { $sealed: expect.any(String) },
  });
});

it("an outsider changes no row by a restore or a revert, and is told so", async () => {
  const { ann, ben } = await club();
  await ben.write({ kind: INSERT, fields: OLD }, { kind: INSERT, id: "b", fields: OLD });
  const atMs = now(ben);
  await ben.write({ fields: { rank: 2 } }, { kind: DELETE, id: "b" }, { kind: INSERT, id: "c", fields: OLD });
  const revert = reverter(ben);
  await ann.pull(ben);
  const report = { counts: { added: 0, changed: 0, deleted: 0 }, sealedCount: 3 };
  expect(await restore(ann, atMs, { prefix: "" })).toMatchObject(report);
  expect(await restore(ann, atMs)).toMatchObject(report);
  expect(await revert(ann)).toMatchObject(report);
  await ben.pull(ann);
  expect(await ben.read()).toEqual({ a: { ...OLD, rank: 2 }, c: OLD });
});

it("an insider's restore changes only the circle that it names", async () => {
  const { ben, cara } = await club();
  const table = tableIn({ people: [ben.key, cara.key] });
  await ben.write({ kind: INSERT, fields: OLD }, { kind: INSERT, table, fields: OLD });
  const atMs = now(ben);
  await ben.write({ kind: DELETE }, { kind: DELETE, table });
  for (const prefix of ["", "$"])
    expect(await restore(ben, atMs, { prefix })).toMatchObject({ counts: { added: 0 }, sealedCount: 2 });

  await restore(ben, atMs);
  expect([await ben.read(), await ben.read({ table })]).toEqual([{ a: OLD }, {}]);
});

it("an insider reverts one write after another, although each revert seals again", async () => {
  const { ben } = await club();
  await ben.write({ kind: INSERT, fields: OLD });
  await ben.write({ fields: { text: "second" } });
  const revertSecond = reverter(ben);
  await ben.write({ fields: { text: "third" } });
  await reverter(ben)(ben);
  expect(await revertSecond(ben)).toMatchObject({ counts: { changed: 1 }, keptCount: 0 });
  expect(await ben.read()).toEqual({ a: OLD });
});

it("an insider repairs a spoiled row by a revert, and does not make a forged value count by a restore", async () => {
  const { ben, eve } = await club();
  await ben.write({ kind: INSERT, fields: OLD });
  await eve.pull(ben);
  const supersedes = (await eve.select({ table: STORED_NOTES }))[0]!.writes.map(({ id }) => id);
  await eve.forge({ supersedes, cells: [{ field: "text", value: '"forged"', supersedes }] });
  const atMs = now(eve);
  await ben.pull(eve);
  expect(await ben.read()).toEqual({});
  await reverter(eve)(ben);
  expect(await ben.read()).toEqual({ a: OLD });
  expect(await restore(ben, atMs)).toMatchObject({ sealedCount: 1 });
  expect(await ben.read()).toEqual({ a: OLD });
});

it("an admin outside a list waits for its deletions, and deletes its hidden rows, without seeing any", async () => {
  const { ann, ben, cara } = await club();
  const table = tableIn({ people: [ben.key, cara.key] });
  await ben.write(
    { kind: INSERT, table, fields: OLD },
    { kind: INSERT, table, id: "b", fields: { topic: "a" } },
  );
  const changes = [rowsV1.Change.create({ kind: DELETE, table, id: "a" })];
  await ben.methods.writeRelated({ changes, relations: [{ table, field: "topic", parent: table }] });
  await cara.write({ kind: INSERT, fields: OLD });
  await cara.write({ kind: DELETE });
  await syncAll(ann, ben, cara);

  const inAll = everyCircleTableName({ name: "notes" });
  const deletionsOf = async (on: Member, name: string) => (await on.methods.trash({ table: name })).deletions;
  const { rows: listed, deletions } = await ann.methods.trash({ table: inAll });
  const expected = [...(await deletionsOf(ben, table)), ...(await deletionsOf(cara, NOTES))];
  expect([listed, new Set(deletions), deletions.length]).toEqual([[], new Set(expected), 2]);

  await ann.methods.deleteHidden({ relations: [{ table: inAll, field: "topic", parent: inAll }] });
  await ben.pull(ann);
  expect((await ben.methods.trash({ table })).rows.map(({ row }) => row!.id).sort()).toEqual(["a", "b"]);
});

it("values open after an outsider's erasure and a checkpoint, and an erased id can be used again", async () => {
  const { ann, ben, cara } = await club();
  await ben.write({ kind: INSERT, fields: OLD }, { kind: INSERT, id: "b", fields: OLD });
  await cara.pull(ben);
  await ben.write({ kind: DELETE, id: "b" }, { fields: { text: "Ben's" } });
  await cara.write({ fields: { text: "Cara's" } });
  await syncAll(ann, ben, cara);
  await rows.beforeErasure!(ann.store.state!.parts.commandContext({}));
  await ben.pull(ann);

  const parts: Uint8Array[] = [];
  const put = async (at: number, part: Uint8Array) => void (parts[at] = part);
  await writeSnapshot(ann.store, { lastWseq: ann.store.durableWseq, put });
  const { store, device } = ben;
  const genesis = logOf(store)[0]!;
  const hash = sha256(parts[0]!);
  await switchStore(store.place!, device.random, {
    live: { store, close: () => store.close() },
    type: store.type,
    roles: store.outerRoles,
    self: store.author,
    clock: device.clock,
    source: copiedSnapshot({ name: hash, snapshot: hash }, (at) => parts[at]!),
  });

  const pruned = new Member(device, await device.openChild(rows, genesis));
  const { versions } = (await pruned.select())[0]!.conflicts[0]!;
  expect(versions.map(({ value }) => value).sort()).toEqual([`"Ben's"`, `"Cara's"`]);
  expect((await pruned.methods.trash({ table: NOTES })).rows).toEqual([]);
  await pruned.write({ kind: INSERT, id: "b", fields: { text: "again" } });
  expect((await pruned.read())["b"]).toEqual({ text: "again" });
});

it("values open after their writes were redated", async () => {
  const { ben, cara } = await club();
  await ben.write({ kind: INSERT, fields: OLD });
  await cara.pull(ben);
  const { clock } = ben.device;
  clock.jump(3_600_000);
  await ben.write({ fields: { text: "early" } });
  const early = (await ben.select())[0]!.updatedMs;
  clock.jump(-3_600_000);
  await redateWrites(ben.store);
  await cara.pull(ben);
  const [row] = await cara.select();
  expect([row!.fields, row!.updatedMs < early]).toEqual(['{"rank":1,"text":"early"}', true]);
});
