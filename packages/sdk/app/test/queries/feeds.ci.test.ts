import fc from "fast-check";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { effort } from "../../../../../test/harness/effort.ts";
import { feedOf, type LiveFeed } from "../../src/index.ts";
import { LINGER_MS } from "../../src/limits.ts";
import { valueWhen, watched } from "../tracker.ts";
import { fill, ids, LISTS, naiveIds, spyOnFollow, twoWriters, write, WRITE } from "./lists.ts";

const SIZES = { pageSize: 5, maxRows: 15 };

const whenLoaded = <Item>(feed: LiveFeed<Item>) =>
  valueWhen(feed, () => !feed.getSnapshot().isLoadingOlder && !feed.getSnapshot().isLoadingNewer);

/** Has the ranks from 0 up, of which the highest is the newest. */
async function scene(count: number, sizes = SIZES) {
  const network = await twoWriters();
  const { ann, notes } = network;
  await ann.transaction(() => {
    for (let rank = 0; rank < count; rank++) void notes.insert({ id: `r${rank}`, title: "a", rank });
  });
  await network.settled();
  const feed = feedOf(notes, { orderBy: "-rank", ...sizes });
  const ends = () => [0, -1].map((at) => feed.getSnapshot().value.at(at)?.rank);
  const load = async (name: "loadOlder" | "loadNewer", times = 1) => {
    for (let n = 0; n < times; n++) {
      feed[name]();
      await whenLoaded(feed);
    }
  };
  /** Writes the next ranks in one step. */
  const burst = async (size: number, writer = network.ben) => {
    await writer.transaction(() => {
      for (let n = 0; n < size; n++) void writer.tables.notes.insert({ title: "new", rank: count + n });
    });
    await network.settled();
    await whenLoaded(feed);
  };
  return { ...network, ...(await watched(feed)), feed, ends, load, burst };
}

