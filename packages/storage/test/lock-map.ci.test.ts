import { readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { u64be } from "@lattice/model";
import { temporaryDirectory } from "../../../test/harness/temporary-directory.ts";
import { openLmdbStorage } from "../src/index.ts";

const directoryBesideExt4 = (): string => temporaryDirectory("/dev/shm");

it.runIf(process.platform === "linux").each(["journal", "lazy", "checkpoint"] as const)(
  "LMDB does not write to its lock file, since a full disk would then crash the process: %s",
  async (durability) => {
    const path = join(realpathSync(directoryBesideExt4()), "a.db");
    await using storage = openLmdbStorage({ path, tables: ["t"], durability });
    storage.transaction((table) => table("t").put(u64be(1), u64be(1)));
    await storage.flush();
    const maps = readFileSync("/proc/self/maps", "utf8").split("\n");
    const kinds = maps.filter((line) => line.endsWith(`${path}-lock`)).map((line) => line.split(" ")[1]);
    expect(kinds).toEqual(["rw-p"]);
  },
);
