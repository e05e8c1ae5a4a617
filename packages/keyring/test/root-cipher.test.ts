/** The rules of encryption.md §3 to §5 that a store sees. */
import { utf8, type PubKey } from "@lattice/model";
import { weaver } from "@lattice/proto";
import { PRESENCE_VALUE_BYTES_MAX, type Presence, type PresenceEntry } from "@lattice/store";
import { kvstore } from "@lattice/kvstore";
import { describe, expect, it } from "vitest";
import { StoreHolder } from "../../../test/harness/stores/store-holder.ts";
import { hiddenPresence } from "../src/hidden-presence.ts";
import { recipientOf, RootCipher } from "../src/index.ts";

type Op = weaver.SystemOp["op"];

const origin = { storeId: utf8("store"), author: utf8("ann") as PubKey };
const found = () => StoreHolder.found("ann", { isEncrypted: true });
const failure = (code: string) => expect.objectContaining({ code });

it("seals only under a good key, which it writes once, and only as a member", async () => {
  const ann = await found();
  expect(() => ann.cipher.seal(utf8("x"), origin)).toThrow(failure("unavailable"));
  expect(() => ann.cipher.disguise("x")).toThrow(failure("unavailable"));
  const [sealed] = await Promise.all([1, 2].map(() => ann.cipher.sealWhenReady(utf8("x"), origin)));
  expect([ann.cipher.keyring.all().length, ann.cipher.whenReady()]).toEqual([1, undefined]);
  const ben = await ann.admit("ben");
  expect([sealed!, utf8("short")].map((each) => ben.cipher.isLocked(each))).toEqual([true, false]);
  expect([await ann.cipher.passKeysOn(), await ann.cipher.passKeysOn()]).toEqual([1, 0]);
  await ann.remove(ben);
  await ben.pull(ann);
  expect([ben.cipher.open(sealed!, origin), ben.cipher.isLocked(sealed!)]).toEqual([utf8("x"), false]);
  await expect(ben.cipher.whenReady()).rejects.toEqual(failure("permission-denied"));
  const disguised = Buffer.from(ann.cipher.keyring.firstKey()!.derive("child", utf8("x"))).toString("hex");
  expect(ben.cipher.disguise("x")).toBe(disguised);
});

it("has one type for each plain one, and no keys before its root is open", () => {
  const cipher = new RootCipher({
    self: recipientOf(new Uint8Array(32)),
    random: { bytes: () => utf8("") },
    write: async () => {},
  });
  expect(cipher.typeOf(kvstore)).toBe(cipher.typeOf(kvstore));
  expect(() => cipher.keyring).toThrow(failure("failed-precondition"));
});

