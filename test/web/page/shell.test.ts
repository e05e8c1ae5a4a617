import { beforeAll, expect, it } from "vitest";
import { expectShown, expectSoon } from "../browser.ts";
import { WebNode } from "../web-node.ts";
import { describeOnScreens } from "./screens.ts";

describeOnScreens("the frame of the page", (screen) => {
  const ada = new WebNode();
  let id = "";
  beforeAll(async () => {
    await ada.node.answer("node", "set-name", "ada");
    id = (await ada.node.answer("store", "create", "notes", "--root")).replaceAll("-", "");
    await ada.node.answer("put", "garden/beans", "not before the ice saints", "--store", id);
  });

  it("has four tabs for a store, and opens the addresses of earlier releases", async () => {
    const page = await screen.open(ada.node, `/stores/${id}/convergence`);
    const tabs = page.getByRole("navigation", { name: "Views of this store" });
    await expectSoon(() => tabs.getByRole("link").allInnerTexts()).toEqual([
      "Data",
      "Activity",
      "Members",
      "Settings",
    ]);
    expect(await tabs.locator("[aria-current]").innerText()).toBe("Members");
    await screen.check("store");
  });

  it("moves the focus to the first field of a dialog, and back when the dialog closes", async () => {
    const page = await screen.open(ada.node);
    if (screen.isPhone) await screen.use(page.getByRole("button", { name: "Open the menu" }));
    await screen.check("sidebar");
    const button = page.getByRole("complementary").getByRole("button", { name: "Create a store" });
    await screen.use(button);
    await expectShown(page.getByRole("dialog").locator("input:focus"));
    await screen.check("dialog");
    await page.keyboard.press("Escape");
    await expectShown(button.and(page.locator(":focus")));
  });
});
