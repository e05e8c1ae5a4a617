/** Pages follow checkpoints, and write them. Each test continues from the previous one. */
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { sharedNode } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";
import { describeInBrowser } from "../browser.ts";
import { run } from "../in-tab.ts";
import { Profile } from "../profile.ts";
import { Site } from "../site.ts";

/** Large enough to be saved in runs, which have copies. */
const SECRET = "swordfish ".repeat(30_000);

const OPEN = `const worker = () => new Worker("/worker.program.js", { type: "module" });
  team = await (invite ? lattice.join(invite, { worker, name: "ann" }) : lattice.open(undefined, { worker }));`;

const WATCH = `docs = await team.child("docs"); seen = {}; ends = [];
  const follow = async (stream, each) => { for await (const item of stream) each(item); };
  const ended = (error) => ends.push(String(error));
  follow(docs.watch(), ({ key, value }) => (seen[key] = value?.slice(0, 9))).then(ended, ended);
  follow(docs.watchStatus(), (value) => (lastStatus = value)).then(ended, ended);
  live = docs.live(); live.subscribe(() => {});`;

/** The names of the places that have the text: object stores of IndexedDB, and the private file system. */
const placesWith = (text: string): string => `const found = new Set();
  const done = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
  const search = async (place, value) => {
    if (value instanceof Blob || ArrayBuffer.isView(value)) {
      // A blob that is deleted meanwhile cannot be read.
      const content = await new Blob([value]).text().catch(() => "");
      if (content.includes("${text}")) found.add(place);
    } else if (typeof value === "object" && value !== null)
      for (const each of Object.values(value)) await search(place, each);
  };
  const database = await done(indexedDB.open("lattice"));
  for (const name of database.objectStoreNames)
    await search(name, await done(database.transaction(name).objectStore(name).getAll()));
  database.close();
  for await (const folder of (await navigator.storage.getDirectory()).values())
    for await (const file of folder.values()) await search("copies", await file.getFile().catch(() => null));
  return [...found].sort();`;

describeInBrowser("a store with a window", () => {
  const node = sharedNode({ flags: ["--browsers"] });
  const site = new Site();
  const browser = new Profile();
  let leader: Page;
  let follower: Page;

  const onNode = (...words: string[]): Promise<string> => node.answer(...words, "--store", "team/docs");
  const entriesOf = (page: Page) =>
    run(page, "return Object.fromEntries(await Array.fromAsync(docs.entries()))");

  async function openTab(invite = ""): Promise<Page> {
    const page = await browser.open(site.url());
    await run(page, `const invite = "${invite}"; ${OPEN}`);
    return page;
  }

  it("can be created by a page", async () => {
    await node.answer("store", "create", "team", "--root");
    leader = await openTab(await node.answer("peer", "invite", "--role", "admin", "--store", "team"));
    await run(leader, `await team.child("docs", { create: true, window: "2s" }); await team.confirmed()`);
    expect(await node.answer("store", "list")).toContain("docs");
  });

  it("loses an erased value in all tabs and on disk, and keeps what the page wrote offline", async () => {
    await onNode("put", "kept", "1");
    await node.run(["put", "secret", "-", "--store", "team/docs"], SECRET);
    follower = await openTab();
    for (const page of [leader, follower]) {
      await run(page, WATCH);
      await until(async () =>
        expect(await run(page, "return seen")).toEqual({ kept: "1", secret: "swordfish" }),
      );
    }
    await until(async () => expect(await run(leader, placesWith("swordfish"))).toEqual(["blocks", "copies"]));

    await node.stop();
    await run(follower, `await docs.put("offline", "2")`);
    await onNode("store", "erase", "secret", "--yes", "--force", "--embedded");
    await node.start();
    await run(leader, `dispatchEvent(new Event("online"))`);

    const expected = { kept: "1", offline: "2" };
    for (const page of [leader, follower]) {
      await until(async () => expect(await run(page, "return seen")).toEqual(expected));
      await until(async () =>
        expect(await run(page, "return Object.fromEntries(live.getSnapshot().value)")).toEqual(expected),
      );
      await until(async () =>
        expect(await run(page, "return lastStatus")).toMatchObject({ isInSync: true, warnings: [] }),
      );
      expect(await run(page, "return ends")).toEqual([]);
    }
    expect(await onNode("get", "offline")).toBe("2");
    await until(async () => expect(await run(leader, placesWith("swordfish"))).toEqual([]));
  });

  it("is pruned and erased by a page that is an admin, while another tab writes", async () => {
    await run(
      leader,
      `count = 0; isStopped = false;
      writing = (async () => { while (!isStopped) await docs.put("count", String(++count)); })();`,
    );
    await run(follower, "await docs.prune(); await docs.erase()");
    const count = await run<number>(
      leader,
      "isStopped = true; await writing; await team.confirmed(); return count",
    );
    expect(await onNode("get", "count")).toBe(String(count));
    const status = await node.json<{ window: { checkpointer_name: string } }>(
      "store",
      "status",
      "--store",
      "team/docs",
    );
    expect(status.window.checkpointer_name).toBe("ann");
    await run(leader, `await docs.delete("count")`);
  });

  it("opens after a crash and follows the next erasure", async () => {
    await browser.kill();
    const page = await openTab();
    await run(page, WATCH);
    expect(await entriesOf(page)).toEqual({ kept: "1", offline: "2" });
    await onNode("store", "erase", "kept", "--yes", "--force");
    await until(async () => expect(await entriesOf(page)).toEqual({ offline: "2" }));
    expect(browser.errors).toEqual([]);
  });
});
