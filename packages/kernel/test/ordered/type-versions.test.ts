import { toHex, utf8, type Intention, type Signer } from "@lattice/model";
import { defineStore, jsonClient, type JsonClient } from "@lattice/store";
import { Role } from "@lattice/systemstore";
import { signerNamed } from "@lattice/testkit";
import { describe, expect, it } from "vitest";
import { StoreHolder } from "../../../../test/harness/stores/store-holder.ts";
import { app, setSchemaOps } from "../../../../test/harness/stores/ops.ts";
import { picture } from "../../../../test/harness/stores/picture.ts";
import { logOf } from "../../../../test/harness/stores/team.ts";
import { versionedSeats, type Booking, type Seats } from "../../../../test/harness/stores/versioned-seats.ts";
import { World, type Forged } from "../../../../test/harness/stores/world.ts";
import { syncStores, type Store } from "../../src/index.ts";

const [ben, cara] = ["ben", "cara"].map(signerNamed) as [Signer, Signer];

describe.each(["ordered", "plain"] as const)("the versions of a type that is %s", (kind) => {
  const [v1, v2, v3] = versionedSeats(kind);

  /** A store of version 1 with two writers, and then a raise to version 2 with its fence. */
  function history() {
    const world = new World(v1);
    const admitBen = world.admit(ben);
    const admitCara = world.admit(cara, Role.WRITER, admitBen.intention);
    const book = (by: Signer, prev: Intention, op: Booking, { schema = 1, seen = admitCara } = {}): Forged =>
      world.forge(by, prev, {
        ops: app(v1.payload.toBinary({ op: JSON.stringify(op) }), schema),
        condition: [seen.intention.id],
      });
    const early = book(ben, world.first, { name: "early", count: 6 });
    const raise = world.forge(world.owner, admitCara.intention, { ops: setSchemaOps(2) });
    const fence = world.forge(world.owner, raise.intention, { ops: app(new Uint8Array(0), 2) });
    const open = async (type: Seats, writes: readonly Forged[], signer = world.owner) => {
      const store = await world.store<JsonClient>({ type, signer });
      await store.ingest(writes);
      return Object.assign(store, { seats: jsonClient(type, store.methods) });
    };
    return { world, book, open, before: [admitBen, admitCara, early], early, raise, fence };
  }

  it("keep the result and the digest of earlier writes", async () => {
    const { world, book, open, before, early } = history();
    const writes = [...before, book(ben, early.intention, { name: "greedy", count: 7 })];
    const [old, updated] = [v1, v3].map((type) => world.replica({ type }));
    for (const replica of [old!, updated!]) replica.ingest(writes);
    expect(picture(updated!)).toEqual(picture(old!));
    await using store = await open(v3, writes);
    expect(await store.seats.read()).toEqual({ early: 6 });
  });

  it("write in the version of the store, unless that would lose a field", async () => {
    const { open, before } = history();
    await using store = await open(v3, before, cara);
    await store.seats.submit({ name: "old form", count: 5 });
    await expect(store.seats.submit({ name: "noted", count: 1, note: "aisle" })).rejects.toMatchObject({
      code: "failed-precondition",
      message: expect.stringContaining("needs version 2 of test:seats") as string,
    });
    expect(await store.seats.read()).toEqual({ early: 6, "old form": 5 });
  });

  it("can be raised only by an admin, one at a time", async () => {
    const { open, before } = history();
    await using writers = await open(v3, before, cara);
    const { count } = writers.history.local.summary();
    await expect(writers.raise({ schema: 2 })).rejects.toMatchObject({ code: "permission-denied" });
    expect(writers.history.local.summary().count).toBe(count);

    await using store = await open(v3, before);
    await store.raise({ schema: 2 });
    await expect(store.seats.submit({ name: "five", count: 5 })).rejects.toThrow("at most 4 seats");
    await store.seats.submit({ name: "four", count: 4, note: "aisle" });
    await store.raise({ schema: 3 });
    await expect(store.seats.submit({ name: "three", count: 3 })).rejects.toThrow("at most 2 seats");
    expect(await store.seats.read()).toEqual({ early: 6, four: 4 });
    expect(store.status().poisonCount).toBe(0);
  });

  it("are raised by the write of a sole member, unless the new rules refuse it", async () => {
    await using store = await history().open(v2, []);
    await expect(store.seats.submit({ name: "five", count: 5 })).rejects.toThrow("at most 4 seats");
    expect(store.system.schemaNow()).toBe(1);
    await store.seats.submit({ name: "four", count: 4 });
    expect([store.system.schemaNow(), await store.seats.read()]).toEqual([2, { four: 4 }]);
  });

  it("count the writes of members who had not seen the fence under the old rules, in any order", async () => {
    const { world, book, open, before, early, raise, fence } = history();
    const offline = book(ben, early.intention, { name: "offline", count: 6 });
    const between = book(ben, offline.intention, { name: "between", count: 5 }, { seen: raise });
    const fresh = book(cara, world.first, { name: "fresh", count: 5 }, { schema: 2, seen: fence });
    const orders = [
      [raise, fence, fresh, offline, between],
      [offline, raise, between, fence, fresh],
    ];
    const [one, other] = orders.map((order) => {
      const replica = world.replica({ type: v3 });
      for (const write of [...before, ...order]) replica.ingest([write]);
      return picture(replica);
    });
    expect(other).toEqual(one);
    await using newcomer = await open(v2, [...before, ...orders[0]!]);
    expect(await newcomer.seats.read()).toEqual({ early: 6, offline: 6, between: 5 });
  });

  it("refuse a write that builds on the raise and names an older version, and those after it", async () => {
    const { book, open, before, early, raise, fence } = history();
    const cheat = book(ben, early.intention, { name: "cheat", count: 6 }, { seen: fence });
    const next = book(ben, cheat.intention, { name: "next", count: 6 });
    const honest = book(ben, next.intention, { name: "honest", count: 4 }, { schema: 2 });
    const again = book(ben, honest.intention, { name: "again", count: 6 });
    await using store = await open(v2, [...before, raise, fence, cheat, next, honest, again]);
    expect(await store.seats.read()).toEqual({ early: 6, honest: 4 });
    expect(store.state!.poisonReason(cheat.intention.id)).toBe("outdated schema");
  });

  it("stop a raw write of older code at the fence, also while its state is rebuilt", async () => {
    const { open, before, raise, fence } = history();
    await using store = await open(v1, [...before, raise], cara);
    const submit = () => store.submit(v1.json.encode({ name: "raw", count: 1 }));
    await submit();
    await store.ingest([fence]);
    await expect(submit()).rejects.toMatchObject({ code: "unsupported-schema" });
    const held = Promise.withResolvers<void>();
    await store.reproject({ after: held.promise });
    await expect(submit()).rejects.toMatchObject({ code: "unsupported-schema" });
    held.resolve();
  });

  it("give all members one verdict if a child gets a raise before the promotion of its author", async () => {
    const ann = await StoreHolder.found("ann");
    const bob = await ann.admit("bob");
    const cat = await ann.admit("cat");
    const anns: Store = await ann.createChild(v2, { schema: 1 });
    const promotion = { member: bob.signer.publicKey, role: Role.ADMIN, secretHash: new Uint8Array(0) };
    await ann.root.submitSystem({ oneofKind: "admit", admit: { ...promotion, name: "bob" } });
    await bob.pull(ann);
    const bobs: Store = await bob.openChild(v2, logOf(anns)[0]!);
    const cats: Store = await cat.openChild(v2, logOf(anns)[0]!);
    await bobs.raise({ schema: 2 });
    await syncStores(bobs, cats);
    expect(cats.system.schemaNow()).toBe(1);
    const { id } = await cats.submit(v1.json.encode({ name: "unaware", count: 6 }));
    await syncStores(bobs, cats);

    await cat.pull(ann);
    await cats.reconsider({ rolesChanged: true });
    await syncStores(anns, cats);
    for (const store of [anns, bobs, cats])
      expect([store.state!.poisonReason(id), store.state!.digest()]).toEqual([
        "outdated schema",
        anns.state!.digest(),
      ]);
  });

  it("let one author repeat writes of mixed versions, as a copy does", async () => {
    const { world, book, open, before, raise, fence } = history();
    const repeated = book(world.owner, fence.intention, { name: "repeated", count: 6 });
    await using store = await open(v2, [...before, raise, fence, repeated]);
    expect(await store.seats.read()).toEqual({ early: 6, repeated: 6 });
  });
});

