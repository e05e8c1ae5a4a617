/** Manages members and stores on the page, with three real nodes. Each test continues from the previous one. */
import type { Locator, Page } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { daemon } from "../../packages/proto/src/index.ts";
import { expectAccessible } from "./accessibility.ts";
import { Browser, describeInBrowser, expectShown, expectSoon, type WatchedPage } from "./browser.ts";
import { WebNode } from "./web-node.ts";

function button(within: Page | Locator, name: string): Locator {
  return within.getByRole("button", { name, exact: true });
}

function row({ page }: WatchedPage, table: string, name: string): Locator {
  const header = page.getByRole("rowheader", { name });
  return page.getByRole("region", { name: table, exact: true }).getByRole("row").filter({ has: header });
}

async function openTab({ page }: WatchedPage, store: string, tab: string): Promise<void> {
  await page.locator(".store-links").getByRole("link", { name: store }).click();
  await page.getByRole("heading", { level: 1, name: store }).waitFor();
  await page.locator(".tabs").getByRole("link", { name: tab }).click();
}

/** Checks that the open dialog is accessible, and confirms it. */
async function confirm(watched: WatchedPage, verb: string): Promise<void> {
  const dialog = watched.page.getByRole("dialog");
  await expectSoon(() => button(dialog, verb).isEnabled()).toBe(true);
  await expectAccessible(watched);
  await button(dialog, verb).click();
  await dialog.waitFor({ state: "detached" });
}

async function expectNoButtons({ page }: WatchedPage, ...names: string[]): Promise<void> {
  for (const name of names) await expectSoon(() => button(page, name).count()).toBe(0);
}

