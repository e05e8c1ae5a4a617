/** The page with large stores. Prints times, but does not check them. */
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { connect, type LatticeClient } from "../../packages/api/src/index.ts";
import { kvstoreV1 } from "../../packages/kvstore/src/index.ts";
import { Browser, describeInBrowser, expectShown, expectSoon, type WatchedPage } from "./browser.ts";
import { WebNode } from "./web-node.ts";

const KEY_COUNT = 100_000;
const BATCH_COUNT = 1_000;

describeInBrowser("the web page with much data", () => {
  const node = new WebNode();
  const browser = new Browser();
  let seen: WatchedPage;
  let keys = "";

  beforeAll(async () => {
    await using client = await connect(join(node.node.dataDirectory, "lattice.sock"));
    keys = await storeOfKeys(client);
    seen = await browser.open();
    await seen.signIn(node.node);
  });

  it("is usable soon after it is opened", async () => {
    const { page } = seen;
    const start = performance.now();
    await seen.goTo("/stores");
    await expectShown(page.getByRole("row", { name: /^many keys/ }));
    const shownMs = performance.now() - start;
    const inPage = await page.evaluate<number>(
      "performance.getEntriesByType('navigation')[0].domContentLoadedEventEnd",
    );
    console.log(`stores shown after ${shownMs.toFixed(0)} ms, scripts run after ${inPage.toFixed(0)} ms`);
  });

  it("scrolls through all keys but keeps only some of them in memory", async () => {
    const { page } = seen;
    await seen.goTo(`/stores/${keys}/keys`);
    const list = page.getByRole("listbox", { name: "Keys" });
    await expectShown(list.getByText("key-000000", { exact: true }));
    await expectShown(page.getByText(/100.000 keys/));
    expect(await loaded()).toBeLessThan(5_000);
    await list.focus();
    await page.keyboard.press("End");
    await expectShown(list.getByText("key-099999", { exact: true }));
    expect(await loaded()).toBeLessThan(5_000);
    await page.keyboard.press("Home");
    await expectShown(list.getByText("key-000000", { exact: true }));

    // Rows are added and removed at both ends.
    await list.hover();
    while ((await firstRow()) < 6_500) await page.mouse.wheel(0, 1_000);
    expect(await loaded()).toBeLessThanOrEqual(6_000);
    expect(await list.locator(".key-line").count()).toBeLessThan(100);
    const before = await firstRow();
    await page.mouse.wheel(0, -2_000);
    await expectSoon(() => firstRow()).toBeLessThan(before);
    while ((await firstRow()) > 0) await page.mouse.wheel(0, -1_000);

    await page.getByRole("button", { name: "go to…" }).click();
    await page.getByLabel("Go to the first key from here").fill("key-0543");
    await page.keyboard.press("Enter");
    await expectShown(list.getByText("key-054300", { exact: true }));
    await page.getByLabel("Keys that start with", { exact: true }).fill("key-0777");
    await expectShown(page.getByText(/100 keys/));
    await expectShown(list.getByText("key-077700", { exact: true }));
    await page.getByLabel("Keys that start with", { exact: true }).fill("");

    async function loaded(): Promise<number> {
      return Number(await list.getAttribute("data-loaded"));
    }
    async function firstRow(): Promise<number> {
      const text = await list.locator(".key-name").first().textContent();
      return Number(text!.slice("key-".length));
    }
  });
});

async function storeOfKeys(client: LatticeClient): Promise<string> {
  const id = await create(client, "many keys");
  for (let start = 0; start < KEY_COUNT; start += BATCH_COUNT) {
    const writes = Array.from({ length: BATCH_COUNT }, (_, at) => {
      const key = `key-${String(start + at).padStart(6, "0")}`;
      return { key: bytes(key), value: bytes(`value of ${key}`), delete: false };
    });
    await client.dynamic.call({
      store: id,
      method: "Batch",
      message: kvstoreV1.BatchRequest.toBinary({ writes }),
    });
  }
  return id;
}

async function create(client: LatticeClient, name: string): Promise<string> {
  const { id } = await client.store.create({ name });
  return Buffer.from(id).toString("hex");
}

function bytes(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}
