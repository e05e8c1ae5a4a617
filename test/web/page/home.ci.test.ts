/** The first visit and the home page, with two real nodes. Each test continues from the previous one. */
import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import type { Locator } from "playwright-core";
import { expect, it, onTestFinished } from "vitest";
import type { Daemon } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";
import { expectShown } from "../browser.ts";
import { pageNode } from "../page-node.ts";
import { describeOnScreens } from "./screens.ts";

describeOnScreens("the home page", (screen) => {
  const ann = pageNode();
  const ben = pageNode();
  const main = (): Locator => screen.page.getByRole("main");
  const button = (name: string): Locator => main().getByRole("button", { name, exact: true });
  const heading = (name: string): Locator => main().getByRole("heading", { name, exact: true });
  const dialog = (): Locator => screen.page.getByRole("dialog");
  const put = (node: Daemon, key: string, value: string): Promise<string> =>
    node.answer("put", key, value, "--store", "team");

  it("asks for the name of the device on the first visit, and creates a store", async () => {
    await screen.open(ann);
    const name = main().getByLabel("Name of this device");
    expect(await name.inputValue()).toBe(hostname());
    await screen.type(name, "");
    await screen.use(button("Create a store"));
    await expectShown(main().getByText("Enter a name for this device."));
    await screen.type(name, "ann");
    await until(async () => expect(await main().getByRole("alert").count()).toBe(0));
    await screen.check("first-visit");
    await screen.use(button("Create a store"));
    await screen.type(dialog().getByLabel("Name"), "team");
    await screen.use(dialog().getByRole("button", { name: "Create" }));
    await expectShown(heading("team").first());
    await screen.open(ann);
    await expectShown(heading("ann"));
    await expectShown(heading("Your data exists only on this device"));
    expect(await main().getByText("in sync").count()).toBe(0);
  });

  it("creates an example, renames the device, and signs out", async () => {
    await screen.open(ben);
    await screen.use(button("Look at an example"));
    await expectShown(heading("example").first());
    expect(await ben.answer("get", "customers/1001", "--store", "example")).toContain("Ada Lovelace");
    expect(await ben.answer("list", "--store", "example")).toContain("photos/hills.png");
    await screen.open(ben);
    await screen.use(button("Rename"));
    await screen.type(main().getByLabel("Name of this device"), "ben");
    await screen.page.keyboard.press("Enter");
    await expectShown(heading("ben"));
    await screen.use(main().getByText("Advanced"));
    await expectShown(main().getByText("Public key"));
    await screen.check("this-device");
    await screen.use(button("Sign out"));
    await expectShown(screen.page.getByRole("button", { name: "Sign in" }));
  });

  it("says that everything is in sync only after a file has its second copy", async () => {
    await ben.joinWithoutAccount(await ann.answer("peer", "invite", "--store", "team"));
    await ben.answer("store", "files", "--fetch", "on-demand", "--store", "team");
    const folder = mkdtempSync(join(tmpdir(), "lattice-home-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, "photo"), randomBytes(600_000));
    await put(ann, "photo", `@${join(folder, "photo")}`);
    await screen.watched.signIn(ben);
    await screen.open(ben);
    await expectShown(main().getByText(/ 1 file is not on this device\./));
    await screen.open(ann);
    await expectShown(main().getByText("1 file may exist only on this device"));
    await until(async () => expect(await screen.page.title()).toBe("(1) ann · Lattice"));
    await screen.use(button("Copy"));
    await expectShown(screen.page.getByText("The files now have a second copy on ben."));
    await expectShown(heading("Everything is in sync"));
    await screen.check("in-sync");
  });

  it("does not say so while its node hangs or is stopped", async () => {
    if (!screen.isPhone) {
      await screen.page.route("**/Attention*", () => undefined);
      await expectShown(heading("Sync status is unknown"));
      await screen.page.unrouteAll();
      await screen.open(ann);
      await expectShown(heading("Everything is in sync"));
    }
    await ben.stop();
    await put(ann, "plan", "from ann");
    await ann.stop();
    await expectShown(heading("Sync status is unknown"));
    expect(await main().getByText("in sync").count()).toBe(0);
  });

  it("lists conflicts and members that lack changes, each with its button", async () => {
    await ben.start();
    await put(ben, "plan", "from ben");
    await ann.start();
    await expectShown(main().getByText("1 conflict", { exact: true }));
    await ann.answer("store", "wait", "--store", "team");
    await ben.stop();
    await put(ann, "later", "1");
    await expectShown(heading("2 things need you"));
    await expectShown(
      main()
        .getByText(/^ben lacks 1 write, last seen/)
        .first(),
    );
    await screen.page.reload();
    await expectShown(main().getByText("later"));
    await screen.check("home");
    await screen.use(main().getByText(/^Good to know/));
    await screen.check();
    expect(await ann.answer("node", "doctor")).toMatch(/1 conflict[^]*ben lacks 1 write/);
    expect(await main().getByRole("link", { name: "Why?" }).getAttribute("href")).toMatch(
      /\/members\/[0-9a-f]{64}$/,
    );
    await screen.use(main().getByRole("link", { name: "Decide" }));
    await until(() => expect(screen.page.url()).toMatch(/\/data.*\?filter=conflicts$/));
  });

  it("shows the events of the device", async () => {
    await screen.open(ann, "/events");
    await expectShown(main().getByText("New events appear here."));
    await ben.start();
    await main().getByLabel("Kind").selectOption("connected");
    await expectShown(main().getByRole("listitem").filter({ hasText: "team" }).first());
    await screen.check("events");
  });
});
