import { cpSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { sharedNode, temporaryDirectory } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";
import { Browser, describeInBrowser, expectShown } from "../browser.ts";

describeInBrowser("the page after a lost disk", () => {
  const ann = sharedNode({ hasPage: true });
  const ben = sharedNode({ hasPage: true });
  const cat = sharedNode({ hasPage: true });
  const browser = new Browser();

  /** Only Cat has Ann's last write. Ben has Cat's receipt for it. */
  async function loseDisk() {
    const stores = join(ben.dataDirectory, "stores");
    const backup = temporaryDirectory();
    await cat.answer("node", "set-name", "cat");
    await ann.answer("store", "create", "notes", "--root");
    for (const node of [cat, ben]) await node.joinWithoutAccount(await ann.answer("peer", "invite"));
    await ben.stop();
    cpSync(stores, backup, { recursive: true });
    await ann.answer("put", "last", "1", "--wait", "cat");
    await ann.stop();
    await ben.start();
    await ben.answer("store", "sync");
    await Promise.all([ben.stop(), cat.stop()]);
    rmSync(stores, { recursive: true });
    cpSync(backup, stores, { recursive: true });
    for (const name of readdirSync(ann.dataDirectory))
      if (name !== "identity.key") rmSync(join(ann.dataDirectory, name), { recursive: true });
    await Promise.all([ann.start(), ben.start()]);
  }

  it("shows a link, returns with it, names the member to wait for, and resumes writes", async () => {
    await loseDisk();
    const { page } = await browser.open();
    await page.goto(await ben.answer("node", "link"));
    await page.getByRole("link", { name: "notes" }).first().click();
    await page.getByRole("link", { name: "Members" }).click();
    await page.getByRole("button", { name: "Link for returning members" }).click();
    const field = page.getByRole("dialog").getByRole("textbox");
    await until(async () => expect(await field.inputValue()).toMatch(/^latticelink1/));
    const link = await field.inputValue();

    await page.goto(await ann.answer("node", "link"));
    await page.getByRole("button", { name: /^Join a (team|store)$/ }).click();
    await field.fill(link);
    await page.getByRole("dialog").getByRole("button", { name: "Join" }).click();
    await page.getByRole("button", { name: "Open it" }).click();
    await expectShown(page.getByText(/^Read-only: .* connect to cat/));
    await page.getByRole("link", { name: "Members" }).click();
    await expectShown(page.getByText("owner", { exact: true }));
    expect((await ann.run(["put", "k", "v"])).err).toContain("connect to cat");
    await page.getByRole("button", { name: "Resume writes" }).click();
    await page.getByRole("button", { name: "Accept" }).click();
    await until(async () => expect(await page.getByText(/^Read-only/).count()).toBe(0));
    await ann.answer("put", "k", "v");
    await cat.start();
    await until(async () =>
      expect(await ann.answer("node", "doctor")).toContain("1 fork in the log of this node"),
    );
  });
});
