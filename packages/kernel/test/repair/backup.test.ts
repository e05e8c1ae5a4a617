/** A program's backup of its store, and what it can do after the loss of a machine. */
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { kvstore, mapOf } from "@lattice/kvstore";
import { systemClock } from "@lattice/model";
import { defineOrderedStore, jsonClient, Refusal, type StoreType } from "@lattice/store";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { temporaryDirectory } from "../../../../test/harness/temporary-directory.ts";
import {
  admit,
  assertNoRestoreWait,
  exportStore,
  idText,
  openStore,
  recreateStore,
  restoreStore,
  resumeWrites,
  revoke,
  syncStores,
  type RoleName,
  type Store,
} from "../../src/index.ts";

type Notes = Awaited<ReturnType<typeof open>>;

let folder: string;
let file: string;
beforeEach(() => {
  folder = temporaryDirectory();
  file = join(folder, "safe/notes.lattice");
});

const at = (name: string) => ({ directory: join(folder, name), type: kvstore });
const put = (store: Notes, key: string) => mapOf(store.methods).set(key, "yes");
const open = (name: string) => closedLater(openStore(at(name)));

async function closedLater<Opened extends Pick<Store, "close">>(opening: Promise<Opened>): Promise<Opened> {
  const store = await opening;
  onTestFinished(() => store.close());
  return store;
}

async function keysOf(store: Notes): Promise<string[]> {
  const keys: string[] = [];
  for await (const [key] of mapOf(store.methods).entries()) keys.push(key);
  return keys;
}

async function memberOf(first: Notes, name: string, role?: RoleName): Promise<Notes> {
  const copy = await closedLater(openStore({ ...at(name), copyOf: first }));
  await admit(first, copy.author, role && { role });
  await syncStores(first, copy);
  return copy;
}

function restoreAs(lost: string): Promise<Notes> {
  cpSync(join(folder, lost, "identity.key"), join(folder, "new/identity.key"));
  return closedLater(restoreStore(file, at("new")));
}

const WAITS = { code: "unavailable", details: { block: "returning" } };

describe("a restored copy with its old identity", () => {
  it("writes only when it has synced with every member, also across a restart", async () => {
    const laptop = await open("laptop");
    const ben = await memberOf(laptop, "ben");
    const cara = await memberOf(laptop, "cara");
    await put(laptop, "early");
    await exportStore(laptop, file);
    await put(laptop, "late");
    await syncStores(laptop, cara);
    await laptop.close();

    const restored = await restoreAs("laptop");
    expect(await keysOf(restored)).toEqual(["early"]);
    await expect(put(restored, "next")).rejects.toMatchObject(WAITS);
    await syncStores(restored, ben);
    await restored.close();
    expect(readFileSync(join(folder, "new/restored"), "utf8")).toBe(`${idText(ben.author)}\n`);
    expect(() => assertNoRestoreWait(join(folder, "new"))).toThrow("resumeWrites");

    const again = await open("new");
    await expect(put(again, "next")).rejects.toThrow(`sync with ${idText(cara.author)};`);
    await expect(revoke(again, ben.author)).rejects.toMatchObject(WAITS);
    await syncStores(cara, again);
    await put(again, "next");
    await syncStores(again, cara);
    expect([await keysOf(cara), cara.history.local.forks()]).toEqual([["early", "late", "next"], []]);
    await again.close();
    await put(await open("new"), "after a restart");
  });

  it("waits for a member that was admitted after the backup", async () => {
    const laptop = await open("laptop");
    await exportStore(laptop, file);
    const ben = await memberOf(laptop, "ben");
    const restored = await restoreAs("laptop");
    await syncStores(restored, await closedLater(openStore({ ...at("empty"), copyOf: restored })));
    await expect(put(restored, "next")).rejects.toThrow("call resumeWrites(store)");
    await syncStores(restored, ben);
    await put(restored, "next");
    await syncStores(restored, ben);
    expect(ben.history.local.forks()).toEqual([]);
  });

  it("waits if its own admission came after the backup", async () => {
    const laptop = await open("laptop");
    await exportStore(laptop, file);
    const ben = await memberOf(laptop, "ben");
    const cara = await memberOf(laptop, "cara");
    await put(ben, "late");
    await syncStores(ben, cara);
    const restored = await restoreAs("ben");
    await syncStores(restored, laptop);
    await expect(put(restored, "next")).rejects.toMatchObject(WAITS);
  });

  it("writes after resumeWrites, and loses nothing if later writes turn up", async () => {
    const laptop = await open("laptop");
    const ben = await memberOf(laptop, "ben");
    await exportStore(laptop, file);
    await put(laptop, "late");
    await syncStores(laptop, ben);
    const restored = await restoreAs("laptop");
    await resumeWrites(restored);
    await put(restored, "next");
    await syncStores(restored, ben);
    expect(await keysOf(restored)).toEqual(["late", "next"]);
  });

  it("sets the state of a lost log aside", async () => {
    const laptop = await open("laptop");
    await put(laptop, "early");
    await exportStore(laptop, file);
    await laptop.close();
    rmSync(join(folder, "laptop/intentions"), { recursive: true });
    await expect(open("laptop")).rejects.toThrow("restoreStore");
    const restored = await closedLater(restoreStore(file, at("laptop")));
    expect([restored.author, await keysOf(restored)]).toEqual([laptop.author, ["early"]]);
    expect(existsSync(join(folder, "laptop/damaged-1/state/state.db"))).toBe(true);
  });
});

