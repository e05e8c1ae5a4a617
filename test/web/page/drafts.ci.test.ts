/** Ben edits on his page while Ann changes the same things. Each test continues from the previous one. */
import { beforeAll, expect, it } from "vitest";
import { until } from "../../harness/until.ts";
import { describeInBrowser, expectShown } from "../browser.ts";
import { KeyPage } from "./key-page.ts";
import { pageNode } from "../page-node.ts";
import { Screen } from "./screens.ts";

describeInBrowser("drafts in forms and logs", () => {
  const ann = pageNode();
  const ben = pageNode();
  const screen = new Screen(false);
  const paths = { notes: "", diary: "" };
  const onAnn = (...words: string[]): Promise<string> => ann.answer(...words, "--store", "notes");
  const button = (name: string) => screen.page.getByRole("button", { name, exact: true });
  const pathOf = (id: string): string => `/stores/${id.replaceAll("-", "")}`;

  beforeAll(async () => {
    paths.notes = pathOf(await ann.answer("store", "create", "notes", "--root"));
    paths.diary = pathOf(await ann.answer("store", "create", "diary", "--type", "core:logstore"));
    await ann.answer("node", "set-name", "ann");
    await ben.answer("node", "set-name", "ben");
    await ben.answer("team", "join", await onAnn("peer", "invite", "--role", "admin"));
  });

  it("shows mistakes in the nested fields of a method", async () => {
    const page = await screen.open(ben, `${paths.notes}/methods/Batch`);
    await screen.use(button("Add writes"));
    await page.getByLabel("Format of key").selectOption("hex");
    await screen.type(page.getByLabel("key", { exact: true }), "xyz");
    await screen.use(button("Call"));
    await expectShown(page.getByText("hex is pairs of the digits"));
    await screen.check();
  });

  it("syncs on demand", async () => {
    await screen.use(button("Sync now"));
    await expectShown(screen.page.getByText("Exchanged writes with ann."));
  });

  it("keeps the next entry of a log that is typed during an append", async () => {
    const page = await screen.open(ben, paths.diary);
    const entry = page.getByLabel("New entry", { exact: true });
    await entry.fill("first");
    await new KeyPage(screen, ben).delay(
      "Append",
      () => button("Append").click(),
      () => entry.fill("firstsecond"),
    );
    await until(async () => expect(await entry.inputValue()).toBe("second"));
  });

  it("reports a failed sync in plain words, until the member is back", async () => {
    await ann.stop();
    await screen.use(button("Sync now"));
    const notices = screen.page.locator(".toast-text");
    await until(async () =>
      expect(await notices.allInnerTexts()).toEqual(["Could not sync with ann: it is unreachable."]),
    );
    await ann.start();
    await onAnn("store", "sync");
    await until(async () => expect(await notices.count()).toBe(0));
  });

  it("reports a stopped node once, and shows no error after it is back", async () => {
    const page = await screen.open(ben, paths.notes);
    const alerts = (): Promise<string[]> => page.locator("[role=alert], .toast-text").allInnerTexts();
    await onAnn("put", "a", "b");
    await expectShown(button("a"));
    await expectShown(button("Sync now"));
    await ben.stop();
    const failed = page.waitForEvent(
      "requestfailed",
      (request) => request.postData()?.includes("lost") === true,
    );
    await page.getByRole("searchbox").fill("lost");
    await failed;
    await until(async () =>
      expect(await alerts()).toEqual([expect.stringContaining("The node is unreachable")]),
    );
    await screen.use(button("Sync now"));
    await expectShown(page.getByText("Could not sync"));
    await ben.start();
    await until(async () => expect(await alerts()).toEqual([]));
    await ben.answer("store", "sync", "--store", "notes");
  });

  it("shows the drafts that it may no longer save", async () => {
    const page = await screen.open(ben, `${paths.diary}/methods`);
    await expectShown(page.getByRole("heading", { name: "Append" }));
    await onAnn("peer", "role", "ben", "reader", "--yes");
    await expectShown(page.getByText("Need a higher role: Append"));
    expect(await page.getByRole("heading", { name: "Append" }).count()).toBe(1);
    await screen.use(page.getByRole("link", { name: "Data" }));
    expect(await page.getByLabel("Your text", { exact: true }).textContent()).toBe("second");
  });

  it("shows the edits of a row that it may no longer save", async () => {
    const inBills = (...words: string[]): Promise<string> => ann.answer(...words, "--store", "bills");
    const path = pathOf(await ann.answer("store", "create", "bills", "--root", "--type", "rows"));
    await inBills("insert", "due", "--new", "id=a", "note=old");
    await ben.answer("team", "join", await inBills("peer", "invite"));
    const page = await screen.open(ben, path);
    await screen.use(button("Open row a"));
    await page.getByRole("dialog").getByLabel("note").fill("my draft");
    await inBills("peer", "role", "ben", "reader", "--yes");
    expect(await page.getByLabel("Your text", { exact: true }).textContent()).toBe("note: my draft");
  });
});
