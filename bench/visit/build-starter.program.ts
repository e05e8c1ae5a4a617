/** Builds the starter of a checkout, with `@lattice/app` as it is published. Its config loads LMDB, of which a process can have one copy. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { build } from "vite";
import { asPublished } from "../app/site.ts";

const [checkout, library, outDir] = process.argv.slice(2) as [string, string, string];

// Vitest sets it to "test", which gives React's build for development.
process.env["NODE_ENV"] = "production";
execFileSync(process.execPath, [join(checkout, "scripts/package/bundle-app.ts"), library]);
await build({
  root: join(checkout, "apps/create/template"),
  configLoader: "native",
  logLevel: "error",
  plugins: [asPublished(library)],
  worker: { plugins: () => [asPublished(library)] },
  build: { outDir, emptyOutDir: true },
});
