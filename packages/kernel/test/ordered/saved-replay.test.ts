/**
 * Opens states that release 0.7 has saved within a replay (formats.md). Ann has written "a" to "f", and then Ben's "e" has
 * arrived, which follows her "b". The file has the rows of each table in hex. Never record it again: later releases must open it.
 */
import { readFileSync } from "node:fs";
import { fromHex } from "@lattice/model";
import { MemoryStorage } from "@lattice/storage";
import { defineOrderedStore, jsonClient, Refusal, type JsonClient } from "@lattice/store";
import { expect, it } from "vitest";
import { memoryState, World } from "../../../../test/harness/stores/world.ts";
import { LOG_TABLES } from "../../src/index.ts";
import { anyOp } from "./ordered-team.ts";

type Tables = Record<string, Record<string, string>>;

const file = readFileSync(new URL("saved-replay.json", import.meta.url), "utf8");
const saved = JSON.parse(file) as Record<"log" | "rewinding" | "applying", Tables>;

function filled(storage: MemoryStorage, tables: Tables): MemoryStorage {
  storage.transaction((table) => {
    for (const [name, rows] of Object.entries(tables))
      for (const [key, value] of Object.entries(rows)) table(name).put(fromHex(key)!, fromHex(value)!);
  });
  return storage;
}

it.each([
  ["rewinding", "ecdef"],
  ["applying", "def"],
] as const)("continues a replay that was saved while %s", async (phase, rest) => {
  let applied = "";
  const type = defineOrderedStore({
    type: "test:word",
    op: anyOp,
    apply(state, op) {
      const { letter } = op as { letter: string };
      const word: string = state.get("word") ?? "";
      applied += letter;
      if (word.includes(letter)) throw new Refusal("it is taken");
      state.set("word", word + letter);
    },
    read: (state): string => state.get("word") ?? "",
  });
  const world = new World(type);
  const log = filled(new MemoryStorage({ tables: LOG_TABLES }), saved.log);
  const state = filled(memoryState(type), saved[phase]);
  await using store = world.storeBeforeCatchUp<JsonClient>({ log, state });
  expect(store.gate.check("read")?.kind).toBe("rebuilding");
  await store.catchUp();
  expect([await jsonClient(type, store.methods).read(), applied]).toEqual(["abecdf", rest]);
  const digest = store.state!.digest();
  await store.rebuild();
  expect(store.state!.digest()).toEqual(digest);
});
