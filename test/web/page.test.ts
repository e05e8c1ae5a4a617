/**
 * Two real nodes and a browser. Each test continues from the previous one.
 */
import { join } from "node:path";
import type { Locator, Page } from "playwright-core";
import { beforeAll, expect, it } from "vitest";
import { Browser, describeInBrowser, expectShown, expectSoon, type WatchedPage } from "./browser.ts";
import { WebNode } from "./web-node.ts";

const counterStore = join(import.meta.dirname, "../../examples/counter-store");

describeInBrowser("the web page of a node", () => {
  const ada = new WebNode("--types", counterStore);
  const bert = new WebNode();
  const browser = new Browser();
  let adas: WatchedPage;
  let berts: WatchedPage;
  let token = "";

  beforeAll(async () => {
    await ada.node.answer("node", "set-name", "ada");
    await bert.node.answer("node", "set-name", "bert");
    adas = await browser.open();
    berts = await browser.open();
  });

  it("asks an unknown visitor to sign in, and accepts a pasted link", async () => {
    const link = await bert.node.answer("node", "link");
    await berts.goToOrigin(link);
    const { page } = berts;
    await expectShown(page.getByRole("heading", { name: "Lattice" }));
    await page.getByLabel("Or paste the link").fill("no token");
    await page.getByRole("button", { name: "Sign in" }).click();
    await expectShown(page.getByText("wrong token"));
    expect(await page.getByLabel("Or paste the link").inputValue()).toBe("no token");
    await page.getByLabel("Or paste the link").fill(link);
    await page.getByRole("button", { name: "Sign in" }).click();
    await expectShown(page.getByRole("heading", { name: "bert" }));
  });

  it("opens with the link that the node prints, and shows the node", async () => {
    await adas.signIn(ada.node);
    await expectShown(adas.page.getByRole("heading", { name: "ada", level: 1 }));
    await expectShown(adas.page.getByRole("heading", { name: "No stores yet" }));
  });

  });

  it("shows the events of the node", async () => {
    const { page } = adas;
    await page.getByRole("link", { name: "Overview" }).click();
    await expectShown(page.getByRole("row", { name: /^notes/ }));
    for (const [key, value] of NOTES) await ada.node.answer("put", key, `${value}!`, "--store", "notes");
    await expectShown(page.getByRole("img", { name: /Intentions per second/ }));
    await adas.picture("overview");
    await page.getByRole("link", { name: "Events", exact: true }).click();
    await bert.stop();
    await expectShown(page.getByRole("listitem").filter({ hasText: "bert has disconnected" }).first());
    await bert.start();
    await page.getByLabel("Kind").selectOption("peer connected");
    await expectShown(page.getByRole("listitem").filter({ hasText: "notes" }).first());
  });

  it("shows nothing after signing out", async () => {
    const { page } = berts;
    await page.getByRole("link", { name: "Overview" }).click();
    await page.getByRole("button", { name: "Sign out" }).click();
    await expectShown(page.getByText("You are not signed in to this node"));
    await page.reload();
    await expectShown(page.getByText("You are not signed in to this node"));
  });

  it("sends requests only to its node and reports no errors", () => {
    expect(adas.complaints).toEqual([]);
    expect(berts.complaints).toEqual([]);
  });
});

const NOTES = [
  ["garden/tomatoes", "twelve, by the south wall"],
  ["garden/beans", "not before the ice saints"],
  ["house/keys", "with the neighbours"],
  ["recipes/bread", "flour 500 g\nwater 350 g\nsalt 10 g"],
] as const;

const JOURNAL = ["sowed beans", "the first tomato is red", "rain, at last"];

function dialog(page: Page): Locator {
  return page.getByRole("dialog");
}

function keyRow(page: Page, key: string): Locator {
  return page.getByRole("option").filter({ has: page.getByText(key, { exact: true }) });
}

function valueField(page: Page): Locator {
  return page.locator(".value-editor textarea");
}
