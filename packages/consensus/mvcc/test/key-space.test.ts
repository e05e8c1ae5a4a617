import { etcdserverpb, type EtcdError } from "@lattice/etcd-proto";
import { utf8 } from "@lattice/model";
import { openLmdbStorage } from "@lattice/storage";
import {
  KEY_BYTES_MAX,
  KeySpace,
  keyValuesIn,
  LongRange,
  MVCC_TABLES,
  type RangeResult,
} from "@lattice/mvcc";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { BYTES_PER_STEP, KEPT_BYTES_MAX, KEYS_PER_PAUSE, KEYS_PER_STEP } from "../src/limits.ts";
import { refused, World } from "./world.ts";

const { DeleteRangeRequest, PutRequest, RangeRequest, RangeResponse } = etcdserverpb;
const { RangeRequest_SortOrder: SortOrder, RangeRequest_SortTarget: SortTarget } = etcdserverpb;
const ALL = { rangeEnd: utf8("\0") };

function keyAt(index: number): string {
  return `key/${String(index).padStart(6, "0")}`;
}

function filled(count: number): World {
  const world = new World();
  world.write((writer) => {
    for (let index = 0; index < count; index++) {
      writer.put(PutRequest.create({ key: utf8(keyAt(index)), value: utf8(String(index)) }));
    }
  });
  return world;
}

describe("a repeated read", () => {
  it("takes its block from the storage once, until the next write", () => {
    const world = new World();
    world.put("a", "1");
    const get = vi.spyOn(world.storage.table("mvcc.history"), "get");
    expect([world.get("a"), world.get("a")]).toEqual([["a=1"], ["a=1"]]);
    expect(get).toHaveBeenCalledTimes(1);
    world.put("a", "2");
    expect(world.get("a")).toEqual(["a=2"]);
  });

  it("sees a replaced storage, even one with as many changes", () => {
    const first = new World();
    const second = new World();
    first.put("a", "1");
    second.put("a", "2");
    let { storage } = first;
    const keySpace = new KeySpace((name) => storage.table(name));
    const read = () => keySpace.range(RangeRequest.create({ key: utf8("a") }));
    expect(read()).toMatchObject({ kvs: [{ value: utf8("1") }] });
    ({ storage } = second);
    expect(read()).toMatchObject({ kvs: [{ value: utf8("2") }] });
  });
});

describe("a put", () => {
  it.each([
    ["of an empty key", "", "", "emptyKey"],
    ["of a key that is too long", "k".repeat(KEY_BYTES_MAX + 1), "", "requestTooLarge"],
    ["of a value that is too long", "k", new Uint8Array(2 << 20), "requestTooLarge"],
  ] as const)("%s is refused and creates no revision", (_, key, value, name) => {
    const world = new World();
    expect(world.put(key, value)).toEqual(refused(name));
    expect(world.keySpace.revision).toBe(1);
  });

  it("leaves nothing in the history if its transaction fails", () => {
    const world = new World();
    const twin = new World();
    for (const each of [world, twin]) each.put("a", "1");
    const failing = () =>
      world.write((writer) => {
        writer.put(PutRequest.create({ key: utf8("b"), value: utf8("lost") }));
        writer.end();
        throw new Error("failed");
      });
    expect(failing).toThrow("failed");
    for (const each of [world, twin]) each.put("b", "2");
    expect(world.keySpace.revision).toBe(twin.keySpace.revision);
    expect(world.get("b")).toEqual(["b=2"]);
  });

  it("accepts the longest key, a lease and the largest value", () => {
    const world = new World();
    const key = "k".repeat(KEY_BYTES_MAX);
    world.write((writer) => writer.grantLease({ id: 7n, ttl: 60n }));
    world.put(key, new Uint8Array(1.5 * 2 ** 20).fill(1), { lease: 7n });
    expect([...world.keySpace.leaseKeys(7n)]).toEqual([utf8(key)]);
    expect(world.get(key)[0]).toHaveLength(key.length + 1 + 1.5 * 2 ** 20);
  });
});

describe("a long history of one key", () => {
  it("can be read at any revision by looking at a few changes", () => {
    const world = new World();
    const count = 2_000;
    for (let index = 0; index < count; index++) world.put("a", String(index));
    let polls = 0;
    const keySpace = new KeySpace((name) => {
      const table = world.storage.table(name);
      const get = (key: Uint8Array) => {
        if (name === "mvcc.history") polls += 1;
        return table.get(key);
      };
      return { get, has: (key) => table.has(key), range: () => [], count: () => 0 };
    });
    let most = 0;
    for (let index = 0; index < count; index++) {
      polls = 0;
      const request = RangeRequest.create({ key: utf8("a"), revision: BigInt(index + 2) });
      const answer = keySpace.range(request) as etcdserverpb.RangeResponse;
      expect(answer.kvs[0]!.value).toEqual(utf8(String(index)));
      most = Math.max(most, polls);
    }
    // The number of reads grows with the square of the logarithm.
    expect(most).toBeLessThan(60);
  });

  it("can be compacted and swept repeatedly", () => {
    const world = new World();
    for (let round = 0; round < 5; round++) {
      for (let index = 0; index < 300; index++) world.put("a", String(index));
      world.compact(world.keySpace.revision - 10);
      world.sweep(50);
      expect(world.get("a", { revision: BigInt(world.keySpace.revision - 10) })).toEqual(["a=289"]);
    }
    expect(world.rows("mvcc.history")).toBeLessThan(5);
  });
});

