import type { etcdserverpb } from "@lattice/etcd-proto";
import { expect, test } from "vitest";
import {
  LocalCluster,
  startOneMember,
  type TestMember,
} from "../../../../../test/harness/clusters/local-cluster.ts";
import { askCluster, put, statusOfCall, valueOf } from "../../../../../test/harness/clusters/requests.ts";
import { until } from "../../../../../test/harness/until.ts";

type Added = etcdserverpb.MemberAddResponse;
type Listed = etcdserverpb.MemberListResponse;

function add(seat: TestMember, address: string, isLearner = false): Promise<Added> {
  return askCluster(seat, "MemberAdd", { peerURLs: [`http://${address}`], isLearner });
}

async function listed(seat: TestMember): Promise<string[]> {
  const { members } = await askCluster<Listed>(seat, "MemberList", { linearizable: true });
  return members.map(({ name, isLearner }) => `${name}${isLearner ? " (learner)" : ""}`).toSorted();
}

test("a member can be added as a learner, join and be promoted, and another can be removed", async () => {
  await using cluster = await LocalCluster.start(3);
  const follower = await cluster.follower();
  await put(follower, "k", "1");
  const address = await cluster.addressOf("m4");
  const { member, members: all } = await add(follower, address, true);
  expect(member).toMatchObject({ name: "", isLearner: true, peerURLs: [`http://${address}`] });
  expect(all).toHaveLength(4);
  expect(await statusOfCall(add(follower, address, true))).toBe("9 etcdserver: Peer URLs already exists");
  expect(await statusOfCall(add(follower, "127.0.0.1:1", true))).toBe(
    "9 etcdserver: too many learner members in cluster",
  );

  const learner = await cluster.start("m4", { join: [await cluster.addressOf("m1"), "127.0.0.1:1"] });
  expect(BigInt(learner.member.id)).toBe(member!.id);
  expect(learner.member.clusterId).toBe(follower.member.clusterId);
  await cluster.leader();
  expect(await valueOf(learner, "k", { serializable: true })).toBe("1");
  expect(await statusOfCall(put(learner, "k", "2"))).toBe("9 etcdserver: rpc not supported for learner");
  await until(async () => (await listed(follower)).includes("m4 (learner)"));

  const { members: promoted } = await askCluster<Listed>(follower, "MemberPromote", { id: member!.id });
  expect(promoted.every(({ isLearner }) => !isLearner)).toBe(true);
  expect(await statusOfCall(askCluster(follower, "MemberPromote", { id: member!.id }))).toBe(
    "9 etcdserver: can only promote a learner member",
  );
  await cluster.leader();
  await put(learner, "k", "2");

  // Neither the leader nor the member that is asked.
  const leader = await cluster.leader();
  const other = cluster.all.find((each) => ![leader.name, learner.name].includes(each.name))!;
  const { members: left } = await askCluster<Listed>(learner, "MemberRemove", {
    id: BigInt(other.member.id),
  });
  expect(left).toHaveLength(3);
  expect(await statusOfCall(askCluster(learner, "MemberRemove", { id: 5n }))).toBe(
    "5 etcdserver: member not found",
  );
  expect(await cluster.clock.hurry(other.member.ended)).toMatchObject({ reason: "removed" });
  await put(learner, "k", "3");
  expect(await listed(learner)).toHaveLength(3);
});

test("a member that was offline follows a leader that was added meanwhile", async () => {
  await using cluster = await LocalCluster.start(3);
  await cluster.stop("m1");
  await cluster.leader();
  const second = cluster.get("m2");
  const third = cluster.get("m3");
  const address = await cluster.addressOf("m4");
  const { member } = await add(third, address, true);
  const added = await cluster.join("m4");
  await cluster.clock.hurry(added.member.ready());
  await cluster.leader();
  await askCluster(third, "MemberPromote", { id: member!.id });
  await cluster.lead("m4");
  await askCluster(third, "MemberRemove", { id: BigInt(second.member.id) });
  await cluster.ended("m2");
  await cluster.start("m1", { initial: undefined });
  expect(await cluster.leader()).toBe(added);
});

test("changes that could cost the majority and invalid addresses are refused", async () => {
  await using cluster = await LocalCluster.start(1);
  const [only] = cluster.all as [TestMember];
  expect(await statusOfCall(askCluster(only, "MemberRemove", { id: BigInt(only.member.id) }))).toBe(
    "9 etcdserver: re-configuration failed due to not enough started members",
  );
  for (const url of ["127.0.0.1:1", "http://127.0.0.1", "http://127.0.0.1:1/x", ""]) {
    expect(await statusOfCall(askCluster(only, "MemberAdd", { peerURLs: [url] }))).toBe(
      "3 etcdserver: given member URLs are invalid",
    );
  }
  expect(await statusOfCall(askCluster(only, "MemberAdd", { peerURLs: [] }))).toBe(
    "3 etcdserver: given member URLs are invalid",
  );
  // A new member must start before the next one can be added.
  const address = await cluster.addressOf("m2");
  await add(only, address);
  const second = await cluster.join("m2");
  await cluster.leader();
  await put(second, "k", "1");
  await until(async () => (await listed(only)).includes("m2"));
  const third = await cluster.addressOf("m3");
  await add(only, third);
  expect(await statusOfCall(add(only, await cluster.addressOf("m4")))).toBe(
    "9 etcdserver: re-configuration failed due to not enough started members",
  );
});

test("addresses can be changed, and clients see those of all members", async () => {
  await using cluster = await LocalCluster.start(3);
  const follower = await cluster.follower();
  const id = BigInt(follower.member.id);
  const own = (await askCluster<Listed>(follower, "MemberList")).members.find((each) => each.id === id);
  expect(own).toMatchObject({ name: follower.name, clientURLs: [`http://${follower.endpoint}`] });
  const taken = (await cluster.leader()).name;
  const others = `http://${await cluster.addressOf(taken)}`;
  expect(await statusOfCall(askCluster(follower, "MemberUpdate", { id, peerURLs: [others] }))).toBe(
    "9 etcdserver: Peer URLs already exists",
  );
  const peerURLs = [`http://${await cluster.addressOf(follower.name)}`, "http://127.0.0.1:1"];
  const { members: all } = await askCluster<Listed>(follower, "MemberUpdate", { id, peerURLs });
  expect(all.find((each) => each.id === id)!.peerURLs).toEqual(peerURLs);
  await put(follower, "k", "1");
});

test("a member can tell the others another address than the one on which it listens", async () => {
  const peer = { host: "127.0.0.1", port: 0, advertise: "127.0.0.1:1" };
  await using one = await startOneMember({ peer, initial: { members: { m1: peer.advertise } } });
  const { members } = await askCluster<Listed>(one, "MemberList");
  expect(members).toMatchObject([{ peerURLs: ["http://127.0.0.1:1"] }]);
});
