import { setImmediate as turn } from "node:timers/promises";
import { expect, it } from "vitest";
import { RaftCluster } from "../../../../test/harness/clusters/raft-cluster.ts";
import { until } from "../../../../test/harness/until.ts";
import { reasonOf } from "../src/index.ts";

it("a single member answers proposals", async () => {
  await using cluster = await RaftCluster.start(1);
  const { node, machine } = await cluster.leader();
  expect(await node.propose(Buffer.from("a=1"))).toBe("2: a is 1");
  expect(machine.get("a")).toBe("1");
  expect(machine.get("begun")).toBe("yes");
});

it("the leader and its followers answer proposals, and every member applies them", async () => {
  await using cluster = await RaftCluster.start(3);
  const leader = await cluster.leader();
  const follower = await cluster.follower();
  expect(await leader.node.propose(Buffer.from("a=1"))).toBe("2: a is 1");
  expect(await follower.node.propose(Buffer.from("b=2"))).toBe("3: b is 2");
  expect(follower.machine.get("b")).toBe("2");
  await until(() => [...cluster.members.values()].every(({ machine }) => machine.get("b") === "2"));
});

it("requests of one turn share an entry", async () => {
  await using cluster = await RaftCluster.start(3);
  const leader = await cluster.leader();
  await leader.node.propose(Buffer.from("a=0"));
  const before = leader.node.status().last.index;
  const results = await Promise.all(
    Array.from({ length: 100 }, (_, at) => leader.node.propose(Buffer.from(`a=${at}`))),
  );
  expect(new Set(results).size).toBe(100);
  expect(leader.node.status().last.index).toBe(before + 1);
});

it("a read barrier on a follower shows every write that the leader has acknowledged", async () => {
  await using cluster = await RaftCluster.start(3);
  const leader = await cluster.leader();
  const follower = await cluster.follower();
  for (let at = 0; at < 50; at++) {
    await leader.node.propose(Buffer.from(`a=${at}`));
    await follower.node.readBarrier();
    expect(follower.machine.get("a")).toBe(String(at));
  }
});

it("without a majority, requests fail at once because there is no leader", async () => {
  await using cluster = await RaftCluster.start(3);
  const { node } = await cluster.leader();
  for (const id of [...cluster.members.keys()]) if (id !== node.id) await cluster.kill(id);
  await until(() => node.leader === 0);
  await until(() => node.status().role === "pre-candidate");
  const error = await node.propose(Buffer.from("a=1")).catch((each: unknown) => each);
  expect(reasonOf(error)).toBe("no-leader");
  const readError = await node.readBarrier().catch((each: unknown) => each);
  expect(reasonOf(readError)).toBe("no-leader");
});

it("a cluster continues after its leader is killed, and accepts it back", async () => {
  await using cluster = await RaftCluster.start(3);
  const leader = await cluster.leader();
  await leader.node.propose(Buffer.from("a=1"));
  await cluster.kill(leader.node.id);
  const next = await cluster.leader();
  await next.node.propose(Buffer.from("a=2"));
  const back = await cluster.start(leader.node.id);
  await until(() => back.machine.get("a") === "2");
  await back.node.propose(Buffer.from("a=3"));
  expect(back.machine.get("a")).toBe("3");
});

it("callers that keep proposing let the event loop run, even if writes end at once", async () => {
  await using cluster = await RaftCluster.start(1);
  const { disk } = [...cluster.places.values()][0]!;
  const { node } = await cluster.leader();
  await node.propose(Buffer.from("a=0"));
  let count = 0;
  const keepProposing = async () => {
    for (; count < 200; count++) await node.propose(Buffer.from("a=1"));
  };
  // One slow write puts the two callers out of step.
  disk.hold();
  const first = keepProposing();
  await turn();
  const second = keepProposing();
  disk.release();
  await turn();
  expect(count).toBeLessThan(10);
  await Promise.all([first, second]);
});
