/** Prometheus's own linter reads the metrics of each kind of server. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { versionOf } from "../../packages/proof/testkit/src/clusters/index.ts";
import { LocalCluster } from "../harness/clusters/local-cluster.ts";
import { put } from "../harness/clusters/requests.ts";
import { IN_PROCESS, newKeeper, newNode, startNode } from "../harness/daemons/index.ts";

/** Returns one line for each problem, which starts with the name of its metric. */
function problemsIn(metrics: string): string[] {
  const { status, stderr } = spawnSync("promtool", ["check", "metrics"], {
    input: metrics,
    encoding: "utf8",
  });
  const problems = stderr.split("\n").filter((line) => line !== "");
  expect(status, stderr).toBe(problems.length === 0 ? 0 : 3);
  return problems;
}

async function scrape(url: string | URL, headers: Record<string, string> = {}): Promise<string> {
  return await (await fetch(url, { headers })).text();
}

describe.skipIf(versionOf("promtool", "--version") === undefined)("promtool accepts the metrics", () => {
  it("of a node and its keeper", async () => {
    const keeper = newKeeper(IN_PROCESS);
    const ann = newNode({ ...IN_PROCESS, env: { LATTICE_WEB: "0" } });
    const [ofKeeper, ofAnn, ben] = await Promise.all([
      keeper.start("--metrics", "0", "--json"),
      ann.start("--json"),
      startNode(IN_PROCESS),
    ]);
    // A metric without samples is left out, so there must be a store, a peer and a request.
    await ann.answer("store", "create", "--root", "--encrypt");
    await ann.answer("keeper", "add", await keeper.token());
    await ann.admit(ben);
    await ann.answer("put", "a", "1", "--wait", "all");
    const url = new URL("/metrics", (JSON.parse(ofAnn) as { web: string }).web);
    const token = readFileSync(join(ann.dataDirectory, "lattice.token"), "utf8").trim();
    await scrape(url);

    const nodeMetrics = await scrape(url, { authorization: `Bearer ${token}` });
    expect(nodeMetrics).toMatch(/^lattice_peer_lag_intentions\{/m);
    expect(nodeMetrics).toMatch(/^lattice_http_requests_total\{/m);
    expect.soft(problemsIn(nodeMetrics)).toEqual([]);
    const keeperMetrics = await scrape((JSON.parse(ofKeeper) as { metrics: string }).metrics);
    // The team, and the account of its owner as a guest.
    expect(keeperMetrics).toMatch(/^lattice_keeper_teams 2$/m);
    expect.soft(problemsIn(keeperMetrics)).toEqual([]);
  });

  it("of the members of a cluster, except the names that are etcd's", async () => {
    await using cluster = await LocalCluster.start(2);
    await put(cluster.get("m1"), "a", "1");
    for (const { endpoint } of cluster.all) {
      const metrics = await scrape(`http://${endpoint}/metrics`);
      expect(metrics).toMatch(/^etcd_network_peer_sent_bytes_total\{/m);
      // against-etcd.ci.test.ts checks that etcd has each name with this prefix.
      expect(problemsIn(metrics).filter((problem) => !problem.startsWith("etcd_"))).toEqual([]);
    }
  });
});
