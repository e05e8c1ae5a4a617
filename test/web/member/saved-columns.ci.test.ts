/** Saved columns hold plain text, so they must leave a page's storage with the state. */
import { join } from "node:path";
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { until } from "../../harness/until.ts";
import { describeInBrowser } from "../browser.ts";
import { run } from "../in-tab.ts";
import { KeeperForPages } from "../keeper-for-pages.ts";
import { bundled } from "../page-files.ts";
import { Profile } from "../profile.ts";
import { Site } from "../site.ts";

const ROOT = join(import.meta.dirname, "../../..");
const entryPoints = {
  main: join(ROOT, "test/web/member/app.program.ts"),
  "page-worker": join(ROOT, "packages/sdk/app/src/devices/page-worker.ts"),
};
const HAS_COLUMNS = `const done = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
  const all = [];
  for (const { name } of await indexedDB.databases()) {
    const database = await done(indexedDB.open(name));
    for (const store of database.objectStoreNames) all.push(await done(database.transaction(store).objectStore(store).getAll()));
    database.close();
  }
  const asText = (_, value) => value instanceof Uint8Array || value instanceof ArrayBuffer ? new TextDecoder().decode(value) : value;
  return JSON.stringify(all, asText).includes("saved/")`;

/** Leaves one column in the storage, and a further one in memory. */
async function saveColumn(page: Page): Promise<void> {
  await until(async () =>
    expect(await run(page, `return (await team.tables.issues.list({ orderBy: "title" })).length`)).toBe(1),
  );
  await until(async () => expect(await run(page, HAS_COLUMNS)).toBe(true));
  await run(page, `await team.tables.issues.list({ orderBy: "-id" })`);
}

describeInBrowser("a page keeps no saved column", () => {
  const site = new Site(() => bundled({ entryPoints }, {}));
  const keeper = new KeeperForPages();
  const browsers = { ann: new Profile(), ben: new Profile() };
  let ann: Page;

  it("after a removed member has deleted the copy", async () => {
    ann = await browsers.ann.open(site.url());
    const invite = await run<string>(
      ann,
      `team = await app.create({ name: "Acme", token: "${keeper.token()}" });
      await team.tables.issues.insert({ id: "a", title: "secret" });
      return team.invite()`,
    );
    const ben = await browsers.ben.open(site.url());
    await run(ben, `team = await app.join("${invite}")`);
    await saveColumn(ben);
    const key = await run<string>(ben, "return team.me.getSnapshot().value.key");
    await run(ann, `await team.remove("${key}", { force: true })`);
    await until(async () =>
      expect(await run(ben, "return (await team.store.status()).membership")).toBe("removed"),
    );
    await run(ben, "await team.store.forget({ force: true })");
    await until(async () => expect(await run(ben, HAS_COLUMNS)).toBe(false));
  });

  it("after a sign-out", async () => {
    await saveColumn(ann);
    await run(ann, "await team.signOut({ force: true })");
    expect(await run(ann, HAS_COLUMNS)).toBe(false);
  });
});
