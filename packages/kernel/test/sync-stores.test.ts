import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { kvstore, mapOf } from "@lattice/kvstore";
import { HybridClock, systemClock, systemRandom, utf8 } from "@lattice/model";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { addKey, KeyKind } from "../../../test/harness/stores/add-key.ts";
import { temporaryDirectory } from "../../../test/harness/temporary-directory.ts";
import { uncheckedCalls } from "../../../test/harness/unchecked-calls.ts";
import {
  admit,
  createGenesis,
  idText,
  loadIdentity,
  openStore,
  redateWrites,
  revoke,
  storePaths,
  syncStores,
  type Store,
} from "../src/index.ts";

let folder: string;
beforeEach(() => {
  folder = temporaryDirectory();
});

const open = (name: string, copyOf?: Store) =>
  openStore({ directory: join(folder, name), type: kvstore, copyOf });

describe("the level and the schema", () => {
  const versionsOf = ({ system }: Store) => [system.levelNow(), system.schemaNow()];

  it("are the newest in a new store", async () => {
    await using store = await open("laptop");
    expect(versionsOf(store)).toEqual([4, kvstore.schema]);
  });

  it("stay in an old store, until a revocation raises the level", async () => {
    const directory = join(folder, "laptop");
    const signer = loadIdentity(join(directory, "identity.key"));
    const hlc = new HybridClock(systemClock);
    const genesis = createGenesis({ type: kvstore, signer, hlc, random: systemRandom });
    await (await openStore({ directory, type: kvstore, genesis })).close();
    await using laptop = await open("laptop");
    expect(laptop.history.local.summary().count).toBe(1);

    await using phone = await open("phone", laptop);
    await admit(laptop, phone.author);
    await syncStores(laptop, phone);
    expect(versionsOf(phone)).toEqual([0, 1]);
    await revoke(laptop, phone.author);
    expect(versionsOf(laptop)).toEqual([4, 1]);
    expect(laptop.roster.can(phone.author, "read")).toBe(false);
  });
});

describe("a revocation", () => {
  it.each(["UNSPECIFIED", "RECOVERY", "INVITE"] as const)(
    "also ends a key of the kind %s that the author has added to itself",
    async (kind) => {
      await using laptop = await open("laptop");
      await using phone = await open("phone", laptop);
      await admit(laptop, phone.author);
      await syncStores(laptop, phone);
      const key = await addKey(phone, KeyKind[kind]);
      await syncStores(laptop, phone);
      expect(laptop.roster.can(key, "write")).toBe(true);
      await revoke(laptop, phone.author);
      expect(laptop.roster.can(key, "read")).toBe(false);
    },
  );
});

