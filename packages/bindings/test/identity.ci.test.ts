import { getRandomValues } from "node:crypto";
import { problemOf } from "@lattice/app";
import { toHex } from "@lattice/model";
import { expect, it } from "vitest";
import { eraseSeed, loadSeed, type KeyStore } from "../src/identity.ts";
import { nativeDevice } from "../src/native-device.ts";
import { Database } from "../src/sqlite/database.ts";
import { connect } from "./sqlite.ts";

const newDatabase = () => new Database(connect(":memory:"));

function keyStoreOf(items: Map<string, string>): KeyStore {
  return {
    getItemAsync: async (name) => items.get(name) ?? null,
    setItemAsync: async (name, value) => void items.set(name, value),
    deleteItemAsync: async (name) => void items.delete(name),
  };
}

it("moves from the database into a new key store, and leaves that at a sign-out", async () => {
  const database = newDatabase();
  const items = new Map<string, string>();
  const seed = await loadSeed(database, undefined);
  expect(await loadSeed(database, keyStoreOf(items))).toEqual(seed);
  expect([[...items.values()], database.one("SELECT seed FROM device")]).toEqual([[toHex(seed)], null]);
  await eraseSeed(database, keyStoreOf(items));
  expect(items.size).toBe(0);
  expect(await loadSeed(database, keyStoreOf(items))).not.toEqual(seed);
});

it("is new for a new database, and leaves that of another one alone", async () => {
  const first = newDatabase();
  const keyStore = keyStoreOf(new Map());
  const seed = await loadSeed(first, keyStore);
  expect(await loadSeed(newDatabase(), keyStore)).not.toEqual(seed);
  expect(await loadSeed(first, keyStore)).toEqual(seed);
});

it("advises force if it is lost", async () => {
  const database = newDatabase();
  await loadSeed(database, keyStoreOf(new Map()));
  const problem = await loadSeed(database, keyStoreOf(new Map())).catch(problemOf);
  expect(problem).toMatchObject({ code: "identity-missing", advice: [{ kind: "force" }] });
});

const locked = { ...keyStoreOf(new Map()), getItemAsync: () => Promise.reject(new Error("locked")) };
const wrong = { ...locked, getItemAsync: async () => "07".repeat(32) };

it.each([
  ["left out", undefined, "failed-precondition"],
  ["empty", keyStoreOf(new Map()), "identity-missing"],
  ["wrong", wrong, "identity-missing"],
  ["locked", locked, "failed-precondition"],
])("goes only by force, and only if it is lost: the key store is %s", async (_, other, code) => {
  const sqlite = connect(":memory:");
  const keyStore = keyStoreOf(new Map());
  const load = () => loadSeed(new Database(sqlite), keyStore).then(toHex);
  const signOut = (force: boolean) =>
    nativeDevice({ sqlite, getRandomValues, keyStore: other })
      .signOut({ force })
      .catch((error) => problemOf(error).code);
  const seed = await load();
  expect([await signOut(false), await load()]).toEqual([code, seed]);
  expect([await signOut(true), (await load()) === seed]).toEqual(
    code === "failed-precondition" ? [code, true] : [undefined, false],
  );
});
