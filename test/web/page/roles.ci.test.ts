/** Changes roles on the page, with three real nodes. Each test continues from the previous one. */
import type { Page } from "playwright-core";
import { beforeAll, expect, it } from "vitest";
import { daemon } from "../../../packages/proto/src/index.ts";
import { until } from "../../harness/until.ts";
import { describeInBrowser, expectShown } from "../browser.ts";
import { button, membersPath, row } from "./member-locators.ts";
import { pageNode } from "../page-node.ts";
import { Screen } from "./screens.ts";

describeInBrowser("the roles of members on the page", () => {
  const ann = pageNode();
  const ben = pageNode();
  const cat = pageNode();
  const screen = new Screen(false);
  let anns: Page;
  let bens: Page;

  async function choose(page: Page, member: string, action: string): Promise<void> {
    await button(page, `Actions for ${member}`).click();
    await page.getByRole("menuitem", { name: action }).click();
  }

  async function confirm(page: Page, verb: string): Promise<void> {
    await until(() => button(page.getByRole("dialog"), verb).isEnabled());
    if (page === anns) await screen.check();
    await button(page.getByRole("dialog"), verb).click();
    await page.getByRole("dialog").waitFor({ state: "detached" });
  }

  async function diaryPath(view: string): Promise<string> {
    return (await membersPath(ann, "diary")).replace(/members$/, view);
  }

  beforeAll(async () => {
    await Promise.all(
      Object.entries({ ann, ben, cat }).map(([name, node]) => node.answer("node", "set-name", name)),
    );
    await ann.answer("store", "create", "notes", "--root");
    await ann.answer("store", "create", "diary", "--type", "core:logstore");
    await ann.answer("put", "plan", "first");
    await ann.answer("append", "begun", "--store", "diary");
    await ben.joinWithoutAccount(await ann.answer("peer", "invite", "--role", "reader"));
    const path = await membersPath(ann, "notes");
    anns = await screen.open(ann, path);
    const watched = await screen.browser.open();
    await watched.signIn(ben);
    await watched.goTo(path);
    bens = watched.page;
  });

  it("judges a change by the role that the member has now, and raises the role", async () => {
    await choose(anns, "ben", "Change role");
    await anns.getByRole("dialog").getByLabel("Role").selectOption("admin");
    await ann.answer("peer", "role", "ben", "writer", "--yes");
    await expectShown(anns.getByText("from reader to writer"));
    await confirm(anns, "Change the role");
    await expectShown(button(bens, "Invite"));
  });

  // Absent and lagging nodes are expensive to set up, so this test replaces the node's dry run.
  it("warns of missing changes, and of child stores without a cut", async () => {
    const reply = daemon.RoleReply.create({
      name: "ben",
      cuts: [{ name: "notes", elsewhereCount: 2n, onlyMemberCount: 1n }],
      uncutChildren: ["photos", "diary"],
    });
    const body = Buffer.from(daemon.RoleReply.toBinary(reply));
    await anns.route("**/Revoke", (route) =>
      route.fulfill({ body, contentType: route.request().headers()["accept"]! }),
    );
    await choose(anns, "ben", "Remove");
    for (const text of ["This device lacks 3 writes.", "in these child stores: photos, diary."])
      await expectShown(anns.getByRole("dialog").getByText(text));
    await confirm(anns, "Cancel");
    await anns.unrouteAll();
  });

  it("previews a removal since a time, and keeps whom the member admitted", async () => {
    await ben.answer("put", "plan", "stolen", "--wait", "ann");
    await ben.answer("append", "forged", "--store", "diary", "--wait", "ann");
    await ann.stop();
    await expectShown(anns.getByRole("heading", { name: "The state of the members is unknown" }));
    await cat.joinWithoutAccount(await ben.answer("peer", "invite"));
    await ann.start();
    await ben.answer("store", "sync");
    await expectShown(row(anns, "Members", "cat"));

    const log = await screen.browser.open();
    await log.signIn(ann);
    await log.goTo(await diaryPath("data"));
    await expectShown(log.page.getByText("forged"));

    await choose(anns, "ben", "Remove");
    const dialog = anns.getByRole("dialog");
    const counts = () => dialog.getByRole("row", { name: "diary" }).getByRole("cell").allTextContents();
    await until(async () => expect(await counts()).toEqual(["1", "0", "0", "0"]));
    await expectShown(dialog.getByText("These keep their role: cat."));
    await dialog.getByLabel("Also discard earlier writes").check();
    expect(await button(dialog, "Remove").isEnabled()).toBe(false);
    await dialog.getByLabel("Discard writes since").fill("2020-01-01T09:00");
    await until(async () => expect(await counts()).toEqual(["0", "1", "0", "0"]));
    await dialog.getByLabel(/^Keep those admitted.*cat \(writer\)/).check();
    await confirm(anns, "Remove");
    await expectShown(row(anns, "Former members", "ben").getByText("removed by ann"));
    await expectShown(row(anns, "Members", "cat"));
    expect(await ann.answer("get", "plan")).toBe("first");
    await log.page.getByText("forged").waitFor({ state: "detached" });
    await log.goTo(await diaryPath("activity"));
    await expectShown(
      log.page.getByRole("list", { name: "Changes, latest first" }).getByText("No effect: role revoked"),
    );
    await log.page.close();
  });

  it("tells the removed member, and readmits it", async () => {
    await expectShown(bens.getByRole("heading", { name: "This device is no longer a member" }));
    await expectShown(bens.getByText("ann has removed this node").first());
    await until(async () =>
      expect(await bens.getByRole("button", { name: /^Invite|^Actions for (ann|ben|cat)/ }).count()).toBe(0),
    );
    await button(row(anns, "Former members", "ben"), "Readmit").click();
    await anns.getByRole("dialog").getByLabel("Role").selectOption("writer");
    await confirm(anns, "Readmit");
    await expectShown(row(anns, "Members", "ben").getByText("writer"));
    await ben.answer("store", "sync");
    await expectShown(row(bens, "Members", "ben").getByText("writer"));
  });
});
