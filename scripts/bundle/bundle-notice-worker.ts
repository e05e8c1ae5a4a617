import { join } from "node:path";
import { root } from "../run.ts";
import { bundle } from "./bundle.ts";

/** Writes the service worker's code for notices into `dist` of `@lattice/vite`, as a classic script. Returns its packages. */
export async function bundleNoticeWorker(dist: string): Promise<readonly string[]> {
  const { packages } = await bundle({
    name: "@lattice/vite",
    entries: { "notice-worker": join(root, "packages/sdk/app/src/service-worker/index.ts") },
    outdir: dist,
    overrides: {
      platform: "browser",
      target: "es2022",
      format: "iife",
      splitting: false,
      sourcemap: false,
      minify: true,
    },
  });
  return packages;
}
