/**
 * Runs the tests that must find the mutants of encrypted stores and keepers. Each counts as one seed. With the name of a mutant, it
 * runs only its test. They need real disks, so Node loads the sources and nothing is bundled.
 */
import { globSync, readFileSync } from "node:fs";
import { registerHooks } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { keeperMutants } from "../keepers.ts";
import { mutate } from "../mutant.ts";
import { playScenes } from "./scene-list.ts";

const ROOT = join(import.meta.dirname, "../../../../..");
const FILES = [
  "packages/keeper/test/*.test.ts",
  "packages/keeper/test/rules/deposits.test.ts",
  "packages/node/test/features/encryption.test.ts",
];

const mutant = keeperMutants.find(({ name }) => name === process.argv[2]);
const sceneList = import.meta.resolve("./scene-list.ts");

registerHooks({
  resolve: (name, context, next) => next(name === "vitest" ? sceneList : name, context),
  load: (url, context, next) =>
    mutant !== undefined && url === pathToFileURL(join(ROOT, mutant.file)).href
      ? { ...next(url, context), source: mutate(readFileSync(new URL(url), "utf8"), mutant) }
      : next(url, context),
});

for (const file of globSync(FILES, { cwd: ROOT })) await import(pathToFileURL(join(ROOT, file)).href);
await playScenes((mutant === undefined ? keeperMutants : [mutant]).map(({ test }) => test));
