import { join } from "node:path";
import { expect, it } from "vitest";
import { u64be } from "@lattice/model";
import { temporaryDirectory } from "../../../test/harness/temporary-directory.ts";
import { LmdbFile } from "../src/lmdb/lmdb-file.ts";
import { startChild } from "./child.ts";

it.each(["4", "7"])("a file accepts writes after repeated defragmentation: seed %s", async (seed) => {
  const path = join(temporaryDirectory(), "state.db");
  const { how, errors } = await startChild({ program: "defragment.program.ts", args: [path, seed] }).ended;
  expect(how, errors).toBe(0);
});

it("a copy replaces its file even if it is not smaller", async () => {
  const path = join(temporaryDirectory(), "state.db");
  const file = LmdbFile.open({ path, tables: ["t"], sync: false });
  file.write(0, () => file.tables.get("t")!.put(u64be(1), new Uint8Array(3_000)));
  for (let times = 0; times < 3; times++) {
    file.copyTo(`${path}.copy`);
    expect(file.replaceBy(`${path}.copy`)).toBe(true);
  }
  expect([...file.tables.get("t")!.range({})].map(({ key }) => key)).toEqual([u64be(1)]);
  await file.close();
});
