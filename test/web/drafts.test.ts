/** Ben edits on his page while Ann and the command line change the same things. Each test continues from the previous one. */
import type { Locator, Page } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { expectAccessible } from "./accessibility.ts";
import { Browser, describeInBrowser, expectShown, expectSoon, type WatchedPage } from "./browser.ts";
import { WebNode } from "./web-node.ts";

describeInBrowser("drafts on the page", () => {
  const [ann, ben] = [new WebNode(), new WebNode()];
  const browser = new Browser();
  let watched: WatchedPage;
  let page: Page;

  const button = (name: string): Locator => page.getByRole("button", { name, exact: true });
  const editor = (): Locator => page.locator(".value-editor textarea");
  const warning = (): Locator => page.getByRole("status").filter({ hasText: "Somebody" });
  const onBen = (...words: string[]): Promise<string> => ben.node.answer(...words, "--store", "notes");
  const onAnn = (...words: string[]): Promise<string> => ann.node.answer(...words, "--store", "notes");

  async function openKey(key: string): Promise<void> {
    await page.getByRole("option").getByText(key, { exact: true }).click();
    await expectShown(page.getByRole("heading", { name: key }));
  }

  /** Clicks, and runs `meanwhile` before the node gets the request. */
  async function clickLate(
    target: Locator,
    method: string,
    meanwhile: () => Promise<unknown>,
  ): Promise<void> {
    const done = Promise.withResolvers<unknown>();
    let isFirst = true;
    await page.route("**/*", async (route) => {
      const request = route.request();
      if (isFirst && `${request.url()} ${request.postData()}`.includes(method)) {
        isFirst = false;
        done.resolve(await meanwhile());
      }
      await route.continue();
    });
    await target.click();
    await done.promise;
    await page.unrouteAll({ behavior: "wait" });
  }

  beforeAll(async () => {
    await ann.node.answer("store", "create", "notes", "--root");
    await ann.node.answer("store", "create", "diary", "--type", "core:logstore");
    await onAnn("put", "plan", "first");
    await ben.node.answer("node", "set-name", "ben");
    await ben.node.answer("join", await onAnn("peer", "invite", "--role", "admin"));
    watched = await browser.open();
    ({ page } = watched);
    await watched.signIn(ben.node);
    await page.getByRole("link", { name: "notes" }).first().click();
    await openKey("plan");
  });
  afterAll(() => expect(watched.complaints).toEqual([]));

  });

  it("keeps the next entry of a log that is typed during an append", async () => {
    await page.locator(".store-links").getByRole("link", { name: "diary" }).click();
    const entry = page.getByLabel("New entry", { exact: true });
    await entry.fill("first");
    await clickLate(button("Append"), "Append", () => entry.fill("firstsecond"));
    await expectSoon(() => entry.inputValue()).toBe("second");
  });

  it("shows the drafts that it may no longer save", async () => {
    const unsaved = page.getByLabel("Your text", { exact: true });
    await page.locator(".tabs").getByRole("link", { name: "Methods" }).click();
    await expectShown(page.getByRole("heading", { name: "Append" }));
    await onAnn("peer", "role", "ben", "reader", "--yes");
    await expectShown(page.getByText("Need a higher role: Append"));
    expect(await page.getByRole("heading", { name: "Append" }).count()).toBe(1);
    await page.locator(".tabs").getByRole("link", { name: "Log" }).click();
    expect(await unsaved.textContent()).toBe("second");
  });
});
