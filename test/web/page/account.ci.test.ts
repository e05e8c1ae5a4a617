/** One person begins with a team, and links a device. Each test continues from the previous one. */
import { expect, it } from "vitest";
import { until } from "../../harness/until.ts";
import { describeInBrowser, expectShown } from "../browser.ts";
import { KeeperForPages } from "../keeper-for-pages.ts";
import { button } from "./member-locators.ts";
import { pageNode } from "../page-node.ts";
import { Screen } from "./screens.ts";

describeInBrowser("an account on the page", () => {
  const keeper = new KeeperForPages();
  const laptop = pageNode();
  const phone = pageNode();
  const screen = new Screen(false);
  const dialog = () => screen.page.getByRole("dialog");
  let words: string[] = [];

  it("begins with a team, which shows its data under one name, and has the phrase written down", async () => {
    const page = await screen.open(laptop);
    await screen.use(button(page.getByRole("main"), "Create a team"));
    await screen.type(dialog().getByLabel("Name"), "flat");
    await screen.type(dialog().getByLabel("Token of a keeper"), keeper.token());
    await screen.use(button(dialog(), "Create"));
    await dialog().waitFor({ state: "detached" });
    await laptop.answer("put", "rent", "900", "--wait", "keeper");
    await expectShown(page.getByText("rent", { exact: true }));
    expect(await page.locator(".store-links a").allTextContents()).toEqual([expect.stringMatching(/^flat/)]);

    await screen.open(laptop, `/stores/${/stores\/(\w+)/.exec(page.url())![1]}/settings`);
    await expectShown(page.getByText(/Without your recovery phrase, a new device cannot read the backup/));
    await screen.check("team-backup");

    await screen.open(laptop);
    const recent = page.getByRole("region", { name: "Recent changes" });
    await expectShown(recent.getByText("created the team"));
    expect(new Set(await recent.locator(".change-place a").allTextContents())).toEqual(new Set(["flat"]));
    await expectShown(button(page, "Write it down"));
    await expectShown(button(page, "Show my phrase"));
    const text = await page.locator("body").innerText();
    expect(text.match(/phrase is only on this device/g)).toHaveLength(1);
    expect(text).not.toMatch(/team-data|my-account|\bstores?\b/i);
    await screen.check("team-home");
    await screen.use(button(screen.page, "Write it down"));
    await screen.use(button(dialog(), "Show my phrase"));
    await until(async () =>
      expect((words = await dialog().getByRole("listitem").allTextContents())).toHaveLength(12),
    );
    await screen.use(button(dialog(), "I have written it down"));
    await expectShown(dialog().getByText("To check your copy"));
    for (const label of await dialog().locator("label").allTextContents())
      await screen.type(dialog().getByLabel(label, { exact: true }), words[Number(label.slice(5)) - 1]!);
    await screen.use(button(dialog(), "Use this phrase"));
    await expectShown(screen.page.getByText("It brings back all your teams"));
  });

  it("links a device, which must agree", async () => {
    await screen.use(button(await screen.open(laptop, "/devices"), "Link a device"));
    await screen.type(dialog().getByLabel("Your name"), "Ann");
    await screen.use(button(dialog(), "Continue"));
    const link = await dialog().getByRole("textbox", { name: "Link" }).inputValue();
    await screen.use(button(await screen.open(phone), "Join with an invite"));
    await dialog().getByLabel("Invite or link").fill(link);
    expect(await button(dialog(), "Join").isDisabled()).toBe(true);
    await dialog().getByLabel("I have made this link myself").check();
    await screen.use(button(dialog(), "Join"));
    await dialog().waitFor({ state: "detached" });
    expect(await phone.answer("get", "rent")).toBe("900");
    const own = (await screen.open(phone, "/devices")).getByRole("region", { name: "Your devices" });
    await until(async () => expect(await own.getByRole("listitem").count()).toBe(2));
    await screen.check("own-devices");
  });
});
