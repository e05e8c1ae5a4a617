import { existsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { startClusterMember } from "../../src/index.ts";
import { timingOf } from "../../src/member/timing.ts";

const REFUSAL = {
  code: "invalid-argument",
  message: expect.stringContaining("must be longer than") as string,
};

test.each([
  [{}, { electionTimeoutMs: 1_000, heartbeatMs: 100 }],
  [{ electionTimeoutMs: 101 }, { electionTimeoutMs: 101, heartbeatMs: 100 }],
  [{ heartbeatMs: 999 }, { electionTimeoutMs: 1_000, heartbeatMs: 999 }],
])("%j is valid", (options, timing) => {
  expect(timingOf(options)).toEqual(timing);
});

test.each([{ electionTimeoutMs: 100 }, { heartbeatMs: 1_000 }, { electionTimeoutMs: 50, heartbeatMs: 60 }])(
  "%j is refused: members would not wait for the next heartbeat",
  (options) => {
    expect(() => timingOf(options)).toThrow(expect.objectContaining(REFUSAL));
  },
);

test("a member with invalid timing does not create its directory", async () => {
  const dataDirectory = join(tmpdir(), `lattice-timing-${process.pid}`);
  const endpoint = { host: "127.0.0.1", port: 0 };
  const options = { name: "m1", dataDirectory, client: endpoint, peer: endpoint, electionTimeoutMs: 100 };
  await expect(startClusterMember(options)).rejects.toMatchObject(REFUSAL);
  expect(existsSync(dataDirectory)).toBe(false);
});
