import { LocalDevice } from "@lattice/handle/host";
import { typesAmong } from "@lattice/store";
import { describe, expect, expectTypeOf, it } from "vitest";
import { z } from "zod";
import type { Mesh } from "../../../../../test/harness/nodes/mesh.ts";
import { defineApp, type Team } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";
import { defineJsonStore, defineOrderedStore, Refusal } from "../../src/store.ts";
import { codesOf, scene } from "../members/account-scene.ts";

const v1 = defineOrderedStore({
  type: "example:seats",
  op: z.object({ name: z.string(), count: z.int() }),
  apply: (state, { name, count }) => state.set(name, count),
  read: (state): Record<string, number> => Object.fromEntries(state.entries()),
  queries: {
    countOf: {
      args: z.object({ name: z.string() }),
      read: (state, { name }): number => state.get(name) ?? 0,
    },
  },
});

const v2 = defineOrderedStore({
  previous: v1,
  op: z.object({ name: z.string(), count: z.int(), row: z.int().default(1) }),
  apply(state, { name, count, row }) {
    if (count > 4) throw new Refusal("at most 4 seats");
    state.set(name, count * row);
  },
});

const appWith = (type: typeof v1 | typeof v2) => defineApp({ tables: {}, types: [type] });

async function appOn(mesh: Mesh, name: string, type: typeof v1 | typeof v2) {
  const node = await mesh.node(name);
  const running = { node, close: async () => undefined };
  const device = new LocalDevice({ start: async () => running, erase: () => undefined });
  return { node, app: appWith(type).on({ device }) };
}

it("rolls a second version through a team of apps", async () => {
  await using team = await inMemory(appWith(v1), "ann", { name: "ben", role: "admin", app: appWith(v2) });
  const [ann, ben] = team.members;
  await ann.storeOf(v1).submit({ name: "early", count: 6 });
  await team.settled();
  const seats = ben.storeOf(v2);
  // The default of a new field is not a loss.
  await seats.submit({ name: "old form", count: 5 });
  await expect(seats.submit({ name: "back", count: 1, row: 2 })).rejects.toThrow("needs version 2");
  await team.settled();
  expect(await ann.storeOf(v1).ready()).toEqual({ early: 6, "old form": 5 });
  await expect(ann.storeOf(v1).upgrade()).resolves.toBeUndefined();

  await seats.upgrade();
  await seats.submit({ name: "back", count: 1, row: 2 });
  await expect(seats.submit({ name: "five", count: 5 })).rejects.toThrow("at most 4 seats");
  expect(await seats.ready()).toEqual({ early: 6, "old form": 5, back: 2 });
  expect(await seats.query("countOf", { name: "early" })).toBe(6);
});

it("raises the store of an encrypted team by itself, once the last app is updated", async () => {
  await using world = scene();
  const { keeper, mesh } = world;
  const start = (name: string, type: typeof v1 | typeof v2) => appOn(mesh, name, type);
  const ann = await start("ann", v1);
  const ben = await start("ben", v1);
  const hers = await ann.app.create({ name: "hall", token: keeper.token({ account: "hall" }) });
  await hers.storeOf(v1).submit({ name: "early", count: 6 });
  const his = await ben.app.join(await hers.invite());
  await his.synced();
  await Promise.all([hers.close(), his.close()]);
  await Promise.all([ann.node.close(), ben.node.close()]);

  const updated = [await start("ann", v2), await start("ben", v2)];
  const teams = [];
  for (const { app } of updated) teams.push((await app.resume({ store: hers.id }))!);
  const child = updated[1]!.node.entries().find(({ row }) => row.type.endsWith(v1.type))!;
  await mesh.until(() => child.store?.system.schemaNow() === 2);
  await teams[1]!.storeOf(v2).submit({ name: "back", count: 1, row: 2 });
  expect(await teams[1]!.storeOf(v2).ready()).toEqual({ early: 6, back: 2 });
});

