/** The tab Activity: its list of changes, and the drawing. */
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { connect, methodsOfStore } from "../../../packages/api/src/index.ts";
import { KvStoreClient } from "../../../packages/kvstore/src/index.ts";
import { utf8 } from "../../../packages/model/src/index.ts";
import { effort } from "../../harness/effort.ts";
import { until } from "../../harness/until.ts";
import { describeInBrowser, expectShown } from "../browser.ts";
import { createTeam } from "./create-team.ts";
import { pageNode } from "../page-node.ts";
import { describeOnScreens, Screen } from "./screens.ts";

const THOUSANDS = effort(2, 10);
const LONG_KEY = `archive/${"very-long-folder-name/".repeat(12)}שלום.txt`;

describeOnScreens("the activity of a team", (screen) => {
  const ann = pageNode();
  const ben = pageNode();
  const rows = () => screen.page.getByRole("list", { name: "Changes, latest first" }).getByRole("listitem");
  const row = (text: string) => rows().filter({ hasText: text });
  const button = (name: string) => screen.page.getByRole("button", { name, exact: true });
  let id = "";

  beforeAll(async () => {
    await ann.answer("node", "set-name", "ann");
    await ben.answer("node", "set-name", "ben");
    id = await createTeam(ann, "team");
    await ann.answer("put", "customers/1003", "Carla");
    await ann.answer("put", LONG_KEY, "old");
    await ben.answer("team", "join", await ann.answer("peer", "invite"));
    await ben.answer("put", "prices/tea", "4");
    await ben.answer("delete", "customers/1003");
    await ben.answer("store", "sync");
    await ann.answer("put", "prices/tea", "5");
    await ann.answer("put", "customers/1004", "Dan");
  });

  it("finds a delete and undoes it", async () => {
    const page = await screen.open(ann, `/stores/${id}/activity`);
    await expectShown(page.getByRole("heading", { name: /^ann added customers\/1004/ }));
    await expectShown(button("Restore customers/1003"));
    await screen.check("activity");
    await screen.type(page.getByLabel("Key starts with"), "customers/1003");
    await expectShown(page.getByRole("heading", { name: /^ben deleted customers\/1003/ }));
    expect(page.url()).toContain("?key=customers%2F1003");
    await screen.use(row("ben deleted").getByRole("button"));
    await expectShown(page.getByText("Restored customers/1003"));
    expect(await ann.answer("get", "customers/1003")).toBe("Carla");
    await expectShown(row("ann changed customers/1003"));
    expect(await button("Restore customers/1003").count()).toBe(0);
    await screen.check("activity-restored");
    await screen.use(button("Undo"));
    await expectShown(row("ann deleted customers/1003"));
    await screen.use(button("Restore customers/1003").first());
    await until(async () => expect(await row("ann changed customers/1003").count()).toBe(2));
    await screen.check();
    await screen.use(rows().first().getByRole("link"));
    await until(() => expect(page.url()).toContain(`/data/${Buffer.from("customers/1003").toString("hex")}`));
  });

  it("filters by member and time, and shows new writes while it is open", async () => {
    const page = await screen.open(ann, `/stores/${id}/activity?by=ben&since=1h`);
    await expectShown(row("ben added prices/tea"));
    expect(await rows().filter({ hasNotText: "ben " }).count()).toBe(0);
    await ben.answer("put", "orders", "yes");
    await expectShown(row("ben added orders"));
    await screen.type(page.getByLabel("Key starts with"), "nothing");
    await expectShown(page.getByRole("heading", { name: "No changes match" }));
    await screen.check("activity-none");
    await screen.use(button("Clear the filters"));
    await expectShown(row("ben joined as writer"));
  });

  it("draws the history, and keeps raw data under Advanced", async () => {
    const { page } = screen;
    await screen.use(button("Drawing"));
    await expectShown(page.getByText(/\d+ writes, 2 people/));
    const drawing = page.getByRole("application");
    await (screen.isPhone ? drawing.focus() : screen.reach(drawing));
    await page.keyboard.press("End");
    const detail = page.getByRole("complementary", { name: "Selected write" });
    await expectShown(detail.getByRole("heading", { name: "ben added orders" }));
    await page.keyboard.press("ArrowLeft");
    await expectShown(detail.getByRole("heading", { name: "Followed by" }));
    expect(await detail.innerText()).not.toMatch(/[{}]|[\da-f]{8}/);
    await screen.check("history");
    // Chromium complains if one canvas is read several times.
    const corner = `{
      const copy = new OffscreenCanvas(1, 1).getContext("2d");
      copy.drawImage(document.querySelector("canvas"), 0, 0);
      copy.getImageData(0, 0, 1, 1).data.join();
    }`;
    for (const [colorScheme, surface] of [
      ["dark", "23,27,25,255"],
      ["light", "255,255,255,255"],
    ] as const) {
      await page.emulateMedia({ colorScheme });
      await until(async () => expect(await page.evaluate(corner)).toBe(surface));
    }
    await screen.use(detail.getByText("Advanced"));
    await expectShown(detail.getByText('"writes"'));
    await screen.check("history-advanced");
    await ben.answer("put", "late", "1");
    await until(async () => {
      await drawing.press("End");
      expect(await detail.getByRole("heading", { level: 2 }).textContent()).toBe("ben added late");
    });
  });
});

describeInBrowser("the activity of a store with thousands of changes", () => {
  const ann = pageNode();
  const screen = new Screen(false);
  let id = "";

  beforeAll(async () => {
    id = (await ann.answer("store", "create", "busy", "--root")).replaceAll("-", "");
    await ann.answer("put", "first", "1");
    await using client = await connect(join(ann.dataDirectory, "lattice.sock"));
    const keys = methodsOfStore(client, { store: id, service: KvStoreClient });
    let next = 0;
    const writer = async (): Promise<void> => {
      for (let at = next++; at < THOUSANDS * 1_000; at = next++)
        await keys.put({ key: utf8(`k${at % 50}`), value: utf8(`${at}`) });
    };
    await Promise.all(Array.from({ length: 256 }, writer));
  });

  it("is listed in pages, and searched to its start", async () => {
    const page = await screen.open(ann, `/stores/${id}/activity`);
    const rows = page.getByRole("list", { name: "Changes, latest first" }).getByRole("listitem");
    await until(async () => expect(await rows.count()).toBe(50));
    await page.getByRole("button", { name: "Show older changes" }).click();
    await until(async () => expect(await rows.count()).toBe(100));
    await page.getByLabel("Key starts with").fill("first");
    await expectShown(rows.filter({ hasText: "added first" }));
  });

  it("is listed by the command, which continues from a position", async () => {
    type Reply = { changes: { text: string }[]; position: string };
    const { changes, position } = await ann.json<Reply>(
      "store",
      "activity",
      "--key",
      "first",
      "--since",
      "1h",
    );
    expect(changes.map(({ text }) => text)).toEqual(["added first"]);
    await ann.answer("delete", "first");
    const { out, err } = await ann.run(["store", "activity", "--since", position]);
    expect(out).toMatch(/^\S+Z {2}.+ deleted first\n$/);
    expect(err).toMatch(/--since [\da-f]+\n$/);
  });
});
