/** The files of a store during a switch to a checkpoint, on an IndexedDB in memory. */
import type { StorePlace } from "@lattice/kernel";
import { formatStoreId, utf8, type StoreId } from "@lattice/model";
import type { Storage } from "@lattice/storage";
import { describe, expect, it } from "vitest";
import { scansOfRuns } from "../../../../test/harness/stores/scans-of-runs.ts";
import { until } from "../../../../test/harness/until.ts";
import { PageDisk } from "../src/storage/page-disk.ts";
import { fake, fullDisk, newDatabase, take, useFakeBrowser } from "./fake-browser.ts";

useFakeBrowser();

const ID = new Uint8Array(16).fill(1) as StoreId;
const KEY = utf8("key");
const STATE = ["meta"];

/** Ends the earlier tab at once, as if it were closed. */
async function start(database: string) {
  const { lease, blocks } = await take(database);
  const disk = await PageDisk.open(lease, blocks);
  return { disk, lease, place: disk.placeOf(ID) };
}

/** The value is large enough for a run, and for a copy of it. */
async function write(storage: Storage, word: string): Promise<void> {
  storage.transaction((table) => table("meta").put(KEY, utf8(word.repeat(100_000))));
  await storage.flush();
  await storage.close();
}

function wordIn(storage: Storage): string {
  return new TextDecoder().decode(storage.table("meta").get(KEY)?.subarray(0, 3));
}

async function withOldFiles() {
  const database = newDatabase();
  const started = await start(database);
  await write(started.place.openLog(), "old");
  await write(started.place.openState(STATE), "old");
  await started.disk.save();
  return { ...started, database };
}

/** The steps of the kernel's rebuild. */
async function switchFiles(place: StorePlace, word = "new", time = 5): Promise<void> {
  const draft = place.openDraftState!(STATE);
  try {
    await write(place.openNewLog(), word);
    await write(draft.storage, word);
    await draft.sync();
    place.removeState();
    await place.archives!.replaceLog(time);
    draft.replaceState();
  } catch (error) {
    await draft.discard();
    place.removeNewLog();
    throw error;
  }
}

function contentOf(place: StorePlace) {
  const archives = place.archives!.list().map((time) => [time, wordIn(place.archives!.open(time))]);
  return { log: wordIn(place.openLog()), state: wordIn(place.openState(STATE)), archives };
}

/** Which words are anywhere in IndexedDB or in the copies. It does not end the tab. */
async function storedWords({ disk, lease }: Awaited<ReturnType<typeof start>>): Promise<string[]> {
  await disk.save();
  const records = await lease.read(
    ({ blocks }) =>
      new Promise<{ data?: ArrayBuffer; sections?: { values: Uint8Array }[] }[]>((resolve) => {
        const request = blocks.getAll();
        request.onsuccess = () => resolve(request.result);
      }),
  );
  const parts = records.flatMap(({ data, sections = [] }) =>
    data === undefined ? sections.map(({ values }) => values) : [new Uint8Array(data)],
  );
  const text = [...parts, ...fake.files.values()].map((part) => new TextDecoder().decode(part)).join();
  return ["old", "new", "end"].filter((word) => text.includes(word.repeat(4)));
}

const BEFORE = { log: "old", archives: [] };
const AFTER = { log: "new", archives: [[5, "old"]] };

describe("a switch", () => {
  it("is not needed to open a store under the names of earlier releases", async () => {
    const { database } = await withOldFiles();
    const files = new Set((await take(database)).blocks.map(({ file }) => file));
    expect(files).toEqual(new Set(["log", "state"].map((name) => `${formatStoreId(ID)}/${name}`)));
    expect(contentOf((await start(database)).place)).toEqual({ ...BEFORE, state: "old" });
  });

  it("replaces the log and the state, and deleting its archives leaves nothing of them", async () => {
    const { place, disk, database } = await withOldFiles();
    expect(fake.files.size).toBe(1);
    await switchFiles(place);
    await switchFiles(place, "end", 6);
    await disk.save();
    const next = await start(database);
    next.place.removeLeftovers!();
    const archives = [...AFTER.archives, [6, "new"]];
    expect(contentOf(next.place)).toEqual({ log: "end", state: "end", archives });
    next.place.archives!.remove(5);
    expect(await storedWords(next)).toEqual(["new", "end"]);
    const last = await start(database);
    expect(last.place.archives!.list()).toEqual([6]);
    last.place.remove!();
    expect([await storedWords(last), last.place.exists(), last.place.bytes()]).toEqual([[], false, 0]);
    await write(last.place.openLog(), "end");
    expect(contentOf((await start(database)).place)).toEqual({ log: "end", state: "", archives: [] });
  });

  it.each(["the tab closes", "the disk is full"])("is whole or undone if %s at any step", async (fault) => {
    const outcomes = new Set<string>();
    for (let putsMax = 0, putCount = Infinity; putCount >= putsMax; putsMax++) {
      fake.files = new Map();
      const tab = await withOldFiles();
      putCount = 0;
      fake.onPut = () => {
        if (++putCount <= putsMax) return;
        if (fault === "the tab closes") tab.lease.close();
        fullDisk();
      };
      const isDone = await switchFiles(tab.place).then(
        () => true,
        () => false,
      );
      // A read waits for the writes before it. It fails if the tab has closed.
      await storedWords(tab).catch(() => undefined);
      fake.onPut = () => {};
      const expected = isDone ? AFTER : BEFORE;
      if (fault === "the disk is full") expect(contentOf(tab.place)).toMatchObject(expected);
      const next = await start(tab.database);
      next.place.removeLeftovers!();
      const { state, ...rest } = contentOf(next.place);
      expect(rest).toEqual(expected);
      expect(["", expected.log]).toContain(state);
      if (isDone) next.place.archives!.remove(5);
      expect(await storedWords(next)).toEqual([expected.log]);
      outcomes.add(`${expected.log} ${state}`);
    }
    expect(outcomes).toEqual(new Set(["old old", "new ", "new new"]));
  });

  it("deletes an archive later if the disk refuses that at first", async () => {
    const tab = await withOldFiles();
    await switchFiles(tab.place);
    await tab.disk.save();
    fake.onPut = fullDisk;
    tab.place.archives!.remove(5);
    expect(await storedWords(tab)).toEqual(["old", "new"]);
    fake.onPut = () => {};
    await until(async () => expect(await storedWords(tab)).toEqual(["new"]));
  });

  it("leaves no copy of a run that was being saved when its state was removed", async () => {
    const tab = await start(newDatabase());
    fake.onPut = ({ data }) => void (data && queueMicrotask(() => tab.place.removeState()));
    await write(tab.place.openState(STATE), "old");
    expect(await storedWords(tab)).toEqual([]);
  });
});

it("a page keeps the columns of its tables for the next visit", async () => {
  const database = newDatabase();
  let disk: PageDisk | undefined;
  const scans = await scansOfRuns(async () => {
    await disk?.save();
    ({ disk } = await start(database));
    return disk.placeOf(ID);
  });
  expect(scans).toEqual([true, false]);
});
