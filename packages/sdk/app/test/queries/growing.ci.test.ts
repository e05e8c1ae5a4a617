/** A live list whose limit is raised. */
import { createCollection } from "@tanstack/db";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { effort } from "../../../../../test/harness/effort.ts";
import { collectionOptions } from "../../src/tanstack.ts";
import { watched } from "../tracker.ts";
import { fill, ids, LISTS, naiveIds, spyOnFollow, twoWriters, write, WRITE } from "./lists.ts";

describe("a list with a higher limit", () => {
  it.each(LISTS)(
    "gets only its new rows from the node, and keeps the old objects: $name",
    async ({ query }) => {
      const { ann, notes } = await twoWriters();
      await fill(ann, 200);
      const follow = spyOnFollow(ann);
      let before = await notes.query({ ...query, limit: 20 }).ready();
      for (const limit of [40, 60, 80]) {
        follow.rowCount = 0;
        const rows = await notes.query({ ...query, limit }).ready();
        expect(follow.rowCount).toBe(20);
        expect(before.every((row, at) => row === rows[at])).toBe(true);
        before = rows;
      }
      expect(ids(before)).toEqual(ids(await notes.list({ ...query, limit: 80 })));
    },
  );

  it("gets only its new rows as a collection of TanStack DB", async () => {
    const { ann } = await twoWriters();
    await fill(ann, 100);
    const follow = spyOnFollow(ann);
    const load = (limit: number) =>
      createCollection(collectionOptions(ann, "notes", { limit })).toArrayWhenReady();
    await load(20);
    follow.rowCount = 0;
    expect([(await load(40)).length, follow.rowCount]).toEqual([40, 20]);
  });

  it("has each row once if rows cross its old end while the request is on its way", async () => {
    const { ann, notes } = await twoWriters();
    await ann.transaction(() => {
      for (let rank = 0; rank < 60; rank++) void notes.insert({ id: `r${rank}`, title: "a", rank });
    });
    await ann.flush();
    await watched(notes.query({ orderBy: "rank", limit: 5 }));
    const follow = spyOnFollow(ann);
    const moved = (id: string, rank: number) => ({ table: "notes", id, fields: JSON.stringify({ rank }) });
    follow.before = () => ann.store.client.write({ changes: [moved("r1", 20.5), moved("r22", 0.5)] });
    const rows = await notes.query({ orderBy: "rank", limit: 30 }).ready();
    follow.before = undefined;
    expect(ids(rows).slice(0, 3)).toEqual(["r0", "r22", "r2"]);
    expect(ids(rows)).toEqual(ids(await notes.list({ orderBy: "rank", limit: 30 })));
  });

  it("has the rows of a plain filter and sort, beside any writes", async () => {
    const { ann, ben, notes, settled } = await twoWriters();
    await fill(ann, 90);
    const step = fc.record({
      writes: fc.array(WRITE, { maxLength: 6 }),
      more: fc.nat(25),
      waits: fc.boolean(),
    });
    const steps = fc.array(step, { minLength: 3, maxLength: 8 });
    let run = 0;
    const property = fc.asyncProperty(fc.constantFrom(...LISTS), steps, async (list, all) => {
      // The slices of earlier runs are still loaded. This condition keeps a run from starting with their rows.
      const where = { ...list.query.where, id: { not: `run ${run++}` } };
      let limit = 1;
      let stop = (): void => undefined;
      for (const { writes, more, waits } of all) {
        for (const each of writes) write({ ann, ben }, each);
        limit += more;
        // As in React, the old subscription ends before the new one starts.
        const live = notes.query({ ...list.query, where, limit });
        stop();
        stop = live.subscribe(() => undefined);
        const first = ids(await live.ready());
        expect(new Set(first).size).toBe(first.length);
        if (!waits) continue;
        await settled();
        expect(ids(await live.ready())).toEqual((await naiveIds(ann, list)).slice(0, limit));
      }
      stop();
    });
    await fc.assert(property, { numRuns: effort(10, 200), endOnFailure: true });
  });
});
