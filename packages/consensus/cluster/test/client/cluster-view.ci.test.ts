import { etcdserverpb } from "@lattice/etcd-proto";
import { LatticeError } from "@lattice/model";
import { daemon } from "@lattice/proto";
import { expect, onTestFinished, test } from "vitest";
import { LocalCluster } from "../../../../../test/harness/clusters/local-cluster.ts";
import { until } from "../../../../../test/harness/until.ts";
import { openClusterView } from "../../src/client/index.ts";
import { type ClusterViewOptions, type OpenClusterView } from "../../src/client/cluster-view.ts";
import { ScriptedMember } from "./scripted-member.ts";

const { ClusterMember_Role: Role } = daemon;

async function view(options: ClusterViewOptions): Promise<OpenClusterView> {
  const opened = await openClusterView(options);
  onTestFinished(() => opened.close());
  return opened;
}

/** Waits until `count` members answer and agree on a leader. */
function settled(clusters: OpenClusterView, count: number): Promise<readonly daemon.ClusterMember[]> {
  return until(async () => {
    const told = await clusters.members();
    const roles = told.filter(({ away }) => away === "").map(({ role }) => role);
    expect(roles.filter((role) => role !== Role.FOLLOWER)).toEqual([Role.LEADER]);
    expect(roles).toHaveLength(count);
    return told;
  });
}

test("one configured member reports all others, which stay known when it is unreachable", async () => {
  await using cluster = await LocalCluster.start(["a", "b", "c"]);
  const clusters = await view({ endpoints: [`http://${cluster.get("a").endpoint}`] });
  const addresses = ["a", "b", "c"].map((name) => cluster.get(name).endpoint);
  const before = await settled(clusters, 3);
  expect(clusters.endpoints).toEqual([addresses[0]]);
  expect(before.map(({ name }) => name).toSorted()).toEqual(["a", "b", "c"]);
  expect(before.map(({ endpoint }) => endpoint).toSorted()).toEqual(addresses.toSorted());
  for (const { id, clusterId, term, committedIndex, appliedIndex, diskBytes, version } of before) {
    expect([id, clusterId, term, committedIndex, appliedIndex, diskBytes]).not.toContain(0n);
    expect(appliedIndex).toBeLessThanOrEqual(committedIndex);
    expect(version).not.toBe("");
  }
  await cluster.stop("a");
  const after = await settled(clusters, 2);
  expect(after.find(({ name }) => name === "a")).toMatchObject({
    role: Role.UNSPECIFIED,
    endpoint: addresses[0],
    away: `no member answers at ${addresses[0]}`,
    term: 0n,
  });
});

test("configured members that do not answer are listed with the reason, and found when they start", async () => {
  const member = await ScriptedMember.start();
  await member.stop();
  const clusters = await view({ endpoints: [member.endpoint] });
  const away = `no member answers at ${member.endpoint}`;
  expect(await clusters.members()).toMatchObject([
    { id: 0n, clusterId: 0n, endpoint: member.endpoint, away },
  ]);
  await member.listen();
  await until(async () => expect(await clusters.members()).toMatchObject([{ away: "" }]));
  expect(member.asked.map(({ method }) => method)).toContain("Status");
});

test("a member that does not respond is unreachable", async () => {
  const member = await ScriptedMember.start();
  member.script.set("Status", ["hang"]);
  const clusters = await view({ endpoints: [member.endpoint] });
  expect(await clusters.members()).toMatchObject([{ away: `${member.endpoint} did not answer in time` }]);
});

test("concurrent calls share one round of requests", async () => {
  const member = await ScriptedMember.start();
  const clusters = await view({ endpoints: [member.endpoint] });
  const [one, other] = await Promise.all([clusters.members(), clusters.members()]);
  expect(one).toEqual(other);
  expect(member.asked.filter(({ method }) => method === "Status")).toHaveLength(1);
});

test("a cluster with authentication shows its members only to its users", async () => {
  const { Auth } = etcdserverpb;
  await using cluster = await LocalCluster.start(["a", "b"]);
  const { client } = cluster.get("a");
  await client.ask(Auth, "UserAdd", { name: "root", password: "secret" });
  await client.ask(Auth, "UserGrantRole", { user: "root", role: "root" });
  await client.ask(Auth, "AuthEnable", {});
  const endpoints = [cluster.get("a").endpoint];
  const user = { name: "root", password: "secret" };
  const known = await view({ endpoints, user });
  expect((await settled(known, 2)).map(({ name }) => name).toSorted()).toEqual(["a", "b"]);
  const stranger = await view({ endpoints });
  await until(async () =>
    expect(await stranger.members()).toMatchObject([
      { name: "", away: "its status needs a login: configure a user of this cluster" },
    ]),
  );
  const mistaken = await view({ endpoints, user: { name: "root", password: "wrong" } });
  expect((await mistaken.members())[0]!.away).toContain("invalid user ID or password");
  // A change of the password revokes all tokens.
  const { token } = await client.ask<{ token: string }>(Auth, "Authenticate", user);
  await client.ask(Auth, "UserChangePassword", user, { token });
  await settled(known, 2);
});

test("an invalid endpoint is refused, and calls fail after close", async () => {
  await expect(openClusterView({ endpoints: ["a:b:c"] })).rejects.toThrow('"a:b:c" is not an endpoint');
  const clusters = await view({ endpoints: ["127.0.0.1:1"] });
  await clusters.close();
  await clusters.close();
  await expect(clusters.members()).rejects.toThrow(LatticeError);
});
