import { decodeOps, directoryPlace, openStoreAt, revoke, verifyStore } from "@lattice/kernel";
import { lockedWrites, MissingType } from "@lattice/kernel/internal";
import { kvstore } from "@lattice/kvstore";
import { hlcFromMs, isIdentityKey, sha256, storeIdOf, utf8 } from "@lattice/model";
import { type StoreType } from "@lattice/store";
import { Role } from "@lattice/systemstore";
import { FakeRandom, signerNamed } from "@lattice/testkit";
import { expect, it, vi } from "vitest";
import { SEED } from "../../../test/harness/effort.ts";
import { StoreHolder } from "../../../test/harness/stores/store-holder.ts";
import { temporaryDirectory } from "../../../test/harness/temporary-directory.ts";
import { basisOf, keyIn, StoreKey, toSystemOp, wrap } from "../src/index.ts";
import { OLDER_COUNT_MAX } from "../src/limits.ts";

/** The devices have another seed, or these keys would repeat theirs. */
const random = new FakeRandom(SEED + 1);
const HOUR_MS = 3_600_000;
const found = (): Promise<StoreHolder> => StoreHolder.found("ann", { isEncrypted: true });
const bytesOf = (device: StoreHolder): Buffer => Buffer.concat(device.all().map(({ body }) => body));
const keyCount = ({ root }: StoreHolder): number =>
  [...root.system.ops()].filter(({ op }) => keyIn(op)).length;

