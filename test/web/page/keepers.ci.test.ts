/** An encrypted store and its keeper, on the page of a node. */
import { it } from "vitest";
import { keeperToken, openKeeper } from "../../../packages/runtime/src/keeper/index.ts";
import { temporaryDirectory } from "../../harness/daemons/index.ts";
import { describeInBrowser, expectShown } from "../browser.ts";
import { pageNode } from "../page-node.ts";
import { Screen } from "./screens.ts";

describeInBrowser("keepers", () => {
  const screen = new Screen(true);
  const ann = pageNode();

  it("creates an encrypted store, and adds and removes a keeper", async () => {
    const dataDirectory = temporaryDirectory();
    await using keeper = await openKeeper({
      dataDirectory,
      listen: [{ host: "127.0.0.1", port: 0 }],
      browsers: false,
    });
    const plain = (await ann.answer("store", "create", "plain", "--root")).replaceAll("-", "");
    const page = await screen.open(ann, `/stores/${plain}/settings`);
    const press = (name: string) => page.getByRole("button", { name, exact: true }).last().tap();
    await press("Create a child store");
    const dialog = page.getByRole("dialog");
    await dialog.getByLabel("Inside").selectOption("");
    await dialog.getByLabel("Name").fill("team");
    await dialog.getByLabel("Encrypt").check();
    await dialog.locator("[type=submit]").tap();
    await expectShown(page.locator(".store-head").getByText("encrypted"));

    await screen.open(ann, `/stores/${/stores\/(\w+)/.exec(page.url())![1]}/settings`);
    await page.getByLabel("Token of a keeper").fill(keeperToken({ dataDirectory, account: "ann" }));
    await press("Add keeper");
    await expectShown(page.getByText("Online, has everything"));
    await screen.check();
    await press("Remove");
    await press("Remove");
    await expectShown(page.getByText(`Removed keeper ${keeper.identity.slice(0, 8)}. It deletes`));
  });
});
