/** Uses examples/editor-page in two browsers and on the command line. Each test continues from the previous one. */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Page } from "playwright-core";
import { afterAll, expect, it } from "vitest";
import { Daemon, freePort } from "../../../harness/daemons/index.ts";
import { until } from "../../../harness/until.ts";
import { expectAccessible } from "../../accessibility.ts";
import { Browser, describeInBrowser, expectShown, type WatchedPage } from "../../browser.ts";
import { crash } from "../../profile.ts";

const MAIN = join(import.meta.dirname, "../../../../examples/editor-page/dist/main.js");

describeInBrowser("the editor", () => {
  const directory = mkdtempSync(join(tmpdir(), "lattice-editor-"));
  const node = new Daemon({ directory });
  const browsers = [new Browser({ viewport: { width: 800, height: 520 } }), new Browser()];
  let example: ChildProcess | undefined;
  let port: string | undefined;
  let witnessClock = 0;
  let ann: WatchedPage;
  let bob: WatchedPage;

  async function start(): Promise<string[]> {
    port ??= String(await freePort());
    example = spawn(process.execPath, [MAIN, node.dataDirectory, port], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    const links: string[] = [];
    for await (const line of createInterface({ input: example.stdout! })) if (links.push(line) === 2) break;
    return links;
  }

  async function kill(): Promise<void> {
    if (example?.kill("SIGKILL") === true) await once(example, "exit");
  }

  async function expectEverywhere(text: string): Promise<void> {
    for (const { page } of [ann, bob]) await until(async () => expect(await textOn(page)).toBe(text));
    await until(async () => expect(await node.answer("text", "notes")).toBe(text));
  }

  /** Crashes a tab. No timeout can be the cause: a cursor that nobody renews, and that was set earlier, must outlast the tab's. */
  async function expectRemoval({ page }: WatchedPage): Promise<void> {
    const cursors = async () => (await cursorsOn(ann.page)).flat();
    const position = { tname: "text", type: null, item: null };
    const cursor = { anchor: position, head: position };
    const state = JSON.stringify({ user: { name: "Witness" }, cursor });
    await node.answer("set-awareness", "notes", "1", String(++witnessClock), state);
    await page.getByLabel("Your name").fill("Leaving");
    await until(async () => expect(await cursors()).toEqual(expect.arrayContaining(["Leaving", "Witness"])));
    await crash(page);
    await until(async () => expect(await cursors()).not.toContain("Leaving"));
    expect(await cursors()).toContain("Witness");
    await node.answer("set-awareness", "notes", "1", "0");
    await until(async () => expect(await cursors()).not.toContain("Witness"));
  }

  afterAll(async () => {
    await kill();
    rmSync(directory, { recursive: true, force: true });
  });

  it("asks a page that is no member for an invite, and admits two by their links", async () => {
    const links = await start();
    ann = await browsers[0]!.open();
    bob = await browsers[1]!.open();
    for (const [at, person] of [ann, bob].entries()) {
      await person.goToOrigin(links[at]!);
      await expectShown(person.page.getByRole("alert").getByText("invite"));
      await person.page.goto(links[at]!);
      await expectShown(person.page.getByText("Online"));
      await person.page.getByLabel("Your name").fill(["Ann", "Bob"][at]!);
    }
    await node.answer("append", "notes", "Shopping\nJobs");
    await expectEverywhere("Shopping\nJobs");
  });

  it("merges what both type at the same time", async () => {
    await Promise.all([
      type(ann.page, ["Control+Home", "End"], ": bread, milk"),
      type(bob.page, ["Control+End"], ": water the plants"),
    ]);
    await expectEverywhere("Shopping: bread, milk\nJobs: water the plants");
  });

  it("shows each the cursor of the other, with the name and in its line", async () => {
    await until(async () => expect(await cursorsOn(ann.page)).toEqual([[], ["Bob"]]));
    await until(async () => expect(await cursorsOn(bob.page)).toEqual([["Ann"], []]));
    await ann.picture("editor");
    await expectAccessible(ann);
    await bob.page.getByLabel("Your name").fill("Robert");
    await until(async () => expect(await cursorsOn(ann.page)).toEqual([[], ["Robert"]]));
  });

  it("removes the cursor of a tab that crashes, and keeps the others", async () => {
    const names = async () => (await cursorsOn(ann.page)).flat().sort();
    const openTab = async (name: string): Promise<WatchedPage> => {
      const tab = await browsers[1]!.open();
      await tab.goToOrigin(bob.page.url());
      // The page puts the last name into the field when it has loaded.
      await until(async () => expect(await tab.page.getByLabel("Your name").inputValue()).not.toBe(""));
      await tab.page.getByLabel("Your name").fill(name);
      await type(tab.page, ["Control+End"], "");
      await until(async () => expect(await names()).toContain(name));
      return tab;
    };
    const heir = await openTab("Bob");
    await expectRemoval(bob);
    bob = heir;
    await until(async () => expect(await names()).toEqual(["Bob"]));
  });

  it("merges what both typed while the node was dead", async () => {
    await kill();
    for (const { page } of [ann, bob]) await expectShown(page.getByText("Offline"));
    await type(ann.page, ["Control+Home"], "1. ");
    await type(bob.page, ["Control+End", "Home"], "2. ");
    await start();
    await expectEverywhere("1. Shopping: bread, milk\n2. Jobs: water the plants");
  });

  it("opens the page's own copy after a reload, and reports no errors", async () => {
    await bob.page.reload();
    await expectEverywhere("1. Shopping: bread, milk\n2. Jobs: water the plants");
    expect([...ann.complaints, ...bob.complaints]).toEqual([]);
  });
});

async function type(page: Page, keys: readonly string[], text: string): Promise<void> {
  await page.getByLabel("Shared text").focus();
  for (const key of keys) await page.keyboard.press(key);
  await page.keyboard.type(text);
}

/** Without the cursors, which are elements inside the lines. */
function textOn(page: Page): Promise<string> {
  return page.evaluate(`[...document.querySelectorAll(".cm-line")].map((line) => {
    const copy = line.cloneNode(true);
    for (const caret of copy.querySelectorAll(".cm-ySelectionCaret")) caret.remove();
    return copy.textContent;
  }).join("\\n")`);
}

async function cursorsOn(page: Page): Promise<string[][]> {
  const lines = await page.locator(".cm-line").all();
  return Promise.all(lines.map((line) => line.locator(".cm-ySelectionInfo").allTextContents()));
}
