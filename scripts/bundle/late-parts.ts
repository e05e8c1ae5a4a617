/**
 * Keeps the code that a program loads at once in few files, because Node needs about as long to find a file as to compile 25 kB.
 *
 * esbuild makes one file for each set of entries that share a module, and each dynamic import is an entry. Here each such
 * *late part* also depends on the main entry, which is always there before it. So it no longer cuts that code into pieces.
 */
import { join, relative } from "node:path";
import type { Plugin } from "esbuild";
import { root, toSlashes } from "../run.ts";

/** The process that listens for pages must stay small, and libraries have default exports, which `export *` leaves out. */
const APART = /[/\\](node_modules|browser-gateway\.ts$)/;

export function lateParts(main: string): Plugin {
  return {
    name: "late-parts",
    setup(bundler) {
      bundler.onResolve({ filter: /^\.\.?\// }, ({ kind, importer, resolveDir, path }) => {
        if (kind !== "dynamic-import" || APART.test(importer)) return undefined;
        // The bundle shows this path, so it must not be absolute.
        return { path: fromRoot(join(resolveDir, path)), namespace: "late-part" };
      });
      bundler.onLoad({ filter: /./, namespace: "late-part" }, ({ path }) => ({
        contents: `export * from "./${path}"; export * as $main from "./${fromRoot(main)}";`,
        resolveDir: root,
      }));
    },
  };
}

function fromRoot(path: string): string {
  return toSlashes(relative(root, path));
}
