import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../run.ts";
import { bundle } from "./bundle.ts";
import { bundledPackages } from "./bundled-packages.ts";

const PAGE = join(root, "apps/web");

/** Copies the built page of a node into `dist` of `@lattice/vite`, and connects it to the app. Returns its packages. */
export async function bundleInspector(dist: string): Promise<string[]> {
  const outdir = join(dist, "inspector");
  const read = (file: string): string => readFileSync(join(PAGE, "dist", file), "utf8");
  rmSync(outdir, { recursive: true, force: true });
  cpSync(join(PAGE, "dist"), outdir, { recursive: true });
  rmSync(join(outdir, "inputs.json"));
  const html = read("index.html").replace("<script", '<script src="/connect.js"></script><script');
  writeFileSync(join(outdir, "index.html"), html.replaceAll('="/', '="/__lattice/'));
  const { packages } = await bundle({
    name: "@lattice/vite",
    entries: { connect: join(root, "packages/sdk/browser/src/inspector/connect.ts") },
    outdir,
    overrides: {
      platform: "browser",
      target: "es2022",
      format: "iife",
      splitting: false,
      sourcemap: false,
      minify: true,
    },
  });
  const inputs = JSON.parse(read("inputs.json")) as string[];
  return [...packages, ...bundledPackages(inputs.map((input) => join(PAGE, input)))];
}
