/** The tables of a page in a real worker: Blobs, their copies in the file system, and bytes in WebKit's private window. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { build } from "esbuild";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { chromium } from "../engines/chromium.ts";
import { run } from "../engines/engine.ts";
import { firefox } from "../engines/firefox.ts";
import { webkit } from "../engines/webkit.ts";
import { Site } from "../site.ts";

const FOUND = [12_000, 12_000, 5_000 % 256];

/** The workers stay, like a tab that is frozen. */
const inWorker = (
  how: string,
): string => `const worker = new Worker("/worker.js", { type: "module", name: "${how}" });
  (globalThis.workers ??= []).push(worker);
  return new Promise((resolve) => { worker.onmessage = ({ data }) => resolve(data); worker.onerror = ({ message }) => resolve({ message }); })`;

const COPY_COUNT = `const root = await navigator.storage.getDirectory();
  return (await Array.fromAsync((await root.getDirectoryHandle("lattice-disk")).keys())).length`;

describe("the disk of a page", () => {
  const folder = mkdtempSync(join(tmpdir(), "lattice-disk-"));
  beforeAll(async () => {
    writeFileSync(join(folder, "index.html"), "<!doctype html>");
    await build({
      entryPoints: [join(import.meta.dirname, "disk-worker.program.ts")],
      conditions: ["@lattice/source"],
      banner: { js: `Symbol.dispose ??= Symbol(); Symbol.asyncDispose ??= Symbol();` },
      target: "es2022",
      bundle: true,
      format: "esm",
      outfile: join(folder, "worker.js"),
    });
  });
  afterAll(() => rmSync(folder, { recursive: true }));
  const site = new Site(folder);

  for (const engine of [chromium, firefox, webkit])
    it.skipIf(!engine.isInstalled)(`has the same rows in the next worker, in ${engine.name}`, async () => {
      const home = mkdtempSync(join(tmpdir(), "lattice-browser-"));
      const browser = await engine.start(home);
      onTestFinished(async () => {
        await browser.close();
        rmSync(home, { recursive: true, force: true, maxRetries: 5 });
      });
      const tab = await browser.newTab();
      await tab.goto(site.url());
      // WebDriver gives WebKit a private session.
      const hasBlobs = engine !== webkit;
      expect(await run(tab, inWorker("write"))).toEqual({ found: [FOUND, FOUND], hasBlobs: false });
      expect(await run(tab, inWorker("read"))).toEqual({ found: [FOUND, FOUND], hasBlobs });
      if (hasBlobs) expect(await run(tab, COPY_COUNT)).toBeGreaterThan(0);
    });
});
