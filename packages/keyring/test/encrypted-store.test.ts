import { decodeOps, verifyStore } from "@lattice/kernel";
import { lockedWrites, MissingType } from "@lattice/kernel/internal";
import { kvstore } from "@lattice/kvstore";
import { hlcFromMs, systemClock, systemRandom, utf8 } from "@lattice/model";
import { Role } from "@lattice/systemstore";
import { expect, it } from "vitest";
import { basisOf, keyIn, StoreKey, toSystemOp, wrap } from "../src/index.ts";
import { OLDER_COUNT_MAX } from "../src/limits.ts";
import { Device, open } from "./team.ts";

const HOUR_MS = 3_600_000;
const bytesOf = (device: Device): Buffer => Buffer.concat(device.all().map(({ body }) => body));
const keyCount = ({ root }: Device): number => [...root.system.ops()].filter(({ op }) => keyIn(op)).length;

it("keeps keys and values out of the log, and reads them after a restart without a state", async () => {
  const ann = await Device.found("ann");
  await ann.put("the name", "the value");
  expect(bytesOf(ann).includes("the name") || bytesOf(ann).includes("the value")).toBe(false);
  await ann.root.close();
  ann.root.place!.removeState();
  await ann.open();
  expect(await ann.get("the name")).toBe("the value");
  await ann.put("the name", "another");
  expect(keyCount(ann)).toBe(1);
  expect((await verifyStore(ann.root)).problems).toEqual([]);
});

it("does not open as a plain store, but a node without keys or type keeps all of it", async () => {
  const ann = await Device.found("ann");
  await ann.put("k", "v");
  const [genesis, ...writes] = ann.all();
  const options = { genesis: genesis!, signer: new Device("keeper").signer };
  await expect(open({ ...options, type: kvstore })).rejects.toThrow(
    "encrypted:core:kvstore, not a core:kvstore",
  );
  const kept = await open({ ...options, type: new MissingType("encrypted:core:kvstore") });
  await kept.ingest(writes);
  expect(kept.history.local.summary().fingerprint).toEqual(ann.root.history.local.summary().fingerprint);
});

it("locks the past for a newcomer until a member passes the keys on, even a reader", async () => {
  const ann = await Device.found("ann");
  const ben = await ann.admit("ben", Role.READER);
  await ann.put("k", "v");
  const cat = await ann.admit("cat");
  expect(await cat.get("k")).toBeUndefined();
  expect([...lockedWrites(cat.root)].map(({ author }) => author)).toEqual([ann.signer.publicKey]);
  await ben.pull(ann);
  expect(await ben.cipher.passKeysOn()).toBe(1);
  await cat.pull(ben);
  expect(await cat.get("k")).toBe("v");
  expect(cat.root.state!.digest()).toEqual(ben.root.state!.digest());
  expect(await cat.cipher.passKeysOn()).toBe(0);
});

it("gives neither of two members a key after they were removed at the same time", async () => {
  const ann = await Device.found("ann");
  const [ben, cat, dan] = [
    await ann.admit("ben", Role.ADMIN),
    await ann.admit("cat"),
    await ann.admit("dan"),
  ];
  await ben.pull(ann);
  await Promise.all([ann.remove(cat), ben.remove(dan)]);
  await Promise.all([ann.put("a", "1"), ben.put("b", "2")]);
  await ann.pull(ben);
  await ann.put("both gone", "3");
  for (const each of [ben, cat, dan]) await each.pull(ann);
  const seen = (device: Device) => Promise.all(["a", "b", "both gone"].map((key) => device.get(key)));
  expect(await seen(ben)).toEqual(["1", "2", "3"]);
  expect(await seen(cat)).toEqual([undefined, "2", undefined]);
  expect(await seen(dan)).toEqual(["1", undefined, undefined]);
  await expect(cat.put("k", "v")).rejects.toThrow("no longer a member");
});

it("writes nothing to a child before its key is on the root's disk, and makes one key for all that wait", async () => {
  const ann = await Device.found("ann");
  const child = await ann.openChild();
  const disk = Promise.withResolvers<void>();
  ann.disk = disk.promise;
  const puts = ["a", "b"].map((key) => child.methods.put({ key: utf8(key), value: utf8("v") }));
  await ann.root.reconsider();
  await child.reconsider();
  expect([keyCount(ann), child.log.head.wseq]).toEqual([1, 1]);
  disk.resolve();
  await Promise.all(puts);
  expect([keyCount(ann), child.log.head.wseq]).toEqual([1, 3]);
});

it("encrypts a write again, with another nonce, when its time is corrected", async () => {
  const ann = new Device("ann");
  let aheadMs = 0;
  ann.clock = { ...systemClock, now: () => systemClock.now() + aheadMs };
  await ann.open();
  await ann.put("k", "0");
  aheadMs = HOUR_MS;
  await ann.put("k", "1");
  await ann.put("k", "2");
  const lastNonce = (): Uint8Array | undefined => {
    const op = decodeOps(ann.root.log.at(ann.root.log.head.wseq).intention)?.op;
    return op?.oneofKind === "app" ? op.app.payload.slice(32, 44) : undefined;
  };
  const before = lastNonce();
  ann.root.replica.redate({
    after: hlcFromMs(systemClock.now() + HOUR_MS / 2),
    shift: hlcFromMs(HOUR_MS - 1_000),
  });
  await ann.root.catchUp();
  expect(lastNonce()).not.toEqual(before);
  expect(await ann.root.methods.get({ key: utf8("k") })).toMatchObject({ value: utf8("2") });
  expect(ann.root.status().poisonCount).toBe(0);
  expect(ann.root.state!.explain(utf8("k")).heads).toHaveLength(1);
});

it("passes on more keys than one op can enclose, and then stops", async () => {
  const ann = await Device.found("ann");
  const newKey = (): StoreKey => new StoreKey(systemRandom.bytes(32), ann.root.genesisHash);
  const given = Array.from({ length: OLDER_COUNT_MAX + 1 }, newKey);
  await Promise.all(
    given.map((key) =>
      ann.root.submitNote(
        toSystemOp({
          id: key.id,
          basis: basisOf([]),
          wraps: wrap(key, ann.signer.publicKey),
          older: new Uint8Array(0),
        }),
      ),
    ),
  );
  const ben = await ann.admit("ben");
  expect(await ann.cipher.passKeysOn()).toBe(2);
  await ben.pull(ann);
  expect(ben.cipher.keyring.all()).toHaveLength(given.length + 2);
});

it("still writes if a thief has made a wrong key with this identity", async () => {
  const ann = await Device.found("ann");
  await ann.admit("ben");
  const right = keyIn(ann.cipher.keyring.makeKey(systemRandom))!;
  const key = new StoreKey(systemRandom.bytes(32), ann.root.genesisHash);
  await ann.root.submitNote(toSystemOp({ ...right, id: key.id, wraps: wrap(key, ann.signer.publicKey) }));
  await ann.put("k", "v");
  expect(keyCount(ann)).toBe(2);
});
