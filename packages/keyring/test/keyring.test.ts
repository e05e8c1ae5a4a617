/** The rules of encryption.md §3: which key a device writes with, and when it makes a new one. */
import { compareBytes, utf8 } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { keyOf, seedOf } from "../../../test/harness/system-script.ts";
import { keyIn, recipientOf } from "../src/index.ts";
import { toSystemOp } from "../src/key-op.ts";
import { ScriptedRoot } from "./scripted-root.ts";

const sorted = (...names: string[]): string[] => names.sort((a, b) => compareBytes(keyOf(a), keyOf(b)));

describe("a key is good", () => {
  it("for all members, until the members change", () => {
    const root = new ScriptedRoot();
    const ann = root.keyringOf("ann");
    const ben = root.keyringOf("ben");
    const stateOf = () =>
      [ann, ben].map((each) => [each.hasGoodKey(), each.writingKey()?.id, each.isKeyDue()]);
    expect(stateOf()).toEqual(Array(2).fill([false, undefined, false]));
    const id = root.writeKey("ann", ann);
    root.play("ann name-store x");
    expect(stateOf()).toEqual(Array(2).fill([true, id, false]));
    root.play("ann admit eve reader; ann revoke eve none");
    expect(stateOf()).toEqual(Array(2).fill([false, undefined, true]));
  });

  it.each([
    ["with exactly the right wraps", "ben", sorted("ann", "ben"), true],
    ["not from a stranger", "eve", sorted("ann", "ben"), false],
    ["not if it leaves a member out", "ben", ["ann"], false],
    ["not with a wrap for a stranger", "ben", [...sorted("ann", "ben"), "eve"], false],
    [
      "not with a stranger in place of a member",
      "ben",
      sorted("ann", "ben").map((name) => name.replace("ben", "eve")),
      false,
    ],
  ])("%s", (_, author, names, isGood) => {
    const root = new ScriptedRoot();
    const { id } = root.forgeKey(author, names);
    const ann = root.keyringOf("ann");
    expect([ann.get(id)?.id, ann.hasGoodKey(), ann.isKeyDue()]).toEqual([id, isGood, !isGood]);
  });

  it("not if this device lacks it", () => {
    const root = new ScriptedRoot();
    const { id } = root.forgeKey("ben", ["ben"]);
    const ann = root.keyringOf("ann");
    expect([ann.get(id), ann.hasGoodKey(), ann.isKeyDue(), ann.all()]).toEqual([undefined, false, false, []]);
  });

  it("not after its author has cheated, until the basis changes", () => {
    const root = new ScriptedRoot();
    const ann = root.keyringOf("ann");
    root.forgeKey("ben", ["ann"]);
    expect(ann.hasGoodKey()).toBe(false);
    root.writeKey("ben");
    expect(ann.hasGoodKey()).toBe(false);
    root.play("ann invite i reader").writeKey("ben");
    expect(ann.hasGoodKey()).toBe(true);
  });

  it("if this device has made it, even after a thief has cheated with its identity", () => {
    const root = new ScriptedRoot();
    const ann = root.keyringOf("ann");
    const earlier = root.writeKey("ann");
    expect(ann.hasGoodKey()).toBe(true);
    root.forgeKey("ann", ["ann"]);
    expect(ann.writingKey()?.id).toEqual(earlier);
    const id = root.writeKey("ann", ann);
    expect([ann.writingKey()?.id, ann.isKeyDue()]).toEqual([id, false]);
  });
});

it("a device writes with the newest good key on its disk, and with none while its state is behind", async () => {
  const root = new ScriptedRoot();
  const first = root.writeKey("ann");
  const second = root.writeKey("ben");
  root.unsaved.add(root.steps.at(-1)!.id);
  const ann = root.keyringOf("ann");
  expect(ann.writingKey()?.id).toEqual(first);
  root.isBehind = true;
  expect(ann.writingKey()).toBeUndefined();
  await root.source.settle();
  expect(root.keyringOf("ann").writingKey()?.id).toEqual(second);
});

it("a device computes the wraps of a key once", () => {
  const root = new ScriptedRoot();
  const ann = root.keyringOf("ann");
  const ben = root.keyringOf("ben");
  root.writeKey("ann", ann);
  for (const _ of [1, 2]) {
    expect([ann.hasGoodKey(), ben.hasGoodKey(), root.wrapCount]).toEqual([true, true, 4]);
    root.play("ann name-store x");
  }
});

it("a new key gives a newcomer all earlier ones, and a removed member none", () => {
  const root = new ScriptedRoot();
  const first = root.writeKey("ann");
  const second = root.play("ann invite i reader").writeKey("ann");
  const ben = root.keyringOf("ben");
  const cy = root.keyringOf("cy");
  root.play("ann revoke ben none; ann admit cy reader");
  expect([cy.lacksFirstKey(), cy.isKeyDue(), ben.isMember, ben.isKeyDue()]).toEqual([
    true,
    false,
    false,
    false,
  ]);
  const third = root.writeKey("ann");
  expect([cy, ben].map((each) => each.all().map(({ id }) => id))).toEqual([
    [third, second, first],
    [second, first],
  ]);
  expect([cy.lacksFirstKey(), cy.firstKey()?.id, cy.isKeyDue()]).toEqual([false, first, false]);
  // It encloses only the second key, which leads to the first.
  expect(keyIn(root.steps.at(-1)!.op)!.older).toHaveLength(12 + 32 + 16);
});

