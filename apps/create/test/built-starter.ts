import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { build } from "vite";
import { filesIn, type PageFiles } from "../../../test/web/page-files.ts";

let building: Promise<PageFiles> | undefined;

/** Builds the template with the packages of this repository, once for each process. */
export function builtStarter(): Promise<PageFiles> {
  return (building ??= buildTemplate());
}

async function buildTemplate(): Promise<PageFiles> {
  // Several processes may build at the same time, so each has a folder of its own.
  const outDir = mkdtempSync(join(tmpdir(), "lattice-starter-"));
  // Vitest has set it to "test", which gives React's build for development.
  const before = process.env["NODE_ENV"];
  process.env["NODE_ENV"] = "production";
  try {
    await build({
      root: join(import.meta.dirname, "../template"),
      configLoader: "native",
      logLevel: "error",
      build: { outDir, emptyOutDir: true, reportCompressedSize: false },
    });
    return filesIn(outDir);
  } finally {
    process.env["NODE_ENV"] = before;
    rmSync(outDir, { recursive: true, force: true });
  }
}