it("records a version in the journal only above the first", async () => {
  const [v1, v2] = versionedSeats();
  const world = new World(v1);
  await using store = await world.store<JsonClient>({ type: v2 });
  const op = '{"name":"a","count":1}';
  await store.ingest([world.forge(world.owner, world.first, { ops: app(v1.payload.toBinary({ op })) })]);
  await store.methods.submit({ op });
  const keys = toHex(world.owner.publicKey).repeat(2);
  const rows = Array.from(store.state!.tables.table("ops").range(), ([, row]) => toHex(row));
  expect(rows).toEqual([`02${keys}${toHex(utf8(op))}`, `82${keys}00000002${toHex(utf8(op))}`]);
});

it("gives defineStore the schema of each operation, and that of the store", async () => {
  const applied: number[] = [];
  const type = defineStore({
    type: "test:service",
    schema: 2,
    firstSchema: 1,
    schemaOf: (_payload, storeSchema) => storeSchema,
    service: versionedSeats("plain")[0].json.service,
    payload: versionedSeats("plain")[0].payload,
    tables: [],
    apply: (_tx, { schema }) => [applied.push(schema)],
    commands: { submit: ({ submit }, payload) => submit(payload) },
    queries: { read: () => ({}) },
    streams: { async *watch() {} },
  });
  const world = new World(type);
  await using store = await world.store<JsonClient>({ type });
  await store.ingest([world.admit(ben)]);
  await store.methods.submit({ op: "{}" });
  await store.raise({ schema: 2 });
  await store.methods.submit({ op: "{}" });
  expect(applied).toEqual([1, 2]);
});
