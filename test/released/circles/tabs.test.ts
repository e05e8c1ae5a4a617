import { join } from "node:path";
import { expect, it } from "vitest";
import { filesWith, PUBLIC, SEALED, unzipped } from "../../../packages/sdk/app/test/circles/in-folders.ts";
import { until } from "../../harness/until.ts";
import { describeInBrowser } from "../../web/browser.ts";
import { failure, run } from "../../web/in-tab.ts";
import { KeeperForPages } from "../../web/keeper-for-pages.ts";
import { appPage } from "../../web/page-files.ts";
import { Profile } from "../../web/profile.ts";
import { Site } from "../../web/site.ts";

const PROGRAM = join(import.meta.dirname, "club.program.ts");
const TEXTS = "return (await notes.list()).map(({ text }) => text).sort()";

const exporting = (options = ""): string =>
  `return [...new Uint8Array(await (await app.account.export(${options})).arrayBuffer())]`;

/** Says whether IndexedDB, the private file system or the local storage has the text. */
const hasStored = (text: string): string => `
  const done = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
  const textOf = async (value) => {
    if (value instanceof Blob || value instanceof ArrayBuffer || ArrayBuffer.isView(value))
      return await new Blob([value]).text().catch(() => "");
    if (typeof value !== "object" || value === null) return String(value);
    return (await Promise.all(Object.values(value).map(textOf))).join();
  };
  const values = Object.values(localStorage);
  for (const { name } of await indexedDB.databases()) {
    const database = await done(indexedDB.open(name));
    for (const store of database.objectStoreNames)
      values.push(await done(database.transaction(store).objectStore(store).getAll()));
    database.close();
  }
  for await (const folder of (await navigator.storage.getDirectory()).values())
    for await (const file of folder.values()) values.push(await file.getFile().catch(() => null));
  const all = await textOf(values);
  return ["${text}", "${Buffer.from(text).toString("hex")}"].some((form) => all.includes(form));`;

const LEFT = `Object.entries(localStorage).filter(([key]) => /^lattice:unsaved:(?!marks)/.test(key))`;

describeInBrowser("a tab with circles beside a leading tab of release 0.5", () => {
  const annSite = new Site(() => appPage(PROGRAM, "0.5"));
  const benSite = new Site(() => appPage(PROGRAM));
  const keeper = new KeeperForPages();
  const browser = new Profile();

  it("stores and exports no opened value, and reads all rows once it leads", async () => {
    const leader = await browser.open(annSite.url());
    const link = await run<string>(
      leader,
      `team = await app.create({ name: "club", token: "${keeper.token()}" });
      await team.rename("Ann"); await team.confirmed(); return team.invite()`,
    );
    const ben = await browser.open(link.replace(annSite.url(), benSite.url()));
    const leftByBen = await run<string>(
      ben,
      `team = await app.start(); await team.rename("Ben"); notes = team.circleWith(["Ann"]).tables.notes;
      const sent = notes.insert({ text: "${SEALED} of Ben" });
      dispatchEvent(new Event("pagehide")); const [[, entry]] = ${LEFT};
      await sent; await team.tables.events.insert({ title: "${PUBLIC}" }); return entry`,
    );
    expect(leftByBen).toContain(Buffer.from(SEALED).toString("hex"));
    const oldFiles = annSite.files;
    annSite.files = new Map([...oldFiles, ...benSite.files]);
    const tab = await browser.open(annSite.url());
    await run(tab, "team = await app.resume()");
    await until(async () => (await run(tab, "return (await team.tables.events.list()).length")) === 1);
    await until(() =>
      run(tab, `await team.members.ready(); notes = team.circleWith(["Ben"]).tables.notes`).then(() => true),
    );

    const insert = `notes.insert({ text: "${SEALED} of Ann" })`;
    const transaction = `team.transaction(() => Promise.all([team.tables.events.insert({ title: "part" }), ${insert}]))`;
    for (const call of [insert, transaction])
      expect(await failure(tab, call)).toMatch(/^unimplemented: .*reload or close/);
    expect(await run(leader, "return team.tables.events.count()")).toBe(1);

    // A page of release 0.5 drops what a newer one has left of a circle.
    const owner = await run<string>(tab, `return team.tablesStore.id + ":" + (await team.me.ready()).key`);
    await run(tab, `localStorage.setItem("lattice:unsaved:${owner}:1", ${JSON.stringify(leftByBen)})`);
    const newFiles = annSite.files;
    annSite.files = oldFiles;
    const oldTab = await browser.open(annSite.url());
    await until(async () => expect(await run(oldTab, `return ${LEFT}.length`)).toBe(1));
    expect(await run(oldTab, `await app.resume(); return ${LEFT}.length`)).toBe(0);
    await oldTab.close();
    annSite.files = newFiles;

    expect(await failure(tab, "app.account.export()")).toContain("would lack the circles in club");
    const forced = unzipped(await run<number[]>(tab, exporting("{ force: true }")));
    expect(Object.keys(forced).sort()).toEqual(["account.json", "club/events.jsonl"]);
    expect(Object.values(unzipped(await run<number[]>(leader, exporting()))).join()).not.toContain(SEALED);

    await leader.close();
    await until(async () => expect(await run(tab, TEXTS)).toEqual([`${SEALED} of Ben`]));
    await run(tab, `await ${insert}; await team.confirmed()`);
    await until(async () => expect(await run(ben, TEXTS)).toEqual([`${SEALED} of Ann`, `${SEALED} of Ben`]));
    expect(unzipped(await run<number[]>(tab, exporting()))["club/circles/Ben/notes.jsonl"]).toContain(SEALED);

    await until(() => run<boolean>(tab, hasStored(PUBLIC)));
    for (const page of [tab, ben]) expect(await run(page, hasStored(SEALED))).toBe(false);
    expect(filesWith(SEALED, keeper.dataDirectory)).toEqual([]);
    expect(browser.errors).toEqual([]);
  });
});
