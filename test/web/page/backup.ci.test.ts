/** Downloads backups and imports files. */
import { randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Download, Locator } from "playwright-core";
import { expect, it } from "vitest";
import { newNode, temporaryDirectory, type Daemon } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";
import { expectShown } from "../browser.ts";
import { pageNode, WITH_PAGE } from "../page-node.ts";
import { describeOnScreens } from "./screens.ts";

async function create(node: Daemon, ...words: string[]): Promise<string> {
  return (await node.answer("store", "create", ...words)).replaceAll("-", "");
}

function fileOf(name: string, content: string | Uint8Array): string {
  const path = join(temporaryDirectory(), name);
  writeFileSync(path, content);
  return path;
}

describeOnScreens("backups and imports", (screen) => {
  const ann = pageNode();
  const dialog = (): Locator => screen.page.getByRole("dialog");
  const button = (name: string): Locator => screen.page.getByRole("button", { name, exact: true });

  async function download(name: string): Promise<Download> {
    const [file] = await Promise.all([screen.page.waitForEvent("download"), screen.use(button(name))]);
    return file;
  }

  async function choose(path: string): Promise<void> {
    const choosing = screen.page.waitForEvent("filechooser");
    await screen.use(dialog().getByLabel("File", { exact: true }));
    await (await choosing).setFiles(path);
  }

  it("imports JSON Lines after a preview, takes that back, and imports nothing if a line is invalid", async () => {
    // A team keeps its keys and files in a child store, which the settings of its root must reach.
    const team = JSON.parse(await ann.answer("team", "create", "fruit", "--json")) as { id: string };
    const id = team.id.replaceAll("-", "");
    const lines = Array.from({ length: 500 }, (_, at) => `{"key":"${1000 + at}","value":"ripe"}\n`).join("");
    const exported = (): Promise<string> =>
      ann.answer("store", "export", "-", "--format", "jsonl", "--bare", "--store", id);
    const page = await screen.open(ann, `/stores/${id}/settings`);
    await screen.use(button("Import"));
    await choose(fileOf("bad.jsonl", `${lines}key,value`));
    await expectShown(
      dialog()
        .getByRole("alert")
        .getByText(/^Line 501: .*JSON/),
    );
    await screen.check("import-invalid");
    expect(await exported()).toBe("");
    await choose(fileOf("good.jsonl", lines));
    await expectShown(dialog().getByText("The file has 500 keys: 500 new, 0 changed, 0 unchanged."));
    await screen.use(dialog().getByRole("button", { name: "Import" }));
    await expectShown(page.getByText("Imported 500 keys: 500 new"));
    await screen.check();
    expect(await exported()).toBe(lines.trim());

    const marked = await ann.answer("store", "export", "-", "--format", "jsonl", "--store", id);
    await ann.answer("put", "1001", "rotten", "--store", id);
    await ann.answer("delete", "1002", "--store", id);
    const before = await exported();
    await screen.use(button("Close the notice"));
    await screen.use(button("Import"));
    await choose(fileOf("edited.jsonl", marked.replace("ripe", "green")));
    await expectShown(dialog().getByText("0 new, 1 changed, 499 unchanged"));
    await screen.use(dialog().getByLabel("Overwrite"));
    await expectShown(dialog().getByText("1 new, 2 changed, 497 unchanged"));
    await expectShown(
      dialog()
        .getByRole("listitem")
        .filter({ hasText: /Bring back\s*1002/ }),
    );
    await expectShown(dialog().getByRole("listitem").filter({ hasText: "1000 ripe → green" }));
    await screen.check("import-preview");
    expect(await exported()).toBe(before);
    await screen.use(dialog().getByRole("button", { name: "Import" }));
    await expectShown(page.getByText("Imported 500 keys: 1 new, 2 changed, 497 unchanged."));
    expect(JSON.parse(await ann.answer("history", "1003", "--json", "--store", id)).writes).toHaveLength(1);
    await ann.answer("put", "1000", "sold", "--store", id);
    await screen.use(button("Undo"));
    await expectShown(page.getByText("Took back 2 keys. 1 key keeps another change."));
    expect(await exported()).toBe(before.replace("ripe", "sold"));

    await ann.answer("put", "photo.jpg", `@${fileOf("photo", randomBytes(600_000))}`, "--store", id);
    await page.reload();
    await expectShown(page.getByText("1 of 1 file here"));
  });

  if (screen.isPhone) return;

  it("restores a team with the phrase, refuses a wrong one, and unlocks a team later", async () => {
    const old = newNode(WITH_PAGE);
    const fresh = newNode(WITH_PAGE);
    const later = newNode(WITH_PAGE);
    const backup = join(temporaryDirectory(), "flat.lattice");
    const paper = join(temporaryDirectory(), "paper");
    await Promise.all([old, fresh, later].map((node) => node.start()));
    const page = await screen.open(old);
    await screen.use(page.getByRole("main").getByRole("button", { name: "Create a team" }));
    await screen.type(dialog().getByLabel("Name"), "flat");
    await button("Create").dblclick();
    await expectShown(page.getByRole("heading", { name: "flat is empty" }));
    expect(await dialog().count()).toBe(0);
    await old.answer("put", "rent", "900", "--store", "flat");
    await old.answer("account", "phrase", "--save-phrase", paper);
    await old.answer("store", "export", backup, "--store", "flat");
    await page.goto("about:blank");
    await old.stop();
    const phrase = readFileSync(paper, "utf8").trim();
    const field = page.getByLabel("Recovery phrase");

    await screen.open(fresh);
    await screen.use(button("Restore a backup"));
    await choose(backup);
    await expectShown(dialog().getByText("backup of a team or an unnamed store, from"));
    await screen.type(field, "legal winner thank year wave sausage worth useful legal winner thank yellow");
    await screen.use(button("Import"));
    await expectShown(dialog().getByRole("alert").getByText("no member has this recovery phrase"));
    await expectShown(dialog().getByRole("alert").getByText("choose “Join” in the sidebar"));
    expect(await fresh.json("node", "status")).toMatchObject({ store_count: 0 });
    await screen.type(field, phrase);
    await screen.use(button("Import"));
    await expectShown(dialog().getByText("The phrase has made this node a member"));
    await screen.use(button("Open the store"));
    await expectShown(page.getByRole("heading", { name: "flat has 1 key" }));
    await fresh.answer("put", "rent", "950", "--store", "flat");

    await screen.open(later);
    await screen.use(button("Restore a backup"));
    await choose(backup);
    await screen.use(button("Import"));
    await screen.use(button("Open the store"));
    await expectShown(page.getByRole("heading", { name: /^This \w+ is locked$/ }));
    await screen.check("locked");
    await screen.type(field, "legal winner thank year wave sausage worth useful legal winner thank yellow");
    await screen.use(button("Unlock"));
    const refusal = page.getByText("Could not unlock it");
    await expectShown(refusal);
    await screen.type(field, phrase);
    // If the error went only with the focus, the button would move away from under the click.
    await refusal.waitFor({ state: "detached" });
    await screen.use(button("Unlock"));
    await expectShown(page.getByRole("heading", { name: "flat has 1 key" }));
    await page.goto("about:blank");
  });

  it("says what a backup would lack, and remembers only a whole one", async () => {
    const ben = newNode(WITH_PAGE);
    await ben.start();
    const id = await create(ann, "team", "--root");
    await ben.answer("team", "join", await ann.answer("peer", "invite", "--store", id));
    await ben.answer("store", "sync-children", "none");
    await create(ann, "photos", "--parent", id);
    await ben.answer("store", "sync");
    const page = await screen.open(ben, `/stores/${id}/settings`);
    const downloads: Download[] = [];
    page.on("download", (each) => downloads.push(each));
    await screen.use(button("Download a backup"));
    await expectShown(page.getByText('It lacks the store "team/photos"'));
    await screen.check("backup-incomplete");
    expect(downloads).toEqual([]);
    expect((await download("Download anyway")).suggestedFilename()).toMatch(/-incomplete\.lattice$/);
    await expectShown(page.getByText("does not count as a backup"));
    await screen.check();
    expect(await ben.json("store", "status")).toMatchObject({ last_backup_ms: 0 });

    await ben.answer("store", "sync-children", "all");
    await until(async () => expect(await ben.answer("store", "list")).toContain("photos"));
    await ben.answer("store", "sync", "--store", "photos");
    await download("Download a backup");
    await expectShown(page.getByText("Sent the whole backup"));
    await page.goto("about:blank");
    await ben.stop();
    expect(await ben.answer("--embedded", "store", "status", "--store", "photos")).toMatch(/last.backup/);
  });
});
