import { EtcdError, etcdserverpb } from "@lattice/etcd-proto";
import { utf8 } from "@lattice/model";
import { KeySpace, keyValuesIn, MVCC_TABLES, type KeySpaceWriter, type RangeResult } from "@lattice/mvcc";
import { MemoryStorage, type TableReader } from "@lattice/storage";
import fc from "fast-check";
import { expect, it, vi } from "vitest";
import { effort } from "../../../../test/harness/effort.ts";
import { KEYS_TABLE } from "../src/tables.ts";

// Small sections and steps let few keys reach every case.
vi.mock("../src/limits.ts", async (original) => ({
  ...(await original<object>()),
  KEYS_PER_SECTION: 8,
  KEYS_IN_FIRST_STEP: 2,
  OLD_COUNTS_MAX: 2,
  SECTIONS_BYTES_MAX: 40_000,
}));

const { DeleteRangeRequest, PutRequest, RangeRequest } = etcdserverpb;
const keyAt = (index: number): Uint8Array => utf8(String(index).padStart(4, "0"));

class World {
  readonly storage = new MemoryStorage({ tables: MVCC_TABLES });
  readonly keySpace = new KeySpace((name) => (name === KEYS_TABLE ? this.#keys : this.storage.table(name)));
  rowsRead = 0;
  readonly #keys = watched(this.storage.table(KEYS_TABLE), () => (this.rowsRead += 1));

  write(body: (writer: KeySpaceWriter) => void): void {
    this.storage.transaction((table) => this.keySpace.write(table, body));
  }

  put(from: number, count: number): void {
    this.write((writer) => putMany(writer, from, count));
  }

  read(fields: Partial<etcdserverpb.RangeRequest>): RangeResult {
    return this.keySpace.rangeBytes(RangeRequest.create(fields)) as RangeResult;
  }
}

function watched(table: TableReader, onRow: () => void): TableReader {
  return {
    get: (key) => table.get(key),
    has: (key) => table.has(key),
    count: () => table.count(),
    get version() {
      return table.version!;
    },
    *range(range) {
      for (const row of table.range(range)) {
        onRow();
        yield row;
      }
    },
  };
}

function putMany(writer: KeySpaceWriter, from: number, count: number): void {
  for (let index = from; index < from + count; index++) writer.put(PutRequest.create({ key: keyAt(index) }));
}

const location = fc.nat(120);
const change = fc.oneof(
  { weight: 6, arbitrary: fc.record({ kind: fc.constant("put"), from: location, count: fc.nat(40) }) },
  { weight: 4, arbitrary: fc.record({ kind: fc.constant("delete"), from: location, count: fc.nat(12) }) },
  fc.record({
    kind: fc.constantFrom("compact", "fail", "roll back", "erase"),
    from: location,
    count: fc.nat(9),
  }),
);
const read = fc.record({
  kind: fc.constant("read"),
  from: fc.oneof(fc.constant(0), location),
  to: fc.option(location, { freq: 2 }),
  limit: fc.nat(5),
  /** Selects one of the revisions at which earlier reads began. */
  age: fc.nat(4),
  between: fc.array(change, { maxLength: 2 }),
});

type Change = typeof change extends fc.Arbitrary<infer T> ? T : never;

async function perform(world: World, { kind, from, count }: Change): Promise<void> {
  const range = DeleteRangeRequest.create({ key: keyAt(from), rangeEnd: keyAt(from + count) });
  if (kind === "put") world.put(from, count);
  else if (kind === "delete") world.write((writer) => writer.deleteRange(range));
  else if (kind === "erase") world.write((writer) => writer.erase(1_000_000));
  else if (kind === "compact") {
    world.write((writer) => {
      writer.compact({ revision: BigInt(writer.revision - count) });
      writer.sweep(from);
    });
  } else if (kind === "roll back") {
    await world.storage.flush();
    world.put(from, count);
    world.storage.rollback();
  } else {
    const fail = (): void => {
      world.storage.transaction((table) => {
        world.keySpace.write(table, (writer) => putMany(writer, from, count));
        throw new Error("failed");
      });
    };
    expect(fail).toThrow("failed");
  }
}

it("counts equal the number of keys in a list, whatever happens before and between their steps", async () => {
  const actions = fc.array(fc.oneof(change, read), { minLength: 20, maxLength: 60 });
  const property = fc.asyncProperty(actions, async (all) => {
    const world = new World();
    world.put(0, 100);
    const revisions: number[] = [];
    for (const action of all) {
      if (action.kind !== "read") {
        await perform(world, action);
        continue;
      }
      const { from, to, limit, age, between } = action;
      revisions.unshift(world.keySpace.revision);
      const revision = BigInt(revisions[age] ?? revisions[0]!);
      const range = { key: keyAt(from), rangeEnd: to === null ? Uint8Array.of(0) : keyAt(to), revision };
      const list = world.read(range);
      if (list instanceof EtcdError) continue;
      const request = RangeRequest.create({ ...range, limit: BigInt(limit), countOnly: limit === 0 });
      const steps = world.keySpace.rangeInSteps(request, Infinity);
      const changes = between.filter(({ kind }) => kind === "put" || kind === "delete");
      let step = steps.next();
      for (; step.done !== true; step = steps.next())
        if (changes.length > 0) await perform(world, changes.pop()!);
      const keyValues = keyValuesIn(list.fields);
      const { length } = keyValues;
      expect(step.value).toMatchObject({ count: length, more: limit > 0 && length > limit });
      expect(keyValuesIn((step.value as RangeResult).fields)).toEqual(keyValues.slice(0, limit));
    }
  });
  await fc.assert(property, { numRuns: effort(60, 600) });
});

const ALL = { key: keyAt(0), rangeEnd: utf8("a") };

it("a count after writes reads only the ends of its range", () => {
  const world = new World();
  world.put(0, 800);
  world.read({ ...ALL, countOnly: true });
  world.write((writer) => {
    for (let index = 0; index < 800; index += 4)
      writer.deleteRange(DeleteRangeRequest.create({ key: keyAt(index) }));
  });
  world.rowsRead = 0;
  expect(world.read({ ...ALL, countOnly: true }).count).toBe(600);
  expect(world.rowsRead).toBeLessThan(30);
});

it("pages at one revision read each row only a few times, also while keys are created everywhere", () => {
  const world = new World();
  world.put(0, 800);
  const revision = BigInt(world.keySpace.revision);
  for (let from = 0; from < 800; from += 10) {
    expect(world.read({ ...ALL, key: keyAt(from), limit: 10n, revision }).count).toBe(800 - from);
    const key = Uint8Array.of(...keyAt((from * 37) % 800), 1);
    world.write((writer) => writer.put(PutRequest.create({ key })));
  }
  expect(world.rowsRead).toBeLessThan(5 * 800);
});
