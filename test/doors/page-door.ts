/** The node's page in a real browser. */
import { readFile } from "node:fs/promises";
import type { Locator } from "playwright-core";
import { until } from "../harness/until.ts";
import { button } from "../web/page/member-locators.ts";
import type { Screen } from "../web/page/screens.ts";
import { TEAM, type Door, type Reader, type Scene } from "./door.ts";

export function pageDoor(scene: Scene, screen: Screen): Door {
  const open = (path: string) => screen.open(scene.node, `/stores/${scene.id.replaceAll("-", "")}/${path}`);
  const openKey = async (key: string) =>
    (await open(`data/${Buffer.from(key).toString("hex")}`)).locator(".value-detail");
  const dialog = () => screen.page.getByRole("dialog");
  const submit = async (name: string) => {
    await button(dialog(), name).click();
    await dialog().waitFor({ state: "detached" });
  };
  const listed = (key: string) => screen.page.locator(".keys-name").getByText(key, { exact: true }).waitFor();

  return {
    async create() {
      const page = await screen.open(scene.node, "/stores");
      await button(page, scene.isEncrypted ? "Create a team" : "Create a store")
        .first()
        .click();
      await dialog().getByLabel("Name").fill(TEAM);
      await submit("Create");
      await page.waitForURL(/\/stores\/\w+/);
      return /stores\/(\w+)/.exec(page.url())![1]!;
    },
    async write(key, text) {
      const page = await open("data");
      await page.getByRole("button", { name: /^(New key|Write a key)$/ }).click();
      await dialog().getByLabel("Key", { exact: true }).fill(key);
      await dialog().getByLabel("Value", { exact: true }).fill(text);
      await submit("Write");
    },
    async read(key) {
      const value = (await openKey(key)).getByLabel("Value of");
      // The value is drawn a moment after its box.
      return await until(async () => (await value.innerText()) || false);
    },
    async list() {
      const names = (await open("data")).locator(".keys-name");
      await names.first().waitFor();
      return await names.allInnerTexts();
    },
    async writeFile(name, buffer) {
      const page = await open("data");
      const [chooser] = await Promise.all([page.waitForEvent("filechooser"), button(page, "Upload").click()]);
      await chooser.setFiles({ name, mimeType: "application/octet-stream", buffer });
      await listed(name);
    },
    readFile: async (key) => await download(button(await openKey(key), "Download").first()),
    async delete(key) {
      const page = await open("data");
      await screen.choose(button(page, `Actions for ${key}`), "Delete");
      await button(page, "Undo").waitFor();
    },
    async countWrites(key) {
      const page = await open(`activity?key=${key}`);
      const changes = page.getByRole("list", { name: "Changes, latest first" }).getByRole("listitem");
      await changes.first().waitFor();
      return await changes.count();
    },
    async restore(key) {
      const page = await open("activity");
      await button(page, `Restore ${key}`).first().click();
      await page.getByText(`Restored ${key}`).waitFor();
    },
    async invite() {
      await button(await open("members"), "Invite").click();
      await button(dialog(), "Create the invite").click();
      return await dialog().getByRole("textbox", { name: "Invite" }).inputValue();
    },
    async waitForMembers(timeout) {
      const page = await open("members");
      await page.getByRole("list", { name: "Members", exact: true }).waitFor();
      await page.getByRole("heading", { name: "Everybody has every write" }).waitFor({ timeout });
    },
    async remove(member) {
      await screen.choose(button(await open("members"), `Actions for ${member}`), "Remove");
      await submit("Remove");
    },
    async backUp(path) {
      const page = await open("settings");
      const [file] = await Promise.all([
        page.waitForEvent("download"),
        button(page, "Download a backup").click(),
      ]);
      await file.saveAs(path);
    },
  };
}

/** Reads the only table of a team. */
export function tableOnPage(scene: Scene, screen: Screen): Reader {
  const open = () => screen.open(scene.node, `/stores/${scene.id.replaceAll("-", "")}/data`);
  const rowOf = async (id: string) => {
    const page = await open();
    return page.getByRole("row").filter({ has: button(page, `Open row ${id}`) });
  };
  return {
    async read(id) {
      await button(await rowOf(id), `Open row ${id}`).click();
      return await screen.page.getByRole("dialog").getByLabel("text", { exact: true }).inputValue();
    },
    async list() {
      const ids = (await open()).getByRole("button", { name: /^Open row/ });
      await ids.first().waitFor();
      return await ids.allInnerTexts();
    },
    readFile: async (id) => await download((await rowOf(id)).getByRole("button", { name: /MB|MiB|kB|KiB/ })),
  };
}

async function download(control: Locator): Promise<Buffer> {
  const [file] = await Promise.all([control.page().waitForEvent("download"), control.click()]);
  return await readFile(await file.path());
}
