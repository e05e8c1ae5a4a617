import { etcdserverpb } from "@lattice/etcd-proto";
import { memberId } from "@lattice/raft";
import type { MonotonicClock } from "@lattice/raft-node";
import { expect, test } from "vitest";
import { LocalCluster } from "../../../../../test/harness/clusters/local-cluster.ts";
import { put, range } from "../../../../../test/harness/clusters/requests.ts";
import { RareWarnings } from "../../src/warnings/rare-warnings.ts";
import { requestSummary } from "../../src/warnings/request-summary.ts";
import { warnOfBlocks } from "../../src/warnings/warn-of-blocks.ts";
import { warnOfLostPeers } from "../../src/warnings/warn-of-lost-peers.ts";
import { base64, HttpClient } from "../http/http-client.ts";

/** A log, and a clock whose timers all fire when the test lets time pass. */
function world() {
  const lines: string[] = [];
  const timers: (() => void)[] = [];
  let nowMs = 0;
  const clock: MonotonicClock = {
    nowMs: () => nowMs,
    after: (_, callback) => {
      timers.push(callback);
      return () => {};
    },
  };
  /** Returns the lines since the last call. */
  const pass = (ms: number): string[] => {
    nowMs += ms;
    for (const timer of timers.splice(0)) timer();
    return lines.splice(0);
  };
  const log = (_: string, text: string): void => void lines.push(text);
  return { clock, pass, log, signal: new AbortController().signal };
}

test("slow requests are logged with their keys, and without values or passwords", async () => {
  await using cluster = await LocalCluster.start(1, { slowRequestMs: 0, slowApplyMs: 0, passwordCost: 9 });
  const seat = cluster.get("m1");
  const http = new HttpClient(seat.member);
  await put(seat, "colour", "secret");
  await range(seat, "a", { rangeEnd: Buffer.from("z") });
  await http.call("kv/txn", { success: [{ request_put: { key: base64("k"), value: base64("secret") } }] });
  await http.call("auth/user/add", { name: "ada", password: "secret" });
  const text = cluster.log.join("\n");
  expect(text).toMatch(
    /warn slow request: Put of "colour" \(16 bytes\) took \d+ ms, for the client 127\.0\.0\.1:/,
  );
  expect(text).toContain('slow request: Range from "a" to "z" (6 bytes)');
  expect(text).toContain('slow request: Txn starting with Put of "k" (');
  expect(text).toContain("slow request: UserAdd (");
  expect(text).toMatch(/warn slow apply: .* took \d+ ms/);
  expect(text).not.toContain("secret");
  expect((await http.metrics())["etcd_server_slow_apply_total"]).toBeGreaterThanOrEqual(3);
});

test("a summary is one short line, whatever the request contains", () => {
  const key = Buffer.from(`a\n${"b".repeat(4_000)}`);
  const request = etcdserverpb.PutRequest.toBinary(etcdserverpb.PutRequest.create({ key }));
  expect(requestSummary("Put", request)).toBe(`Put of "a\\n${"b".repeat(126)}"… (4005 bytes)`);
  expect(requestSummary("Txn", Uint8Array.of(0x12, 0xff))).toBe("Txn (2 bytes)");
});

test("warnings about one subject come once a second, and count the others", () => {
  const { pass, ...parts } = world();
  const warnings = new RareWarnings(parts);
  for (const subject of ["a", "a", "b", "a"]) warnings.warn(subject, () => subject);
  expect(pass(1_000)).toEqual(["a", "b"]);
  warnings.warn("a", () => "a");
  expect(pass(0)).toEqual(["a (and 2 more since the last such line)"]);
});

test.each([
  [true, /^the event loop was blocked for about 500 ms, so heartbeats were late: /, 2],
  [false, /^the event loop was blocked for about 500 ms: /, 0],
])("a blocked event loop is logged (leader: %s)", (isOwn, line, lateHeartbeats) => {
  const { pass, ...parts } = world();
  const counts = { lateHeartbeats: 0 };
  warnOfBlocks({ ...parts, heartbeatMs: 100, leadership: { isOwn }, traffic: { size: 2 }, counts });
  expect(pass(200)).toEqual([]);
  expect(pass(525)).toEqual([expect.stringMatching(line)]);
  expect(counts).toEqual({ lateHeartbeats });
});

test("a peer is logged once when it is unreachable, lost or back", () => {
  const { pass, ...parts } = world();
  const counts = { sentBytes: 0, receivedBytes: 0, sendFailures: 0, receiveFailures: 0 };
  const peer = { ...counts, isUp: false, losses: 0, lastFailure: "refused" };
  const traffic = new Map([[memberId(10), peer]]);
  const members = { recorded: [], dialedUrlsOf: () => [] };
  warnOfLostPeers({ ...parts, traffic, members, electionTimeoutMs: 1_000 });
  expect([pass(4_999), pass(1), pass(9_000)]).toEqual([[], ["cannot reach member a: refused"], []]);
  peer.isUp = true;
  expect([pass(100), pass(100)]).toEqual([["is connected to member a"], []]);
  peer.losses += 1;
  expect([pass(100), pass(100), pass(900)]).toEqual([
    ["lost the connection to member a: refused"],
    [],
    ["is connected to member a again"],
  ]);
});
