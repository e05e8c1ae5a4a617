/**
 * Follows docs/build/store-types.md: each code block after a file name becomes that file.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { tutorialFiles } from "../../../scripts/package/tutorial.ts";
import { packageFolder } from "../../../scripts/workspace.ts";

const root = join(import.meta.dirname, "../../..");

export interface Contribution {
  readonly directory: string;
  /** Changes the text of each file. */
  readonly edit?: (text: string) => string;
}

/** Writes, generates and builds the counter outside the repository. */
export function makeContribution(contribution: Contribution): void {
  const { directory } = contribution;
  writePackage("counter", contribution);
  runIn(directory, process.execPath, join(root, "packages/proof/testkit/dist/generate/main.js"));
  runScript(directory, "build");
}

export function writePackage(
  folder: "score" | "counter",
  { directory, edit = (text) => text }: Contribution,
): void {
  for (const [file, text] of Object.entries(tutorialFiles(folder))) {
    mkdirSync(dirname(join(directory, file)), { recursive: true });
    writeFileSync(join(directory, file), edit(text));
  }
  installInto(directory);
}

export function runScript(directory: string, name: "build" | "test"): void {
  const { scripts } = JSON.parse(readFileSync(join(directory, "package.json"), "utf8")) as {
    scripts: Record<typeof name, string>;
  };
  runIn(directory, "sh", "-c", scripts[name]);
}

export function runIn(directory: string, command: string, ...args: readonly string[]): string {
  const bin = join(root, "node_modules/.bin");
  // The testkit records a history only outside CI.
  const outsideCi = { CI: "", BUILD_NUMBER: "", TF_BUILD: "" };
  const env = { ...process.env, ...outsideCi, PATH: `${bin}${delimiter}${process.env["PATH"]}` };
  return execFileSync(command, args, { cwd: directory, env, stdio: "pipe", encoding: "utf8" });
}

/** Links what `pnpm install` would install, without network access. */
function installInto(directory: string): void {
  const modules = join(directory, "node_modules");
  for (const name of ["@protobuf-ts/runtime", "@protobuf-ts/runtime-rpc"])
    link(join(root, "packages/store/node_modules", name), join(modules, name));
  for (const name of ["store", "testkit", "kernel"])
    link(join(root, packageFolder(name)), join(modules, "@lattice", name));
  for (const name of ["esbuild", "vitest", "fast-check"])
    link(join(root, "node_modules", name), join(modules, name));
  link(join(root, packageFolder("app"), "node_modules/zod"), join(modules, "zod"));
}

function link(target: string, path: string): void {
  mkdirSync(dirname(path), { recursive: true });
  symlinkSync(target, path);
}
