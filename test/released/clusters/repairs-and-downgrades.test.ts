/** Members of the previous release and of today send each other their whole state, and updates are taken back. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  calls,
  EtcdClient,
  etcdserverpb,
  type MemberProcess,
} from "../../../packages/proof/testkit/src/clusters/index.ts";
import type { ProcessCluster } from "../../harness/clusters/process-cluster.ts";
import { expectSameState, startMixedCluster, update, type MixedCluster } from "./mixed-cluster.ts";

describe("a cluster of the previous release", () => {
  it("exchanges its state with a current member, repairs it, and lets it be downgraded", async () => {
    const mixed = await startMixedCluster();
    const { cluster, released, first } = mixed;
    await expectStatesExchanged(mixed);
    await loseState(cluster, first);
    expect(first.output).toContain("is repaired with the state of member");
    await update(cluster, first, released);
    await expectSameState(cluster);
  });
});

/** The current member sends its state to an old one, and gets that of the other. */
async function expectStatesExchanged({ cluster, first, second, third }: MixedCluster): Promise<void> {
  await sendState(cluster, first, third);
  await sendState(cluster, second, first);
}

/** The leader sends its whole state to a member that was away for long. */
async function sendState(
  cluster: ProcessCluster,
  leader: MemberProcess,
  behind: MemberProcess,
): Promise<void> {
  await cluster.lead(leader.name);
  // The leader decides when it truncates its log, so this may take several rounds.
  do {
    await behind.end("SIGKILL");
    await writeMuch(leader);
    behind.start();
    await cluster.untilServing(behind);
    await expectSameState(cluster);
  } while (!behind.output.includes("its state came from the leader"));
}

/** Today's member starts without its state, and with a log that cannot rebuild it. */
async function loseState(cluster: ProcessCluster, member: MemberProcess): Promise<void> {
  await member.end("SIGTERM");
  rmSync(join(member.dataDirectory, "state"), { recursive: true });
  await update(cluster, member);
  await expectSameState(cluster);
}

/** More than the log keeps for slow members. Little of it reaches the state, which the tests hash many times. */
async function writeMuch({ address }: MemberProcess): Promise<void> {
  using client = new EtcdClient(address);
  const value = Buffer.alloc(1_000_000, "x");
  const requestPut = etcdserverpb.PutRequest.create({ key: Buffer.from("much"), value });
  await client.call(calls.put, requestPut);
  // Without a comparison, a transaction never takes this branch.
  const failure = [{ request: { oneofKind: "requestPut" as const, requestPut } }];
  for (let at = 0; at < 15; at++) await client.call(calls.txn, { failure });
}