describe("two copies of a store", () => {
  it("are equal after a sync, with the writes of both", async () => {
    await using laptop = await open("laptop");
    await mapOf(laptop.methods).set("from", "laptop");
    await using phone = await open("phone", laptop);
    expect(idText(phone.id)).toBe(idText(laptop.id));
    await admit(laptop, idText(phone.author));
    await syncStores(phone, laptop);
    await mapOf(phone.methods).set("to", "phone");
    await mapOf(laptop.methods).set("more", "of laptop");
    await syncStores(phone, laptop);
    expect(phone.state!.digest()).toEqual(laptop.state!.digest());
    expect(await mapOf(laptop.methods).get("to")).toBe("phone");
    expect(await mapOf(phone.methods).get("more")).toBe("of laptop");
  });

  it("drop the later writes of an author that was revoked, until it is admitted again", async () => {
    await using laptop = await open("laptop");
    await using phone = await open("phone", laptop);
    const write = async (value: string) => {
      await mapOf(phone.methods).set("k", value);
      await syncStores(laptop, phone);
      return await mapOf(laptop.methods).get("k");
    };
    await admit(laptop, phone.author);
    await syncStores(laptop, phone);
    await write("before");
    await expect(revoke(phone, laptop.author)).rejects.toMatchObject({ code: "permission-denied" });
    await revoke(laptop, idText(phone.author));
    expect(await write("after")).toBe("before");
    await expect(write("again")).rejects.toThrow("no longer a member");
    await admit(laptop, phone.author);
    await syncStores(laptop, phone);
    expect(await write("back")).toBe("back");
  });

  it("stay copies when they are opened again", async () => {
    for (const run of ["first", "second"]) {
      await using laptop = await open("laptop");
      await using phone = await open("phone", laptop);
      await admit(laptop, phone.author);
      await syncStores(laptop, phone);
      await mapOf(phone.methods).set(run, "run");
      await syncStores(laptop, phone);
      expect(await mapOf(laptop.methods).get(run)).toBe("run");
    }
  });

  it("both keep what they wrote to the same key", async () => {
    await using laptop = await open("laptop");
    await using phone = await open("phone", laptop);
    await admit(laptop, phone.author);
    await syncStores(laptop, phone);
    await mapOf(laptop.methods).set("color", "red");
    // Of two writes in one millisecond, either may win.
    onTestFinished(() => void vi.useRealTimers());
    vi.setSystemTime(Date.now() + 10_000);
    await mapOf(phone.methods).set("color", "blue");
    await syncStores(laptop, phone);
    for (const store of [laptop, phone]) {
      const conflicts = [];
      for await (const { values } of mapOf(store.methods).conflicts()) conflicts.push(values);
      expect(conflicts).toEqual([["blue", "red"]]);
    }
  });

  it("keep the history of a key from before a write that is cut", async () => {
    await using owner = await open("owner");
    await using revoked = await open("revoked", owner);
    await using other = await open("other", owner);
    for (const { author } of [revoked, other]) await admit(owner, author);
    await mapOf(owner.methods).set("key", "v1");
    await syncStores(owner, revoked);
    await mapOf(revoked.methods).set("key", "cut");
    await syncStores(revoked, other);
    await mapOf(other.methods).set("key", "v2");
    await revoke(owner, revoked.author);
    await syncStores(owner, other);
    for (const { methods } of [owner, other]) {
      const { writes } = await methods.history({ key: utf8("key") });
      expect(writes.map(({ value }) => Buffer.from(value!).toString())).toEqual(["v2", "cut", "v1"]);
      expect(writes.map(({ cut }) => cut)).toEqual([false, true, false]);
    }
  });

  it("can pass on writes from a copy to a third one", async () => {
    await using first = await open("first");
    await using second = await open("second", first);
    await using third = await open("third", second);
    await admit(first, second.author);
    await admit(first, third.author);
    await syncStores(first, second);
    await syncStores(second, third);
    await mapOf(third.methods).set("key", "of the third");
    await syncStores(third, second);
    await syncStores(second, first);
    expect(await mapOf(first.methods).get("key")).toBe("of the third");
  });

  it("accept no writes of an author that was not admitted", async () => {
    await using laptop = await open("laptop");
    await using phone = await open("phone", laptop);
    await syncStores(laptop, phone);
    await expect(mapOf(phone.methods).set("key", "value")).rejects.toMatchObject({
      code: "permission-denied",
    });
    await expect(admit(phone, phone.author)).rejects.toMatchObject({ code: "permission-denied" });
  });
});

it("a sync fails while writes are dated ahead, until they are redated", async () => {
  await using laptop = await open("laptop");
  await using phone = await open("phone", laptop);
  await admit(laptop, phone.author);
  await syncStores(laptop, phone);
  onTestFinished(() => void vi.useRealTimers());
  vi.setSystemTime(Date.now() + 86_400_000);
  await mapOf(phone.methods).set("early", "yes");
  vi.useRealTimers();
  await expect(syncStores(laptop, phone)).rejects.toThrow(/clock.*redateWrites/);
  await redateWrites(phone);
  await mapOf(phone.methods).set("later", "yes");
  await syncStores(laptop, phone);
  for (const key of ["early", "later"]) expect(await mapOf(laptop.methods).get(key)).toBe("yes");
});

