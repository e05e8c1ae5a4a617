/** Invites, checks and removes members, with three real nodes. Each test continues from the previous one. */
import { beforeAll, expect, it } from "vitest";
import { until } from "../../harness/until.ts";
import { expectShown } from "../browser.ts";
import { button, membersPath, row } from "./member-locators.ts";
import { pageNode } from "../page-node.ts";
import { describeOnScreens } from "./screens.ts";

const LONG_NAME = "مكتب المحاسبة في الطابق الثالث من المبنى القديم بجانب النهر";

describeOnScreens("the members of a store", (screen) => {
  const ann = pageNode();
  const office = pageNode();
  const cat = pageNode();
  const dialog = () => screen.page.getByRole("dialog");
  const heading = (name: string) => screen.page.getByRole("heading", { name });
  let path = "";

  beforeAll(async () => {
    await ann.answer("node", "set-name", "ann");
    await office.answer("node", "set-name", "office");
    await cat.answer("node", "set-name", LONG_NAME);
    await ann.answer("store", "create", "team", "--root");
    await ann.answer("put", "plan", "first");
    path = await membersPath(ann, "team");
  });

  it("invites a second node, warns that only this machine can join, and sees it join", async () => {
    const page = await screen.open(ann, path);
    await expectShown(heading("Only this device has a copy"));
    await screen.use(button(page, "Invite"));
    await expectShown(heading("Invite to team"));
    await screen.check("invite-form");
    await screen.use(button(dialog(), "Create the invite"));
    await expectShown(heading("Only this machine can reach this node"));
    await expectShown(dialog().getByRole("img", { name: "QR code of the invite" }));
    await expectShown(dialog().getByText("Waiting for the other device"));
    await screen.check("invite");
    await office.answer("team", "join", await dialog().getByRole("textbox", { name: "Invite" }).inputValue());
    await expectShown(heading("office has joined"));
    await screen.check("invite-used");
    await screen.use(button(dialog(), "Done"));
    await expectShown(heading("Everybody has every write"));
    await expectShown(row(page, "Members", "office").getByText("connected"));
  });

  it("is not green while a file exists only here, and copies it", async () => {
    await office.answer("store", "files", "--fetch", "on-demand");
    expect(await ann.run(["put", "scan", "-"], "x".repeat(2_000_000))).toMatchObject({ code: 0 });
    await expectShown(heading("1 file may exist only on this device"));
    await screen.use(button(screen.page, "Copy to a member"));
    await expectShown(heading("Everybody has every write"));
    await screen.check();
  });

  it("joins with an invite, forgets the error of a damaged one, and ends on the data", async () => {
    const { out: token, err } = await ann.run(["peer", "invite"]);
    expect(err).toContain("warning: only this machine can reach this node");
    // The page of the other node must stop polling first.
    await screen.page.goto("about:blank");
    const page = await screen.open(cat, "/stores");
    await screen.use(page.getByRole("main").getByRole("button", { name: /^Join/ }).first());
    await screen.type(dialog().getByLabel("Invite or link"), token.slice(0, -7));
    await screen.use(button(dialog(), "Join"));
    await expectShown(dialog().getByRole("alert"));
    await screen.check("join");
    await screen.type(dialog().getByLabel("Invite or link"), token);
    expect(await dialog().getByRole("alert").count()).toBe(0);
    await screen.use(button(dialog(), "Join"));
    await expectShown(page.getByText("plan", { exact: true }));
    expect(page.url()).toMatch(/\/data$/);
  });

  it("says what a member lacks, why it is missing, and what to do", async () => {
    await ann.answer("store", "wait", "all");
    await office.stop();
    for (const key of ["a", "b", "c"]) await ann.answer("put", key, "new");
    await ann.answer("peer", "invite");
    await ann.answer("store", "wait", "2");
    await screen.page.goto("about:blank");
    const page = await screen.open(ann, path);
    await expectShown(heading("office lacks 4 writes"));
    await expectShown(row(page, "Members", LONG_NAME).getByText("has every write"));
    expect(await row(page, "Members", "").first().textContent()).toContain("office");
    await screen.check("members");
    await screen.use(button(page, "Why?"));
    await expectShown(heading("office is unreachable"));
    await expectShown(dialog().getByText("Start the node of office").first());
    await expectShown(button(dialog(), "Check again"));
    await screen.check("why");
    await page.reload();
    await screen.use(dialog().getByText("Advanced"));
    await expectShown(row(page, "Steps", "dial problem"));
    // Ann's phrase has a row with her name too.
    await until(async () => {
      const rows = await dialog().getByRole("row", { name: "ann" }).allInnerTexts();
      const counts = rows.map((text) => text.match(/\d+/g)!.slice(-2).map(Number));
      expect(counts.map(([here, confirmed]) => here! - confirmed!)).toContain(4);
    });
    await screen.check("why-advanced");
  });

  it("connects to another address of the member", async () => {
    await screen.use(dialog().getByText("Connect to another address"));
    await screen.type(dialog().getByLabel("Address"), "not an address");
    await screen.use(button(dialog(), "Connect"));
    await expectShown(dialog().getByRole("alert"));
    await office.start();
    const status = JSON.parse(await office.answer("node", "status", "--json")) as {
      addresses: string[];
    };
    await screen.type(dialog().getByLabel("Address"), status.addresses[0]!);
    expect(await dialog().getByRole("alert").count()).toBe(0);
    await screen.use(button(dialog(), "Connect"));
    await expectShown(heading("office is connected and has every write"));
    await screen.use(button(dialog(), "Close"));
    await until(() => expect(screen.page.url()).toMatch(/\/members$/));
  });

  it("removes a member after a preview, and withdraws an invite", async () => {
    const { page } = screen;
    await screen.choose(button(page, `Actions for ${LONG_NAME}`), "Remove");
    await expectShown(dialog().getByText("The store has 1 open invite."));
    await screen.check("remove");
    await screen.use(button(dialog(), "Remove"));
    await expectShown(row(page, "Former members", LONG_NAME).getByText("removed by ann"));
    await screen.use(button(page, "Withdraw"));
    await screen.use(button(dialog(), "Withdraw"));
    await until(async () => expect(await button(page, "Withdraw").count()).toBe(0));
    await screen.check("members-removed");
  });
});
