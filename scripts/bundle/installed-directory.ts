/** Part of the bundles. A program's own bundler may move their code away from the native code. */
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";

/** Defined by bundle.ts. */
declare const PACKAGE_NAME: string;

/** Returns the `dist` folder of the package that this code was published in. */
export function installedDirectory(): string {
  // Every bundle of ours with native code has this file beside it.
  if (existsSync(join(import.meta.dirname, "merge-worker.js"))) return import.meta.dirname;
  try {
    return dirname(createRequire(import.meta.url).resolve(PACKAGE_NAME));
  } catch (cause) {
    throw new Error(`${PACKAGE_NAME} has native code: install it where the bundled program runs`, { cause });
  }
}
