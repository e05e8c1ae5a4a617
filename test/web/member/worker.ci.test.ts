/** The member in a worker, in all three engines. Each test continues from the previous one. */
import { beforeAll, expect, it } from "vitest";
import { sharedNode } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";
import { chromium } from "../engines/chromium.ts";
import { describeInEngines } from "../engines/describe-in-engines.ts";
import { run, type Tab } from "../in-tab.ts";
import { Site } from "../site.ts";

/** Notes the workers that the page starts, its warnings, and whether it reads or writes IndexedDB itself. */
const PREPARE = `workers = []; warned = []; lacks = ""; usesDatabase = false;
  console.warn = (line) => warned.push(line);
  const { transaction } = IDBDatabase.prototype;
  IDBDatabase.prototype.transaction = function (...all) { usesDatabase = true; return transaction.apply(this, all); };
  worker = () => (workers[workers.length] = new Worker("/worker.program.js", { type: "module", name: lacks }));`;
const PLACE = "return { workerCount: workers.length, usesDatabase, warned }";

describeInEngines("a worker", ({ engine, open }) => {
  const host = sharedNode({ hasPage: true, flags: ["--browsers"] });
  const site = new Site();
  let tab: Tab;

  const onNode = (...words: string[]): Promise<string> => host.answer(...words, "--store", "notes");

  async function load(into?: Tab): Promise<Tab> {
    await into?.goto(site.url());
    const loaded = into ?? (await open(site.url()));
    await run(loaded, PREPARE);
    return loaded;
  }

  beforeAll(() => host.answer("store", "create", "notes", "--root"));

  it("joins, and syncs values and files", async () => {
    tab = await load();
    await run(
      tab,
      `notes = await lattice.join("${await onNode("peer", "invite")}", { worker });
        await notes.put("a", "1"); await notes.putFile("file", new Blob([new Uint8Array(600_000)]));
        await notes.confirmed()`,
    );
    expect(await onNode("get", "a")).toBe("1");
    expect(await run(tab, "return notes.status()")).toMatchObject({ isOnline: true, warnings: [] });
    expect(await run(tab, PLACE)).toEqual({ workerCount: 1, usesDatabase: false, warned: [] });
  });

  it("reads and writes after a reload without a network, and syncs when it is back", async () => {
    await host.stop();
    site.blocked = /files-/;
    await load(tab);
    await run(
      tab,
      `notes = await lattice.open(undefined, { worker }); await notes.put("b", await notes.get("a"))`,
    );
    await expect(
      run(tab, `await notes.putFile("more", new Blob([new Uint8Array(600_000)]))`),
    ).rejects.toThrow("cannot load the code for files");
    site.blocked = undefined;
    expect(await run(tab, `return (await notes.getFile("file")).size`)).toBe(600_000);
    await host.start();
    await run(tab, `dispatchEvent(new Event("online")); await notes.confirmed()`);
    expect(await onNode("get", "b")).toBe("1");
  });

  it("loads the code that changes roles on first use, also after that has failed", async () => {
    await load(tab);
    await run(tab, "notes = await lattice.open(undefined, { worker })");
    const readmit = () => run(tab, `await notes.operations.readmit({ member: "nobody" })`);
    site.blocked = /account-/;
    await expect(readmit()).rejects.toThrow("cannot load the code for this change of the members");
    site.blocked = undefined;
    await expect(readmit()).rejects.toThrow("nobody");
  });

  it("fetches that code in advance for an admin, who can then remove a member offline", async () => {
    await load(tab);
    const key = await run(
      tab,
      "notes = await lattice.open(undefined, { worker }); return lattice.publicKey({ worker })",
    );
    site.requests.length = 0;
    await onNode("peer", "role", String(key), "admin", "--yes");
    await until(() => site.requests.some((path) => path.includes("account-")));
    site.blocked = /account-/;
    await expect(run(tab, `await notes.operations.readmit({ member: "nobody" })`)).rejects.toThrow("nobody");
    site.blocked = undefined;
  });

  it("hands over to a tab without a worker, and back, while a watch goes on", async () => {
    const plain = await load();
    await run(plain, `notes = await lattice.open(); await notes.put("c", "2")`);
    expect(await run(plain, PLACE)).toMatchObject({ usesDatabase: false });
    await tab.close();
    await run(plain, `await notes.put("c", await notes.get("c") + "3")`);
    tab = await load();
    await run(
      tab,
      `notes = await lattice.open(undefined, { worker }); seen = {};
        (async () => { for await (const c of notes.watch({ prefix: "c" })) seen[c.key] = c.value; })()`,
    );
    await until(async () => expect(await run(tab, "return seen")).toEqual({ c: "23" }));
    expect(await run(tab, PLACE)).toMatchObject({ workerCount: 0 });
    await plain.close();
    await run(tab, `await notes.put("c", await notes.get("c") + "4"); await notes.confirmed()`);
    await until(async () => expect(await run(tab, "return seen")).toEqual({ c: "234" }));
    expect(await run(tab, PLACE)).toEqual({ workerCount: 1, usesDatabase: false, warned: [] });
    expect(await onNode("store", "status")).toMatch(/^fork count +0$/m);
  });

  // Firefox has no WebRTC to this machine, and WebKitGTK has none at all.
  if (engine === chromium)
    it("borrows WebRTC from its page", async () => {
      await run(
        tab,
        `await notes.close(); lacks = "WebTransport WebSocket"; notes = await lattice.open(undefined, { worker });
          await notes.put("rtc", "x".repeat(400_000)); await notes.confirmed()`,
      );
      await onNode("put", "back", "5");
      await until(async () => expect(await run(tab, `return notes.get("back")`)).toBe("5"));
      expect(site.requests.join()).toContain("dial-for-worker");
    });

  it("gives way to the main thread if it cannot be loaded, with one warning", async () => {
    site.blocked = /worker\.program/;
    await load(tab);
    await run(tab, `await lattice.listStores({ worker }); notes = await lattice.open(undefined, { worker })`);
    expect(await run(tab, `return notes.get("c")`)).toBe("234");
    expect(await run(tab, PLACE)).toMatchObject({
      usesDatabase: true,
      warned: [expect.stringContaining("the worker cannot be loaded")],
    });
    site.blocked = undefined;
  });
});
