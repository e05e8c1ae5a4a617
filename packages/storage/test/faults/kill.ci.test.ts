/**
 * A process is killed while it writes. When the file is opened again, everything that it reported as durable
 * must be there and complete.
 */
import { join } from "node:path";
import { expect, it } from "vitest";
import { readSeqBe } from "@lattice/model";
import { effort } from "../../../../test/harness/effort.ts";
import { temporaryDirectory } from "../../../../test/harness/temporary-directory.ts";
import { openLmdbStorage } from "../../src/index.ts";
import { startChild } from "../child.ts";
import { bytesOf, CRASH_TABLES, KEPT, numberAt } from "./crash-tables.ts";

const LIVES = effort(2, 5);

it.each(["journal", "background", "checkpoint"] as const)(
  "no durable write is lost when the process is killed: %s",
  async (mode) => {
    const path = join(temporaryDirectory(), "log.db");
    const durability = mode === "background" ? "journal" : mode;
    for (let life = 1; life <= LIVES; life++) {
      const told = await lastTold([path, mode], life * 11);
      const storage = openLmdbStorage({ path, tables: CRASH_TABLES, durability });
      const [last, ...others] = CRASH_TABLES.map((name) => numberAt(storage.table(name)));
      expect(last).toBeGreaterThanOrEqual(told);
      expect(others).toEqual(others.map(() => last));
      for (const name of CRASH_TABLES) {
        const rows = [...storage.table(name).range()].slice(0, -1);
        expect(rows.map(([key]) => readSeqBe(key))).toEqual(lastNumbers(last!));
        for (const [key, value] of rows) expect(value).toEqual(bytesOf(readSeqBe(key)));
        expect(storage.table(name).count()).toBe(rows.length + 1);
      }
      await storage.close();
    }
  },
);

function lastNumbers(last: number): number[] {
  const count = Math.min(last, KEPT);
  return Array.from({ length: count }, (_, at) => last - count + 1 + at);
}

/** Kills the program after `lines` lines and returns the greatest number that it printed. */
async function lastTold(args: readonly string[], lines: number): Promise<number> {
  const child = startChild({ program: "faults/crash.program.ts", args });
  let told = 0;
  let count = 0;
  for await (const line of child.lines) {
    told = Math.max(told, Number(line));
    if (++count === lines) child.process.kill("SIGKILL");
  }
  const { how, errors } = await child.ended;
  expect(how, errors).toBe("SIGKILL");
  return told;
}
