/** A value runs no markup, and an edit loses nothing. Each test continues from the previous one. */
import { beforeAll, expect, it } from "vitest";
import { until } from "../../harness/until.ts";
import { describeInBrowser, expectShown } from "../browser.ts";
import { get, KeyPage, picture, put } from "./key-page.ts";
import { pageNode } from "../page-node.ts";
import { Screen } from "./screens.ts";

const PHOTO = picture(640, 0);
const MENU = "More actions for this key";

describeInBrowser("the value of a key", () => {
  const screen = new Screen(false);
  const ann = pageNode();
  const ben = pageNode();
  const key = new KeyPage(screen, ben);
  const changed = () => key.detail.getByRole("status").filter({ hasText: "Somebody changed this key" });

  beforeAll(async () => {
    await ben.answer("node", "set-name", "ben");
    await key.createStore(ann, ben);
  });

  it("never runs markup, whatever its name, size or first bytes", async () => {
    const script = "<script>console.error('ran')</script>";
    const svg = `<svg xmlns="http://www.w3.org/2000/svg" onload="console.error('ran')">${script}</svg>`;
    const values = { "a.html": script, "b.svg": svg, "c.png": svg, "large.html": script.repeat(20_000) };
    for (const [name, text] of Object.entries(values)) await put(ben, name, text);
    await put(ben, "d.html", Buffer.from(`\xff\xd8\xff${script}`, "latin1"));
    const page = await key.open("a.html");
    await page.addInitScript(`{
      const create = URL.createObjectURL;
      window.blobTypes = [];
      URL.createObjectURL = (blob) => (blobTypes.push(blob.type), create(blob));
    }`);
    for (const name of Object.keys(values)) {
      await key.open(name);
      await expectShown(key.detail.getByLabel("Value of").getByText(script));
      expect(await key.detail.locator("iframe, object, embed, img, script, svg:not(.icon)").count()).toBe(0);
      expect(await page.evaluate("blobTypes")).toEqual([]);
    }
    await expectShown(key.detail.getByText("This is the start of a text file"));
    await key.open("d.html");
    await expectShown(key.detail.getByText("This browser cannot show it."));
    await key.download(key.button("Download"));
    expect(await page.evaluate("blobTypes")).toEqual(["image/jpeg"]);
    await screen.check();
  });

  it("keeps mixed line ends, and runs each line in its own direction", async () => {
    await put(ben, "mixed", "one\r\ntwo\nשלום עולם!");
    const page = await key.open("mixed");
    expect(await page.evaluate('getComputedStyle(document.querySelector(".value-text")).unicodeBidi')).toBe(
      "plaintext",
    );
    await screen.check("text-mixed");
    await key.press("Edit");
    await expectShown(key.editor.locator(":dir(rtl)", { hasText: "שלום" }));
    for (const press of ["ControlOrMeta+End", "Enter", "t", "ControlOrMeta+Enter"])
      await page.keyboard.press(press);
    await expectShown(key.button("Edit"));
    expect((await get(ben, "mixed")).toString()).toBe("one\r\ntwo\nשלום עולם!\nt");
    expect(await page.locator("html").getAttribute("data-theme")).toBeNull();
  });

  it("keeps a draft across a reload and a change, and saves it only over what it has shown", async () => {
    await put(ben, "plan", "first");
    const page = await key.open("plan");
    await key.press("Edit");
    await screen.type(key.editor, "my");
    await page.reload();
    await until(async () => expect(await key.editor.textContent()).toBe("my"));
    await screen.type(key.editor, "my own");
    await put(ben, "plan", "theirs");
    await expectShown(changed().getByText("theirs", { exact: true }));
    await page.keyboard.type(" plan");
    await key.press("Save");
    await expectShown(key.detail.getByText("Could not save the value"));
    await screen.check("changed");
    expect(await ben.answer("get", "plan")).toBe("theirs");
    await key.press("Keep mine");
    await key.delay(
      "Put",
      () => key.press("Save"),
      () => screen.type(key.editor, "my own plan, and more"),
    );
    await expectShown(key.button("Save").and(page.locator(":not([aria-disabled])")));
    expect(await ben.answer("get", "plan")).toBe("my own plan");
    await key.press("Save");
    await until(async () => expect(await ben.answer("get", "plan")).toBe("my own plan, and more"));
  });

  it("neither deletes, replaces nor undoes a version that it has not shown", async () => {
    const { page } = screen;
    await key.delay(
      "Delete",
      () => screen.choose(key.button(MENU), "Delete"),
      () => put(ben, "plan", "newer"),
    );
    await expectShown(key.detail.getByText("Could not delete the key"));
    await screen.choose(key.button(MENU), "Replace with a file…");
    await page
      .getByRole("dialog")
      .getByLabel("File")
      .setInputFiles({ name: "a", mimeType: "text/plain", buffer: Buffer.from("a") });
    await put(ben, "plan", "newest");
    await expectShown(page.locator(".value-text", { hasText: "newest" }));
    await screen.use(page.getByRole("button", { name: "Replace", exact: true }));
    await expectShown(page.getByText("Could not store the file"));
    await page.keyboard.press("Escape");
    await screen.choose(key.button(MENU), "Delete");
    await expectShown(page.getByRole("button", { name: "Undo" }));
    expect(await key.detail.getByRole("alert").count()).toBe(0);
    await put(ben, "plan", "after the delete");
    await screen.use(page.getByRole("button", { name: "Undo" }));
    await expectShown(page.getByText("somebody has changed this key in the meantime"));
    expect(await ben.answer("get", "plan")).toBe("after the delete");
  });

  it("keeps a draft while the node is away, when its key becomes a file, and when it may no longer be saved", async () => {
    const { page } = screen;
    await key.press("Edit");
    await ben.stop();
    await screen.type(key.editor, "typed");
    await key.press("Save");
    await expectShown(key.detail.getByText("Could not save the value"));
    await expectShown(page.getByText("the connection to the node was lost"));
    await ben.start();
    await until(async () => expect(await page.getByText("Could not save the value").count()).toBe(0));
    await put(ben, "plan", PHOTO);
    await expectShown(changed().getByText(/PNG image/));
    expect(await key.editor.textContent()).toBe("typed");
    const unsaved = page.getByLabel("Your text", { exact: true });
    await ann.answer("peer", "role", "ben", "reader", "--yes");
    expect(await unsaved.textContent()).toBe("typed");
    for (const name of ["Edit", "Restore", MENU]) expect(await key.button(name).count()).toBe(0);
    await ann.answer("store", "archive");
    await key.detail.waitFor({ state: "detached" });
    expect(await unsaved.textContent()).toBe("typed");
  });
});
