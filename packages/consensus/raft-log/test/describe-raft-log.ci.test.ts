/** Runs the contract suite of `RaftStorage` on files. */
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { RaftStorage } from "@lattice/raft";
import { describeRaftStorage, fuzzRuns, type RaftStorageUnderTest } from "@lattice/testkit";
import { afterAll } from "vitest";
import { openRaftLog } from "../src/index.ts";

const root = mkdtempSync(join(tmpdir(), "lattice-raft-log-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));
let made = 0;

/** A removal that has begun on another thread can end during the copy. */
function copyOf(directory: string): string {
  const copy = join(root, `${made++}`);
  mkdirSync(copy);
  for (const name of readdirSync(directory)) {
    try {
      copyFileSync(join(directory, name), join(copy, name));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    }
  }
  return copy;
}

/** To simulate a crash, it opens a copy of the files while the log is still open. */
function logUnderTest(segmentBytes: number): RaftStorageUnderTest {
  const directories = new WeakMap<RaftStorage, string>();
  const open = async (directory = join(root, `${made++}`)): Promise<RaftStorage> => {
    const log = await openRaftLog({ directory, segmentBytes });
    directories.set(log, directory);
    return log;
  };
  return {
    open: () => open(),
    reopen: async (log) => {
      await log.close();
      return await open(directories.get(log));
    },
    crash: async (log) => {
      const directory = copyOf(directories.get(log)!);
      await log.close();
      return await open(directory);
    },
    runs: fuzzRuns(100).numRuns,
  };
}

describeRaftStorage("a log", logUnderTest(1 << 20));
describeRaftStorage("a log in small segments", logUnderTest(4096));
describeRaftStorage("a log in segments of one sector", logUnderTest(512));
