/** Uses examples/todo-page as its README says. Each test continues from the previous one. */
import type { Locator, Page } from "playwright-core";
import { expect, it } from "vitest";
import { expectRefusal, sharedNode } from "../../../harness/daemons/index.ts";
import { until } from "../../../harness/until.ts";
import { expectAccessible } from "../../accessibility.ts";
import { describeInBrowser, expectShown, WatchedPage } from "../../browser.ts";
import { run } from "../../in-tab.ts";
import { builtExample } from "../../page-files.ts";
import { Profile } from "../../profile.ts";
import { INSECURE_HOST, Site } from "../../site.ts";

describeInBrowser("the todo list that is a member", () => {
  const node = sharedNode({ flags: ["--browsers"] });
  const site = new Site(() => builtExample("todo-page"));
  const browser = new Profile({ canGoOffline: true });
  let page: Page;

  const listed = (): Promise<string> => node.answer("list", "todo/", "--store", "todo");
  const linkTo = (url: string): Promise<string> =>
    node.answer("peer", "invite", "--store", "todo", "--page", url);

  it("asks for an invite, and says what is wrong with a bad one", async () => {
    await node.answer("store", "create", "todo", "--root");
    page = await browser.open(site.url());
    await page.getByLabel("Invite").fill("hello");
    await page.getByRole("button", { name: "Join" }).click();
    await expectShown(page.getByRole("alert").getByText("invite"));
    expectRefusal(await node.run(["peer", "invite", "--store", "todo", "--page", "example.org"]), "https://");
  });

  it("joins by a link, and gives the team a new item", async () => {
    await page.goto(await linkTo(site.url()));
    await add(page, "bread");
    await until(async () => expect(await listed()).toMatch(/^todo\/\S+ +\[ \] bread$/m));
    await expectShown(page.getByText("Online. The team has all your changes."));
    expect(page.url()).toBe(site.url());
    await expectAccessible(new WatchedPage(page));
  });

  it("starts in flight mode, takes writes, and hands them over when it is online again", async () => {
    const { entries } = await node.json<{ entries: { key: string }[] }>("list", "--store", "todo");
    await run(page, "await navigator.serviceWorker.ready");
    await browser.close();
    await node.answer("put", entries[0]!.key, "[ ] brown bread", "--store", "todo");
    site.isDown = true;
    page = await browser.open(site.url(), { isOffline: true });
    await boxOf(page, "bread").check();
    await add(page, "milk");
    await expectShown(page.getByText("Offline. 2 changes are only on this device."));
    await browser.setOffline(false);
    await expectShown(page.getByText("Online. The team has all your changes."));
    expect(await listed()).toMatch(/\[ \] milk$/m);
  });

  it("shows both versions of an item that was changed meanwhile, and keeps the chosen one", async () => {
    await page.getByRole("button", { name: "[ ] brown bread" }).click();
    await page.getByText("Conflicting versions").waitFor({ state: "detached" });
    await until(async () => expect(await listed()).toMatch(/\[ \] brown bread$/m));
    await page.getByRole("listitem").filter({ hasText: "milk" }).getByRole("button").click();
    await until(async () => expect(await listed()).not.toContain("milk"));
  });

  it("goes on past a file among the items", async () => {
    await node.run(["put", "todo/photo", "-", "--store", "todo"], "x".repeat(600_000));
    await node.answer("put", "todo/z", "[ ] tea", "--store", "todo");
    await expectShown(boxOf(page, "tea"));
  });

  it("works on an insecure origin, and says that it cannot start offline there", async () => {
    site.isDown = false;
    const insecure = await browser.open(await linkTo(site.url(INSECURE_HOST)));
    await add(insecure, "salt");
    await expectShown(insecure.getByText("this page cannot start offline"));
    await expectShown(boxOf(page, "salt"));
  });

  it("signs out, and asks for an invite again", async () => {
    await page.getByRole("button", { name: "Sign out" }).click();
    await expectShown(page.getByLabel("Invite"));
    expect(browser.errors).toEqual([]);
  });
});

async function add(page: Page, text: string): Promise<void> {
  await page.getByLabel("What is to be done").fill(text);
  await page.getByRole("button", { name: "Add" }).click();
  await expectShown(boxOf(page, text));
}

function boxOf(page: Page, text: string): Locator {
  return page.getByRole("checkbox", { name: text, exact: true });
}
