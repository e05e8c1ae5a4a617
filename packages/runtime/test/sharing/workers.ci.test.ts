import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { dataDirectory } from "../data-directories.ts";

async function restart(kind: "cluster" | "threads"): Promise<string[]> {
  const program = join(import.meta.dirname, "workers.program.ts");
  const words = ["--conditions=@lattice/source", "--no-warnings", program, kind, dataDirectory()];
  return (await promisify(execFile)(process.execPath, words)).stdout.trimEnd().split("\n");
}

test("workers of a cluster follow a disconnected one, and their primary has none of their ports", async () => {
  expect(await restart("cluster")).toEqual(["x", "xx", "0", "xxx"]);
});

test("threads follow one that was terminated", async () => {
  expect(await restart("threads")).toEqual(["x", "xx", "xxx"]);
});
