import { expect, expectTypeOf, it, onTestFinished, vi } from "vitest";
import { z } from "zod";
import { uncheckedCalls } from "../../../../../test/harness/unchecked-calls.ts";
import { defineApp, type Live } from "../../src/index.ts";
import { LINGER_MS } from "../../src/limits.ts";
import { inMemory } from "../../src/memory.ts";
import { defineJsonStore, Refusal } from "../../src/store.ts";
import { SharedValues } from "../../src/types/shared-values.ts";
import { seats } from "./seats.ts";

const points = defineJsonStore({
  type: "example:points",
  op: z.object({ player: z.string(), add: z.int32() }),
  apply: (state, { player, add }) => state.set(player, (state.get(player) ?? 0) + add),
  read: (state) => state.entries().length,
  queries: {
    above: {
      args: z.object({ least: z.number(), prefix: z.string().default("") }),
      read: (state, { least, prefix }) =>
        state.entries(prefix).flatMap(([player, total]) => (total >= least ? [player] : [])),
    },
    totalOf: {
      args: z.object({ player: z.string() }),
      read(state, { player }): number {
        if (state.get(player) === undefined) throw new Refusal("no such player");
        return state.get(player);
      },
    },
  },
});
const app = defineApp({ tables: {}, types: [points] });

it("refuses options, which none of its calls has", async () => {
  await using team = await inMemory(app, "ann");
  const store = team.members[0].storeOf(points);
  const query = ["above", { least: 0 }];
  const leading = { submit: [{ player: "x", add: 5 }], query, live: query };
  const { submit, live } = store;
  expect(await uncheckedCalls({ submit, query: store.query, live }, { leading })).toEqual([]);
  expect(await store.query("above", { least: 0 })).toEqual([]);
});

it("answers queries, and keeps live ones current", async () => {
  await using team = await inMemory(app, "ann", { name: "ben", role: "reader" });
  const hers = team.members[0].storeOf(points);
  const his = team.members[1].storeOf(points);
  const lives = [hers.live("above", { least: 3 }), his.live("above", { least: 3 })] as const;
  for (const each of lives) each.subscribe(() => undefined);
  expect(await Promise.all(lives.map((each) => each.ready()))).toEqual([[], []]);

  await hers.submit({ player: "x", add: 5 });
  const shown = lives[0].getSnapshot().value;
  expect(shown).toEqual(["x"]);
  await hers.submit({ player: "y", add: 1 });
  expect(lives[0].getSnapshot().value).toBe(shown);
  await team.settled();
  expect(lives[1].getSnapshot().value).toEqual(["x"]);
  expect(await his.live("totalOf", { player: "y" }).ready()).toBe(1);

  void hers.submit({ player: "x", add: 1 });
  expect(await hers.query("totalOf", { player: "x" })).toBe(6);

  expectTypeOf(lives[0]).toEqualTypeOf<Live<string[]>>();
  expectTypeOf(hers.query<"totalOf">).returns.toEqualTypeOf<Promise<number>>();
  expectTypeOf(hers.live<"above">)
    .parameter(1)
    .toEqualTypeOf<{ least: number; prefix?: string | undefined }>();
  expectTypeOf(hers.submit).returns.toEqualTypeOf<Promise<void>>();
});

it("shares a live query between equal arguments, and reports its errors", async () => {
  await using team = await inMemory(app, "ann");
  const store = team.members[0].storeOf(points);
  expect(store.live("above", { least: 1, prefix: "a" })).toBe(store.live("above", { prefix: "a", least: 1 }));
  // @ts-expect-error -- The argument is missing.
  expect(() => store.live("above", {})).toThrow("invalid arguments for above: least:");

  const total = store.live("totalOf", { player: "x" });
  total.subscribe(() => undefined);
  await expect(total.ready()).rejects.toThrow("no such player");
  const recovered = new Promise((resolve) => total.subscribe(resolve));
  await store.submit({ player: "x", add: 2 });
  expect(await recovered).toEqual({ value: 2, isReady: true, error: undefined });

  await team.members[0].close();
  await expect(store.live("above", { least: 9 }).ready()).rejects.toMatchObject({ code: "closed" });
  await expect(store.query("above", { least: 9 })).rejects.toMatchObject({ code: "closed" });
});

it("queries the empty state until an admin has the type", async () => {
  await using team = await inMemory(defineApp({ tables: {} }), "ann", { name: "ben", app });
  team.part(team.members[1]);
  await team.settled();
  const store = team.members[1].storeOf(points);
  expect(await store.query("above", { least: 0 })).toEqual([]);
  expect(await store.live("above", { least: 0 }).ready()).toEqual([]);
});

it("drops a live query that nobody watches, and brings it back on use", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const signals: AbortSignal[] = [];
  const values = new SharedValues(new AbortController().signal);
  const live = values.live("key", () => ({
    empty: 0,
    async *stream(signal) {
      yield signals.push(signal);
      await new Promise((resolve) => signal.addEventListener("abort", resolve));
    },
  }));
  for (const count of [1, 2]) {
    expect(await live.ready()).toBe(count);
    vi.advanceTimersByTime(LINGER_MS);
    expect(values.all()).toEqual([]);
    expect(signals.at(-1)!.aborted).toBe(true);
  }
});

it("shows an author that a late write has made theirs fail", async () => {
  await using team = await inMemory(defineApp({ tables: {}, types: [seats] }), "ann", "ben");
  const members = await Promise.all(
    team.members.map(async (member) => {
      const { id: person } = await member.me.ready();
      const store = member.storeOf(seats);
      const refusals = store.live("refusals", { person });
      refusals.subscribe(() => undefined);
      expect(await refusals.ready()).toEqual([]);
      return { person, store, refusals };
    }),
  );
  team.part(team.members[1]);
  const writes = await Promise.all(
    members.map(async (member) => {
      const op = { seat: "a1", guest: member.person };
      return { ...member, op, id: await member.store.submit(op) };
    }),
  );
  await team.join();

  const [first, second] = writes.toSorted((a, b) => (a.id < b.id ? -1 : 1));
  const { id, op, person, store, refusals } = second!;
  expect(first!.refusals.getSnapshot().value).toEqual([]);
  expect(refusals.getSnapshot().value).toMatchObject([{ id, op, person, reason: "the seat is taken" }]);
  expect(await store.query("refusals", { id })).toHaveLength(1);
  expect(await store.query("refusals", { before: id })).toEqual([]);
  expect(await store.query("guestAt", { seat: "a1" })).toBe(first!.person);
  for (const args of [{ person: "ann" }, { id: "" }, { limit: 0 }, { who: person }])
    await expect(store.query("refusals", args)).rejects.toThrow("invalid arguments for refusals");

  expectTypeOf(id).toEqualTypeOf<string>();
  expectTypeOf(refusals.getSnapshot().value[0]!.op).toEqualTypeOf<{ seat: string; guest: string }>();
  expectTypeOf(store.query<"guestAt">).returns.toEqualTypeOf<Promise<string | null>>();
});
