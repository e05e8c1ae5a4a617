import { beforeAll, expect, it } from "vitest";
import { until } from "../../harness/until.ts";
import { expectShown } from "../browser.ts";
import { createTeam } from "./create-team.ts";
import { pageNode } from "../page-node.ts";
import { describeOnScreens } from "./screens.ts";

describeOnScreens("the frame of the page", (screen) => {
  const ada = pageNode();
  let id = "";
  beforeAll(async () => {
    await ada.answer("node", "set-name", "ada");
    id = await createTeam(ada, "notes");
    await ada.answer("put", "garden/beans", "not before the ice saints", "--store", id);
  });

  it("moves the focus to the first field of a dialog, and back when the dialog closes", async () => {
    const page = await screen.open(ada);
    if (screen.isPhone) await screen.use(page.getByRole("button", { name: "Open the menu" }));
    await screen.check("sidebar");
    const button = page.getByRole("complementary").getByRole("button", { name: "Create a team" });
    await screen.use(button);
    await expectShown(page.getByRole("dialog").locator("input:focus"));
    await screen.check("dialog");
    await page.keyboard.press("Escape");
    await expectShown(button.and(page.locator(":focus")));
  });

  it("finds keys and members with Ctrl K", async () => {
    const page = await screen.open(ada);
    const find = async (text: string, name: string): Promise<void> => {
      if (screen.isPhone) await screen.use(page.getByRole("button", { name: "Find" }));
      else await page.keyboard.press("Control+k");
      await screen.type(page.getByRole("dialog").getByRole("combobox"), text);
      await expectShown(page.getByRole("option", { name, selected: true }));
      await screen.check("palette");
      await (screen.isPhone ? page.getByRole("option", { name }).tap() : page.keyboard.press("Enter"));
    };
    await find("beans", "garden/beans key in notes");
    await expectShown(page.getByRole("heading", { name: "garden/beans" }));
    await find("ada", "ada member of notes");
    await until(() => expect(page.url()).toMatch(/members$/));
  });

  if (!screen.isPhone) {
    it("closes no dialog with the second click of a double click", async () => {
      const page = await screen.open(ada);
      const dialog = page.getByRole("dialog");
      await page.getByRole("complementary").getByRole("button", { name: "Create a team" }).click();
      await expectShown(dialog.locator("input:focus"));
      const cancel = dialog.getByRole("button", { name: "Cancel" });
      for (const aim of [() => page.mouse.move(5, 5), () => cancel.hover()]) {
        await aim();
        await page.mouse.down({ clickCount: 2 });
        await page.mouse.up({ clickCount: 2 });
        await dialog.getByLabel("Name").fill("still open");
      }
      await page.mouse.click(5, 5);
      await dialog.waitFor({ state: "detached" });
    });

    it("has shortcuts", async () => {
      const page = await screen.open(ada, `/stores/${id}`);
      await expectShown(page.getByRole("heading", { name: "notes", level: 1 }));
      await page.keyboard.press("?");
      await expectShown(page.getByRole("dialog").getByText("next tab"));
      await screen.check();
      await page.keyboard.press("Escape");
      await page.getByRole("dialog").waitFor({ state: "detached" });
      await page.keyboard.type("]t");
      await until(() => expect(page.url()).toMatch(/activity$/));
      expect(await page.locator("html").getAttribute("data-theme")).toBe("dark");
      expect(await page.evaluate("getComputedStyle(document.body).backgroundColor")).toBe("rgb(16, 19, 18)");
      await page.keyboard.type("tgh");
      await until(() => expect(new URL(page.url()).pathname).toBe("/"));
    });

    it("submits the last letter, however soon Enter follows it", async () => {
      const page = await screen.open(ada);
      await screen.use(page.getByRole("complementary").getByRole("button", { name: "Create a team" }));
      await expectShown(page.getByRole("dialog").locator("input:focus"));
      // One script types and submits, so the browser cannot paint in between.
      await page.evaluate(`(async () => {
        for (const letter of "diary") {
          document.execCommand("insertText", false, letter);
          await null;
        }
        document.activeElement.form.requestSubmit();
      })()`);
      await page.waitForURL(/stores/);
      expect(await ada.answer("store", "list")).toContain("diary");
    });

    it("offers to reload if a part of it is missing after an update of the node", async () => {
      const page = await screen.open(ada);
      await page.route("**/assets/store-methods-*.js", (route) => route.fulfill({ status: 404 }));
      await screen.open(ada, `/stores/${id}`);
      await expectShown(page.getByText("A part of the page could not be loaded"));
      await page.unrouteAll();
      await screen.use(page.getByRole("button", { name: "Reload" }));
      await expectShown(page.getByText(/garden/).first());
    });
  }
});
