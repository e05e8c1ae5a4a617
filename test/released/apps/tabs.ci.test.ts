/** Tabs of the previous release beside today's. Each test continues from the previous one. */
import { join } from "node:path";
import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { HANDLE_VERSION } from "../../../packages/handle/src/index.ts";
import { previousPackages } from "../../harness/releases/index.ts";
import { until } from "../../harness/until.ts";
import { describeInBrowser } from "../../web/browser.ts";
import { run } from "../../web/in-tab.ts";
import { KeeperForPages } from "../../web/keeper-for-pages.ts";
import { bundled, type PageFiles } from "../../web/page-files.ts";
import { Profile } from "../../web/profile.ts";
import { Site } from "../../web/site.ts";

const SDK = join(import.meta.dirname, "../../../packages/sdk");

const PROGRAM = `
  import { defineApp, richText, table } from "@lattice/app";
  import { TeamProvider, useField, useRow, useTeam, useText } from "@lattice/react";
  import { Shell } from "@lattice/screens";
  import { createRoot } from "react-dom/client";

  const text = { "~standard": { version: 1, vendor: "test", validate: (value) => ({ value: String(value) }) } };
  const app = (globalThis.app = defineApp({
    tables: { notes: table({ title: text, body: richText() }) },
    account: { keeper: "" },
    keeperToken: async () => globalThis.token,
  }));
  function Note() {
    globalThis.team = useTeam(app);
    const note = useRow(team.tables.notes, "note");
    globalThis.body = useText(note?.body)?.doc.getText("text");
    return <input aria-label="Title" {...useField(note, "title")} />;
  }
  const Frame = location.search === "?screens" ? Shell : TeamProvider;
  if (location.search !== "?bare")
    createRoot(document.body.appendChild(document.createElement("div"))).render(<Frame app={app}><Note /></Frame>);`;

/** All but the first keystroke wait for a pause, so they are not on disk yet when this ends. */
const typing = (words: string): string => `const input = document.querySelector("input");
  input.focus();
  for (const key of "${words}") {
    document.execCommand("insertText", false, key);
    body.insert(body.length, key);
  }`;

/** Inserts rows until `stop()`, which returns the ids of those that were acknowledged. */
const KEEP_WRITING = `acknowledged = []; let isStopped = false;
  const writing = (async () => { for (let n = 0; !isStopped; n++)
    await team.tables.notes.insert({ id: "row" + n, title: "" }).then(
      () => acknowledged.push("row" + n),
      (error) => { if (error.details.outcome !== "unknown") throw error; }); })();
  stop = async () => { isStopped = true; await writing; return acknowledged; };`;

const VERSION = `return (await indexedDB.databases()).find(({ name }) => name === "lattice").version`;
const RELOAD_OTHERS = /Reload or close its other tabs/;

type Build = "old" | "new";

/** The page of each build asks for a worker of its own name, so that a test can choose which one it gets. */
async function pageFiles(build: Build): Promise<PageFiles> {
  const previous = previousPackages(["app", "react", "screens"]);
  const worker = {
    old: join(previous, "node_modules/@lattice/app/dist/page/page-worker.js"),
    new: join(SDK, "app/src/devices/page-worker.ts"),
  }[build];
  const files = await bundled({
    stdin: {
      contents: PROGRAM,
      loader: "tsx",
      resolveDir: build === "old" ? previous : join(SDK, "screens"),
    },
    entryPoints: { [`${build}-worker`]: worker },
    alias: build === "old" ? {} : { "@lattice/screens": join(SDK, "screens/src/index.ts") },
    jsx: "automatic",
    minify: true,
  });
  return new Map(
    Array.from(files, ([name, content]) => [
      name === "stdin.js" ? "main.js" : name,
      Buffer.from(content).toString().replaceAll("page-worker.js", `${build}-worker.js`),
    ]),
  );
}

