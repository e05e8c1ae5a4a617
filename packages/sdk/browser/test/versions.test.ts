/** Tabs of different versions. test/released/apps/tabs.ci.test.ts has real ones. */
import { HANDLE_VERSION } from "@lattice/handle";
import { IDBFactory } from "fake-indexeddb";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { MISSED_PINGS_MAX, PING_MS } from "../src/limits.ts";
import { outdatedPage, raiseVersion, resultOf, versionOf } from "../src/storage/indexed-db.ts";
import { Tab } from "../src/tabs/tab.ts";
import type { StartTerm } from "../src/tabs/term.ts";
import { raiseDatabase } from "../src/versions/raise-database.ts";
import { tabsName } from "../src/versions/tabs-name.ts";

const OLDER = HANDLE_VERSION - 1;
let warned: string[];
let indexedDB: InstanceType<typeof IDBFactory>;

beforeEach(() => {
  warned = [];
  indexedDB = new IDBFactory();
  vi.stubGlobal("indexedDB", indexedDB).stubGlobal("navigator", {});
  vi.spyOn(console, "warn").mockImplementation((line: string) => void warned.push(line));
});
afterEach(() => void vi.useRealTimers().unstubAllGlobals().restoreAllMocks());

function connect(version: number): Promise<{ close(): void }> {
  const opening = indexedDB.open("site", version);
  opening.onupgradeneeded = () => opening.result.createObjectStore("blocks");
  return resultOf(opening);
}

const raise = (signal = new AbortController().signal): Promise<void> => raiseDatabase("site", signal);

it("creates no database, and raises none that has changed its version meanwhile", async () => {
  await raise();
  expect(await indexedDB.databases()).toEqual([]);
  (await connect(OLDER)).close();
  await raiseVersion("site", OLDER - 1, () => {});
  expect(await versionOf("site")).toBe(OLDER);
});

it("without locks, raises the database when the older tabs are silent, also if two tabs wait", async () => {
  (await connect(OLDER)).close();
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  const older = new BroadcastChannel(tabsName("site", OLDER));
  onTestFinished(() => older.close());
  older.onmessage = () => older.postMessage({ kind: "lead" });
  const raised = Promise.all([raise(), raise()]);
  await until(() => expect(warned).toHaveLength(2));
  expect(warned[0]).toContain("Reload or close its other tabs");
  expect(await versionOf("site")).toBe(OLDER);

  older.close();
  await until(async () => {
    await vi.advanceTimersByTimeAsync(PING_MS);
    expect(await versionOf("site")).toBe(HANDLE_VERSION);
  });
  await vi.advanceTimersByTimeAsync(MISSED_PINGS_MAX * PING_MS);
  await raised;
});

it("leaves the database as it is if the tab closes while it waits", async () => {
  (await connect(OLDER)).close();
  await expect(raise(AbortSignal.abort())).rejects.toMatchObject({ name: "AbortError" });
  expect(await versionOf("site")).toBe(OLDER);
});

it("asks for a reload at a newer database, and keeps the writes of an open store waiting", async () => {
  const ends: (() => void)[] = [];
  const startTerm: StartTerm = async ({ onEnd }) => {
    if (ends.push(onEnd) > 1) throw outdatedPage("newer");
    const nothing = (): void => {};
    return { term: 1, identity: "me", types: [], addTypes: nothing, receive: nothing, close: async () => {} };
  };
  const options = { database: "site", types: [], startTerm };
  const running = new Tab(options);
  const write = running.calls.request("forget", { store: "", force: false }, { isWrite: true });
  await until(() => expect(ends).toHaveLength(1));
  ends[0]!();
  await until(() => expect(warned).toEqual([expect.stringContaining("Reload the page")]));

  await expect(new Tab(options).calls.request("seed", undefined)).rejects.toMatchObject({
    code: "failed-precondition",
    message: "newer: reload the page",
  });
  expect(warned).toHaveLength(1);
  await Promise.all([expect(write).rejects.toMatchObject({ code: "closed" }), running.close()]);
});
