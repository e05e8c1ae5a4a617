/** Members of the previous release and of today send each other their whole state. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import {
  calls,
  EtcdClient,
  etcdserverpb,
  type MemberProcess,
} from "../../../packages/proof/testkit/src/clusters/index.ts";
import type { ProcessCluster } from "../../harness/clusters/process-cluster.ts";
import { expectSameState, update, type MixedCluster } from "./mixed-cluster.ts";

/** The current member sends its state to an old one, and gets that of the other. */
export async function expectStatesExchanged({ cluster, first, second, third }: MixedCluster): Promise<void> {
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

/** Today's member starts without its state, and with a log that cannot rebuild it. The others repair it. */
export async function expectRepaired({ cluster, first }: MixedCluster): Promise<void> {
  await first.end("SIGTERM");
  rmSync(join(first.dataDirectory, "state"), { recursive: true });
  await update(cluster, first);
  await expectSameState(cluster);
  expect(first.output).toContain("is repaired with the state of member");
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
