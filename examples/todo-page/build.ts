/** Builds the page into `dist`, and then the service worker, which needs the list of its files. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";

const outdir = join(import.meta.dirname, "dist");
const common = { absWorkingDir: import.meta.dirname, outdir, bundle: true, minify: true };

rmSync(outdir, { recursive: true, force: true });
await build({
  ...common,
  entryPoints: ["src/page.ts", "src/page.css", "src/index.html"],
  loader: { ".html": "copy" },
  format: "esm",
  // A transport is loaded when the page first needs it.
  splitting: true,
});

const files = readdirSync(outdir).toSorted();
const hash = createHash("sha256");
for (const file of files) hash.update(readFileSync(join(outdir, file)));
await build({
  ...common,
  entryPoints: ["src/service-worker.ts"],
  define: { FILES: JSON.stringify(files), VERSION: JSON.stringify(hash.digest("hex").slice(0, 16)) },
});
