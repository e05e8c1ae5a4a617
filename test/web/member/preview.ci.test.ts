/** An app shows its last rows before its node has started. Each test continues from the previous one. */
import { join } from "node:path";
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { tabsName } from "../../../packages/sdk/browser/src/versions/tabs-name.ts";
import { until } from "../../harness/until.ts";
import { describeInBrowser } from "../browser.ts";
import { run } from "../in-tab.ts";
import { KeeperForPages } from "../keeper-for-pages.ts";
import { bundled } from "../page-files.ts";
import { Profile } from "../profile.ts";
import { Site } from "../site.ts";

const ROOT = join(import.meta.dirname, "../../..");
const entryPoints = {
  main: join(import.meta.dirname, "preview.program.ts"),
  "page-worker": join(ROOT, "packages/sdk/app/src/devices/page-worker.ts"),
};
const OPEN = `team = await app.resume(); list = team.tables.issues.query({ orderBy: "id" }); list.subscribe(() => {});`;
const SHOWN = `const { value, isReady, isPreview = false } = list.getSnapshot();
  return { titles: value.map(({ title }) => title), isReady, isPreview };`;

describeInBrowser("the preview of an app", () => {
  const site = new Site(() => bundled({ entryPoints }, {}));
  const keeper = new KeeperForPages();
  const browser = new Profile();
  let page: Page;
  const hasSaved = (title: string): Promise<boolean> =>
    run(page, `return JSON.stringify(localStorage).includes("${Buffer.from(title).toString("hex")}")`);

  /** Chromium chooses when it saves `localStorage`, so the test puts back what the disk may still have had. */
  async function crashBackTo(entries: string): Promise<void> {
    await browser.kill();
    page = await browser.open(site.url());
    await run(page, `localStorage.clear(); Object.assign(localStorage, ${entries})`);
  }

  it("shows the rows at once after a reload, and a write meanwhile is saved", async () => {
    page = await browser.open(site.url());
    await run(
      page,
      `team = await app.create({ name: "Acme", token: "${keeper.token()}" });
      for (const id of ["first", "second"]) await team.tables.issues.insert({ id, title: id + " title" });
      await team.close(); ${OPEN} await list.ready();`,
    );
    await until(async () => expect(await hasSaved("second title")).toBe(true));
    await page.reload();
    const write = `written = team.tables.issues.update("first", { title: "edited" });`;
    expect(await run(page, `${OPEN} ${write} ${SHOWN}`)).toEqual({
      titles: ["edited", "second title"],
      isReady: false,
      isPreview: true,
    });
    expect(await run(page, `await written; await list.ready(); ${SHOWN}`)).toEqual({
      titles: ["edited", "second title"],
      isReady: true,
      isPreview: false,
    });
  });

  it("does not outlast the deletion of a row", async () => {
    await until(async () => expect(await hasSaved("edited")).toBe(true));
    await run(page, `await team.tables.issues.delete("second"); await team.flush()`);
    expect(await hasSaved("second title")).toBe(false);
  });

  it("leaves the last typing for the next start if the node cannot start", async () => {
    await until(async () => expect(await hasSaved("edited")).toBe(true));
    await run(page, `void list.getSnapshot().value[0].$set({ title: "edited again" })`);
    site.blocked = /worker/;
    await page.reload();
    await run(page, `try { ${OPEN} await list.ready(); } catch {}`);
    site.blocked = undefined;
    await page.reload();
    await run(page, `${OPEN} await list.ready()`);
    await until(async () => expect(await run(page, SHOWN)).toMatchObject({ titles: ["edited again"] }));
    browser.errors.length = 0;
  });

  it("of a closed team does not outlast an erasure", async () => {
    // The other team does not touch the preview, and keeps the node running.
    await run(
      page,
      `other = await app.resume({ device: await defaultDevice({}) }); await team.tables.issues.insert({ id: "x", title: "to erase" })`,
    );
    await run(page, "await team.confirmed(); await other.synced(); await team.flush()");
    await until(async () => expect(await hasSaved("to erase")).toBe(true));
    await run(
      page,
      `await team.close(); await other.tablesStore.client.delete({ table: "issues", id: "x" })`,
    );
    await run(page, "await other.tablesStore.erase({ force: true })");
    await until(async () => expect(await hasSaved("to erase")).toBe(false));
    await run(page, `await other.close(); ${OPEN} await list.ready()`);
  });

  it("catches up with what a paused tab has missed while it leads", async () => {
    const second = await browser.open(site.url());
    await run(second, `${OPEN} await list.ready()`);
    await run(page, `await team.tables.issues.insert({ id: "p", title: "missed" }); await team.confirmed()`);
    await until(async () => expect(JSON.stringify(await run(second, SHOWN))).toContain("missed"));
    const session = await page.context().newCDPSession(page);
    await session.send("Debugger.enable");
    const hasPaused = new Promise((resolve) => session.once("Debugger.paused", resolve));
    await page.evaluate("setTimeout(() => { debugger; })");
    await hasPaused;
    // A paused leader cannot answer, so the test waits only until the call is on the channel.
    await run(
      second,
      `const channel = new BroadcastChannel("${tabsName("lattice")}");
      const sent = new Promise((resolve) => { channel.onmessage = ({ data }) => data.isWrite && resolve(); });
      deleted = team.tables.issues.delete("p"); await sent; channel.close();`,
    );
    await session.send("Debugger.disable");
    await run(second, "await deleted");
    for (const tab of [page, second])
      await until(async () => expect(await run(tab, SHOWN)).toMatchObject({ titles: ["edited again"] }));
    await second.close();
    await until(async () => expect(await hasSaved("missed")).toBe(false));
    await run(page, "await team.synced()");
  });

  it("is not shown if a crash of the browser has undone its erasure", async () => {
    await run(page, `await team.tables.issues.insert({ id: "y", title: "revived" }); await team.confirmed()`);
    await until(async () => expect(await hasSaved("revived")).toBe(true));
    const before = await run<string>(page, "return JSON.stringify(localStorage)");
    await run(page, `await team.tables.issues.delete("y"); await team.emptyTrash()`);
    await crashBackTo(before);
    expect(await run(page, `${OPEN} ${SHOWN}`)).toMatchObject({ titles: [], isPreview: false });
    expect(await hasSaved("revived")).toBe(false);
  });

  it("goes with the identity", async () => {
    await until(async () => expect(await hasSaved("edited")).toBe(true));
    const before = await run<string>(page, "return JSON.stringify(localStorage)");
    await run(page, "await team.confirmed(); await team.signOut({ force: true })");
    expect(await hasSaved("edited")).toBe(false);
    await crashBackTo(before);
    expect([await run(page, "return await app.resume()"), browser.errors]).toEqual([undefined, []]);
    expect(await hasSaved("edited")).toBe(false);
  });
});
