/** The formats of encryption.md §1 and §2, computed here with Node's own primitives. */
import { createDecipheriv, createHmac, hkdfSync } from "node:crypto";
import { concatBytes, sha256, utf8 } from "@lattice/model";
import { weaver } from "@lattice/proto";
import { FakeRandom } from "@lattice/testkit";
import { expect, it } from "vitest";
import { keyOf, seedOf } from "../../../test/harness/system-script.ts";
import { open, seal } from "../src/hpke.ts";
import { keyIdIn, keyIn, recipientOf, StoreKey, toSystemOp, wrap } from "../src/index.ts";
import { noncePool } from "../src/nonce-pool.ts";
import { unwrap } from "../src/wraps.ts";

const root = sha256(utf8("root"));
const storeId = utf8("store");
const author = utf8("author");
const plain = utf8("plain");
const NOTHING = new Uint8Array();
const keyNamed = (name: string) => new StoreKey(seedOf(name), root);

function derive(purpose: string, ...context: Uint8Array[]): Uint8Array {
  const info = concatBytes(utf8(`lattice/key/${purpose}/1`), ...context);
  return new Uint8Array(hkdfSync("sha256", seedOf("key"), root, info, 32));
}

function decrypt(key: Uint8Array, sealed: Uint8Array): Uint8Array {
  const cipher = createDecipheriv("chacha20-poly1305", key, sealed.subarray(0, 12), { authTagLength: 16 });
  cipher.setAuthTag(sealed.subarray(-16));
  return concatBytes(cipher.update(sealed.subarray(12, -16)), cipher.final());
}

it("a payload has the key's id, and opens only under its key and origin", () => {
  const key = keyNamed("key");
  const origin = { storeId, author };
  const sealed = key.seal(plain, origin, new FakeRandom());
  expect([keyIdIn(sealed), decrypt(derive("payload", storeId, author), sealed.subarray(32))]).toEqual([
    derive("id"),
    plain,
  ]);
  const others = [{ storeId }, { storeId: author, author }, { ...origin, purpose: "presence" as const }];
  expect([origin, ...others].map((each) => key.open(sealed, each))).toEqual([
    plain,
    undefined,
    undefined,
    undefined,
  ]);
  expect(key.open(concatBytes(keyNamed("other").id, sealed.subarray(32)), origin)).toBeUndefined();
  const empty = key.seal(NOTHING, origin, new FakeRandom());
  expect([key.open(empty, origin), keyIdIn(empty.subarray(1))]).toEqual([NOTHING, undefined]);
});

it("a corrected payload takes its nonce from its content", () => {
  const key = keyNamed("key");
  const origin = { storeId, author };
  const sealed = key.seal(utf8("before"), origin, new FakeRandom());
  const mac = createHmac("sha256", derive("nonce", storeId, author))
    .update(plain)
    .digest();
  expect(key.reseal(sealed, plain, origin).subarray(32, 44)).toEqual(new Uint8Array(mac.subarray(0, 12)));
  expect(key.reseal(sealed, utf8("before"), origin)).toEqual(sealed);
});

it("a key encloses up to 1,024 others", () => {
  const key = keyNamed("key");
  const older = [keyNamed("a"), keyNamed("b")];
  const enclosed = key.enclose(older, new FakeRandom());
  expect(decrypt(derive("older"), enclosed)).toEqual(concatBytes(seedOf("a"), seedOf("b")));
  expect(key.enclosedIn(enclosed).map(({ id }) => id)).toEqual(older.map(({ id }) => id));
  const odd = new StoreKey(new Uint8Array(33), root);
  const invalid = [[odd], Array<StoreKey>(1025).fill(key)].map((keys) => key.enclose(keys, new FakeRandom()));
  expect([...invalid, NOTHING, enclosed.toReversed()].flatMap((bytes) => key.enclosedIn(bytes))).toEqual([]);
});

it("a wrap has a hint and the key, and only the first with a recipient's hint is tried", () => {
  const key = keyNamed("key");
  const ben = recipientOf(seedOf("ben"));
  const own = wrap(key, ben.identity);
  const other = wrap(key, keyOf("cy"));
  const info = concatBytes(utf8("lattice/wrap/1"), root, key.id, ben.identity);
  expect(own.subarray(0, 8)).toEqual(sha256(concatBytes(key.id, ben.identity)).subarray(0, 8));
  expect([own.length, open(ben.pair, own.subarray(8), { info })]).toEqual([88, key.bytes]);
  const entropy = derive("wrap", info);
  expect(own.subarray(8)).toEqual(seal(ben.pair.publicKey, key.bytes, { info, entropy }));
  const damaged = concatBytes(own.subarray(0, 8), other.subarray(8));
  const wrongKey = wrap(Object.assign(keyNamed("other"), { id: key.id }), ben.identity);
  const opened = [[other, own], [other], [damaged, own], [wrongKey]].map(
    (wraps) =>
      unwrap({ id: key.id, basis: root, wraps: concatBytes(...wraps), older: NOTHING }, ben, root)?.bytes,
  );
  expect(opened).toEqual([key.bytes, undefined, undefined, undefined]);
});

it("a key is a system op of a kind that the fold does not know", () => {
  const key = { id: root, basis: root, wraps: plain, older: plain };
  const op = toSystemOp(key);
  expect([op.schema, op.op.oneofKind, keyIn(op)]).toEqual([1, undefined, key]);
  expect(keyIn({ ...op, op: { oneofKind: "setName", setName: { name: "x" } } })).toBeUndefined();
  const [field] = weaver.SystemOp.toBinary({ ...op, schema: 0 });
  expect(keyIn(weaver.SystemOp.fromBinary(Uint8Array.of(field!, 1, 0xff)))).toBeUndefined();
});

it("the pool of nonces hands out each random byte once, and asks for more only when it must", () => {
  const asked: number[] = [];
  const random = new FakeRandom();
  const pool = noncePool({ bytes: (count) => random.bytes((asked[asked.length] = count)) });
  const taken = [12, 756, 1000].map((count) => pool.bytes(count));
  expect([concatBytes(...taken), asked]).toEqual([new FakeRandom().bytes(1768), [768, 1000]]);
});
