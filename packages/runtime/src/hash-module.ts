/** Identifies the code of a module with store types, so that their stores notice when it changes. */
import { createHash } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";

/** Finds relative paths in `import`, `export … from` and `require`. A match in a comment only adds a file. */
const RELATIVE_IMPORT = /\b(?:from|import|require)\s*\(?\s*["'](\.\.?\/[^"'\n]+)["']/g;

/** Covers the files that it imports by a relative path too, because earlier versions of a type are often in those. */
export function hashModule(path: string): string {
  const hash = createHash("sha256");
  // The loop also visits the files that it adds.
  const files = new Set([path]);
  for (const file of files) {
    if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true) continue;
    const text = readFileSync(file, "utf8");
    hash.update(`${text.length} ${text}`);
    for (const [, name] of text.matchAll(RELATIVE_IMPORT)) files.add(resolve(dirname(file), name!));
  }
  return hash.digest("hex");
}
