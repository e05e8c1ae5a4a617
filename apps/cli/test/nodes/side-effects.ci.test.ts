/** A command that is mistyped, asks for help or only reads leaves nothing final. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { systemNodeAccess } from "../../src/node-access.ts";
import { run, temporaryDirectory, type Result } from "../harness.ts";

const LINES = ["lsit", "get k", "store lsit", "store list --jsn", "team create", "help", "put --help"];

function embedded(data: string, line: string): Promise<Result> {
  const argv = ["--embedded", "--listen", "127.0.0.1", "--data", data, ...line.split(" ")];
  return run(argv, {
    access: systemNodeAccess,
    env: { LATTICE_DISCOVERY: "off", LATTICE_PORT_MAPPING: "off" },
  });
}

test.each(LINES)("%s makes no data directory and no identity", async (line) => {
  const empty = temporaryDirectory();
  for (const data of [empty, join(empty, "new")]) await embedded(data, line);
  expect(readdirSync(empty)).toEqual([]);
});
