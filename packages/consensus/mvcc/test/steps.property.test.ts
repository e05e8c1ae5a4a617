/** Writes that pause within requests, compared with the same writes in one piece. */
import { EtcdError, etcdserverpb } from "@lattice/etcd-proto";
import { utf8 } from "@lattice/model";
import { dumpTables, finish, KeySpace, MVCC_TABLES, type KeySpaceWriter, type Steps } from "@lattice/mvcc";
import { MemoryStorage } from "@lattice/storage";
import fc from "fast-check";
import { expect, it } from "vitest";
import { effort } from "../../../../test/harness/effort.ts";
import type { Forecast } from "../src/write/forecast.ts";
import { sortInSteps } from "../src/read/sort-in-steps.ts";
import { batches, type Command } from "./commands.ts";
import { World } from "./world.ts";

const RUNS = { numRuns: effort(60, 300) };
const ALL = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
const { DeleteRangeRequest, PutRequest, RangeRequest, TxnRequest } = etcdserverpb;

function* perform(writer: KeySpaceWriter, command: Command): Steps<unknown> {
  switch (command.kind) {
    case "put":
      return writer.put(command.request);
    case "deleteRange":
      return yield* writer.deleteRangeInSteps(command.request, Infinity);
    case "txn":
      return yield* writer.txnInSteps(command.request, Infinity);
    case "compact":
      return writer.compact(command);
    case "sweep":
      return writer.sweep(command.changesMax);
    case "grant":
      return writer.grantLease(command);
    case "revoke":
      return yield* writer.revokeLeaseInSteps(command);
  }
}

function seen({ keySpace }: World): unknown {
  const events = [...keySpace.eventsFrom(Math.max(1, keySpace.compactRevision), ALL)];
  return {
    keys: keySpace.range(RangeRequest.create(ALL)),
    hash: keySpace.hash(0),
    events: events.map(({ revision, events: { length } }) => [revision, length]),
    leased: [1n, 2n, -1n].map((id) => finish(keySpace.leaseKeysInSteps(id))),
  };
}

function dump({ storage }: World): Buffer {
  return Buffer.concat([...dumpTables((name) => storage.table(name), MVCC_TABLES)]);
}

it("pauses change neither results nor stored bytes, readers see whole requests, and forecasts come true", () => {
  let foreseenCount = 0;
  const property = fc.property(batches, fc.integer({ min: 1, max: 4 }), (all, keysPerStep) => {
    const commands = all.flat();
    const whole = new World();
    const states: unknown[] = [];
    const expected = commands.map((command) => {
      states.push(seen(whole));
      return whole.write((writer) => finish(perform(writer, command)));
    });
    const world = new World();
    const results: unknown[] = [];
    function* performAll(writer: KeySpaceWriter): Steps<void> {
      for (const command of commands) results.push(yield* perform(writer, command));
    }
    let ahead: { forecast: Forecast; next: number } | undefined;
    for (const pause of world.keySpace.writeInSteps(world.storage, performAll, { keysPerStep })) {
      expect(seen(world)).toEqual(states[results.length]);
      if (ahead === undefined || ahead.next <= results.length) {
        const forecast = pause.forecast();
        ahead = forecast && { forecast, next: results.length + 1 };
      }
      // Two at a time, so that the forecast goes on while the real execution follows it.
      for (let left = 2; ahead !== undefined && left > 0; left--) {
        const command = commands[ahead.next];
        const isForeseen = command !== undefined && command.kind !== "compact" && command.kind !== "sweep";
        const result = isForeseen ? ahead.forecast.run(perform(ahead.forecast.writer, command)) : undefined;
        if (result === undefined) ahead = undefined;
        else {
          expect(result).toEqual(expected[ahead.next++]);
          foreseenCount += 1;
        }
      }
    }
    expect(results).toEqual(expected);
    expect(dump(world).equals(dump(whole))).toBe(true);
  });
  fc.assert(property, RUNS);
  expect(foreseenCount).toBeGreaterThan(0);
});

function filled(count: number): World {
  const world = new World();
  world.write((writer) => {
    writer.grantLease({ id: 1n, ttl: 60n });
    for (let at = 0; at < count; at++)
      writer.put(PutRequest.create({ key: utf8(`k${1000 + at}`), value: utf8("old"), lease: 1n }));
  });
  return world;
}

it("a checkpoint that was requested before a long request has all of it", async () => {
  const storage = new MemoryStorage({ tables: MVCC_TABLES, durability: "checkpoint" });
  const keySpace = new KeySpace((name) => storage.table(name));
  storage.transaction((table) =>
    keySpace.write(table, (writer) =>
      ["a", "b", "c"].map((key) => writer.put(PutRequest.create({ key: utf8(key) }))),
    ),
  );
  const checkpoint = storage.checkpoint();
  const deleteAll = (writer: KeySpaceWriter) =>
    writer.deleteRangeInSteps(DeleteRangeRequest.create(ALL), "none");
  const steps = keySpace.writeInSteps(storage, deleteAll, { keysPerStep: 1 });
  while (steps.next().done !== true) await new Promise(setImmediate);
  await checkpoint;
  expect(storage.pendingCount).toBe(0);
});

it("after a long request has failed, no checkpoint is written", async () => {
  const { storage, keySpace } = filled(1);
  const steps = keySpace.writeInSteps(storage, function* () {
    yield;
    throw new Error("damaged");
  });
  expect(() => finish(steps)).toThrow("damaged");
  await expect(storage.checkpoint()).rejects.toThrow("only a part of a request");
});

it("a read-only transaction sees one revision, and starts again if that is compacted", () => {
  const world = filled(2_500);
  const request = TxnRequest.fromJson({
    compare: [{ key: "AA==", range_end: "AA==", target: "VALUE", value: btoa("old") }],
    success: [{ request_txn: { success: [{ request_range: { key: "AA==", range_end: "AA==" } }] } }],
  });
  const before = world.keySpace.readTxn(request);
  const [steady, compacted] = [0, 1].map(() => world.keySpace.readTxnInSteps(request, Infinity));
  for (const steps of [steady!, compacted!]) expect(steps.next().done).toBe(false);
  world.put("k3400", "new");
  expect(finish(steady!)).toEqual(before);
  world.compact(world.keySpace.revision);
  expect(finish(compacted!)).toEqual(world.keySpace.readTxn(request));
  expect(before).not.toBeInstanceOf(EtcdError);
  expect([before, world.keySpace.readTxn(request)]).toMatchObject([
    { succeeded: true },
    { succeeded: false },
  ]);
});

it("the keys of a lease are those of one revision", () => {
  const world = filled(1_200);
  const before = [...world.keySpace.leaseKeys(1n)];
  const steps = world.keySpace.leaseKeysInSteps(1n);
  expect(steps.next().done).toBe(false);
  world.delete("k1400", "k2100");
  world.put("k2150x", "", { lease: 1n });
  expect(finish(steps).map(String)).toEqual(before.map(String));
});

it("a sort in steps is stable", () => {
  const items = Array.from({ length: 2_345 }, (_, at) => ({ at, rank: (at * 7_919) % 101 }));
  const compare = (a: { rank: number }, b: { rank: number }) => a.rank - b.rank;
  expect(finish(sortInSteps(items, compare))).toEqual(items.toSorted(compare));
});
