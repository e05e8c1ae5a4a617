import { describe, expect, test } from "vitest";
import { until } from "../../../../../test/harness/until.ts";
import type { WatcherOptions } from "../../src/watch/watcher.ts";
import { ALL, settle, turnsUntil, WatchWorld, type Change, type WatchClient } from "./watch-world.ts";

const HISTORY = 20_000;
/** Three scans move in a turn. */
const READS_PER_TURN_MAX = 3_100;

function withHistory(count = HISTORY): WatchWorld {
  const world = new WatchWorld();
  world.apply(Array.from({ length: count }, () => [{ key: "other", value: "1" }]));
  return world;
}

/** Half of the watches have a single key, and half a range. */
function idle(at: number, from: number): WatcherOptions {
  const key = Buffer.from(`idle/${at}/`);
  return { ...ALL, from, range: { key, end: at % 2 === 0 ? undefined : Buffer.from(`idle/${at}0`) } };
}

function revisionsOf(client: WatchClient, id = 0n): number[] {
  return client.of(id).flatMap(({ events }) => events.map(({ kv }) => Number(kv!.modRevision)));
}

function eventCount(clients: readonly WatchClient[]): number {
  return clients.flatMap(({ responses }) => responses).reduce((sum, { events }) => sum + events.length, 0);
}

function catchUp(world: WatchWorld): Promise<number> {
  let before = world.readCount;
  return turnsUntil(
    () => world.hub.laggingCount === 0,
    () => {
      expect(world.readCount - before).toBeLessThan(READS_PER_TURN_MAX);
      before = world.readCount;
    },
  );
}

describe("lagging watches", () => {
  test.for([
    { what: "one revision, on one stream", streams: 1, from: () => 2, passes: 1.01 },
    { what: "one revision, on a stream each", streams: 2_000, from: () => 2, passes: 1.01 },
    { what: "rising revisions", streams: 10, from: (at: number) => 2 + 10 * at, passes: 4 },
    { what: "falling revisions", streams: 10, from: (at: number) => HISTORY - 10 * at, passes: 4 },
  ])("share the history if they resume from $what", async ({ streams, from, passes }) => {
    const world = withHistory();
    const clients = Array.from({ length: streams }, () => world.client());
    for (let at = 0; at < 2_000; at++) clients[at % streams]!.stream.create(0n, idle(at, from(at)));
    world.apply([Array.from({ length: 2_000 }, (_, at) => ({ key: `idle/${at}/`, value: "1" }))]);
    await turnsUntil(() => eventCount(clients) === 2_000);
    expect(world.readCount).toBeLessThan(passes * (HISTORY + 2_000));
  });

  test("that arrive one by one are current soon after the last one", async () => {
    const world = withHistory();
    const { stream } = world.client();
    let count = 0;
    await turnsUntil(
      () => count === 100,
      () => stream.create(0n, idle(count++, 2)),
    );
    await catchUp(world);
    // On their own, they would read it 100 times.
    expect(world.readCount).toBeLessThan(20 * HISTORY);
  });

  test("that are nearly current do not wait for one from far back", async () => {
    const world = withHistory();
    const far = world.client();
    const near = world.client();
    far.stream.create(0n, idle(0, 2));
    near.stream.create(0n, { ...ALL, from: world.revision - 4 });
    await turnsUntil(() => revisionsOf(near).length === 5);
    expect(world.readCount).toBeLessThan(READS_PER_TURN_MAX);
    expect(world.hub.laggingCount).toBe(1);
  });

  test("do not starve while others keep arriving before and behind them", async () => {
    const world = withHistory();
    world.apply([[{ key: "idle/0/", value: "1" }]]);
    const middle = world.client();
    const others = world.client();
    middle.stream.create(0n, idle(0, HISTORY / 2));
    const arrive = (): void => {
      for (const from of [2, HISTORY - 3_000]) others.stream.create(0n, idle(1, from));
    };
    expect(await turnsUntil(() => revisionsOf(middle).length === 1, arrive)).toBeLessThan(30);
    others.stream.close();
  });

  test("catch up although more is written in each turn than a step reads", async () => {
    const world = withHistory(5_000);
    world.client().stream.create(0n, idle(0, 2));
    const write = (): void => world.apply(Array.from({ length: 4_000 }, () => [{ key: "b", value: "1" }]));
    expect(await turnsUntil(() => world.hub.laggingCount === 0, write)).toBeLessThan(10);
  });

  test("do not wait for a blocked client among them, which misses nothing", async () => {
    const world = withHistory(5_000);
    const blocked = world.client(0);
    const other = world.client();
    blocked.isTaking = false;
    for (const { stream } of [blocked, other]) stream.create(0n, { ...ALL, from: 2 });
    await turnsUntil(() => revisionsOf(other).length === 5_000);
    expect(revisionsOf(blocked)).toEqual([]);
    const { readCount } = world;
    await settle();
    expect(world.readCount).toBe(readCount);
    blocked.isTaking = true;
    await catchUp(world);
    expect(revisionsOf(blocked)).toEqual(revisionsOf(other));
  });

  test("share the history after a snapshot, and wait while the state is closed", async () => {
    const world = withHistory(10);
    const client = world.client();
    for (let at = 0; at < 500; at++) client.stream.create(0n, idle(at, at % 3));
    world.isOpen = false;
    await settle();
    world.isOpen = true;
    world.replace(Array.from({ length: 5_000 }, (_, at) => [{ key: `idle/${at}/`, value: "1" }]));
    client.stream.reportProgress();
    await until(() => expect(client.of(-1n)).toHaveLength(1));
    expect(client.responses.at(-1)).toMatchObject({ watchId: -1n, header: { revision: 5_011n } });
    expect(eventCount([client])).toBe(500);
    expect(world.readCount).toBeLessThan(2 * 5_000);
  });
});

