import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";
import { expect, test } from "vitest";

/** Maximum size of a page with the client and the methods of one store type, compressed. */
const PAGE_BYTES_MAX = 35_000;

test("a page with the client is small, and contains neither modules of Node.js nor native packages", async () => {
  const { outputFiles, metafile } = await build({
    entryPoints: [join(import.meta.dirname, "page.program.ts")],
    bundle: true,
    minify: true,
    write: false,
    metafile: true,
    format: "esm",
    // Fails if the page imports a module of Node.js.
    platform: "browser",
    conditions: ["@lattice/source"],
    logLevel: "silent",
  });
  expect(packagesOf(Object.keys(metafile.inputs))).toEqual([
    "@protobuf-ts/runtime",
    "@protobuf-ts/runtime-rpc",
    "eventsource-parser",
  ]);
  expect(gzipSync(outputFiles[0]!.contents, { level: 9 }).length).toBeLessThanOrEqual(PAGE_BYTES_MAX);
});

/** Returns the names of the packages from the registry, sorted. */
function packagesOf(files: readonly string[]): string[] {
  const names = files.flatMap((file) => /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file)?.[1] ?? []);
  return [...new Set(names)].sort();
}
