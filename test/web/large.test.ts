/** The page with large stores. Prints times, but does not check them. */
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { connect, type LatticeClient } from "../../packages/api/src/index.ts";
import { kvstoreV1 } from "../../packages/kvstore/src/index.ts";
import { Browser, describeInBrowser, expectShown, type WatchedPage } from "./browser.ts";
import { WebNode } from "./web-node.ts";


describeInBrowser("the web page with much data", () => {
  const node = new WebNode();
  const browser = new Browser();
  let seen: WatchedPage;
    seen = await browser.open();
    await seen.signIn(node.node);
  });

  it("is usable soon after it is opened", async () => {
    const { page } = seen;
    const start = performance.now();
    await seen.goTo("/stores");
    await expectShown(page.getByRole("row", { name: /^many writes/ }));
    const shownMs = performance.now() - start;
    const inPage = await page.evaluate<number>(
      "performance.getEntriesByType('navigation')[0].domContentLoadedEventEnd",
    );
    console.log(`stores shown after ${shownMs.toFixed(0)} ms, scripts run after ${inPage.toFixed(0)} ms`);
  });

  return id;
}

async function create(client: LatticeClient, name: string): Promise<string> {
  const { id } = await client.store.create({ name });
  return Buffer.from(id).toString("hex");
}

function bytes(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}
