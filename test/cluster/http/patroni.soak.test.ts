/** Only soak runs this file, because it needs Debian's `patroni`, `python3-etcd` and `postgresql`. */
import { expect, onTestFailed, test } from "vitest";
import { ProcessCluster } from "../../harness/clusters/process-cluster.ts";
import { until } from "../../harness/until.ts";
import { hasPatroni, PatroniNode } from "./patroni-node.ts";

const LOGIN = { username: "patroni", password: "secret" };

test.skipIf(!hasPatroni)(
  "patroni forms a cluster, switches over, and fails over after the loss of a member",
  async () => {
    await using cluster = await ProcessCluster.start(3, { hasRealTimeout: true });
    // Patroni must find the other members by itself, because this one will be killed.
    const known = await cluster.leader();
    const etcd3 = { hosts: [known.address] };
    await using one = await PatroniNode.start("one", etcd3);
    await using two = await PatroniNode.start("two", etcd3);
    onTestFailed(() => console.error(one.output, two.output));

    const [first, second] = await roles(one, two);
    await first.sql("create table t as select 1 as n");
    await untilRows(second, "1");

    await until(async () => {
      await first.ask("/switchover", { leader: first.name, candidate: second.name });
      return second.is("primary");
    });
    await until(() => second.sql("insert into t values (2)"));
    await untilRows(first, "1,2");

    await known.end("SIGKILL");
    // Both nodes must still write to the cluster and see its changes.
    await until(
      async () =>
        (await one.ask("/config", { maximum_lag_on_failover: 123_456_789 }, "PATCH").catch(() => undefined))
          ?.ok,
    );
    await until(async () => (await two.ask("/config").catch(() => undefined))?.text.includes("123456789"));

    const [primary, replica] = await roles(one, two);
    await primary.kill("SIGKILL");
    await until(() => replica.is("primary"));
    await until(() => replica.sql("insert into t values (3)"));
    expect(await replica.sql(ROWS)).toBe("1,2,3");
  },
);

test.skipIf(!hasPatroni)("patroni logs in with a password, and holds its lock with a lease", async () => {
  await using cluster = await ProcessCluster.start(1);
  const address = cluster.addresses[0]!;
  await addUser(address);
  // Otherwise patroni 3.0 lists the members before it logs in, which current versions of etcd refuse as well.
  await using node = await PatroniNode.start("one", { hosts: [address], use_proxies: true, ...LOGIN });
  onTestFailed(() => console.error(node.output));
  await until(() => node.is("primary"));
  const metrics = async (): Promise<string> => (await fetch(`http://${address}/metrics`)).text();
  const renewed = /^grpc_server_handled_total{grpc_code="OK",grpc_method="LeaseKeepAlive".*} [1-9]/m;
  await until(async () => renewed.test(await metrics()));
  expect(await metrics()).toContain("\netcd_debugging_mvcc_watcher_total 1\n");
});

const ROWS = "select string_agg(n::text, ',' order by n) from t";

function untilRows(node: PatroniNode, rows: string): Promise<void> {
  return until(async () => expect(await node.sql(ROWS)).toBe(rows));
}

function roles(
  one: PatroniNode,
  two: PatroniNode,
): Promise<readonly [primary: PatroniNode, replica: PatroniNode]> {
  return until(async () => {
    const [primary, replica] = (await one.is("primary")) ? [one, two] : [two, one];
    return (await primary.is("primary")) && (await replica.is("replica")) && ([primary, replica] as const);
  });
}

/** The user may use only patroni's keys. */
async function addUser(address: string): Promise<void> {
  const perm = { permType: "READWRITE", key: btoa("/service/"), range_end: btoa("/service0") };
  for (const [route, request] of [
    ["user/add", { name: "root", password: "root" }],
    ["user/grant", { user: "root", role: "root" }],
    ["role/add", { name: "service" }],
    ["role/grant", { name: "service", perm }],
    ["user/add", { name: LOGIN.username, password: LOGIN.password }],
    ["user/grant", { user: LOGIN.username, role: "service" }],
    ["enable", {}],
  ] as const) {
    const response = await fetch(`http://${address}/v3/auth/${route}`, {
      method: "POST",
      body: JSON.stringify(request),
    });
    expect(await response.json()).toHaveProperty("header");
  }
}