describeInBrowser("members and the life of a store on the page", () => {
  const [ann, ben, cat] = [new WebNode(), new WebNode(), new WebNode()];
  const browser = new Browser();
  let anns: WatchedPage;
  let bens: WatchedPage;

  beforeAll(async () => {
    await Promise.all(
      Object.entries({ ann, ben, cat }).map(([name, { node }]) => node.answer("node", "set-name", name)),
    );
    await ann.node.answer("store", "create", "notes", "--root");
    await ann.node.answer("store", "create", "diary", "--type", "core:logstore");
    await ann.node.answer("put", "plan", "first");
    await ben.node.answer("join", await ann.node.answer("peer", "invite", "--role", "reader"));
    [anns, bens] = [await browser.open(), await browser.open()];
    await anns.signIn(ann.node);
    await bens.signIn(ben.node);
  });
  afterAll(() => expect([...anns.complaints, ...bens.complaints]).toEqual([]));

  it("offers a reader no way to write", async () => {
    const { page } = bens;
    await openTab(bens, "diary", "Log");
    await expectShown(page.locator(".store-facts").getByText("reader"));
    await expectNoButtons(bens, "Append");
    await openTab(bens, "notes", "Keys");
    await page.getByRole("option", { name: "plan" }).click();
    await expectShown(page.locator(".store-facts").getByText("reader"));
    expect(await page.getByRole("textbox", { name: "Value" }).isEditable()).toBe(false);
    await expectNoButtons(bens, "New key", "Save", "Delete the key", "Child store", "Rename the store");
    await openTab(bens, "notes", "Methods");
    await expectShown(page.getByText(/^Need a higher role: Put \(writer\)/));
    expect(await page.getByRole("link", { name: /^Put/ }).count()).toBe(0);
    await openTab(bens, "notes", "Settings");
    await expectShown(page.getByText("Only owners can destroy it."));
    await expectNoButtons(bens, "Archive", "Destroy", "Delete this copy");
    await openTab(bens, "notes", "Members");
    await expectShown(row(bens, "Members", "ann"));
    await expectNoButtons(bens, "Invite", "Change role", "Revoke");
  });

  it("raises a role, and the member's page then offers more", async () => {
    await openTab(anns, "notes", "Members");
    await button(row(anns, "Members", "ben"), "Change role").click();
    await anns.page.getByRole("dialog").getByLabel("Role").selectOption("admin");
    await confirm(anns, "Change the role");
    await expectShown(button(bens.page, "Invite"));
    await expectNoButtons(bens, "Revoke");
  });

  // Old, absent and lagging nodes are expensive to set up, so this test replaces the node's dry run.
  it("warns of missing writes, child stores without a cut, and members that are paused", async () => {
    const { page } = anns;
    const reply = daemon.RoleReply.create({
      name: "ben",
      cuts: [{ name: "notes", elsewhereCount: 2n, onlyMemberCount: 1n }],
      uncutChildren: ["photos", "diary"],
      openInviteCount: 1,
      raisesFence: true,
      outdated: [{ name: "attic", readiness: daemon.MemberReadiness_Readiness.WAITING }, { name: "boat" }],
    });
    const body = Buffer.from(daemon.RoleReply.toBinary(reply));
    await page.route("**/Revoke", (route) =>
      route.fulfill({ body, contentType: route.request().headers()["accept"]! }),
    );
    await button(row(anns, "Members", "ben"), "Revoke").click();
    for (const text of [
      "This node lacks 3 writes.",
      "in these child stores: photos, diary.",
      "The store has 1 open invite.",
      "Paused until they update: attic.",
      "Version unknown, so they may be paused: boat.",
    ])
      await expectShown(page.getByRole("dialog").getByText(text));
    await expectAccessible(anns);
    await button(page, "Cancel").click();
    await page.unrouteAll();
  });

  it("previews a revocation since a time, keeps whom the member admitted, and marks the cut writes", async () => {
    const { page } = anns;
    await ben.node.answer("put", "plan", "stolen", "--wait", "ann");
    await ben.node.answer("append", "forged", "--store", "diary", "--wait", "ann");
    await ann.stop();
    await cat.node.answer("join", await ben.node.answer("peer", "invite"));
    await ann.start();
    await ben.node.answer("store", "sync");
    await expectShown(row(anns, "Members", "cat"));
    const [history, log] = [await browser.open(), await browser.open()];
    for (const watched of [history, log]) await watched.signIn(ann.node);
    await openTab(log, "diary", "Log");
    await expectShown(log.page.getByText("forged"));
    await openTab(history, "notes", "History");
    await history.page.getByText("List", { exact: true }).click();
    await expectShown(history.page.getByRole("option", { name: "stolen" }));

    await button(row(anns, "Members", "ben"), "Revoke").click();
    const dialog = page.getByRole("dialog");
    const counts = () => row(anns, "Writes by store", "diary").getByRole("cell").allTextContents();
    await expectSoon(counts).toEqual(["1", "0", "0", "0"]);
    await expectShown(dialog.getByText("These keep their role: cat."));
    await expectShown(dialog.getByText("This cannot be undone."));
    await dialog.getByLabel("Also cut earlier writes").check();
    expect(await button(dialog, "Revoke").isEnabled()).toBe(false);
    await dialog.getByLabel("Cut writes since").fill("2020-01-01T09:00");
    await expectSoon(counts).toEqual(["0", "1", "0", "0"]);
    await dialog.getByLabel(/^Keep those admitted.*cat \(writer\)/).check();
    await anns.picture("revoke");
    await confirm(anns, "Revoke");

    await expectShown(row(anns, "Former members", "ben").getByText("removed by ann"));
    await expectShown(row(anns, "Members", "cat"));
    expect(await ann.node.answer("get", "plan")).toBe("first");
    await expectShown(history.page.getByRole("option", { name: "stolen" }).getByText("cut", { exact: true }));
    await expectShown(history.page.getByRole("option", { name: "raise the level to 1" }));
    await log.page.getByText("forged").waitFor({ state: "detached" });
    await Promise.all([history.page.close(), log.page.close()]);
  });

  it("tells the removed member, and readmits it", async () => {
    await expectShown(bens.page.getByText(/^Removed: (cat says that )?ann has removed this node/));
    await expectShown(button(bens.page, "Delete this copy"));
    await expectNoButtons(bens, "Invite", "Leave", "Change role");
    await button(row(anns, "Former members", "ben"), "Readmit").click();
    await anns.page.getByRole("dialog").getByLabel("Role").selectOption("writer");
    await confirm(anns, "Readmit");
    await expectShown(row(anns, "Members", "ben").getByText("writer"));
    await ben.node.answer("store", "sync");
    await expectShown(button(bens.page, "Leave"));
  });

  it("lets a member lower its own role", async () => {
    await openTab(bens, "notes", "Members");
    await button(row(bens, "Members", "ben"), "Change role").click();
    const select = bens.page.getByRole("dialog").getByLabel("Role");
    expect(await select.getByRole("option").count()).toBe(2);
    await select.selectOption("reader");
    await expectShown(bens.page.getByText("Only another member can raise your role again."));
    await confirm(bens, "Change the role");
    await expectShown(row(bens, "Members", "ben").getByText("reader"));
  });

  it("lets a member leave, except the only owner", async () => {
    await openTab(anns, "notes", "Members");
    await button(anns.page, "Leave").click();
    await expectShown(anns.page.getByText("This node is the only owner."));
    await button(anns.page, "Cancel").click();
    await button(bens.page, "Leave").click();
    await confirm(bens, "Leave");
    await expectShown(bens.page.getByText(/^No longer a member: this node has left the store/));
    await expectShown(row(anns, "Former members", "ben").getByText("left"));
    await button(bens.page, "Delete this copy").click();
    await confirm(bens, "Delete this copy");
  });
});