it("keeps keys and values out of the log, and reads them after a restart without a state", async () => {
  const ann = await found();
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

it("has a new key for a command in whose pause a member was removed", async () => {
  const ann = await found();
  const ben = await ann.admit("ben");
  await ann.put("k", "v");
  const context = ann.root.state!.parts.commandContext({});
  await ann.remove(ben);
  await context.pause!();
  expect(keyCount(ann)).toBe(2);
});

it("does not open as a plain store, but a node without keys or type keeps all of it", async () => {
  const ann = await found();
  await ann.put("k", "v");
  const [genesis, ...writes] = ann.all();
  const options = { genesis: genesis!, signer: signerNamed("keeper") };
  const open = (type: StoreType) =>
    openStoreAt({ ...options, type, place: directoryPlace(temporaryDirectory()) });
  await expect(open(kvstore)).rejects.toThrow("encrypted:core:kvstore, not a core:kvstore");
  await using kept = await open(new MissingType("encrypted:core:kvstore"));
  await kept.ingest(writes);
  expect(kept.history.local.summary().fingerprint).toEqual(ann.root.history.local.summary().fingerprint);
});

it("locks the past for a newcomer until a member passes the keys on, even a reader", async () => {
  const ann = await found();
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
  const ann = await found();
  const ben = await ann.admit("ben", Role.ADMIN);
  const cat = await ann.admit("cat");
  const dan = await ann.admit("dan");
  await ben.pull(ann);
  await Promise.all([ann.remove(cat), ben.remove(dan)]);
  await Promise.all([ann.put("a", "1"), ben.put("b", "2")]);
  await ann.pull(ben);
  await ann.put("both gone", "3");
  for (const each of [ben, cat, dan]) await each.pull(ann);
  const seen = (device: StoreHolder) => Promise.all(["a", "b", "both gone"].map((key) => device.get(key)));
  expect(await seen(ben)).toEqual(["1", "2", "3"]);
  expect(await seen(cat)).toEqual([undefined, "2", undefined]);
  expect(await seen(dan)).toEqual(["1", undefined, undefined]);
  await expect(cat.put("k", "v")).rejects.toThrow("no longer a member");
});

it("writes nothing to a child before its key is on the root's disk, whoever has made it", async () => {
  const ann = await found();
  const ben = await ann.admit("ben");
  const child = await ann.createChild(kvstore);
  await ben.put("k", "v");
  const { durable } = ann.root.beginIngest(ben.all().slice(1));
  expect(ann.cipher.keyring.hasGoodKey()).toBe(true);
  expect(() => ann.cipher.seal(utf8("v"), { storeId: child.id, author: child.author })).toThrow("try again");
  await Promise.all([durable, child.methods.put({ key: utf8("k"), value: utf8("v") })]);
  expect(keyCount(ann)).toBe(1);
});

it("makes one key for all writes that wait, also for those without a command", async () => {
  const ann = await found();
  const writes = [{ key: utf8("c"), value: utf8("3"), supersedes: [] }];
  await Promise.all([ann.root.submit({ writes }), ann.put("a", "1"), ann.put("b", "2")]);
  expect([keyCount(ann), await ann.get("c")]).toEqual([1, "3"]);
});

it("makes a key for the empty write that comes with a new layout", async () => {
  const ann = await found();
  const child = await ann.createChild({ ...kvstore, layoutOf: (schema: number) => schema }, { schema: 1 });
  await ann.admit("ben");
  await child.raise({ schema: 2 });
  expect([keyCount(ann), child.system.schemaNow()]).toEqual([1, 2]);
  expect(child.history.local.summary().count).toBe(3);
});

it("does not pass a key on to a removed member after the log has lost the removal", async () => {
  const ann = await found();
  const ben = await ann.admit("ben");
  const cat = await ann.admit("cat");
  await ben.pull(ann);
  const backup = await new StoreHolder("ben", ben).open(ann.all()[0]);
  await backup.pull(ben);
  await ann.remove(cat);
  await ann.put("k", "secret");
  await ben.pull(ann);
  const [{ id }] = ben.cipher.keyring.all() as [StoreKey];
  ben.cipher.follow(backup.root);
  await backup.root.submitNote(ben.cipher.keyring.makeKey(random));
  await cat.pull(backup);
  expect(cat.cipher.keyring.all()).toHaveLength(1);
  expect(cat.cipher.keyring.get(id)).toBeUndefined();
  expect(ben.cipher.keyring.get(id)).toBeDefined();
});

it("reaches a member whose identity begins like another", async () => {
  const ann = await found();
  const alike = Array.from({ length: 64 }, (_, at) => ann.signer.publicKey.slice().fill(0, 8).with(31, at));
  const admit = {
    member: alike.find(isIdentityKey)!,
    role: Role.READER,
    secretHash: new Uint8Array(0),
    name: "",
  };
  await ann.root.submitSystem({ oneofKind: "admit", admit });
  await ann.root.submitNote(ann.cipher.keyring.makeKey(random));
  expect([ann.root.system.memberKeys().length, ann.cipher.keyring.hasGoodKey()]).toEqual([2, true]);
});

it("gives a stream another position once a locked write has an effect", async () => {
  const ann = await found();
  await ann.put("k", "v");
  const ben = await ann.admit("ben");
  const before = ben.root.replica.projection.cuts();
  await ann.cipher.passKeysOn();
  await ben.pull(ann);
  expect(ben.root.replica.projection.cuts()).not.toEqual(before);
});

it("gives a corrected payload the same bytes, in one step or in two, and keeps one that has not changed", () => {
  const key = new StoreKey(random.bytes(32), sha256(utf8("root")));
  const origin = { storeId: storeIdOf(key.root), author: signerNamed("ann").publicKey };
  const sealed = key.seal(utf8("a"), origin, random);
  expect(key.reseal(sealed, utf8("a"), origin)).toEqual(sealed);
  const between = key.reseal(sealed, utf8("b"), origin);
  expect(key.reseal(between, utf8("c"), origin)).toEqual(key.reseal(sealed, utf8("c"), origin));
});

it("encrypts a write again, with another nonce, when its time is corrected", async () => {
  const ann = await new StoreHolder("ann", { isEncrypted: true }).open();
  await ann.put("k", "0");
  ann.clock.jump(HOUR_MS);
  await ann.put("k", "1");
  await ann.put("k", "2");
  const lastNonce = (): Uint8Array | undefined => {
    const op = decodeOps(ann.root.log.at(ann.root.log.head.wseq).intention)?.op;
    return op?.oneofKind === "app" ? op.app.payload.slice(32, 44) : undefined;
  };
  const before = lastNonce();
  ann.root.replica.redate({
    after: hlcFromMs(ann.clock.now() - HOUR_MS / 2),
    shift: hlcFromMs(HOUR_MS - 1_000),
  });
  await ann.root.catchUp();
  expect(lastNonce()).not.toEqual(before);
  expect(await ann.root.methods.get({ key: utf8("k") })).toMatchObject({ value: utf8("2") });
  expect(ann.root.status().poisonCount).toBe(0);
  expect(ann.root.state!.explain(utf8("k")).heads).toHaveLength(1);
});

it("passes on more keys than one op can enclose, and then stops", async () => {
  const ann = await found();
  const newKey = (): StoreKey => new StoreKey(random.bytes(32), ann.root.genesisHash);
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
  const ann = await found();
  await ann.admit("ben");
  const right = keyIn(ann.cipher.keyring.makeKey(random))!;
  const key = new StoreKey(random.bytes(32), ann.root.genesisHash);
  await ann.root.submitNote(toSystemOp({ ...right, id: key.id, wraps: wrap(key, ann.signer.publicKey) }));
  await ann.put("k", "v");
  expect(keyCount(ann)).toBe(2);
});

it("opens its latest write only for its own author, store and purpose, and never repeats a nonce", async () => {
  const { cipher, root, signer } = await found();
  const origin = { storeId: root.id, author: signer.publicKey };
  const all = [];
  for (let count = 0; count < 200; count++) all.push(await cipher.sealWhenReady(utf8("same"), origin));
  expect(new Set(all.map((sealed) => Buffer.from(sealed).toString("hex"))).size).toBe(200);
  const others = [
    { author: new Uint8Array(32) },
    { storeId: new Uint8Array(16) },
    { purpose: "name" },
  ] as const;
  for (const other of others) expect(cipher.open(all.at(-1)!, { ...origin, ...other })).toBeUndefined();
  expect(cipher.open(all.at(-1)!, origin)).toEqual(utf8("same"));
});

it("cuts a write under a withheld key, so that the key changes nothing after a removal, and keeps the writes before it", async () => {
  const ann = await found();
  const mal = await ann.admit("mal");
  const fork = await new StoreHolder("mal", mal).open(ann.all()[0]);
  await ann.put("k", "true");
  await Promise.all([mal.pull(ann), fork.pull(ann)]);
  const key = new StoreKey(random.bytes(32), ann.root.genesisHash);
  const writeLocked = async ({ root, cipher }: StoreHolder): Promise<void> => {
    vi.spyOn(cipher.keyring, "writingKey").mockReturnValue(key);
    await root.submit({ writes: [{ key: utf8("k"), value: utf8("false"), supersedes: [] }] });
  };
  await writeLocked(fork);
  await mal.put("earlier", "stays");
  await writeLocked(mal);
  for (const each of [fork, mal]) await ann.pull(each);
  expect([...lockedWrites(ann.root)]).toHaveLength(2);
  await revoke(ann.root, mal.signer.publicKey);
  const wraps = wrap(key, ann.signer.publicKey);
  await ann.root.submitNote(toSystemOp({ id: key.id, basis: basisOf([]), wraps, older: new Uint8Array() }));
  await ann.root.reproject();
  await ann.root.state!.rebuilt();
  expect([ann.cipher.keyring.get(key.id)?.id, await ann.get("k"), await ann.get("earlier")]).toEqual([
    key.id,
    "true",
    "stays",
  ]);
});