describe("a delete", () => {
  it("removes more keys than fit in memory, in a single revision", () => {
    const count = 2 * KEYS_PER_PAUSE + 1;
    const world = filled(count);
    const request = DeleteRangeRequest.create({ key: utf8("key/"), rangeEnd: utf8("key0"), prevKv: true });
    const response = world.write((writer) => writer.deleteRange(request));
    expect(response.deleted).toBe(BigInt(count));
    expect(response.prevKvs).toHaveLength(count);
    expect(world.keySpace.revision).toBe(count + 2);
    const revisions = [...world.keySpace.eventsFrom(count + 2, { key: utf8("\0"), ...ALL })];
    expect(revisions.map(({ events }) => events.length)).toEqual([count]);
    expect(world.get("\0", ALL)).toEqual([]);
  });
});

describe("a compaction during the sweep of the previous one", () => {
  it("removes the deletes of a revision that is only half swept", () => {
    const world = filled(20);
    world.delete("key/", "key0");
    const deletedAt = world.keySpace.revision;
    world.compact(deletedAt);
    // This covers all puts and some of the deletes.
    expect(world.write((writer) => writer.sweep(25))).toBe(true);
    world.put("other");
    world.compact(deletedAt + 1);
    world.sweep(7);
    expect(world.rows("mvcc.keys")).toBe(1);
    expect(world.rows("mvcc.history")).toBe(1);
    expect(world.get("\0", ALL)).toEqual(["other="]);
  });
});

describe("a read in steps", () => {
  type Steps = Generator<void, RangeResult | LongRange | EtcdError>;

  function stepsOf(
    world: World,
    request: Partial<etcdserverpb.RangeRequest>,
    heldBytesMax = Infinity,
  ): Steps {
    const whole = RangeRequest.create({ key: utf8("\0"), ...ALL, ...request });
    return world.keySpace.rangeInSteps(whole, heldBytesMax);
  }

  function finish(steps: Steps): RangeResult | LongRange | EtcdError {
    for (;;) {
      const { done, value } = steps.next();
      if (done) return value;
    }
  }

  function long(steps: Steps): LongRange {
    const result = finish(steps);
    expect(result).toBeInstanceOf(LongRange);
    return result as LongRange;
  }

  it("sees the revision at which it started, despite concurrent writes", () => {
    const world = filled(2 * KEYS_PER_STEP);
    const steps = stepsOf(world, {});
    let count = 0;
    for (;;) {
      const { done, value } = steps.next();
      if (done) {
        expect(value).toMatchObject({ count: 2 * KEYS_PER_STEP, revision: 2 * KEYS_PER_STEP + 1 });
        expect(keyValuesIn((value as RangeResult).fields)).toHaveLength(2 * KEYS_PER_STEP);
        break;
      }
      count += 1;
      world.put(keyAt(0), "changed");
      world.delete(keyAt(2 * KEYS_PER_STEP - count));
      world.put(`new/${count}`);
    }
    expect(count).toBeGreaterThan(1);
  });

  it("restarts if that revision is compacted, but is refused if it was requested explicitly", () => {
    const world = filled(2 * KEYS_PER_STEP);
    const any = stepsOf(world, {});
    const one = stepsOf(world, { revision: 5n });
    any.next();
    one.next();
    world.put(keyAt(0), "changed");
    world.compact(world.keySpace.revision);
    expect(finish(any)).toMatchObject({ count: 2 * KEYS_PER_STEP, revision: 2 * KEYS_PER_STEP + 2 });
    expect(finish(one)).toEqual(refused("compacted"));
  });

  it("takes a separate step for each large value", () => {
    const world = new World();
    for (let index = 0; index < 10; index++) world.put(keyAt(index), new Uint8Array(BYTES_PER_STEP));
    const steps = stepsOf(world, {});
    let count = 1;
    while (!steps.next().done) count += 1;
    expect(count).toBeGreaterThan(9);
  });

  it.each([
    ["in the order of its keys", {}],
    ["in another order", { sortTarget: SortTarget.MOD, sortOrder: SortOrder.DESCEND }],
    ["without values", { keysOnly: true }],
  ])("returns a long range %s unchanged, despite concurrent writes, compactions and sweeps", (_, request) => {
    const world = filled(300);
    const { fields, ...rest } = finish(stepsOf(world, request)) as RangeResult;
    const range = long(stepsOf(world, request, 1_000));
    expect(range).toMatchObject(rest);
    const found: Uint8Array[] = [];
    for (const part of range.fields(500)) {
      found.push(...keyValuesIn([part]));
      for (let index = 0; index < 300; index += 7) world.put(keyAt(index), `after ${found.length}`);
      world.delete(keyAt(found.length), keyAt(found.length + 20));
      world.compact(world.keySpace.revision);
      world.sweep(50);
    }
    expect(found).toEqual(keyValuesIn(fields));
  });

  it("reports the encoded size of a long range", () => {
    const world = filled(300);
    world.put("large", new Uint8Array(70_000));
    const { fieldBytes } = long(stepsOf(world, {}, 1_000));
    const whole = world.keySpace.range(RangeRequest.create({ key: utf8("\0"), ...ALL }));
    const { kvs } = whole as etcdserverpb.RangeResponse;
    expect(fieldBytes).toBe(RangeResponse.toBinary(RangeResponse.create({ kvs })).length);
  });

  it("keeps a limited amount of removed data, then refuses the rest of the range", () => {
    const world = new World();
    const value = new Uint8Array(1 << 20);
    const keyCount = KEPT_BYTES_MAX / value.length + 1;
    for (let index = 0; index < keyCount; index++) world.put(keyAt(index), value);
    const parts = long(stepsOf(world, {}, 1_000)).fields(1);
    expect(keyValuesIn([parts.next().value as Uint8Array])).toHaveLength(1);
    world.delete("\0", "\0");
    world.compact(world.keySpace.revision);
    world.sweep(1_000);
    expect(() => parts.next()).toThrow(refused("compacted"));
  });
});

