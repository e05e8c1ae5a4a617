import type { MemberId } from "@lattice/raft";
import { expect, it } from "vitest";
import { OPEN_CALLS_MAX } from "../src/limits.ts";
import { OpenCalls } from "../src/open-calls.ts";

it("a call beyond the limit is refused and reported, until another one has its answer", async () => {
  let fullCount = 0;
  const calls = new OpenCalls(2 as MemberId, () => (fullCount += 1));
  const request = new Uint8Array();
  // A real signal looks through all its listeners whenever it gets another one.
  const signal = { addEventListener() {}, removeEventListener() {} } as unknown as AbortSignal;
  const ask = () => calls.ask({ method: "renew", request, signal }, () => true);
  for (let count = 0; count < OPEN_CALLS_MAX; count++) void ask();
  await expect(ask()).rejects.toThrow("too many calls");
  calls.received({ kind: "answer", number: 0, answer: request });
  void ask();
  expect(fullCount).toBe(1);
});
