/**
 * A test program as a bundle, which starts in less than half the time that its sources take. Bundling costs about as much
 * as two starts, so it is for programs that a file starts many times.
 *
 *     const program = bundledProgram(join(import.meta.dirname, "tool.program.ts"));
 *     it("ends", () => promisify(execFile)(process.execPath, [program]));
 */
import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll } from "vitest";
import { bundle } from "../../scripts/bundle/bundle.ts";
import { suiteDirectory } from "./temporary-directory.ts";

const ROOT = join(import.meta.dirname, "../..");

/** A node starts these by their names, from the folder of the bundle. */
const HELPERS = {
  "merge-worker": join(ROOT, "packages/storage/src/lmdb/merge-worker.ts"),
  "browser-gateway": join(ROOT, "packages/net/src/browsers/browser-gateway.ts"),
};

/** Returns the path at which the tests of the file find the bundle. Call it outside of tests and hooks. */
export function bundledProgram(source: string): string {
  const outdir = suiteDirectory();
  beforeAll(async () => {
    writeFileSync(join(outdir, "package.json"), JSON.stringify({ type: "module" }));
    // The bundle finds its native code as the built command does.
    symlinkSync(join(ROOT, "apps/cli/node_modules"), join(outdir, "node_modules"), "junction");
    await bundle({ name: "@lattice/cli", entries: { program: source, ...HELPERS }, outdir });
  });
  return join(outdir, "program.js");
}