describe("a backup", () => {
  it("gives a new identity the same state, cuts included, and it writes once it is admitted", async () => {
    const laptop = await open("laptop");
    const ben = await memberOf(laptop, "ben");
    await put(ben, "kept");
    await syncStores(laptop, ben);
    await put(ben, "cut");
    await revoke(laptop, ben.author);
    await syncStores(laptop, ben);
    const large = "x".repeat(500_000);
    for (const key of "abcde") await mapOf(laptop.methods).set(key, large);
    await exportStore(laptop, file);
    if (process.platform !== "win32") expect(statSync(file).mode & 0o077).toBe(0);

    const restored = await closedLater(restoreStore(file, at("new")));
    expect(await keysOf(restored)).toEqual([..."abcde", "kept"]);
    expect(restored.state!.digest()).toEqual(laptop.state!.digest());
    await expect(put(restored, "next")).rejects.toThrow(/has called admit; .* recreateStore/);
    await admit(laptop, restored.author);
    await syncStores(laptop, restored);
    await put(restored, "next");
  });

  it("is not made of a copy that has never synced, and neither is a new store", async () => {
    const laptop = await open("laptop");
    await put(laptop, "early");
    const phone = await closedLater(openStore({ ...at("phone"), copyOf: laptop }));
    const directory = join(folder, "fresh");
    await expect(exportStore(phone, file)).rejects.toThrow("sync it first");
    await expect(recreateStore(phone, { directory })).rejects.toThrow("sync it first");
    expect([existsSync(file), existsSync(directory)]).toEqual([false, false]);
    await exportStore(await open("unused"), file);
  });

  it("replaces only a file that has nothing else", async () => {
    const laptop = await open("laptop");
    const ben = await memberOf(laptop, "ben");
    await exportStore(laptop, file);
    await put(laptop, "late");
    await exportStore(laptop, file);
    const bytes = readFileSync(file);
    await expect(exportStore(ben, file)).rejects.toThrow("has writes that this copy lacks");
    await expect(exportStore(await open("other"), file)).rejects.toThrow("of another store");
    const signal = AbortSignal.abort();
    await expect(exportStore(laptop, file, { signal })).rejects.toMatchObject({ code: "cancelled" });
    expect([readFileSync(file), readdirSync(join(folder, "safe"))]).toEqual([bytes, ["notes.lattice"]]);
    const key = join(folder, "laptop/identity.key");
    await expect(exportStore(laptop, key)).rejects.toThrow("is not a backup");
    await expect(exportStore(laptop, join(key, "below"))).rejects.toThrow("choose another");
  });

  it("changes nothing if it is missing, damaged or of another type, or if there is a store", async () => {
    const laptop = await open("laptop");
    await put(laptop, "early");
    await expect(restoreStore(file, at("new"))).rejects.toMatchObject({ code: "not-found" });
    await exportStore(laptop, file);
    await expect(restoreStore(file, at("laptop"))).rejects.toMatchObject({ code: "already-exists" });
    const type = { ...kvstore, type: "test:other" };
    await expect(restoreStore(file, { ...at("new"), type })).rejects.toThrow("not a test:other");
    writeFileSync(file, readFileSync(file).subarray(0, -1));
    await expect(restoreStore(file, at("new"))).rejects.toThrow("cut off");
    expect(existsSync(join(folder, "new"))).toBe(false);
  });

  it("does not make a wrong clock final, and opens no part of a restore", async () => {
    let aheadMs = 3_600_000;
    const clock = { ...systemClock, now: () => systemClock.now() + aheadMs };
    const laptop = await open("laptop");
    await laptop.close();
    const ahead = await closedLater(openStore({ ...at("laptop"), clock }));
    await put(ahead, "ahead");
    await exportStore(ahead, file);
    await expect(restoreStore(file, at("new"))).rejects.toThrow("check the clock");
    await expect(open("new")).rejects.toThrow("unfinished copy");

    aheadMs = 0;
    const other = await closedLater(openStore({ ...at("other"), clock }));
    aheadMs = 3_600_000;
    await put(other, "ahead");
    aheadMs = 0;
    await expect(exportStore(other, `${file}.2`)).rejects.toThrow("redateWrites");
  });
});