describeInBrowser("a site that is updated", () => {
  const builds = new Map<Build, PageFiles>();
  const site = new Site(async () => {
    for (const build of ["old", "new"] as const) builds.set(build, await pageFiles(build));
    return new Map();
  });
  const keeper = new KeeperForPages();
  const browser = new Profile();

  /** The late parts of the other build stay. Old tabs get the worker of `worker`, as on a site whose worker keeps its name. */
  function deploy(build: Build, worker = build): void {
    const forOldTabs = builds.get(worker)!.get(`${worker}-worker.js`)!;
    site.files = new Map([...site.files, ...builds.get(build)!, ["old-worker.js", forOldTabs]]);
  }

  function open(build: Build, url: string): Promise<Page> {
    deploy(build);
    return browser.open(url);
  }

  function shows(tab: Page, words: string): Promise<void> {
    const shown = `return [document.querySelector("input")?.value, globalThis.body?.toString()]`;
    return until(async () => expect(await run(tab, shown)).toEqual([words, words]));
  }

  /** Reloads in the task in which `script` ends. The reload may take the answer to the script with it. */
  async function runAndReload(tab: Page, script: string): Promise<void> {
    const running = run(tab, `${script}; location.reload()`).catch((error: Error) => {
      if (!error.message.includes("Execution context was destroyed")) throw error;
    });
    await Promise.all([tab.waitForEvent("load"), running]);
  }

  async function writesMore(tab: Page): Promise<void> {
    const count = await run<number>(tab, "return acknowledged.length");
    await until(async () => expect(await run(tab, "return acknowledged.length")).toBeGreaterThan(count + 3));
  }

  async function firstOldTab(url: string): Promise<Page> {
    const tab = await open("old", `${url}?bare`);
    await run(
      tab,
      `team = await app.create({ name: "Acme", token: "${keeper.token()}" });
      await team.tables.notes.insert({ id: "note", title: "" }); await team.close()`,
    );
    await tab.goto(url);
    await shows(tab, "");
    return tab;
  }

  describe("with locks", () => {
    let first: Page;
    let last: Page;
    let plain: Page;
    let screens: Page;
    let acknowledged: string[];

    it("asks in each new tab to reload the old ones, which keep working", async () => {
      first = await firstOldTab(site.url());
      plain = await open("new", site.url());
      screens = await open("new", `${site.url()}?screens`);
      await plain.getByRole("alertdialog", { name: RELOAD_OTHERS }).waitFor();
      await screens.getByRole("alert").getByText(RELOAD_OTHERS).waitFor();
      expect(await screens.locator("dialog").count()).toBe(0);

      last = await open("old", site.url());
      await shows(last, "");
      await run(last, KEEP_WRITING);
      await writesMore(last);
      for (const tab of [plain, screens]) expect(await tab.locator("input").count()).toBe(0);
    });

    it("leaves the node to an old tab that is behind the new ones in the queue", async () => {
      deploy("new");
      await runAndReload(first, typing("one"));
      await first.getByRole("alertdialog", { name: RELOAD_OTHERS }).waitFor();
      await writesMore(last);
      acknowledged = await run(last, "return stop()");
      expect(await run(last, VERSION)).toBe(HANDLE_VERSION - 1);
    });

    it("goes on when the last old tab has reloaded, with all typing and writes", async () => {
      await run(
        last,
        `await team.tables.notes.insert({ id: "other", title: "" });
        (await team.tables.notes.get("other")).$set({ title: "t" }); other = await (await team.tables.notes.get("other")).body.open()`,
      );
      await runAndReload(
        last,
        `(await team.tables.notes.get("other")).$set({ title: "two" }); other.doc.getText("text").insert(0, "two")`,
      );
      for (const tab of [first, last, plain, screens]) {
        await shows(tab, "one");
        expect(await tab.getByText(RELOAD_OTHERS).count()).toBe(0);
      }
      const OTHER = `const { title, body } = await team.tables.notes.get("other"); const text = await body.open();
        return [title, text.doc.getText("text").toString()]`;
      await until(async () => expect(await run(plain, OTHER)).toEqual(["two", "two"]));
      const ids = await run(plain, "return (await team.tables.notes.list()).map(({ id }) => id)");
      expect(ids).toEqual(expect.arrayContaining(acknowledged));
      expect(await run(plain, VERSION)).toBe(HANDLE_VERSION);
    });

    it("asks for its own reload in an old tab that opens later, which takes no typing", async () => {
      await until(() => run<boolean>(plain, `return "lattice:preview:lattice" in localStorage`));
      const withOldWorker = await open("old", `${site.url()}?screens`);
      await withOldWorker.getByText(/a newer version of this page .*: reload the page/).waitFor();
      deploy("old", "new");
      const withNewWorker = await browser.open(site.url());
      await withNewWorker.getByText(/different versions: reload the page/).waitFor();
      for (const tab of [withOldWorker, withNewWorker]) {
        expect(await run(tab, `return "team" in globalThis`)).toBe(false);
        await tab.close();
      }
      await run(plain, `await team.tables.notes.insert({ title: "still here" }); await team.confirmed()`);
      expect(browser.errors).toEqual([]);
    });

    it("keeps the typing of a tab that meets a newer database, and asks for its reload", async () => {
      deploy("new");
      const raising = `const opening = indexedDB.open("lattice", ${HANDLE_VERSION + 1});
        await new Promise((resolve) => (opening.onsuccess = resolve)); opening.result.close();`;
      await run(plain, `${raising} ${typing("more")}`);
      await plain.getByRole("alertdialog", { name: /Reload the page/ }).waitFor();
      await screens.getByRole("dialog", { name: "Update" }).getByRole("button", { name: "Reload" }).waitFor();
      await plain.reload();
      await plain.getByRole("alertdialog", { name: /Reload the page/ }).waitFor();
      const saved = await run<string[]>(
        plain,
        `return Object.keys(localStorage).filter((key) => key.startsWith("lattice:unsaved:")).map((key) => localStorage[key])`,
      );
      expect(saved).toHaveLength(1);
      const { changes, texts } = JSON.parse(saved[0]!) as Record<string, string[]>;
      expect(Buffer.from(changes!.at(-1)!, "hex").toString()).toContain("onemore");
      expect(texts).toHaveLength(1);
    });
  });
});
