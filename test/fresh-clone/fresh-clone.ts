/** A clone of the last commit, for somebody who has only Node and npm. */
import { existsSync, readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect } from "vitest";
import { temporaryDirectory } from "../harness/temporary-directory.ts";
import { outputOf, type Place } from "../platforms/run-to-end.ts";

const root = join(import.meta.dirname, "../..");

/** The lines of a document's first block of commands. */
export function commandsIn(document: string): string[] {
  return /```sh\n([^]*?)\n```/.exec(readFileSync(join(root, document), "utf8"))![1]!.split("\n");
}

export function shell(line: string, place: Place, input?: string): Promise<string> {
  return outputOf(["sh", "-c", line], place, input);
}

export async function freshClone({ node, npm }: { node: number; npm: number }): Promise<Place> {
  const home = temporaryDirectory();
  const tools = join(home, "tools");
  const prefix = join(home, "global");
  const cwd = join(home, "my lattice");
  const packages = [`node-linux-${process.arch}@${node}`, `npm@${npm}`];
  await outputOf(["npm", "install", `--prefix=${tools}`, ...packages], { cwd: home });
  await outputOf(["git", "clone", root, cwd], { cwd: home });
  const others = process.env["PATH"]!.split(delimiter).filter(
    (folder) => !folder.includes("node_modules") && !existsSync(join(folder, "pnpm")),
  );
  const ofThisRun = /^(npm_|pnpm_|PNPM_|VITEST|LATTICE_(LONG|TEST)|NODE_(ENV|PATH|COMPILE)|CI$)/;
  const env = {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !ofThisRun.test(name))),
    PATH: [join(tools, "node_modules/.bin"), join(prefix, "bin"), ...others].join(delimiter),
    npm_config_registry: await outputOf(["npm", "config", "get", "registry"], { cwd: home }),
    npm_config_prefix: prefix,
    XDG_DATA_HOME: join(home, "data"),
    LATTICE_LISTEN: "127.0.0.1",
  };
  expect(await shell("node -v && npm -v", { cwd, env })).toMatch(new RegExp(`^v${node}\\..*\n${npm}\\.`));
  return { cwd, env };
}

export async function expectFirstCommandWorks(clone: Place): Promise<void> {
  const [start] = commandsIn("README.md");
  expect(await shell(start!, clone, "team create notes\nput hello world\nget hello\n")).toMatch(/^world$/m);
  expect(await shell("git status --short", clone)).toBe("");
}
