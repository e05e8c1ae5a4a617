import { createCollection, createLiveQueryCollection, lt } from "@tanstack/db";
import * as v from "valibot";
import { expect, it } from "vitest";
import { z } from "zod";
import * as mini from "zod/mini";
import { defineApp, feedOf, setOf, storedAs, table } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";
import { holdsTimes } from "../../src/schema/holds-times.ts";
import { collectionOptions } from "../../src/tanstack.ts";
import { valueWhen, watched } from "../tracker.ts";

const time = z.iso.datetime({ offset: true });
const app = defineApp({
  tables: {
    events: table({ at: storedAs("time", time), text: z.string().optional(), alarms: setOf(time) }),
  },
});
/** In the order of their instants, which is far from that of their texts. */
const TIMES = {
  a: "2030-01-09T00:30:00+23:00",
  b: "2030-01-08T10:00:00+02:00",
  c: "2030-01-08T08:00:00.000Z",
  d: "2030-01-08T08:00:00.0000001Z",
  e: "2030-01-08T07:00:00-05:00",
  f: "9999-12-31T23:59:59-05:00",
};
const idsOf = (rows: readonly { id: string }[]) => rows.map(({ id }) => id).join("");

async function withEvents() {
  const network = await inMemory(app, "ann", "ben");
  const { events } = network.members[0].tables;
  for (const [id, at] of Object.entries(TIMES)) await events.insert({ id, at, text: at, alarms: [at] });
  return { ...network, events };
}

it("compares and sorts times by their instants, and keeps their texts", async () => {
  await using scene = await withEvents();
  const { events } = scene;
  const eight = "2030-01-08T09:00+01:00";
  for (const [where, ids] of [
    [{}, "abcdef"],
    [{ at: { lt: "2030-01-08T08:15Z" } }, "abcd"],
    [{ at: { gt: eight } }, "def"],
    [{ at: { gte: "2030-01-08", lt: "2030-01-09" } }, "abcde"],
    [{ at: eight }, "bc"],
    [{ at: { not: eight } }, "adef"],
    [{ $or: [{ at: { in: [eight] } }, { id: "e" }] }, "bce"],
    [{ at: { lte: eight, contains: "+02" } }, "b"],
    [{ alarms: { has: eight } }, "bc"],
    [{ text: { lt: "2030-01-08T08:15Z" } }, "cde"],
  ] as const) {
    const found = [
      idsOf(await events.list({ where, orderBy: "at" })),
      await events.count(where),
      (await events.totals({ where }).ready()).count,
    ];
    expect([where, ...found]).toEqual([where, ids, ids.length, ids.length]);
  }
  expect(idsOf(await events.list({ orderBy: "-at@en", limit: 3 }))).toBe("fed");
  expect((await events.list({ orderBy: "at" })).map(({ at }) => at)).toEqual(Object.values(TIMES));

  const groups = await events.totals({ by: "at" }).ready();
  expect([groups.size, groups.get(TIMES.b)?.count, groups.get(TIMES.c)?.count]).toEqual([5, 2, 2]);
});

it("places own and arriving writes of a live query by their instants", async () => {
  await using scene = await withEvents();
  const { events, members, settled } = scene;
  const { now } = await watched(events.query({ where: { at: { lt: "2030-01-08T08:15Z" } }, orderBy: "at" }));
  void events.insert({ id: "x", at: "2030-01-08T09:00:00+02:00" });
  expect(idsOf(now())).toBe("axbcd");
  await members[1].tables.events.insert({ id: "y", at: "2030-01-08T11:00:00+05:00" });
  await settled();
  expect(idsOf(now())).toBe("ayxbcd");
});

it("continues a feed in the order of the instants", async () => {
  await using scene = await withEvents();
  const { events } = scene;
  const ids = Array.from({ length: 24 }, (_, at) => String.fromCharCode(65 + at));
  // Each is a minute later than the one before, and shows an earlier hour.
  for (const [at, id] of ids.entries()) {
    const hour = String(23 - at).padStart(2, "0");
    void events.insert({ id, at: `2031-01-01T${hour}:${10 + at}:00+${hour}:00` });
  }
  const feed = feedOf(events, {
    where: { at: { gte: "2030-06", lt: "2032" } },
    orderBy: "-at",
    pageSize: 12,
  });
  const stop = feed.subscribe(() => undefined);
  await feed.ready();
  feed.loadOlder();
  await valueWhen(feed, (rows) => rows.length === 24);
  expect(idsOf(feed.getSnapshot().value)).toBe(ids.toReversed().join(""));
  stop();
});

it("gives a row without the field the instant of its default", async () => {
  const newer = defineApp({ tables: { events: table({ at: time.default(TIMES.b) }) } });
  const older = defineApp({ tables: { events: table({}) } });
  await using network = await inMemory(newer, "ann", { name: "ben", app: older });
  await network.members[1].tables.events.insert({ id: "a" });
  await network.settled();
  expect(idsOf(await network.members[0].tables.events.list({ where: { at: TIMES.c } }))).toBe("a");
});

it("loads on demand all rows that TanStack DB selects by their texts", async () => {
  await using scene = await withEvents();
  const events = createCollection(collectionOptions(scene.members[0], "events", { syncMode: "on-demand" }));
  const early = createLiveQueryCollection((query) =>
    query.from({ event: events }).where(({ event }) => lt(event.at, "2030-01-08T07:30:00Z")),
  );
  expect(idsOf(await early.toArrayWhenReady())).toBe("e");
  await early.cleanup();
  await events.cleanup();
});

it("lets TanStack DB sort times by their instants", async () => {
  await using scene = await withEvents();
  const events = createCollection(collectionOptions(scene.members[0], "events"));
  const sorted = createLiveQueryCollection((query) =>
    query.from({ event: events }).orderBy(({ event }) => event.at),
  );
  expect(idsOf(await sorted.toArrayWhenReady())).toBe("abcdef");
  await sorted.cleanup();
  await events.cleanup();
});

it("tells the schemas of times from all others", () => {
  const pattern = {
    "~standard": {
      version: 1,
      vendor: "other",
      validate: (value: unknown) =>
        /^[\d-]{10}T/.test(String(value)) ? { value } : { issues: [{ message: `was ${String(value)}` }] },
    },
  } as const;
  const ofTimes = [
    z.iso.datetime(),
    z.iso.datetime({ precision: 6 }).nullable(),
    time.refine(() => false),
    time.catch(TIMES.c),
    z.array(time),
    z.union([z.iso.date(), time]),
    mini.optional(mini.iso.datetime()),
    v.optional(v.pipe(v.string(), v.isoTimestamp())),
    pattern,
  ];
  const others = [
    z.string(),
    z.string().min(20).toLowerCase(),
    z.iso.date(),
    z.unknown(),
    v.picklist(["a"]),
    v.pipe(v.string(), v.email()),
    v.number(),
  ];
  expect([ofTimes.map(holdsTimes), others.map(holdsTimes)]).toEqual([
    ofTimes.map(() => true),
    others.map(() => false),
  ]);
});
