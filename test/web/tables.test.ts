import { expect, it } from "vitest";
import { Browser, describeInBrowser, expectShown } from "./browser.ts";
import { WebNode } from "./web-node.ts";

describeInBrowser("the web page of a node with tables", () => {
  const ada = new WebNode();
  const browser = new Browser();

  it("lists and inserts rows through the methods of the store", async () => {
    await ada.node.answer("store", "create", "tracker", "--type", "rows");
    await ada.node.answer("insert", "issues", "--new", "title=Fix login");
    const watched = await browser.open();
    await watched.signIn(ada.node);
    const { page } = watched;
    await page.getByRole("link", { name: "tracker" }).first().click();
    await page.getByRole("link", { name: "Insert" }).click();
    await page.getByLabel("table", { exact: true }).fill("issues");
    await page.getByLabel("fields", { exact: true }).fill('{"title":"Add search"}');
    await page.getByRole("button", { name: "Call" }).click();
    await expectShown(page.getByRole("button", { name: "JSON", exact: true }));

    await page.getByRole("link", { name: "List" }).click();
    await page.getByLabel("table", { exact: true }).fill("issues");
    await page.getByRole("button", { name: "Ask" }).click();
    const rows = page.getByRole("region", { name: "rows" });
    for (const title of ["Fix login", "Add search"])
      await expectShown(rows.getByText(`{"title":"${title}"}`));
    await page.getByRole("button", { name: "JSON", exact: true }).click();
    expect(await page.getByLabel("The message as JSON").textContent()).toContain('"title": "Fix login"');
  });
});