describe("a feed", () => {
  it("adds older pages, then drops the newest, and comes back", async () => {
    const { feed, ends, load, seen, now } = await scene(32);
    expect([ends(), feed.getSnapshot()]).toMatchObject([[31, 27], { hasOlder: true, hasNewer: false }]);
    await load("loadOlder", 2);
    expect([ends(), feed.getSnapshot().hasNewer]).toEqual([[31, 17], false]);
    const kept = now()[10];
    await load("loadOlder");
    expect([ends(), feed.getSnapshot().hasNewer]).toEqual([[26, 12], true]);
    expect(now()[5]).toBe(kept);
    await load("loadOlder", 9);
    expect([ends(), feed.getSnapshot().hasOlder]).toEqual([[14, 0], false]);
    const oldest = now()[0];
    await load("loadNewer");
    expect(ends()).toEqual([19, 5]);
    expect(now()[5]).toBe(oldest);
    await load("loadNewer", 9);
    expect([ends(), feed.getSnapshot().hasNewer]).toEqual([[31, 17], false]);
    expect(seen.filter(({ isReady, value }) => !isReady || value.length < 5)).toEqual([]);
  });

  it("makes one load of two calls, which a jump to the latest cancels", async () => {
    const { feed, ends, load, settled } = await scene(60);
    feed.loadOlder();
    expect(feed.getSnapshot().isLoadingOlder).toBe(true);
    await load("loadOlder");
    expect(ends()).toEqual([59, 50]);
    await load("loadOlder", 4);
    feed.loadOlder();
    feed.showLatest();
    expect([ends(), feed.getSnapshot()]).toMatchObject([
      [59, 55],
      { isLoadingOlder: false, hasNewer: false },
    ]);
    await settled();
    expect(ends()).toEqual([59, 55]);
  });

  it("grows with new rows until it is full, and stays in place while it is scrolled back", async () => {
    const { ben, notes, ends, load, settled } = await scene(20);
    void notes.insert({ title: "own", rank: 20 });
    expect(ends()).toEqual([20, 15]);
    for (let rank = 21; rank < 40; rank++) {
      await ben.tables.notes.insert({ title: "new", rank });
      await settled();
      expect(ends()).toEqual([rank, Math.max(15, rank - 14)]);
    }
    await load("loadOlder");
    await ben.tables.notes.insert({ title: "unseen", rank: 40 });
    await settled();
    expect(ends()).toEqual([34, 20]);
  });

  it("keeps all its rows through another member's burst that fits", async () => {
    const { ends, burst, seen, ben } = await scene(100, { pageSize: 5, maxRows: 80 });
    await burst(60, ben);
    expect(ends()).toEqual([159, 95]);
    expect(seen.filter(({ value }) => value.at(-1)?.rank !== 95)).toEqual([]);
  });

  it("goes back to newer rows if another member deletes all that it shows", async () => {
    const { feed, ends, load, now, seen, settled, ben } = await scene(40);
    await load("loadOlder", 9);
    const shown = ids(now());
    await ben.transaction(() => shown.forEach((id) => void ben.tables.notes.delete(id)));
    await settled();
    await whenLoaded(feed);
    expect([ends(), feed.getSnapshot()]).toMatchObject([[19, 15], { hasOlder: false, hasNewer: true }]);
    expect(seen.filter(({ value }) => value.length === 0)).toEqual([]);
  });

  it("keeps the reserved rows beside a new page", async () => {
    const { feed, ends, load } = await scene(40);
    feed.reserve(20);
    await load("loadOlder", 5);
    expect(ends()).toEqual([34, 10]);
    expect(() => feed.reserve(NaN)).toThrow("needs a whole number");
  });

  it("shows the newest rows of a burst that does not fit", async () => {
    const { ends, burst } = await scene(30);
    await burst(100);
    expect(ends()).toEqual([129, 115]);
  });

  it.each([1, 600])("drops the newest of %i rows rather than the row that is being read", async (size) => {
    const { feed, ends, burst, load, seen } = await scene(30);
    await load("loadOlder", 2);
    feed.keepRow("r19");
    seen.length = 0;
    await burst(size);
    expect([ends(), feed.getSnapshot().hasNewer]).toEqual([[29, 15], true]);
    expect(seen.filter(({ value }) => !ids(value).includes("r19"))).toEqual([]);
    feed.showLatest();
    expect(ends()).toEqual([29 + size, 25 + size]);
  });

  it("shows new rows again once all dropped ones are deleted", async () => {
    const { notes, feed, ends, load, settled } = await scene(30);
    await load("loadOlder", 3);
    for (let rank = 25; rank < 30; rank++) void notes.delete(`r${rank}`);
    await settled();
    void notes.insert({ title: "new", rank: 99 });
    expect([ends(), feed.getSnapshot().hasNewer]).toEqual([[99, 11], false]);
  });

  it("loads one page for each older page, and lets go of the rows behind it", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"], shouldAdvanceTime: true });
    onTestFinished(() => void vi.useRealTimers());
    const { ann, notes, ends, load } = await scene(200);
    const follow = spyOnFollow(ann);
    for (let page = 0; page < 30; page++) {
      await load("loadOlder");
      await ann.flush();
    }
    expect(follow.rowCount).toBe(150);
    await vi.advanceTimersByTimeAsync(LINGER_MS);
    // A row that any query has loaded is ready at once.
    const isLoaded = (rank: number) => notes.row(`r${rank}`).getSnapshot().isReady;
    expect([199, 150, 100, 50].map(isLoaded)).toEqual([true, false, false, true]);
    expect(ends()).toEqual([59, 45]);
  });

  it("keeps its rows and ends its load when the team closes", async () => {
    const { ann, feed, ends } = await scene(30);
    await ann.close();
    feed.loadOlder();
    await whenLoaded(feed);
    expect([ends(), feed.getSnapshot().error?.code]).toEqual([[29, 25], "closed"]);
  });

  it("refuses invalid options at the call", async () => {
    const { notes } = await twoWriters();
    expect(() => feedOf(notes, { pageSize: 0 })).toThrow("pageSize must be a whole number from 1 up");
    expect(() => feedOf(notes, { maxRows: 60 })).toThrow("maxRows must be a whole number from 100 up");
    expect(() => feedOf(notes, { limit: 5 } as never)).toThrow('has no option "limit"');
    expect(() => feedOf(undefined as never)).toThrow("needs a table");
  });

  it("is always one piece of the naive list", async () => {
    const { ann, ben, notes, settled } = await twoWriters();
    await fill(ann, 60);
    const step = fc.record({
      writes: fc.array(WRITE, { maxLength: 4 }),
      burstSize: fc.constantFrom(0, 0, 0, 0, 0, 0, 7, 12, 30),
      call: fc.constantFrom(...Array(7).fill("loadOlder"), "loadNewer", "loadNewer", "showLatest"),
      waits: fc.constantFrom(true, true, false),
    }) as fc.Arbitrary<{
      writes: Parameters<typeof write>[1][];
      burstSize: number;
      call: "loadOlder";
      waits: boolean;
    }>;
    const steps = fc.array(step, { minLength: 8, maxLength: 16 });
    let run = 0;
    const property = fc.asyncProperty(fc.constantFrom(...LISTS), steps, async (list, all) => {
      // The slices of earlier runs are still loaded. This condition keeps a run from starting with their rows.
      const where = { ...list.query.where, id: { not: `run ${run++}` } };
      const feed = feedOf(notes, { ...list.query, where, ...SIZES });
      await feed.ready();
      const seen: string[][] = [];
      const stop = feed.subscribe(({ value, isReady }) => seen.push(isReady ? ids(value) : []));
      const check = async () => {
        await whenLoaded(feed);
        await settled();
        await whenLoaded(feed);
        const naive = await naiveIds(ann, list);
        const { value, hasNewer, hasOlder } = feed.getSnapshot();
        const start = naive.indexOf(value[0]!.id);
        const end = start + value.length;
        expect([ids(value), hasNewer, hasOlder]).toEqual([
          naive.slice(start, end),
          start > 0,
          end < naive.length,
        ]);
        return hasNewer;
      };
      const added: string[] = [];
      const checkBurst = async (size: number) => {
        await check();
        const before = ids(feed.getSnapshot().value);
        const kept = before[size % before.length]!;
        feed.keepRow(kept);
        const seenCount = seen.length;
        await ben.transaction(() => {
          for (let n = 0; n < size; n++) {
            added.push(`s${added.length}-${run}`);
            void ben.tables.notes.insert({ id: added.at(-1)!, title: "apfel", rank: (size % 2) * 4 });
          }
        });
        await check();
        for (const shown of seen.slice(seenCount)) {
          expect(shown).toContain(kept);
          if (shown.length < SIZES.maxRows) expect(shown).toEqual(expect.arrayContaining(before));
        }
        feed.keepRow(undefined);
      };
      for (const { writes, burstSize, call, waits } of all) {
        if (burstSize > 0) await checkBurst(burstSize);
        for (const each of writes) write({ ann, ben }, each);
        feed[call]();
        if (waits) await check();
      }
      for (let pageCount = 0; await check(); pageCount++) {
        expect(pageCount).toBeLessThan(30 + added.length);
        feed.loadNewer();
      }
      stop();
      await ben.transaction(() => added.forEach((id) => void ben.tables.notes.delete(id)));
      await settled();
      for (const shown of seen) {
        expect(new Set(shown).size).toBe(shown.length);
        expect(shown.length).toBeGreaterThan(0);
        expect(shown.length).toBeLessThanOrEqual(SIZES.maxRows);
      }
    });
    await fc.assert(property, { numRuns: effort(6, 150), endOnFailure: true });
  });
});
