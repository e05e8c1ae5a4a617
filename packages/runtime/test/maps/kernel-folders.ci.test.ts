/** The marks `borrowed` and `unfinished-copy` are stored data. The archive has a folder with each, and must never be written again. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { openStore } from "@lattice/kernel";
import { kvstore, mapOf } from "@lattice/kvstore";
import { expect, test } from "vitest";
import { openMap } from "../../src/index.ts";
import { dataDirectory } from "../data-directories.ts";

const LOCAL = { listen: [{ host: "127.0.0.1" }], serve: false };

function recorded(name: string): string {
  const at = dataDirectory();
  execFileSync("tar", ["-xzf", join(import.meta.dirname, "kernel-folders-1.tar.gz"), "-C", at, name]);
  return join(at, name);
}

test("a node and the kernel open a recorded store that both have written", async () => {
  const directory = recorded("borrowed");
  {
    await using map = await openMap(directory, LOCAL);
    expect([await map.get("by the kernel"), await map.get("by the node")]).toEqual(["one", "two"]);
  }
  await using store = await openStore({ directory, type: kvstore });
  expect(await mapOf(store.methods).get("by the node")).toBe("two");
});

test("neither opens a recorded copy that is unfinished", async () => {
  const directory = recorded("unfinished");
  await expect(openMap(directory, LOCAL)).rejects.toThrow("has an unfinished copy");
  await expect(openStore({ directory, type: kvstore })).rejects.toThrow("has an unfinished copy");
});
