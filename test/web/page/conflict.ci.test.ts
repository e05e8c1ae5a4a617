import { beforeAll, expect, it } from "vitest";
import type { Daemon } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";
import { describeInBrowser, expectShown, pictures } from "../browser.ts";
import { KeyPage, put } from "./key-page.ts";
import { pageNode } from "../page-node.ts";
import { describeOnScreens, Screen } from "./screens.ts";

/** A deletion is null. */
type Writes = Readonly<Record<string, string | null>>;

/** Each node writes while the others are stopped. */
async function writeApart(...writers: (readonly [Daemon, Writes])[]): Promise<void> {
  const nodes = writers.map(([node]) => node);
  for (const node of nodes) await node.answer("store", "sync");
  await Promise.all(nodes.slice(1).map((node) => node.stop()));
  for (const [at, [node, writes]] of writers.entries()) {
    if (at > 0) await node.start();
    for (const [key, value] of Object.entries(writes))
      await (value === null ? node.answer("delete", key) : put(node, key, value));
    if (at < nodes.length - 1) await node.stop();
  }
  await Promise.all(nodes.slice(0, -1).map((node) => node.start()));
  await nodes[0]!.answer("store", "sync");
}

if (pictures !== undefined)
  describeOnScreens("the picture of a conflict for the docs", (screen) => {
    const ann = pageNode();
    const ben = pageNode();
    const key = new KeyPage(screen, ann);
    const customer = (city: string, plan: string): string =>
      `{"id":9007199254740993,"name":"Alma Berg","city":"${city}","plan":"${plan}"}`;

    beforeAll(async () => {
      await ann.answer("node", "set-name", "ann");
      await ben.answer("node", "set-name", "ben");
      await key.createStore(ann, ben);
      await put(ann, "customers/1003", customer("Oslo", "free"));
      await writeApart(
        [ann, { "customers/1003": customer("Bergen", "free"), motto: "Ship it" }],
        [ben, { "customers/1003": customer("Oslo", "team"), motto: "Test it" }],
      );
    });

    it("marks what each side changed", async () => {
      await key.open("customers/1003");
      await expectShown(
        key.detail.getByRole("heading", {
          name: "You and ben changed this without seeing each other's change",
        }),
      );
      await until(async () =>
        expect(await key.detail.locator("ins .cm-changedText").allTextContents()).toEqual(["Bergen", "team"]),
      );
      await screen.check("conflict");
    });
  });

describeInBrowser("a conflict of three members", () => {
  const screen = new Screen(false);
  const ann = pageNode();
  const ben = pageNode();
  const cy = pageNode();
  const key = new KeyPage(screen, ann);
  const scans = ["a", "b"].map((letter) => letter.repeat(600_000));
  const lines = (): Promise<string[]> => key.editor.locator(".cm-line").allTextContents();

  beforeAll(async () => {
    await ben.answer("node", "set-name", "ben");
    await cy.answer("node", "set-name", "cy");
    await key.createStore(ann, ben, cy);
    for (const name of ["list", "scan"]) await put(ann, name, "milk\neggs\nrice");
    await writeApart(
      [ann, { list: "oat milk\neggs\nrice", scan: scans[0]!, late: "ann" }],
      [ben, { list: "milk\n6 eggs\nrice", scan: scans[1]!, late: "ben" }],
      [cy, { list: "milk\neggs\nrice\ntea", scan: null }],
    );
  });

  it("combines different lines", async () => {
    await key.open("list");
    await expectShown(
      key.detail.getByRole("heading", { name: /^You, (ben and cy|cy and ben) changed this/ }),
    );
    await key.press("Combine…");
    await until(async () => expect(await lines()).toEqual(["oat milk", "6 eggs", "rice", "tea"]));
    await key.press("Save");
    await expectShown(key.detail.getByText("The conflict is resolved."));
    await screen.use(key.detail.getByRole("link", { name: "Next conflict" }));
    await expectShown(key.detail.getByRole("heading", { name: "scan" }));
  });

  it("downloads each file, and keeps a deletion", async () => {
    await until(async () =>
      expect(await key.detail.getByText("This is the start of a text file").count()).toBe(2),
    );
    expect(await key.button("Combine…").count()).toBe(0);
    await screen.check("conflict-of-files");
    for (const [at, scan] of scans.entries())
      expect((await key.download(key.button("Download").nth(at))).content.toString() === scan).toBe(true);
    await key.press("Keep it deleted");
    await expectShown(key.detail.getByRole("heading", { name: /^You deleted this/ }));
  });

  it("has both versions of the same line, and says so if a choice comes too late", async () => {
    await key.open("late");
    await key.press("Combine…");
    await until(async () => expect(await lines()).toEqual(["ann", "ben"]));
    await expectShown(key.detail.getByText("The same lines changed in different ways."));
    await key.press("Discard");
    await key.delay(
      "Restore",
      () => key.press("Keep ben's"),
      () => put(ann, "late", "newer"),
    );
    await expectShown(key.detail.getByText("Your choice was not saved"));
    expect(await ann.answer("get", "late")).toBe("newer");
  });
});
