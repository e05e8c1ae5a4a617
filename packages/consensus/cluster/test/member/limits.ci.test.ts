import { readFileSync } from "node:fs";
import { join } from "node:path";
import { etcdserverpb } from "@lattice/etcd-proto";
import { LatticeError } from "@lattice/model";
import { expect, test } from "vitest";
import { freePort } from "../../../../../test/harness/free-port.ts";
import { startOneMember } from "../../../../../test/harness/clusters/local-cluster.ts";
import { until } from "../../../../../test/harness/until.ts";
import { LIMIT_LOG_MS } from "../../src/limits.ts";
import { RequestKind } from "../../src/machine/request.ts";
import { MemberCounts } from "../../src/http/metrics/member-counts.ts";
import { RaftMemberPort, type RaftMemberPortOptions } from "../../src/member/raft-member-port.ts";
import { LimitReports } from "../../src/warnings/limit-reports.ts";
import { GrpcClient } from "../etcd/grpc-client.ts";
import { base64, HttpClient } from "../http/http-client.ts";

const FULL = "all 3 are in use, so new clients are refused";

test.each(["own", "native"] as const)(
  "a member without a free connection says so (%s)",
  async (frontKind) => {
    const lines: string[] = [];
    const port = await freePort();
    await using one = await startOneMember({
      ...{ frontKind, connectionsMax: 3, streamsMax: 7, metrics: [{ host: "127.0.0.1", port }] },
      log: (_level, text) => lines.push(text),
    });
    one.client.close();
    const http = new HttpClient(one.member);
    const monitor = new HttpClient(one.member, { port });
    await until(async () => expect(await monitor.metrics()).toMatchObject({ lattice_client_connections: 0 }));
    const watches = [1, 2, 3].map(() => http.stream("watch"));
    for (const watch of watches) watch.send({ create_request: { key: base64("k") } });
    await Promise.all(watches.map((watch) => watch.next()));

    const refused = new GrpcClient(one.endpoint);
    await expect(refused.ask(etcdserverpb.KV, "Range", { key: Uint8Array.of(1) })).rejects.toThrow();
    refused.close();
    for (const each of [http, monitor]) {
      expect(await each.line("/health")).toBe(`503 {"health":"false","reason":"CONNECTIONS ${FULL}"}\n`);
      expect(await each.line("/readyz")).toContain(`[-]free_connections failed: ${FULL}`);
      expect(await each.line("/livez")).toBe("200 ok\n");
      expect((await each.ask("/health?serializable=true")).status).toBe(200);
    }
    const metrics = await monitor.metrics();
    expect(metrics).toMatchObject({
      'lattice_limit{limit="connections"}': 3,
      'lattice_limit{limit="streams"}': 7,
      'lattice_limit_met_total{limit="streams"}': 0,
    });
    expect(metrics['lattice_limit_met_total{limit="connections"}']).toBeGreaterThanOrEqual(5);
    expect(lines.filter((line) => line.includes("met the limit"))).toEqual([
      expect.stringContaining("ulimit -n"),
    ]);

    for (const watch of watches) watch[Symbol.dispose]();
    await until(async () => expect((await http.ask("/health")).status).toBe(200));
  },
);

test.each([
  ["too-many-requests", 2],
  ["timeout", 0],
])("a read and a write that fail with %s make %i reports of a full queue", async (reason, expected) => {
  let fullCount = 0;
  const refuse = () => Promise.reject(new LatticeError("unavailable", "no", { details: { reason } }));
  const counts = new MemberCounts();
  const port = new RaftMemberPort({
    node: { propose: refuse, readBarrier: refuse },
    counts,
    onFull: () => (fullCount += 1),
  } as unknown as RaftMemberPortOptions);
  await expect(port.readBarrier()).rejects.toThrow("etcdserver: ");
  await expect(port.proposeOwn(RequestKind.PUT, new Uint8Array())).rejects.toThrow("etcdserver: ");
  expect(fullCount).toBe(expected);
  const labels = { success: "false", type: "Put" };
  expect(counts.requests.metric().samples).toContainEqual({ suffix: "_count", labels, value: 1 });
});

test("a limit is always counted, and logged once a minute", () => {
  const lines: string[] = [];
  let nowMs = 0;
  const { met, counts } = new LimitReports(
    (_level, text) => lines.push(text.replace(/: .*?(?= \(and|$)/, "")),
    () => nowMs,
  );
  for (const limit of ["calls", "calls", "tokens"] as const) met(limit);
  nowMs = LIMIT_LOG_MS;
  met("calls");
  expect(lines).toEqual([
    'met the limit "calls"',
    'met the limit "tokens"',
    'met the limit "calls" (and 1 more since the last such line)',
  ]);
  expect([counts.get("calls"), counts.get("logins")]).toEqual([3, 0]);
});

test("the manual lists every limit", () => {
  const manual = readFileSync(join(import.meta.dirname, "../../../../../docs/reference/limits.md"), "utf8");
  const { counts } = new LimitReports(
    () => {},
    () => 0,
  );
  expect([...counts.keys()].filter((limit) => !manual.includes(`| \`${limit}\` |`))).toEqual([]);
});
