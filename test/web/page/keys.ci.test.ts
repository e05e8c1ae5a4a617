import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Locator, Route } from "playwright-core";
import { beforeAll, expect, it } from "vitest";
import { connect } from "../../../packages/api/src/index.ts";
import { kvstoreV1 } from "../../../packages/kvstore/src/index.ts";
import type { Daemon } from "../../harness/daemons/index.ts";
import { effort } from "../../harness/effort.ts";
import { until } from "../../harness/until.ts";
import { expectShown } from "../browser.ts";
import { pageNode } from "../page-node.ts";
import { describeOnScreens } from "./screens.ts";

const MANY_COUNT = effort(3_000, 100_000);
const BATCH_COUNT = 1_000;
const LONG = `reports/${"quarterly-figures-".repeat(20)}`;
const TEAM: readonly Entry[] = [
  ["customers/1001", '{"name":"Ada Lovelace","city":"London"}'],
  ["customers/1002", '{"name":"Grace Hopper","plan":"team","since":2021,"seats":12,"city":"Arlington"}'],
  ["customers/1003", '{"name":"Alan Turing","city":"Wilmslow"}'],
  ["notes/2026/launch", "Ship on Friday.\r\nAsk the Arlington office first."],
  ["notes/تحية", "مرحبا بالعالم، هذا نص طويل يجب أن يبدأ من اليمين وأن يقطع من اليسار!"],
  ["photos/about", "Pictures of the team"],
  ["readme", "What the team shares: customers, notes and photos"],
  [`${LONG}north`, "12"],
  [`${LONG}south`, "17"],
  ["settings", '{"currency":"EUR","week":"monday"}'],
];

type Entry = readonly [key: string | Uint8Array, value: string];

