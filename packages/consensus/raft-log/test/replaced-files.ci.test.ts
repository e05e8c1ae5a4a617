/** A log confirms nothing once its segments are no longer those in its directory. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { openRaftLog } from "../src/index.ts";
import { entry, SEGMENT_BYTES } from "./sample-log.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

describe.each([
  ["into the same segment", 10],
  ["that begins a segment", SEGMENT_BYTES],
])("a write %s", (_name, bytes) => {
  it.each([
    ["rm -r log", 0],
    ["mv log old && mv backup log", 1],
    ["rm -r log && cp -r backup log", 1],
    ["cp -r backup/. log", 1],
  ])("fails after %s, and damages nothing", async (line, restoredCount) => {
    const cwd = temporaryDirectory();
    const options = { directory: join(cwd, "log"), segmentBytes: SEGMENT_BYTES };
    const log = await openRaftLog(options);
    await log.write({ entries: [entry(1, 1, 10)] });
    execFileSync("cp", ["-r", "log", "backup"], { cwd });
    await log.write({ entries: [entry(2, 1, 10)] });
    execFileSync("sh", ["-c", line], { cwd });

    await expect(log.write({ entries: [entry(3, 1, bytes)] })).rejects.toThrow("deleted, moved or replaced");
    await log.close();
    await using restored = await openRaftLog(options);
    expect([restored.persisted.entries.length, restored.torn]).toEqual([restoredCount, undefined]);
  });
});