describe("a hash in steps", () => {
  it("covers the revision at which it started, and restarts after a compaction", () => {
    const world = new World();
    const value = new Uint8Array(4_000);
    for (let index = 0; index < 250; index++) world.put(keyAt(index), value);
    const revision = world.keySpace.revision;
    const expected = world.keySpace.hash(0);
    const steps = world.keySpace.hashInSteps(0);
    steps.next();
    world.put(keyAt(0), "changed");
    let result = steps.next();
    while (!result.done) result = steps.next();
    expect(result.value).toEqual(expected);

    const interrupted = world.keySpace.hashInSteps(0);
    interrupted.next();
    world.compact(revision);
    result = interrupted.next();
    while (!result.done) result = interrupted.next();
    expect(result.value).toEqual(world.keySpace.hash(0));
    expect(result.value).not.toEqual(expected);
  });
});

describe("leases", () => {
  it("keep their recorded remaining time", () => {
    const world = new World();
    world.write((writer) => {
      writer.grantLease({ id: -5n, ttl: 60n });
      writer.grantLease({ id: 3n, ttl: 5n });
      writer.checkpointLeases([
        { id: -5n, remainingSeconds: 20 },
        { id: 9n, remainingSeconds: 1 },
      ]);
    });
    expect([...world.keySpace.leases()]).toEqual([
      { id: 3n, ttlSeconds: 5, remainingSeconds: 0 },
      { id: -5n, ttlSeconds: 60, remainingSeconds: 20 },
    ]);
    expect(world.keySpace.lease(9n)).toBeUndefined();
  });
});

it("a key space in LMDB is the same after a restart", async () => {
  const directory = mkdtempSync(join(tmpdir(), "lattice-mvcc-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const options = {
    path: join(directory, "state.db"),
    tables: MVCC_TABLES,
    durability: "checkpoint",
  } as const;
  const all = RangeRequest.create({ key: utf8("\0"), ...ALL });
  let last: unknown;
  for (let run = 0; run < 3; run++) {
    await using storage = openLmdbStorage(options);
    const keySpace = new KeySpace((name) => storage.table(name));
    const answers = (): unknown => ({ kvs: keySpace.range(all), hash: keySpace.hash(0) });
    expect(run === 0 ? undefined : answers()).toEqual(last);
    storage.transaction((table) =>
      keySpace.write(table, (writer) => {
        for (let index = 0; index < 200; index++) {
          writer.put(PutRequest.create({ key: utf8(`${index % 70}`), value: utf8(`${run} ${index}`) }));
        }
        writer.deleteRange(DeleteRangeRequest.create({ key: utf8("1"), rangeEnd: utf8("2") }));
        writer.compact({ revision: BigInt(writer.revision - 100) });
        while (writer.sweep(10));
      }),
    );
    await storage.checkpoint();
    last = answers();
  }
  expect.assertions(3);
});
