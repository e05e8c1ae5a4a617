/** Finds packages at run time that are not in the bundle, because they contain native code. */
import { existsSync, realpathSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { installedDirectory } from "./installed-directory.ts";

/**
 * Returns a `require` for the dependencies of the last package of a chain of dependencies, as in a checkout. If the chain
 * is not installed, returns one for the dependencies of the published package.
 */
export function requireThrough(chain: readonly string[]): NodeJS.Require {
  const directory = installedDirectory();
  let from = directory;
  for (const name of chain) {
    const folders = createRequire(join(from, "index.js")).resolve.paths(name) ?? [];
    const found = folders.map((folder) => join(folder, name)).find((path) => existsSync(path));
    if (found === undefined) return createRequire(join(directory, "index.js"));
    from = realpathSync(found);
  }
  return createRequire(join(from, "index.js"));
}
