/** A data directory among the files of a project stays out of git. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { openStore } from "@lattice/kernel";
import { kvstore } from "@lattice/kvstore";
import { expect, test } from "vitest";
import { openMap } from "../../src/index.ts";
import { openKeeper } from "../../src/keeper/index.ts";
import { dataDirectory } from "../data-directories.ts";

const listen = [{ host: "127.0.0.1" }];

function staged(project: string): string {
  return execFileSync("sh", ["-c", "git init -q && git add . && git ls-files"], {
    cwd: project,
    encoding: "utf8",
  });
}

test("git add . stages nothing of a directory that was new or empty", async () => {
  const project = dataDirectory();
  mkdirSync(join(project, "empty"), { recursive: true });
  writeFileSync(join(project, "app.js"), "");
  await (await openKeeper({ dataDirectory: join(project, "both/keeper"), listen, browsers: false })).close();
  await (await openStore({ directory: join(project, "store"), type: kvstore })).close();
  for (const name of ["new/data", "empty", "both"])
    await (await openMap(join(project, name), { listen: [] })).close();
  writeFileSync(join(project, "new/notes.txt"), "");
  expect(staged(project)).toBe("app.js\nnew/notes.txt\n");
});

test("a directory with other content hides none of it", async () => {
  const project = dataDirectory();
  mkdirSync(project, { recursive: true });
  writeFileSync(join(project, "app.js"), "");
  await (await openStore({ directory: project, type: kvstore })).close();
  await (await openMap(project, { listen: [] })).close();
  expect(readdirSync(project)).not.toContain(".gitignore");
});
