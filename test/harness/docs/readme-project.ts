/**
 * Runs the programs of a README in a project that has only the packages of its `npm install`. A line
 * `console.log(…); // text` must print that text.
 *
 *     expectProgramRuns(readme, { file: "main.mjs", code: programsIn(readme, "js")[0]! });
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { temporaryDirectory } from "../temporary-directory.ts";

const packages = join(import.meta.dirname, "../../../packages");

interface Program {
  readonly file: string;
  readonly code: string;
}

export function programsIn(readme: string, language: string): string[] {
  const blocks = readme.matchAll(new RegExp(`^\`\`\`${language}\\n([^]*?)^\`\`\`$`, "gm"));
  return Array.from(blocks, ([, code]) => code!);
}

export function expectProgramRuns(readme: string, { file, code }: Program): void {
  const cwd = projectOf(readme);
  writeFileSync(join(cwd, file), code);
  const options = ["--no-warnings", "--conditions=@lattice/source"];
  const { status, stdout, stderr } = spawnSync(process.execPath, [...options, file], {
    cwd,
    encoding: "utf8",
    timeout: 240_000,
  });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  expect(stdout.trimEnd().split("\n")).toEqual(code.match(/(?<=console\.log.*; \/\/ ).*/g));
}

/** Links to the workspace replace the tarballs, which take minutes to build. */
function projectOf(readme: string): string {
  const [, names] = /^npm install CHECKOUT\/dist\/lattice-\{([\w,]+)\}-[\d.]+\.tgz zod@4$/m.exec(readme)!;
  const project = temporaryDirectory();
  mkdirSync(join(project, "node_modules/@lattice"), { recursive: true });
  const link = (name: string, folder: string): void =>
    symlinkSync(realpathSync(join(packages, folder)), join(project, "node_modules", name), "junction");
  for (const name of names!.split(",")) link(`@lattice/${name}`, name);
  link("zod", "sdk/app/node_modules/zod");
  return project;
}
