import { isAbsolute, relative } from "node:path";
import { root, toSlashes } from "../run.ts";

/** Returns the folders of the installed packages that a bundler's inputs belong to, relative to the repository. */
export function bundledPackages(inputs: readonly string[]): string[] {
  // Inputs from a plugin have its name before the path.
  const paths = inputs.map((input) =>
    isAbsolute(input) ? toSlashes(relative(root, input)) : input.replace(/^[a-z-]+:/, ""),
  );
  const folders = paths.map((path) => /^((?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+)\//.exec(path)?.[1]);
  return [...new Set(folders.filter((folder) => folder !== undefined))].toSorted();
}
