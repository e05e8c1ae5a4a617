import { memberId } from "@lattice/raft";
import { MemoryPeers } from "@lattice/raft-net/testing";
import { expect, it } from "vitest";
import { RaftCluster } from "../../../../test/harness/clusters/raft-cluster.ts";
import { until } from "../../../../test/harness/until.ts";

const LEASES = { electionTimeoutMs: 300, heartbeatMs: 20, lease: { driftMax: 0.1 } };

/** Member 1 leads, loses all messages, and is asked for a read. */
async function readAlone(third: object) {
  let isCut = false;
  const refused: number[] = [];
  const peers = new MemoryPeers({ carry: (_, arrive) => void (isCut || setImmediate(arrive)) });
  await using cluster = new RaftCluster(3, { peers, raft: LEASES, random: () => 0.9 });
  const { node } = await cluster.start(
    memberId(1),
    { leaseRefused: (id) => refused.push(id) },
    { random: () => 0 },
  );
  await cluster.start(memberId(2));
  await cluster.start(memberId(3), {}, { raft: { ...LEASES, ...third } });
  await until(() => node.leader === 1);
  await node.propose(Buffer.from("a=1"));
  await cluster.clock.pass(2 * LEASES.electionTimeoutMs);
  isCut = true;
  const result = await node.readBarrier().then(
    () => "answered",
    () => "refused",
  );
  return { result, refused };
}

it("a leader answers a read from its lease if all members have leases", async () => {
  expect(await readAlone({})).toEqual({ result: "answered", refused: [] });
});

it.each([{ lease: undefined }, { electionTimeoutMs: 299 }])(
  "a leader uses no lease while a member may vote too early: %o",
  async (third) => {
    expect(await readAlone(third)).toEqual({ result: "refused", refused: [3] });
  },
);
