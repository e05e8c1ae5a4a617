/**
 * Writes to a log on a disk that sometimes fails. After each failure, it opens the log again and checks that
 * all durable data is there.
 */
import { ok, strictEqual } from "node:assert";
import { LatticeError } from "@lattice/model";
import { openRaftLog } from "../src/index.ts";
import { type RaftLog } from "../src/raft-log.ts";
import { entry } from "./sample-log.ts";

const directory = process.argv[2]!;
const isFailing = process.argv[3] === "failing";
const count = 300;
const options = { directory, segmentBytes: 64 << 10 };

let failures = 0;
let taken = isFailing ? 0 : count;
do {
  const log = await opened();
  const { entries } = log.persisted;
  // The failed write may have reached the disk.
  ok(entries.length === taken || entries.length === taken + 1, `${entries.length} of ${taken}`);
  ok(entries.every(({ index, data }) => data.every((byte) => byte === (index & 0xff))));
  taken = entries.length;
  try {
    for (; taken < count; taken++) await log.write({ entries: [entry(taken + 1, 1, 1_000)] });
  } catch (error) {
    assertFailed(error);
    failures += 1;
  }
  await log.close();
} while (taken < count);
// Without faults, the program only opens the log and checks it.
strictEqual(failures > 0, isFailing);

async function opened(): Promise<RaftLog> {
  for (;;) {
    try {
      return await openRaftLog(options);
    } catch (error) {
      assertFailed(error);
    }
  }
}

function assertFailed(error: unknown): void {
  ok(error instanceof LatticeError, String(error));
  strictEqual(error.code, "disk-full", error.message);
}