describe("after the loss of the first machine", () => {
  it("a second owner admits a new one", async () => {
    const laptop = await open("laptop");
    const phone = await memberOf(laptop, "phone", "owner");
    await laptop.close();
    await put(await memberOf(phone, "new", "owner"), "next");
    await expect(revoke(phone, laptop.author)).rejects.toThrow(/does not outrank.* recreateStore/);
  });

  it("a copy that was admitted without a role is a writer, and goes on in a new store", async () => {
    const laptop = await open("laptop");
    await put(laptop, "early");
    const phone = await memberOf(laptop, "phone");
    await laptop.close();
    await expect(admit(phone, new Uint8Array(32).fill(1) as Store["author"])).rejects.toThrow(
      /^a writer cannot admit others.* recreateStore/,
    );
    await expect(recreateStore(phone, { directory: join(folder, "laptop") })).rejects.toThrow("has a store");
    await (await recreateStore(phone, { directory: join(folder, "fresh") })).close();
    const fresh = await open("fresh");
    expect(fresh.id).not.toEqual(phone.id);
    expect(await keysOf(await memberOf(fresh, "new", "owner"))).toEqual(["early"]);
  });

  it("a new store with another value is made only on request", async () => {
    const seats = defineOrderedStore({
      type: "test:seats",
      op: { "~standard": { validate: (value: unknown) => ({ value }) } },
      apply(state, _op, { author }) {
        if (state.get("holder") !== undefined) throw new Refusal("the seat is taken");
        state.set("holder", author);
      },
      read: (state): unknown => state.get("holder") ?? null,
    });
    const hall = await closedLater(openStore({ ...at("hall"), type: seats }));
    await jsonClient(seats, hall.methods).submit({});
    const directory = join(folder, "fresh");
    await expect(recreateStore(hall, { directory })).rejects.toThrow("pass acceptIncomplete");
    const existing = { directory, type: seats as StoreType, create: false };
    await expect(openStore(existing)).rejects.toMatchObject({ code: "not-found" });
    const fresh = await closedLater(recreateStore(hall, { directory, acceptIncomplete: true }));
    expect(await jsonClient(seats, fresh.methods).read()).toBe(idText(fresh.author));
  });
});
