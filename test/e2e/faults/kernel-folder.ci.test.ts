/** The command in a directory that `openStore` of the kernel has made. */
import { spawnSync } from "node:child_process";
import { openStore } from "../../../packages/kernel/src/index.ts";
import { kvstore, mapOf } from "../../../packages/kvstore/src/index.ts";
import { expect, test } from "vitest";
import { LATTICE, temporaryDirectory } from "../../harness/daemons/index.ts";

test("the store's program still starts after a mistyped command, and after a write", async () => {
  const options = { directory: temporaryDirectory(), type: kvstore };
  const errorsOf = (...words: string[]): string =>
    spawnSync(
      process.execPath,
      [LATTICE, "--data", options.directory, "--embedded", "--listen", "127.0.0.1", ...words],
      { encoding: "utf8", env: { ...process.env, LATTICE_DISCOVERY: "off", LATTICE_PORT_MAPPING: "off" } },
    ).stderr;
  await (await openStore(options)).close();
  expect(errorsOf("lsit")).toContain('unknown command "lsit"');
  await (await openStore(options)).close();
  expect(errorsOf("put", "city", "Bern")).not.toContain("error");
  await using store = await openStore(options);
  expect(await mapOf(store.methods).get("city")).toBe("Bern");
});