describeOnScreens("the keys of a store", (screen) => {
  const ann = pageNode();
  let team = "";
  beforeAll(async () => {
    await ann.answer("node", "set-name", "ann");
    team = await storeOf(ann, "team", TEAM);
  });
  const button = (name: string | RegExp): Locator => screen.page.getByRole("button", { name, exact: true });
  const names = (): Promise<string[]> => screen.page.locator(".keys-name").allInnerTexts();
  const search = (text: string): Promise<void> => screen.type(screen.page.getByRole("searchbox"), text);
  const get = (key: string): Promise<string> => ann.answer("get", key, "--store", team);
  const choose = async (name: string, buffer: Buffer): Promise<void> => {
    const chooser = screen.page.waitForEvent("filechooser");
    await screen.use(button("Upload"));
    await (await chooser).setFiles({ name, mimeType: "application/octet-stream", buffer });
  };

  it("browses folders, and finds a value by its content", async () => {
    const page = await screen.open(ann, `/stores/${team}`);
    await until(async () =>
      expect(await names()).toEqual(["customers/", "notes/", "photos/", "readme", "reports/", "settings"]),
    );
    await expectShown(page.getByRole("listitem").filter({ hasText: "customers/" }).getByText("3 keys"));
    await screen.check("keys");
    await screen.use(button("reports/"));
    await until(async () =>
      expect(await names()).toEqual([expect.stringMatching(/….*north$/), expect.stringMatching(/….*south$/)]),
    );
    await screen.use(button("All keys"));
    await search("ARLINGTON");
    await until(async () => expect(await names()).toEqual(["customers/1002", "notes/2026/launch"]));
    expect(await page.locator("mark").allInnerTexts()).toEqual(["Arlington", "Arlington"]);
    await expectShown(page.getByText("2 results"));
    await expectShown(page.getByText("Search finds files and large values only by their key."));
    await screen.use(button("customers/1002"));
    await expectShown(page.getByRole("region", { name: "Selected key" }).getByText("Grace Hopper").first());
    expect(await page.getByRole("searchbox").isVisible()).toBe(!screen.isPhone);
    await screen.check("keys-found");
    await page.goBack();
    await expectShown(button("customers/1002").and(page.locator(":focus")));
    await search("e");
    await expectShown(page.getByText("10 results"));
    await screen.watched.picture(screen.isPhone ? "keys-flat-phone" : "keys-flat");
  });

  it("deletes a key with Undo, and finds and restores a deleted key", async () => {
    const page = await screen.open(ann, `/stores/${team}/data?folder=customers/`);
    await screen.choose(button("Actions for customers/1001"), "Delete");
    await until(async () => expect(await names()).toEqual(["1002", "1003"]));
    if (!screen.isPhone) await expectShown(page.locator(":focus"));
    await screen.use(button("Undo"));
    await until(async () => expect(await names()).toEqual(["1001", "1002", "1003"]));
    await ann.answer("delete", "customers/1003", "--store", team);
    await until(async () => expect(await names()).toEqual(["1001", "1002"]));
    await screen.use(button("Deleted"));
    await until(async () => expect(await names()).toEqual(["1003"]));
    await screen.check("keys-deleted");
    await screen.use(button("Restore customers/1003"));
    await expectShown(page.getByText("No deleted keys in this folder."));
    expect(await get("customers/1003")).toContain("Turing");
  });

  it("cancels an upload, and asks before a file replaces a key", async () => {
    const page = await screen.open(ann, `/stores/${team}`);
    const held: Route[] = [];
    await page.route(/PutFile/, (route) => void held.push(route));
    await choose("film.mp4", randomBytes(1_200_000));
    await until(() => expect(held.length).toBe(1));
    await expectShown(page.getByText("1.1 MiB of 1.1 MiB"));
    await screen.check("keys-upload");
    await screen.use(button("Cancel"));
    await until(async () => expect(await page.getByRole("progressbar").count()).toBe(0));
    // Uploads run in order, so this one shows that the first has ended.
    await choose("readme", Buffer.from("from a file"));
    await expectShown(page.getByRole("dialog", { name: "Replace this key?" }));
    await screen.check("keys-replace");
    await screen.use(button("Replace"));
    await expectShown(page.getByText("from a file"));
    await screen.use(button("Undo"));
    await until(async () => expect(await get("readme")).toContain("What the team shares"));
    expect(await names()).not.toContain("film.mp4");
    await page.unrouteAll();
  });

  if (screen.isPhone) return;

  it("takes dropped files, and works with keys that are not text", async () => {
    const id = await storeOf(ann, "bytes", [[Uint8Array.of(0xff, 0x2f, 0x00), "inside"]]);
    const page = await screen.open(ann, `/stores/${id}`);
    await screen.use(button("0xff2f"));
    await until(async () => expect(await names()).toEqual(["0x00"]));
    await expectShown(button("Upload"));
    const dataTransfer = await page.evaluateHandle(
      '(() => { const data = new DataTransfer(); data.items.add(new File(["dropped"], "a.txt")); return data; })()',
    );
    await page.dispatchEvent(".keys-box", "dragover", { dataTransfer });
    await expectShown(page.getByText("Drop to upload into 0xff2f"));
    await page.dispatchEvent(".keys-box", "drop", { dataTransfer });
    await until(async () => expect(await names()).toEqual(["0x00", "a.txt"]));
    const download = page.waitForEvent("download");
    await screen.choose(button("Actions for 0xff2f00"), "Download");
    expect(readFileSync(await (await download).path(), "utf8")).toBe("inside");
  });

  it("keeps a new key over a reload, and replaces only the version that it has shown", async () => {
    const page = await screen.open(ann, `/stores/${team}/data?folder=photos/`);
    const dialog = page.getByRole("dialog");
    await screen.use(button("New key"));
    expect(await dialog.getByLabel("Key", { exact: true }).inputValue()).toBe("photos/");
    await screen.type(dialog.getByLabel("Key", { exact: true }), "photos/about");
    await screen.type(dialog.getByLabel("Value", { exact: true }), "mine");
    await page.reload();
    await screen.use(button("New key"));
    await screen.use(button("Write"));
    await expectShown(dialog.getByText("Pictures of the team"));
    await ann.answer("put", "photos/about", "unseen", "--store", team);
    await screen.use(button("Replace it"));
    await expectShown(dialog.getByText("unseen"));
    await screen.use(button("Replace it"));
    await until(async () => expect(await get("photos/about")).toBe("mine"));
  });

  it("pages through many keys and searches them, with one page in memory", async () => {
    const many = Array.from({ length: MANY_COUNT }, (_, at): Entry => [keyAt(at), `value ${at}.`]);
    const page = await screen.open(ann, `/stores/${await storeOf(ann, "many", many)}`);
    await expectShown(
      page.getByRole("heading", { name: new RegExp(`many has ${MANY_COUNT / 1_000}.000 keys`) }),
    );
    await screen.reach(button(keyAt(0)));
    await page.keyboard.press("End");
    await screen.use(button("Show the next keys"));
    await expectShown(button(keyAt(100)).and(page.locator(":focus")));
    expect(await names()).toHaveLength(100);
    await screen.watched.picture("keys-many");
    await screen.use(button("Previous page"));
    await expectShown(button(keyAt(0)));
    await search("nowhere");
    await search(`value ${MANY_COUNT - 1}.`);
    await until(async () => expect(await names()).toEqual([keyAt(MANY_COUNT - 1)]));
    await expectShown(page.getByText("1 result"));
  });
});

function keyAt(at: number): string {
  return `key-${String(at).padStart(6, "0")}`;
}

async function storeOf(node: Daemon, name: string, entries: readonly Entry[]): Promise<string> {
  await using client = await connect(join(node.dataDirectory, "lattice.sock"));
  const store = Buffer.from((await client.store.create({ name })).id).toString("hex");
  for (let start = 0; start < entries.length; start += BATCH_COUNT) {
    const writes = entries
      .slice(start, start + BATCH_COUNT)
      .map(([key, value]) => ({ key: Buffer.from(key), value: Buffer.from(value), delete: false }));
    await client.dynamic.call({
      store,
      method: "Batch",
      message: kvstoreV1.BatchRequest.toBinary({ writes }),
    });
  }
  return store;
}