describe("current watches", () => {
  test("get a batch in steps if there are many, and outlive a compaction meanwhile", async () => {
    const world = new WatchWorld();
    const clients = Array.from({ length: 500 }, () => world.client());
    for (const { stream } of clients) stream.create(0n, ALL);
    world.apply(Array.from({ length: 100 }, () => [{ key: "b", value: "1" }]));
    expect(world.offerCount).toBeLessThan(20_000);
    world.compact(world.revision);
    const last = clients.at(-1)!;
    last.stream.reportProgress();
    await turnsUntil(() => last.of(-1n).length > 0);
    expect(last.responses.at(-1)).toMatchObject({ watchId: -1n, header: { revision: 101n } });
    expect(eventCount(clients)).toBe(500 * 100);
  });

  test("read from the history if writes outrun them for long", async () => {
    const world = new WatchWorld();
    const client = world.client();
    client.stream.create(0n, idle(0, 0));
    const value = "x".repeat(1 << 20);
    for (let at = 0; at < 10; at++) world.apply(Array.from({ length: 10 }, () => [{ key: "b", value }]));
    world.apply([[{ key: "idle/0/", value: "1" }]]);
    expect(world.hub.laggingCount).toBe(1);
    await catchUp(world);
    expect(revisionsOf(client)).toEqual([102]);
  });
});

describe("a large revision", () => {
  const COUNT = 3_000;
  const VALUE = "x".repeat(1_000);
  const KEYS = Array.from({ length: COUNT }, (_, at) => `k${String(at).padStart(5, "0")}`);
  const DELETES: readonly Change[] = KEYS.map((key) => ({ key, value: undefined }));
  const WITH_PREVIOUS = { ...ALL, wantsPrevious: true };

  /** Revision 3 is the next one. */
  function filled(): WatchWorld {
    const world = new WatchWorld();
    world.apply([KEYS.map((key) => ({ key, value: VALUE }))]);
    return world;
  }

  async function blockedWithin(): Promise<{ world: WatchWorld; client: WatchClient }> {
    const world = filled();
    const client = world.client();
    client.stream.create(1n, WITH_PREVIOUS);
    client.isTaking = false;
    const before = client.receivedBytes;
    world.apply([DELETES]);
    await turnsUntil(() => client.receivedBytes > before);
    await settle();
    return { world, client };
  }

  test.for([0, 3])("reaches watches from revision %i whole, in steps, from shared parts", async (from) => {
    const world = filled();
    const clients = Array.from({ length: 10 }, () => world.client());
    const create = (): void => {
      for (const { stream } of clients) stream.create(0n, { ...WITH_PREVIOUS, from });
    };
    if (from === 0) create();
    world.apply([DELETES, [{ key: "later", value: "1" }]]);
    if (from !== 0) create();
    let before = world.offerCount;
    expect(before).toBeLessThan(10_000);
    await turnsUntil(
      () => eventCount(clients) === 10 * (COUNT + 1),
      () => {
        expect(world.offerCount - before).toBeLessThan(20_000);
        before = world.offerCount;
      },
    );
    expect(world.readCount).toBeLessThan(2.1 * COUNT);
    for (const { responses } of clients) {
      expect(responses.map(({ events }) => events.length)).toEqual([0, COUNT, 1]);
      expect(responses[1]!.header!.revision).toBe(3n);
    }
    const { events } = clients.at(-1)!.responses[1]!;
    expect(events.map(({ kv }) => Buffer.from(kv!.key).toString())).toEqual(KEYS);
    expect(events.every(({ prevKv }) => prevKv!.value.length === VALUE.length)).toBe(true);
  });

  test("has nothing between its fragments", async () => {
    const world = filled();
    const client = world.client();
    client.stream.create(1n, { ...WITH_PREVIOUS, maySplit: true });
    client.stream.create(2n, { ...ALL, range: { key: Buffer.from("b"), end: undefined } });
    world.apply([DELETES]);
    await turnsUntil(() => client.responses.some(({ fragment }) => fragment));
    client.stream.create(3n, { ...ALL, wantsPuts: false });
    world.apply([[{ key: "b", value: "1" }]]);
    await turnsUntil(() => revisionsOf(client, 2n).length === 1);
    expect(client.responses.slice(2, 5).map(({ watchId, fragment }) => [watchId, fragment])).toEqual([
      [1n, true],
      [1n, false],
      [3n, false],
    ]);
    expect(revisionsOf(client, 1n).filter((revision) => revision === 3)).toHaveLength(COUNT);
  });

  test("is read no faster than its client receives it", async () => {
    const { world, client } = await blockedWithin();
    expect(world.readCount).toBeLessThan(COUNT / 10);
    client.isTaking = true;
    await turnsUntil(() => eventCount([client]) === COUNT);
  });

  test.for([3, 4])("ends the call if revision %i is compacted while it is sent", async (revision) => {
    const { world, client } = await blockedWithin();
    world.apply([[{ key: "b", value: "1" }]]);
    world.compact(revision);
    client.isTaking = true;
    await turnsUntil(() => client.failure !== undefined);
    expect(client.failure).toMatchObject({ code: 14 });
    expect(eventCount([client])).toBe(0);
    expect(world.hub.watcherCount).toBe(0);
  });
});
