/**
 * Uses examples/served-page in two tabs and on the command line. Each test continues from the previous one.
 */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Locator, Page } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { Daemon, freePort } from "../harness/daemons/index.ts";
import { until } from "../harness/until.ts";
import { expectAccessible } from "./accessibility.ts";
import { Browser, describeInBrowser, expectShown, type WatchedPage } from "./browser.ts";

const MAIN = join(import.meta.dirname, "../../examples/served-page/dist/main.js");

/** The example, and the command line for its data directory. */
class TodoNode {
  readonly commands: Daemon;
  #process: ChildProcess | undefined;

  constructor(directory: string) {
    this.commands = new Daemon({ directory });
  }

  /** Returns the link to the page. */
  async start(): Promise<string> {
    const port = String(await freePort());
    const child = spawn(process.execPath, [MAIN, this.commands.dataDirectory, port], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    this.#process = child;
    const ended = once(child, "exit").then(() => Promise.reject(new Error("it did not start")));
    const [line] = (await Promise.race([once(child.stdout, "data"), ended])) as [Buffer];
    ended.catch(() => undefined);
    return line.toString().trim();
  }

  async kill(): Promise<void> {
    const child = this.#process;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const exited = once(child, "exit");
    child.kill("SIGKILL");
    await exited;
  }
}

describeInBrowser("the todo list", () => {
  const directory = mkdtempSync(join(tmpdir(), "lattice-todo-"));
  const todo = new TodoNode(join(directory, "a"));
  const browser = new Browser();
  let link = "";
  let one: WatchedPage;
  let two: WatchedPage;

  const killAll = (): void => void todo.kill();
  beforeAll(async () => {
    process.once("exit", killAll);
    link = await todo.start();
    one = await browser.open();
    two = await browser.open();
  });
  afterAll(async () => {
    process.off("exit", killAll);
    await todo.kill();
    rmSync(directory, { recursive: true, force: true });
  });

  const listed = (node: Daemon): Promise<string> => node.answer("list", "todo/", "--store", "todo");

  it("rejects visitors without a token", async () => {
    await one.goToOrigin(link);
    await expectShown(one.page.getByText("no token: open the link"));
  });

  it("shows a new item in every tab and on the command line", async () => {
    await one.page.goto(link);
    await two.goToOrigin(link);
    await one.page.getByLabel("What is to be done").fill("bread");
    await one.page.getByRole("button", { name: "Add" }).click();
    for (const { page } of [one, two]) await expectShown(boxOf(page, "bread"));
    expect(await listed(todo.commands)).toMatch(/^todo\/\S+ +\[ \] bread$/m);
    await expectAccessible(one);
  });

  it("shows a checked item in the other tab and on the command line", async () => {
    await two.page.getByLabel("bread").check();
    await until(() => boxOf(one.page, "bread").isChecked());
    await until(async () => expect(await listed(todo.commands)).toMatch(/\[x\] bread$/m));
  });

  it("shows what the command line adds and removes", async () => {
    await todo.commands.answer("put", "todo/milk", "[ ] milk", "--store", "todo");
    for (const { page } of [one, two]) await expectShown(boxOf(page, "milk"));
    await todo.commands.answer("delete", "todo/milk", "--store", "todo");
    for (const { page } of [one, two]) await boxOf(page, "milk").waitFor({ state: "detached" });
  });

  it("removes an item", async () => {
    await one.page.getByRole("listitem").getByRole("button", { name: "Remove" }).click();
    for (const { page } of [one, two])
      await until(async () => expect(await page.getByRole("listitem").count()).toBe(0));
    expect(await listed(todo.commands)).toBe("");
  });

  it("sends requests only to its node and reports no errors", () => {
    expect([...one.complaints, ...two.complaints]).toEqual([]);
  });
});

function boxOf(page: Page, text: string): Locator {
  return page.getByRole("checkbox", { name: text, exact: true });
}
