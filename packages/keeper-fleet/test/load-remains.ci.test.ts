import { tmpdir } from "node:os";
import { expect, it } from "vitest";
import type { Engines } from "../src/engines/engines.ts";
import { encodeChange, encodeFrame, type Change } from "../src/frames/frame.ts";
import { loadRemains, type Head } from "../src/frames/load-team.ts";
import { withScratch } from "../src/frames/snapshots.ts";

const LOG = "stores/a/intentions/log.db";

function frameOf(...changes: Change[]): Uint8Array {
  return encodeFrame(changes.map(encodeChange));
}

function recordAt(key: number): Uint8Array {
  return frameOf(["open", LOG], ["put", "witness", Uint8Array.of(key), Uint8Array.of(key)]);
}

it("reads past a missing frame, a damaged one, and the rename of a lost database", async () => {
  const frames = [
    { seq: 2, body: frameOf(["rename", `${LOG}.new`, LOG]) },
    { seq: 3, body: recordAt(3) },
    { seq: 4, body: recordAt(4).subarray(1) },
    { seq: 6, body: recordAt(6) },
  ];
  const engines = { database: { query: () => Promise.resolve(frames) } } as unknown as Engines;
  const head = { team: "a", seq: 6, snapshotSeq: 0, parts: [] } as unknown as Head;
  await withScratch(tmpdir(), async (into) => {
    expect(await loadRemains(engines, head, { into, signal: new AbortController().signal })).toBe(false);
    await using log = into.open(LOG);
    expect(Array.from(log.table("witness").range(), ([key]) => key[0])).toEqual([3, 6]);
  });
});
