/** The tables of a page in a real worker: Blobs, their copies in the file system, and bytes in WebKit's private window. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { describeInEngines } from "../engines/describe-in-engines.ts";
import { webkit } from "../engines/webkit.ts";
import { run } from "../in-tab.ts";
import { bundled } from "../page-files.ts";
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

describeInEngines("the disk of a page", ({ engine, open }) => {
  const site = new Site(async () => {
    const files = await bundled({
      entryPoints: { worker: join(import.meta.dirname, "disk-worker.program.ts") },
      banner: { js: `Symbol.dispose ??= Symbol(); Symbol.asyncDispose ??= Symbol();` },
    });
    return new Map(files).set("index.html", "<!doctype html>");
  });

  it("has the same rows in the next worker", async () => {
    const tab = await open(site.url());
    // WebDriver gives WebKit a private session.
    const hasBlobs = engine !== webkit;
    expect(await run(tab, inWorker("write"))).toEqual({ found: [FOUND, FOUND], hasBlobs: false });
    expect(await run(tab, inWorker("read"))).toEqual({ found: [FOUND, FOUND], hasBlobs });
    if (hasBlobs) expect(await run(tab, COPY_COUNT)).toBeGreaterThan(0);
  });
});