it.each([
  ["gone", (path: string) => rmSync(path)],
  ["empty", (path: string) => writeFileSync(path, "")],
])("a directory whose log is %s gets no new store, but can become a copy again", async (_, lose) => {
  await using laptop = await open("laptop");
  await mapOf(laptop.methods).set("city", "Bern");
  {
    await using phone = await open("phone", laptop);
    await admit(laptop, phone.author);
    await syncStores(laptop, phone);
  }
  const paths = storePaths(join(folder, "phone"));
  const state = readFileSync(paths.state);
  lose(paths.log);
  await expect(open("phone")).rejects.toMatchObject({ code: "corrupt" });
  expect(readFileSync(paths.state).equals(state)).toBe(true);

  await using phone = await open("phone", laptop);
  await syncStores(laptop, phone);
  expect(await mapOf(phone.methods).get("city")).toBe("Bern");
});

it("an admin cannot make a writer the owner", async () => {
  await using owner = await open("owner");
  await using admin = await open("admin", owner);
  await using writer = await open("writer", owner);
  await admit(owner, admin.author, { role: "admin" });
  await admit(owner, writer.author);
  await syncStores(owner, admin);
  await expect(admit(admin, writer.author, { role: "owner" })).rejects.toThrow(
    "nobody may admit above their own",
  );
});

describe("a wrong argument", () => {
  it.each([
    ["no options", undefined, "openStore needs an object with options such as { directory }, not undefined"],
    ["no directory", { type: kvstore }, "openStore: directory must be a string, not undefined"],
    ["a type by its name", { directory: "x", type: "core:kvstore" }, "type must be a store type, such as"],
    ["no type", { directory: "x" }, "kvstore of @lattice/kvstore, not undefined"],
  ])("%s: openStore says what is missing", async (_, options, message) => {
    const opening = openStore(options as never);
    await expect(opening).rejects.toMatchObject({ name: "LatticeError", code: "invalid-argument" });
    await expect(opening).rejects.toThrow(message);
  });

  it("no call takes an unknown option", async () => {
    const store = await open("store");
    const leading = { admit: [store, "x"], revoke: [store, "x"], syncStores: [store, store] };
    expect(await uncheckedCalls({ openStore, admit, revoke, syncStores }, { leading })).toEqual([]);
  });

  it("openStore refuses a file as its directory", async () => {
    writeFileSync(join(folder, "file"), "");
    await expect(open("file")).rejects.toThrow(
      /^cannot use .*file as the directory of a store: it is a file;/,
    );
  });

  it("openStore refuses another type or another store than the one in the directory", async () => {
    await using first = await open("first");
    await (await open("second")).close();
    await expect(open("second", first)).rejects.toThrow("has another store: choose an empty directory");
    const directory = join(folder, "second");
    const another = { ...kvstore, type: "example:other" };
    await expect(openStore({ directory, type: another })).rejects.toThrow("this is a core:kvstore");
    await expect(openStore({ directory, type: kvstore, genesisHash: "ab" })).rejects.toThrow("64 hex digits");
  });

  it("the methods of a store refuse text instead of bytes", async () => {
    await using store = await open("first");
    const refusal = { name: "LatticeError", code: "invalid-argument" };
    const wrong = { key: "hello", value: "world" } as never;
    await expect(store.methods.put(wrong)).rejects.toMatchObject(refusal);
    await expect(store.methods.get(wrong)).rejects.toThrow("get: key must be a Uint8Array, not a string");
    const writes = store.methods.batch({ writes: [wrong] });
    await expect(writes).rejects.toThrow("batch: key must be a Uint8Array, not a string");
    expect(() => store.methods.watch("hello" as never)).toThrow(
      "watch: the request must be an object such as",
    );
  });

  it("syncStores and admit refuse what cannot work", async () => {
    await using first = await open("first");
    await using second = await open("second");
    await expect(syncStores(first, second)).rejects.toThrow("these are two different stores");
    await expect(syncStores(first, undefined as never)).rejects.toMatchObject({ code: "invalid-argument" });
    await expect(admit(first, "ben")).rejects.toThrow("the author must be an id of 32 bytes");
    await expect(admit(first, second.author, { role: "boss" as never })).rejects.toThrow('no role "boss"');
  });
});
