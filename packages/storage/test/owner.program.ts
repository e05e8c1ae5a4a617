/** Claims a directory or a storage, prints the result, and keeps it until it is killed. */
import { closeSync, openSync, rmSync } from "node:fs";
import { join } from "node:path";
import { open } from "lmdb";
import { LatticeError, utf8 } from "@lattice/model";
import { claimDirectory, openLmdbStorage } from "../src/index.ts";

const [what, directory] = process.argv.slice(2) as [string, string];

/** How long all processes compete for the same new directory. */
const TURN_MS = 4;

const claim = (path = directory) =>
  claimDirectory({ directory: path, lock: "lattice.lock", whatToDo: "wait", contents: [] });

const takers: Record<string, () => unknown> = {
  directory: () => claim(),
  /** Repeatedly competes with other processes for a directory. The owner must be alone in it. */
  "directory in turns": () => {
    for (let turns = 0; turns < 200;) {
      const path = join(directory, `${Math.floor(Date.now() / TURN_MS)}`);
      const inside = join(path, "inside");
      try {
        const lock = claim(path);
        closeSync(openSync(inside, "wx"));
        rmSync(inside);
        lock.release();
        turns += 1;
      } catch (error) {
        if (LatticeError.from(error).code !== "in-use") throw error;
      }
    }
  },
  storage: async () => {
    const path = join(directory, "log.db");
    // The locks must outlast a merge in another thread, which opens and closes the file too.
    const merging = { frameBytesMax: 0, inPlaceBytesMax: 0 };
    const storage = openLmdbStorage({ path, tables: ["t"], durability: "journal", ...merging });
    storage.transaction((table) => table("t").put(utf8(`${process.pid}`), utf8("written")));
    await storage.flush();
  },
  /** This uses no lock except LMDB's own. */
  "LMDB alone": () => open({ path: join(directory, "log.db"), noSubdir: true, overlappingSync: false }),
};

try {
  await takers[what]!();
  console.log("owner");
  setInterval(() => {}, 60_000);
} catch (error) {
  const { code, message } = LatticeError.from(error);
  console.log(`${code}: ${message}`);
}
