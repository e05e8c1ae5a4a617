import { writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import type { Daemon } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";
import { expectShown } from "../browser.ts";
import { pageNode } from "../page-node.ts";
import { describeOnScreens } from "./screens.ts";

describeOnScreens("the data of other types", (screen) => {
  const ada = pageNode("--types", join(import.meta.dirname, "../../../packages/types/set/dist/index.js"));
  const ben = pageNode();
  const cara = pageNode();
  const create = async (name: string, type: string): Promise<string> =>
    `/stores/${(await ada.answer("store", "create", name, "--root", "--type", type)).replaceAll("-", "")}`;
  beforeAll(async () => {
    await ada.answer("node", "set-name", "ada");
    await ben.answer("node", "set-name", "ben");
  });

  it("shows rows as a table, downloads a file, undoes a delete and ends a conflict", async () => {
    const path = await create("tracker", "rows");
    const inTracker = (node: Daemon, ...words: string[]) => node.answer(...words, "--store", "tracker");
    await inTracker(
      ada,
      "insert",
      "issues",
      "--new",
      "--id",
      "1",
      "title=Fix login",
      "status=todo",
      "rank=2",
    );
    await inTracker(ada, "insert", "issues", "--id", "2", "title=Add search", "status=done", "rank=1");
    const file = join(ada.dataDirectory, "trace.html");
    writeFileSync(file, "<script>alert(1)</script>");
    await inTracker(ada, "attach", "issues", "2", "trace", `@${file}`, "--new");
    await ben.answer("team", "join", await inTracker(ada, "peer", "invite"));
    await ada.stop();
    await inTracker(ben, "update", "issues", "1", "status=doing");
    await ben.stop();
    await ada.start();
    await inTracker(ada, "update", "issues", "1", "status=blocked");
    await ben.start();

    const page = await screen.open(ada, path);
    await expectShown(page.getByRole("heading", { name: "tracker has 2 rows in 1 table" }));
    await expectShown(page.getByRole("row", { name: /conflict.*Fix login/ }));
    await screen.check("tables");

    const download = page.waitForEvent("download");
    await screen.use(page.getByRole("button", { name: /trace.html/ }));
    expect(await readFile(await (await download).path(), "utf8")).toBe("<script>alert(1)</script>");

    await screen.choose(page.getByRole("button", { name: "Actions for row 2" }), "Delete");
    await expectShown(page.getByRole("heading", { name: "tracker has 1 row in 1 table" }));
    await screen.check("toast");
    await screen.use(page.getByRole("button", { name: "Undo" }));
    await expectShown(page.getByRole("row", { name: /Add search/ }));

    await screen.use(page.getByRole("link", { name: "Conflicts" }));
    const bens = page.getByRole("listitem").filter({ hasText: "doing" });
    await expectShown(bens.getByText("ben"));
    await screen.check("row-conflicts");
    await screen.use(bens.getByRole("button", { name: "Keep this" }));
    await expectShown(page.getByText("There are no conflicts."));
    await screen.check();
    expect(await inTracker(ada, "get", "issues", "1")).toContain("doing");
  });

  it("filters, sorts, edits and adds rows, and asks before it replaces a change of somebody else", async () => {
    const path = await create("menu", "rows");
    const inMenu = (line: string) => ada.answer(...line.split(" "), "--store", "menu");
    for (const row of ["id=a name=Café price=3", "id=b name=Tea price=2", "id=c name=Decafeinated price=4"])
      await inMenu(`insert drinks --new ${row}`);
    const page = await screen.open(ada, path);
    const expectIds = (...ids: string[]) =>
      until(async () =>
        expect(
          await page.getByRole("button", { name: /^Open row/, includeHidden: true }).allInnerTexts(),
        ).toEqual(ids),
      );
    await page.getByLabel("Sort by").selectOption("-price");
    await expectIds("c", "a", "b");
    await screen.type(page.getByRole("searchbox"), "cafe");
    await expectIds("c", "a");

    await screen.use(page.getByRole("button", { name: "Open row a" }));
    const dialog = page.getByRole("dialog");
    await dialog.getByLabel("price").fill("cheap");
    await expectShown(dialog.getByText("This must be a number"));
    await dialog.getByLabel("price").fill("5");
    await screen.check("row");
    await inMenu("update drinks a price=6 name=Cafe");
    await screen.use(dialog.getByRole("button", { name: /^Keep/ }));
    await screen.use(dialog.getByRole("button", { name: "Save" }));
    await dialog.waitFor({ state: "detached" });
    await expectIds("a", "c");
    expect(await inMenu("count drinks name=Cafe price=5")).toBe("1");

    await screen.use(page.getByRole("button", { name: "Add a row" }));
    await dialog.getByLabel("name").fill("007");
    await screen.use(dialog.getByRole("button", { name: "Save" }));
    await expectShown(page.getByRole("heading", { name: "menu has 4 rows in 1 table" }));
    expect(await inMenu("count drinks name=007")).toBe("1");
  });

  it("begins a team of tables, keeps the input for a deleted row, and searches all fields of all rows", async () => {
    const page = await screen.open(cara);
    const dialog = page.getByRole("dialog");
    const press = (name: string) => screen.use(page.getByRole("button", { name, exact: true }).last());
    const inShop = (...words: string[]) => cara.answer(...words, "--store", "shop");
    await press("Create a team");
    await dialog.getByLabel("Name").fill("shop");
    await dialog.getByLabel("What it holds").selectOption("core:rows");
    await press("Create");
    await press("Add a table");
    await dialog.getByLabel("Name of the table").fill("goods");
    await press("Add a field");
    const [first, second] = [1, 2].map((at) => dialog.getByRole("group", { name: `New field ${at}` }));
    await first!.getByLabel("New field").fill("name");
    await first!.getByLabel("Value").fill("rope");
    await second!.getByLabel("New field").fill("stock");
    await second!.getByLabel("Kind").selectOption("number");
    await second!.getByLabel("Value").fill("12345678901234567890");
    await expectShown(dialog.getByText("This would be rounded"));
    await screen.check("new-table");
    await second!.getByLabel("Value").fill("987654");
    await dialog.getByRole("button", { name: "Save" }).dblclick();
    await expectShown(page.getByRole("heading", { name: "shop has 1 row in 1 table" }));

    await press("Add a table");
    await dialog.getByLabel("Name of the table").fill("goods");
    await first!.getByLabel("New field").fill("stock");
    await first!.getByLabel("Value").fill("plenty");
    await press("Save");
    await expectShown(dialog.getByText("This table exists"));
    await expectShown(dialog.getByText("correct the marked field"));
    await press("Discard");
    expect(await inShop("count", "goods")).toBe("1");

    await screen.use(page.getByRole("button", { name: /^Open row/ }));
    await dialog.getByLabel("name").fill("red rope");
    await inShop("delete", "goods", new URL(page.url()).searchParams.get("row")!);
    await expectShown(dialog.getByText("Somebody deleted this row"));
    await expectShown(page.getByRole("heading", { name: "shop is empty", includeHidden: true }));
    await press("Save");
    await dialog.waitFor({ state: "detached" });
    expect(await inShop("count", "goods", "name=red rope", "stock=987654")).toBe("1");

    // The node lists 1000 rows at once, and these ids come before any that it makes.
    const file = join(cara.dataDirectory, "goods.jsonl");
    const lines = Array.from({ length: 1200 }, (_, at) => `{"id":"!${at}","name":"nail","stock":1}\n`);
    writeFileSync(file, lines.join(""));
    await inShop("store", "import", file, "--table", "goods");
    await screen.type(page.getByRole("searchbox"), "98765");
    await expectShown(page.getByText("1 match.", { exact: true }));
    await expectShown(page.getByRole("row", { name: /red rope/ }));
    await screen.type(page.getByRole("searchbox"), "nail");
    await press("Find more");
    await expectShown(page.getByText("200 matches so far"));
  });

  it("follows a log, appends to it and searches it", async () => {
    const page = await screen.open(ada, await create("journal", "core:logstore"));
    await expectShown(page.getByRole("heading", { name: "journal is empty" }));
    await screen.type(page.getByLabel("New entry", { exact: true }), "sowed beans");
    await screen.use(page.getByRole("button", { name: "Append" }));
    await ada.answer("append", "the first tomato is red", "--store", "journal");
    await expectShown(page.getByRole("heading", { name: "journal has 2 entries" }));
    await screen.check("log");
    await screen.type(page.getByRole("searchbox"), "tomato");
    await until(async () =>
      expect(await page.locator(".log-content").allInnerTexts()).toEqual(["the first tomato is red"]),
    );

    // The page loads only the last 300 entries.
    await ada.run(["--store", "journal"], "append watered\n".repeat(300));
    await expectShown(page.getByRole("heading", { name: "journal has 302 entries" }));
    await page.reload();
    await screen.type(page.getByRole("searchbox"), "beans");
    await expectShown(page.getByText("sowed beans"));
    await screen.type(page.getByRole("searchbox"), "potato");
    await expectShown(page.getByText("No entry matches."));
    expect(await page.getByText("Nothing yet").count()).toBe(0);
  });

  it("opens a type without a view of its own on its data", async () => {
    const path = await create("tags", "lattice:set");
    await ada.answer("add", "colors", "green", "--store", "tags");
    await ada.answer("add", "sizes", "large", "--store", "tags");
    const page = await screen.open(ada, path);
    await expectShown(page.getByText("green"));
    await screen.use(page.getByRole("link", { name: "sizes" }));
    await expectShown(page.getByText("large"));
    await screen.check("set");
  });
});
