import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { packOne } from "../../scripts/package/packages.ts";
import { outputOf } from "./run-to-end.ts";

/** Packs these packages as they are built now. Returns their files. */
export async function packed(into: string, names: readonly string[]): Promise<string[]> {
  const files: string[] = [];
  for (const name of names) files.push(await packOne(name, into));
  return files;
}

/** `words` are packages and flags for npm. */
export async function installInto(project: string, words: readonly string[]): Promise<void> {
  mkdirSync(project);
  writeFileSync(join(project, "package.json"), JSON.stringify({ type: "module" }));
  await outputOf(["npm", "install", "--ignore-scripts", "--no-audit", "--prefer-offline", ...words], {
    cwd: project,
  });
}
