/** The rules for all source files that we write, whichever package they are in. */
import { globSync } from "node:fs";
import { basename, sep } from "node:path";
import { findCrowdedFolders } from "./crowded-folders.ts";
import { findDroppedErrors } from "./dropped-errors.ts";
import { findImportCycles } from "./import-cycles.ts";

const NOT_WRITTEN_BY_US: ReadonlySet<string> = new Set(["node_modules", "dist", "gen"]);

/** Returns all violations. `root` is the folder of the workspace. */
export function checkStructure(root: string): string[] {
  const files = globSync("{apps,bench,examples,packages,scripts,test}/**/*.{ts,tsx,mjs}", {
    cwd: root,
    exclude: (path) => NOT_WRITTEN_BY_US.has(basename(path)),
  })
    .map((file) => file.replaceAll(sep, "/"))
    .sort();
  // Tests and tools provoke errors on purpose.
  const product = files.filter((file) => file.includes("/src/"));
  return [
    ...findImportCycles(root, files),
    ...findCrowdedFolders(files),
    ...findDroppedErrors(root, product),
  ];
}
