import { randomBytes } from "node:crypto";
import { beforeAll, expect, it } from "vitest";
import { until } from "../../harness/until.ts";
import { expectShown } from "../browser.ts";
import { get, KeyPage, picture, put } from "./key-page.ts";
import { pageNode } from "../page-node.ts";
import { describeOnScreens } from "./screens.ts";

const CUSTOMER = '{"id":12345678901234567890,"name":"Alma Berg","plan":"free","tags":["new"]}';
const PHOTO = picture(640, 0);
const MENU = "More actions for this key";

describeOnScreens("a key", (screen) => {
  const ann = pageNode();
  const ben = pageNode();
  const key = new KeyPage(screen, ann);
  const undo = (): Promise<void> => screen.use(screen.page.getByRole("button", { name: "Undo" }));

  beforeAll(async () => {
    await ann.answer("node", "set-name", "ann");
    await ben.answer("node", "set-name", "ben");
    await key.createStore(ann, ben);
    await put(ben, "customers/1003", CUSTOMER.replace("free", "trial"));
    await put(ben, "customers/1003", CUSTOMER);
    await put(ben, "photos/a hill.png", PHOTO);
    await ann.answer("store", "sync");
  });

  it("downloads a key that a browser would drop from a path, and keeps its draft when it is deleted", async () => {
    await put(ann, "..", "above");
    await key.open("..");
    expect((await key.download(key.button("Download").first())).content.toString()).toBe("above");
    await key.press("Edit");
    await screen.type(key.editor, "typed");
    await ann.answer("delete", "..");
    await key.press("Keep mine");
    await key.press("Save");
    await key.editor.waitFor({ state: "detached" });
    expect(await ann.answer("get", "..")).toBe("typed");
  });

  it("formats JSON, shows what a version changed, and downloads the value as it is stored", async () => {
    await key.open("customers/1003");
    await expectShown(key.detail.getByRole("heading", { name: /^ben changed this / }));
    await expectShown(key.detail.getByText("Both devices have it"));
    expect(await key.detail.getByLabel("Value of").textContent()).toContain(
      '{\n  "id": 12345678901234567890,\n',
    );
    await screen.use(key.detail.getByRole("button", { name: /^ben changed it/ }));
    await expectShown(key.detail.locator("del", { hasText: "trial" }));
    await screen.check("key");
    const { name, content } = await key.download(key.button("Download").first());
    expect([name, content.toString()]).toEqual([expect.stringMatching(/^1003(\.\w+)?$/), CUSTOMER]);
  });

  it("saves only what was typed, and restores an earlier version", async () => {
    await key.press("Edit");
    await expectShown(key.editor);
    await screen.page.keyboard.press("ControlOrMeta+End");
    await screen.page.keyboard.press("Backspace");
    await expectShown(key.detail.getByText("This is not valid JSON."));
    await screen.page.keyboard.type(',"t":"?"}');
    await screen.check("edit");
    await key.press("Save");
    await expectShown(key.detail.getByRole("heading", { name: /^You changed this / }));
    const edited = CUSTOMER.replace(/}$/, ',"t":"?"}');
    expect(await ann.answer("get", "customers/1003")).toBe(edited);
    await until(async () => expect(await key.button("Restore").count()).toBe(2));
    await screen.use(key.button("Restore").last());
    await expectShown(key.detail.getByLabel("Value of").getByText('"trial"'));
    await undo();
    await until(async () => expect(await ann.answer("get", "customers/1003")).toBe(edited));
  });

  it("previews a photo, replaces it after a question, and gives it back", async () => {
    const page = await key.open("photos/a hill.png");
    const photo = key.detail.getByText(/PNG image, 640 × 400/);
    await expectShown(photo);
    expect(await key.button("Edit").count()).toBe(0);
    await screen.check("photo");
    await screen.choose(key.button(MENU), "Replace with a file…");
    const buffer = Buffer.concat([Buffer.from("%PDF-"), randomBytes(1_200_000)]);
    const [chooser] = await Promise.all([
      page.waitForEvent("filechooser"),
      screen.use(page.getByRole("dialog").getByLabel("File")),
    ]);
    await chooser.setFiles({ name: "a.pdf", mimeType: "application/pdf", buffer });
    await screen.check("replace");
    await screen.use(page.getByRole("button", { name: "Replace", exact: true }));
    await expectShown(key.detail.getByText("PDF document"));
    await screen.check("file");
    const { name, content } = await key.download(key.button("Download"));
    expect([name, content.equals(buffer)]).toEqual(["a hill.png", true]);
    await undo();
    await expectShown(photo);
    expect((await get(ann, "photos/a hill.png")).equals(PHOTO)).toBe(true);
    await until(async () => expect(await key.button("Restore").count()).toBe(2));
    await key.press("Restore");
    await expectShown(key.detail.getByText("PDF document"));
  });
});