it("shows after synced() that a member who only meets the keeper has other results", async () => {
  await using world = scene();
  const { keeper, mesh } = world;
  const edited = defineOrderedStore({
    type: v1.type,
    op: z.object({ name: z.string(), count: z.int() }),
    apply: (state, { name, count }) => state.set(name, Math.min(count, 4)),
    read: (state): Record<string, number> => Object.fromEntries(state.entries()),
  }) as unknown as typeof v1;
  const ann = await appOn(mesh, "ann", v1);
  const hers = await ann.app.create({ name: "hall", token: keeper.token({ account: "hall" }) });
  await hers.storeOf(v1).submit({ name: "early", count: 6 });
  const invite = await hers.invite();
  await hers.synced();
  await hers.close();
  await ann.node.close();

  const expectDifference = async (team: Team): Promise<void> => {
    await team.synced();
    const { isInSync, problems } = await team.status.ready();
    expect([isInSync, codesOf(problems).includes("states-differ")]).toEqual([false, true]);
  };
  const ben = await appOn(mesh, "ben", edited);
  const his = await ben.app.join(invite);
  expect(await his.storeOf(edited).ready()).toEqual({ early: 4 });
  await expectDifference(his);
  await his.close();
  await ben.node.close();

  const back = await appOn(mesh, "ann", v1);
  await expectDifference((await back.app.resume({ store: hers.id }))!);
});

it("accepts changed results for a team only with a new version", async () => {
  await using team = await inMemory(appWith(v1), "ann", { name: "ben", role: "admin", app: appWith(v2) });
  const [ann, ben] = team.members;
  await ann.storeOf(v1).submit({ name: "early", count: 6 });
  await team.settled();
  await expect(ann.storeOf(v1).upgrade({ acceptChanges: true })).rejects.toThrow("still has version 1");
  await ben.storeOf(v2).upgrade({ acceptChanges: true });
  await ben.storeOf(v2).submit({ name: "back", count: 1, row: 2 });
});

it("lets only an admin upgrade", async () => {
  await using team = await inMemory(appWith(v1), "ann", { name: "ben", app: appWith(v2) });
  await team.members[0].storeOf(v1).submit({ name: "early", count: 6 });
  await team.settled();
  await expect(team.members[1].storeOf(v2).upgrade()).rejects.toMatchObject({ code: "permission-denied" });
});

describe("a later version", () => {
  it("inherits the types of what it leaves out", () => {
    const v3 = defineOrderedStore({
      previous: v2,
      apply: (_state, op) =>
        void expectTypeOf(op).toEqualTypeOf<{ name: string; count: number; row: number }>(),
      queries: {
        has: {
          args: z.object({ name: z.string() }),
          read: (state, { name }) => state.get(name) !== undefined,
        },
      },
    });
    const use = async (team: Team): Promise<void> => {
      const seats = team.storeOf(v3);
      expectTypeOf(await seats.ready()).toEqualTypeOf<Record<string, number>>();
      expectTypeOf(await seats.submit({ name: "a", count: 1 })).toEqualTypeOf<string>();
      expectTypeOf(await seats.query("countOf", { name: "a" })).toEqualTypeOf<number>();
      expectTypeOf(await seats.query("has", { name: "a" })).toEqualTypeOf<boolean>();
      const [refused] = await seats.query("refusals", {});
      expectTypeOf(refused!.op.count).toEqualTypeOf<number>();
      // @ts-expect-error A refused write may be of the first version, which has no row.
      void refused!.op.row;
      // @ts-expect-error The count is missing.
      await seats.submit({ name: "a" });
    };
    expect([use.length, v3.type, v3.schema, v3.layout]).toEqual([1, v1.type, 3, v1.layout]);
  });

  it("replaces the earlier ones among the exports of a module", () => {
    const v3 = defineOrderedStore({ previous: v2 });
    for (const exported of [
      [v1, v3, "other"],
      [v3, v2, v1, v3],
    ])
      expect(typesAmong(exported)).toEqual([v3]);
  });

  it("must be the only one that an app lists", async () => {
    const app = defineApp({ tables: {}, types: [v2, v1] });
    await expect(inMemory(app, "ann")).rejects.toThrow("list only the newest");
  });

  const plain = defineJsonStore({ type: v1.type, op: z.object({}), apply: () => {}, read: () => null });

  it.each([
    [{ previous: undefined }, "previous is undefined: check the import"],
    [{ previous: {} }, "previous must be the result of defineJsonStore"],
    [{ previous: plain, type: "example:other" }, "all versions need the same name"],
    [{ previous: v1 }, "define all versions with defineOrderedStore"],
    [{ previous: plain, schema: 1 }, "schema must be above 1"],
    [{ previous: plain, tracksSeen: true }, "cannot add tracksSeen"],
    [{ previous: plain, schemaOf: () => 1 }, "schemaOf"],
  ])("is refused if it cannot follow its previous one: %#", (definition, words) => {
    expect(() => defineJsonStore(definition as never)).toThrow(words);
  });
});
