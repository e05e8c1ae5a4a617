/** People keep the exports of their logs, so these files must stay readable. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { textOfBytes } from "../../src/shapes/bytes-text.ts";
import { countsOf, MemoryTarget } from "../plan/memory-target.ts";

const VALUES = ["up", "007", "=1+1", 'Łódź, "up"', textOfBytes(Uint8Array.of(0xff, 0)), "up"];

class SignedLog extends MemoryTarget {
  constructor() {
    super(
      VALUES.map((value, at) => ({ id: `a${at}`.repeat(32), value })),
      { shape: "log", name: "" },
    );
  }

  override async *rows(ids?: readonly string[]): ReturnType<MemoryTarget["rows"]> {
    for await (const rows of super.rows(ids)) yield rows.map((row) => ({ ...row, author: "be".repeat(32) }));
  }
}

/** Each export has its own salt, and Git changes the ends of lines. */
function withoutMarks(text: string): string {
  return text.replace(/b2\.[\w.-]+|\r/g, "");
}

describe.each(["csv", "jsonl"] as const)("the export of a log as %s", (format) => {
  const pinned = readFileSync(new URL(`log-0.7.${format}`, import.meta.url), "utf8");

  test("has the pinned lines", async () => {
    expect(withoutMarks(await new SignedLog().export({ format }))).toBe(withoutMarks(pinned));
  });

  test("gives a new log the same entries", async () => {
    const log = new MemoryTarget([], { shape: "log", name: "other" });
    await log.take(pinned);
    expect(log.column("value")).toEqual(VALUES);
  });

  test("is recognized by its hashes, even without marks", async () => {
    const log = new SignedLog();
    expect(countsOf(await log.plan(await log.export({ format, bare: true })))).toEqual({
      unchanged: VALUES.length,
    });
  });

  test("has marks that its own log knows", async () => {
    const log = new SignedLog();
    log.put({ id: "a0".repeat(32), value: "not as exported" });
    expect(countsOf(await log.plan(pinned))).toEqual({ unchanged: VALUES.length });
  });
});