describe("a name", () => {
  const nameIn = (op: Op): string => JSON.stringify(op).match(/"(?:name|alias)":("[^"]*")/)![1]!;
  const opsWith = (name: string) =>
    ({
      store: { oneofKind: "setName", setName: { name } },
      child: { oneofKind: "childAdd", childAdd: weaver.ChildAdd.create({ alias: name }) },
      member: { oneofKind: "setMemberName", setMemberName: { name, isOfPerson: true } },
      admit: { oneofKind: "admit", admit: weaver.Admit.create({ name, role: 2 }) },
      redeem: { oneofKind: "redeem", redeem: weaver.Redeem.create({ name, proof: utf8("x") }) },
    }) satisfies Record<string, Op>;

  it.each(["store", "child", "member"] as const)(
    "of a %s waits for a key, and opens only with it",
    async (kind) => {
      const ann = await found();
      const op = opsWith("Secret")[kind];
      const waiting = ann.cipher.hideNames(op);
      expect(waiting).toBeInstanceOf(Promise);
      await waiting;
      const hidden = ann.cipher.hideNames(op) as Op;
      const name = JSON.parse(nameIn(hidden)) as string;
      expect(hidden).toEqual(opsWith(name)[kind]);
      const sealed = Buffer.from(name.slice(1), "base64");
      expect([name[0], ann.cipher.open(sealed, { storeId: utf8(""), purpose: "name" })]).toEqual([
        "\0",
        utf8("Secret"),
      ]);
      const ben = await ann.admit("ben");
      expect([ann, ben].map(({ cipher }) => cipher.openName(name))).toEqual(["Secret", ""]);
      await ann.cipher.passKeysOn();
      await ben.pull(ann);
      expect(ben.cipher.openName(name)).toBe("Secret");
    },
  );

  it("is left out of an admission, which needs no key", async () => {
    const { cipher } = await found();
    const other: Op = { oneofKind: "setSchema", setSchema: { schema: 2 } };
    const named = opsWith("Secret");
    const unnamed = opsWith("");
    expect([named.admit, named.redeem, other].map((op) => cipher.hideNames(op))).toEqual([
      unnamed.admit,
      unnamed.redeem,
      other,
    ]);
    expect(["plain", "\0not base64!"].map((name) => cipher.openName(name))).toEqual(["plain", ""]);
  });

  it("has at most 128 bytes, to which that of a member is cut", async () => {
    const { cipher } = await found();
    await cipher.whenReady();
    const shown = (op: Op) => cipher.openName(JSON.parse(nameIn(cipher.hideNames(op) as Op)) as string);
    expect(shown(opsWith("x".repeat(128)).store)).toBe("x".repeat(128));
    expect(() => shown(opsWith("x".repeat(129)).store)).toThrow(failure("invalid-argument"));
    expect(shown(opsWith("€".repeat(50)).member)).toBe("€".repeat(42));
    expect(cipher.hideNames(opsWith("").store)).toEqual(opsWith("").store);
  });
});

describe("presence", () => {
  function boardOf(entries: PresenceEntry[]): Presence {
    const { author } = origin;
    return {
      list: () => entries,
      async *changes() {},
      set(key, value) {
        const at = entries.findIndex((each) => each.author === author && each.key === key);
        entries.splice(at < 0 ? entries.length : at, 1, ...(value ? [{ author, key, value }] : []));
      },
    };
  }
  const shownBy = (presence: Presence) =>
    presence.list().map(({ key, value }) => `${key}=${Buffer.from(value).toString()}`);

  it("shows keys only as the lowest free numbers, and skips what does not open", async () => {
    const { cipher } = await found();
    await cipher.whenReady();
    const sealedFor = (name: string, text: string) =>
      cipher.seal(utf8(text), { ...origin, author: utf8(name), purpose: "presence" });
    const others = [sealedFor("ben", "\x01bhi"), sealedFor("ben", ""), sealedFor("cy", "\x01cstolen")];
    const entries = others.map((value, at) => ({ author: utf8("ben") as PubKey, key: String(at), value }));
    const presence = cipher.hidePresence(boardOf(entries), origin);
    for (const [key, value] of ["a1", "b2", "a", "c3", "b4"])
      presence.set(key!, value === undefined ? value : utf8(value));
    expect([shownBy(presence), entries.slice(3).map(({ key }) => key)]).toEqual([
      ["b=hi", "b=4", "c=3"],
      ["1", "0"],
    ]);
    expect(presence.list()[0]).toBe(presence.list()[0]);
    const room = PRESENCE_VALUE_BYTES_MAX - 60 - 2;
    presence.set("d", new Uint8Array(room));
    expect(() => presence.set("d", new Uint8Array(room + 1))).toThrow(`over the limit of ${room}`);
    expect(() => presence.set("d", new Uint8Array(room + 1))).toThrow(failure("too-large"));
    expect(() => presence.set("x".repeat(65), utf8(""))).toThrow(failure("too-large"));
  });

  it("sets the latest value of each key once there is a key, unless it may write none", async () => {
    const { cipher } = await found();
    let mayWrite = false;
    const presence = hiddenPresence(boardOf([]), { ...origin, cipher, mayWriteKey: () => mayWrite });
    presence.set("never", utf8("0"));
    expect(cipher.keyring.all()).toEqual([]);
    mayWrite = true;
    const reused = utf8("1");
    for (const key of ["kept", "ended", "replaced"]) presence.set(key, reused);
    reused.fill(0);
    presence.set("ended", undefined);
    presence.set("replaced", utf8("2"));
    await cipher.whenReady();
    expect(shownBy(presence).sort()).toEqual(["kept=1", "replaced=2"]);
  });
});
