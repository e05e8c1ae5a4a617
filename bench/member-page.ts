/** A page in Chromium that has `@lattice/browser` as the global `lattice`. */
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { build } from "esbuild";
import { chromium, type Page } from "playwright-core";
import { CHROMIUM } from "./chromium.ts";

/** The browser keeps its data in `directory`. */
export async function withPage(directory: string, use: (page: Page) => Promise<void>): Promise<void> {
  await using server = await servePage();
  await using browser = await chromium.launchPersistentContext(directory, {
    executablePath: CHROMIUM,
    args: ["--no-sandbox", "--disable-gpu"],
  });
  const page = await browser.newPage();
  await page.goto(`http://localhost:${(server.address() as AddressInfo).port}/`);
  await use(page);
}

export function timedIn(page: Page, code: string): Promise<number> {
  return page.evaluate(
    `(async () => { const from = performance.now(); ${code}; return performance.now() - from; })()`,
  );
}

async function servePage(): Promise<Server> {
  const { outputFiles } = await build({
    stdin: { contents: 'export * from "@lattice/browser";', resolveDir: import.meta.dirname },
    bundle: true,
    minify: true,
    globalName: "lattice",
    write: false,
  });
  const server = createServer(({ url }, response) => {
    if (url === "/page.js")
      response.setHeader("content-type", "text/javascript").end(outputFiles[0]!.contents);
    else
      response
        .setHeader("content-type", "text/html")
        .end('<meta charset="utf-8"><script src="/page.js"></script>');
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return server;
}
