/** A developer runs the starter under `vite`, and inspects it. Each test continues from the previous one. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { BrowserContext, Page } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { builtStarter } from "./built-starter.ts";
import { launchChromium } from "../../harness/launch-chromium.ts";
import { until } from "../../harness/until.ts";
import { filesIn, type PageFiles } from "../page-files.ts";

const ROOT = join(import.meta.dirname, "../../..");
/** Below this package, the starter finds its dependencies. */
const CREATE = join(ROOT, "apps/create");

let folder = "";
let address = "";
let stopVite: () => Promise<unknown>;
let browser: BrowserContext;
let app: Page;
let inspector: Page;
const errors: string[] = [];

beforeAll(async () => {
  folder = mkdtempSync(join(CREATE, "dist/inspected-"));
  cpSync(join(CREATE, "template"), join(folder, "app"), { recursive: true });
  await startVite();
  browser = await launchChromium(join(folder, "browser"), { isLean: true });
  browser.on("weberror", (event) => errors.push(event.error().message));
  app = await browser.newPage();
  inspector = await browser.newPage();
});
afterAll(async () => {
  await stopVite();
  await browser.close();
  rmSync(folder, { recursive: true, force: true });
});

async function startVite(): Promise<void> {
  const program = join(CREATE, "node_modules/vite/bin/vite.js");
  const vite = spawn(process.execPath, [program, "--port", "0"], {
    cwd: join(folder, "app"),
    env: { ...process.env, NODE_ENV: "development" },
  });
  const ended = once(vite, "exit");
  stopVite = () => {
    vite.kill();
    return ended;
  };
  let output = "";
  for (const stream of [vite.stdout, vite.stderr]) stream.on("data", (text) => (output += String(text)));
  await until(() => expect(output).toContain("Keeper:"));
  address = /Inspect: (\S+)/.exec(output)![1]!;
}

const expectText = (text: RegExp): Promise<void> =>
  until(async () => expect(await inspector.innerText("body")).toMatch(text));
const follow = (name: string): Promise<void> => inspector.getByRole("link", { name }).first().click();

async function submit(label: string, text: string): Promise<void> {
  await app.getByLabel(label).first().fill(text);
  await app.getByLabel(label).first().press("Enter");
}

it("is in no build, and neither are its handlers", async () => {
  const marks = [
    "__lattice",
    "appCaller",
    "inspectStream",
    "this node knows no clusters",
    "no difference between the states",
  ];
  const marksIn = (...builds: PageFiles[]): string[] => {
    const texts = builds
      .flatMap((files) => [...files])
      .filter(([name]) => /\.(js|html)$/.test(name))
      .map(([, content]) => String(Buffer.from(content)));
    expect(texts).not.toHaveLength(0);
    return marks.filter((mark) => texts.some((text) => text.includes(mark)));
  };
  expect(
    marksIn(
      filesIn(join(ROOT, "packages/sdk/vite/dist/inspector")),
      filesIn(join(ROOT, "packages/sdk/browser/dist/page/inspected")),
    ),
  ).toEqual(marks);
  expect(marksIn(await builtStarter())).toEqual([]);
});

it("waits for the app, and offers nothing that needs a process", async () => {
  await inspector.goto(address);
  await expectText(/Open the app in another tab/);
  await app.goto(new URL("/", address).href);
  await app.getByLabel("Your name").fill("Ann");
  await submit("Team name", "Garden");
  await submit("New task", "Water the roses");
  await expectText(/Garden/);
  expect(await inspector.innerText("body")).not.toMatch(/Cluster|Devices|Sign out/);
});

it("opens with the data, and leaves the phrase to the app", async () => {
  await expectText(/Water the roses/);
  await follow("Status");
  await expectText(/Everything is in sync|Nothing needs you/);
  expect(await inspector.textContent("main")).not.toMatch(/phrase|only this machine|Not every member/);
});

it("shows rows and authors, also after either tab reloads", async () => {
  await follow("Garden");
  await inspector.reload();
  await expectText(/Water the roses/);
  await app.reload();
  await submit("New task", "Mow the lawn");
  await expectText(/Mow the lawn/);
  await follow("Activity");
  await expectText(/Ann\s+added tasks/);
});

it("syncs on demand", async () => {
  await follow("Members");
  await inspector.getByRole("button", { name: "Sync now" }).click();
  await expectText(/Exchanged writes with keeper/);
  expect(await inspector.innerText("body")).not.toContain("Could not sync");
});

it("links no event to the account, which has no page", async () => {
  await follow("Events");
  await until(async () => expect(await inspector.locator(".event-store").count()).toBeGreaterThan(0));
  const links = await inspector.getByRole("main").getByRole("link").allInnerTexts();
  expect(links.filter((name) => name !== "Garden")).toEqual([]);
  await follow("Garden");
});

it("names the address of a keeper that does not answer", async () => {
  await follow("Settings");
  await expectText(/Online/);
  await stopVite();
  await follow("Check the sync");
  await expectText(/problem[^]*127\.0\.0\.1[^]*Role\s+keeper/);
  expect(app.workers()).toHaveLength(1);
  expect(errors).toEqual([]);
});
