/** The settings of a team, with two real nodes. Each test continues from the previous one. */
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Locator } from "playwright-core";
import { beforeAll, expect, it } from "vitest";
import { temporaryDirectory, type Daemon } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";
import { expectShown } from "../browser.ts";
import { createTeam } from "./create-team.ts";
import { pageNode } from "../page-node.ts";
import { describeOnScreens } from "./screens.ts";

const counterStore = join(import.meta.dirname, "../../../examples/counter-store");

describeOnScreens("the settings of a team", (screen) => {
  const ann = pageNode("--types", counterStore);
  const ben = pageNode();
  let notes = "";
  const onAnn = (...words: string[]): Promise<string> => ann.answer(...words, "--store", notes);
  const create = async (...words: string[]): Promise<string> =>
    (await ann.answer("store", "create", ...words)).replaceAll("-", "");
  const open = (node: Daemon) => screen.open(node, `/stores/${notes}/settings`);
  const button = (name: string, within = screen.page.locator(".tab-body")): Locator =>
    within.getByRole("button", { name, exact: true });
  const link = (name: string): Locator => screen.page.locator(".tab-body").getByRole("link", { name });
  const dialog = (): Locator => screen.page.getByRole("dialog");

  async function confirm(verb: string): Promise<void> {
    await until(() => button(verb, dialog()).isEnabled());
    await screen.check(`settings-${verb.toLowerCase().replaceAll(" ", "-")}`);
    await screen.use(button(verb, dialog()));
    await dialog().waitFor({ state: "detached" });
  }

  beforeAll(async () => {
    await ann.answer("node", "set-name", "ann");
    await ben.answer("node", "set-name", "ben");
    notes = await createTeam(ann, "notes");
    await create("diary", "--type", "core:logstore", "--window", "30d");
    await ben.answer("team", "join", await onAnn("peer", "invite", "--role", "reader"));
  });

  it("renames a store, and warns if the name or the choice of child stores changes meanwhile", async () => {
    const page = await open(ann);
    const name = page.locator(".tab-body").getByLabel("Name of the team");
    await onAnn("store", "sync-children", "d*");
    await until(async () => expect(await page.getByLabel("Names").inputValue()).toBe("d*"));
    await screen.type(page.getByLabel("Names"), "diary");
    await screen.type(name, "mine");
    await onAnn("store", "sync-children", "all");
    await onAnn("store", "name", "hers");
    for (const text of ["hers", "all"])
      await expectShown(page.locator(".notice").getByText(text, { exact: true }));
    for (const verb of ["Rename", "Save"]) expect(await button(verb).isDisabled()).toBe(true);
    await screen.check("settings-changed");
    await screen.use(button("Use theirs").last());
    await screen.use(button("Keep mine"));
    await screen.type(name, "notes");
    await screen.use(button("Rename"));
    await expectShown(page.getByText("Renamed the team"));
    await expectShown(page.getByRole("heading", { name: "notes", level: 1 }));
  });

  it("fetches files always, asks for a second copy, drops copies and frees unused files", async () => {
    const path = join(temporaryDirectory(), "photo");
    writeFileSync(path, randomBytes(600_000));
    await onAnn("put", "photo.jpg", `@${path}`);
    const page = await open(ben);
    await screen.use(button("Always"));
    await until(async () =>
      expect(await ben.json("store", "files", "--store", notes)).toMatchObject({
        here_count: 1,
      }),
    );
    await expectShown(link("Methods"));
    for (const verb of ["Rename", "Upgrade", "Archive", "Destroy", "Create a child store"])
      expect(await button(verb).count()).toBe(0);
    await screen.use(button("When opened"));
    await expectShown(button("Drop copies"));
    writeFileSync(path, randomBytes(600_000));
    await onAnn("put", "scan.jpg", `@${path}`);
    await screen.open(ann);
    await screen.use(button("Copy", page.getByRole("listitem").filter({ hasText: "1 file may exist only" })));
    await expectShown(page.getByText("The files now have a second copy on ben."));
    expect(await ben.json("store", "files", "--store", notes)).toMatchObject({ here_count: 2 });
    await open(ben);
    await screen.use(button("Drop copies"));
    await confirm("Drop copies");
    await expectShown(page.getByText("0 of 2 files here"));
    await screen.check("settings-reader");
    await onAnn("delete", "photo.jpg");
    await open(ann);
    await screen.use(button("Free now"));
    await confirm("Free now");
    await expectShown(page.getByText(/^Freed /));
  });

  it("verifies a store, and leads back to the settings", async () => {
    await screen.use(link("State"));
    const { intentions } = await ann.json<{ intentions: unknown[] }>(
      "store",
      "history",
      "--all",
      "--store",
      notes,
    );
    await expectShown(screen.page.locator(".facts").getByText(`Writes${intentions.length}`, { exact: true }));
    await screen.use(button("Verify"));
    await expectShown(screen.page.getByText("the state matches the log"));
    await screen.check("state");
    await screen.use(link("Back to Settings"));
    await expectShown(button("Download a backup"));
  });

  it("destroys a store only after its name is typed, and deletes the copy", async () => {
    const page = await open(ann);
    await screen.use(button("Destroy"));
    expect(await button("Destroy", dialog()).isEnabled()).toBe(false);
    await screen.type(page.getByLabel('Type "notes" to confirm'), "notes");
    await confirm("Destroy");
    await expectShown(page.getByText("Destroyed: ann has destroyed the store"));
    await screen.check("settings-destroyed");
    await onAnn("store", "sync");
    await screen.use(button("Delete this copy", page.getByRole("status")));
    await confirm("Delete this copy");
    await until(async () => expect(await page.getByRole("link", { name: /notes|diary/ }).count()).toBe(0));
  });

  it("offers the methods of a store type that it does not know", async () => {
    const id = await create("score", "--root", "--type", "example:counter");
    const page = await screen.open(ann, `/stores/${id}/settings`);
    const amount = page.getByLabel("amount", { exact: true });
    const call = async (text: string, answer: string | RegExp): Promise<void> => {
      await screen.type(amount, text);
      await screen.use(button("Call"));
      await expectShown(page.getByText(answer));
    };
    await screen.use(link("Methods"));
    await screen.type(page.getByLabel("name", { exact: true }), "goals");
    await screen.use(page.getByLabel("set amount"));
    await call("a few", "a whole number, such as 42");
    await screen.check();
    await call("18446744073709551616", /between 0 and 18446744073709551615/);
    await call("41", "Done");
    expect(await ann.answer("get", "goals", "--store", id)).toBe("41");

    await screen.use(link("Watch"));
    await screen.use(button("Start"));
    await expectShown(page.getByText('{"name":"goals","value":41,"ready":false}'));
    await ann.answer("increment", "goals", "--store", id);
    await expectShown(page.getByText('{"name":"goals","value":42,"ready":false}'));
    await screen.check("methods");
    await screen.use(button("Stop"));
    await expectShown(page.getByText("stopped"));

    await screen.use(link("List"));
    await screen.use(button("Ask"));
    await expectShown(page.getByRole("region", { name: "counters" }).getByText("42"));
    // The input for the first method is still there.
    await screen.use(link("Increment"));
    expect(await amount.inputValue()).toBe("41");
  });
});