it("a later op for a key gives its holders the keys that it encloses", () => {
  const root = new ScriptedRoot();
  const older = root.forgeKey("ann", ["ann"]);
  const key = root.forgeKey("ann", ["ben"]);
  const ben = root.keyringOf("ben");
  expect(ben.all()).toHaveLength(1);
  root.forgeKey("ann", [], { id: key.id, older: key.enclose([older], root.random) });
  expect(ben.all().map(({ id }) => id)).toEqual([key.id, older.id]);
});

it("the first key is the earliest whose author was a member", () => {
  const root = new ScriptedRoot();
  const ann = root.keyringOf("ann");
  root.forgeKey("eve", ["ann"]);
  expect([ann.firstKey(), ann.lacksFirstKey()]).toEqual([undefined, false]);
  const first = root.writeKey("ann");
  root.writeKey("ben");
  expect(ann.firstKey()?.id).toEqual(first);
});

it("a device reads with the keys of another identity only while it borrows that", () => {
  const root = new ScriptedRoot();
  const cy = root.keyringOf("cy");
  const dan = root.keyringOf("dan");
  const token = recipientOf(seedOf("token"));
  const forge = () => root.forgeKey("ann", ["token"]).id;
  const before = forge();
  dan.openWith(token);
  const giveBack = cy.borrow(token);
  expect(cy.all()).toHaveLength(1);
  const during = forge();
  giveBack();
  forge();
  expect([cy, dan].map((each) => each.all().map(({ id }) => id))).toEqual([[during, before], [before]]);
});

it("a key that the log has lost still opens, but is not passed on", () => {
  const root = new ScriptedRoot();
  const restored = new ScriptedRoot();
  const kept = root.writeKey("ann");
  const lost = root.writeKey("ann");
  restored.writeKey("ann");
  const ben = root.keyringOf("ben");
  expect(ben.all()).toHaveLength(2);
  restored.version = root.version;
  ben.follow(restored.source);
  expect([ben.all().map(({ id }) => id), ben.get(lost)?.id, ben.writingKey()?.id]).toEqual([
    [kept],
    lost,
    kept,
  ]);
});

it("a keyring notices new ops also if the storage has no versions", () => {
  const root = new ScriptedRoot();
  root.source.version = () => undefined;
  const ben = root.keyringOf("ben");
  expect(ben.all()).toEqual([]);
  const id = root.writeKey("ann");
  expect(ben.get(id)?.id).toEqual(id);
});

it.each([{ id: utf8("short") }, { basis: utf8("short") }])("a malformed key is ignored: %o", (change) => {
  const root = new ScriptedRoot();
  root.forgeKey("ann", ["ben"], change);
  root.add("ann", { schema: 1, op: { oneofKind: undefined } });
  expect([root.keyringOf("ben").all(), root.keyringOf("ben").lacksFirstKey()]).toEqual([[], false]);
});

describe("an invite that expires", () => {
  const opens = (root: ScriptedRoot, id: Uint8Array): boolean =>
    root.keyringOf("token").get(id) !== undefined;
  const TICKET = "ann admit token writer person=token kind=invite uses=1 expires=45";

  it("ends the key at level 4, although nobody writes an op", () => {
    const root = new ScriptedRoot(`ann raise 4; ${TICKET}`);
    const ann = root.keyringOf("ann");
    const ben = root.keyringOf("ben");
    const first = root.writeKey("ann", ann);
    expect([ben.writingKey()?.id, opens(root, first)]).toEqual([first, true]);
    root.nowMs = 45;
    expect([ben.writingKey(), ben.isKeyDue()]).toEqual([undefined, true]);
    const second = root.writeKey("ben", ben);
    expect([ben.writingKey()?.id, opens(root, second)]).toEqual([second, false]);
    root.nowMs = 0;
    expect(ann.writingKey()?.id).toEqual(second);
  });

  it("cannot be left out of a key that is dated before that", () => {
    const root = new ScriptedRoot(`ann raise 4; ${TICKET.replace("45", "9000")}`);
    root.nowMs = 9_000;
    root.writeKey("ben");
    root.nowMs = 0;
    expect(root.keyringOf("ann").hasGoodKey()).toBe(false);
  });

  it("gets no key once it is used up", () => {
    const root = new ScriptedRoot(`ann raise 4; ${TICKET}; token use cy writer person=cy`);
    expect(opens(root, root.writeKey("ben"))).toBe(false);
  });
});

it("a key that a removed device has dated back is not the first", () => {
  const root = new ScriptedRoot("ann name-store x; ann name-store y");
  const ann = root.keyringOf("ann");
  const ben = root.keyringOf("ben");
  const first = root.writeKey("ann", ann);
  root.play("ann revoke ben none keeps=nothing");
  const { op } = root.add("ben", ben.makeKey(root.random), { timeMs: 25 });
  expect([ann.get(keyIn(op)!.id) !== undefined, ann.firstKey()?.id]).toEqual([true, first]);
});

it("a key that the first device has dated back and given to nobody is not the first", () => {
  const root = new ScriptedRoot("ann name-store x; ann name-store y");
  const ann = root.keyringOf("ann");
  const ben = root.keyringOf("ben");
  const first = root.writeKey("ann", ann);
  const made = keyIn(root.keyringOf("ann").makeKey(root.random))!;
  const op = toSystemOp({ ...made, wraps: new Uint8Array(made.wraps.length) });
  root.add("ann", op, { timeMs: 25 });
  expect([ben.get(keyIn(op)!.id), ben.firstKey()?.id, ben.lacksFirstKey()]).toEqual([
    undefined,
    first,
    false,
  ]);
});
