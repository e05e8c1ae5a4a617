/** A cluster of the previous release, whose members a test updates and downgrades one by one. */
import { createHash } from "node:crypto";
import { expect, onTestFinished } from "vitest";
import {
  calls,
  EtcdClient,
  etcdserverpb,
  GrpcChannel,
  lattice,
  type MemberProcess,
  type ServerProgram,
} from "../../../packages/proof/testkit/src/clusters/index.ts";
import { ProcessCluster } from "../../harness/clusters/process-cluster.ts";
import { CURRENT, runCluster } from "../../harness/clusters/programs.ts";
import { previousCommand } from "../../harness/releases/index.ts";
import { until } from "../../harness/until.ts";

export interface MixedCluster {
  readonly cluster: ProcessCluster;
  readonly released: ServerProgram;
  readonly first: MemberProcess;
  readonly second: MemberProcess;
  readonly third: MemberProcess;
}

const FLAGS = ["--store", "notes=core:kvstore", "--verbose", "--bcrypt-cost", "4"];

/** Three members of the release form a cluster, and then the first one is updated. The cluster ends with the test. */
export async function startMixedCluster(): Promise<MixedCluster> {
  const released = lattice(previousCommand());
  const cluster = await ProcessCluster.start(3, { program: released, flags: FLAGS }, { program: CURRENT });
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  const [first, second, third] = cluster.members as [MemberProcess, MemberProcess, MemberProcess];
  return { cluster, released, first, second, third };
}

export async function update(
  cluster: ProcessCluster,
  member: MemberProcess,
  program = CURRENT,
): Promise<void> {
  await cluster.restart(member, { program });
  await cluster.untilServing(member);
}

export function untilStatus({ addresses }: ProcessCluster, pattern: RegExp): Promise<void> {
  return until(async () =>
    expect(await runCluster("status", "--endpoints", addresses.join(","))).toMatch(pattern),
  );
}

/** Compares the whole state of the members, once all have applied the same entries. Nobody may write meanwhile. */
export async function expectSameState({ addresses }: ProcessCluster): Promise<void> {
  const applied = () => Promise.all(addresses.map(appliedIndex));
  const hashes = await until(async () => {
    const before = await applied();
    const taken = await Promise.all(addresses.map(stateHash));
    return new Set([...before, ...(await applied())]).size === 1 && taken;
  });
  expect(new Set(hashes).size).toBe(1);
}

async function appliedIndex(address: string): Promise<bigint> {
  using client = new EtcdClient(address);
  return (await client.call(calls.status, {})).raftAppliedIndex;
}

async function stateHash(address: string): Promise<string> {
  using channel = new GrpcChannel(address);
  const metadata = { "lattice-snapshot-format": "lattice" };
  const stream = channel.stream("/etcdserverpb.Maintenance/Snapshot", { metadata });
  stream.send(new Uint8Array());
  stream.end();
  const hash = createHash("sha256");
  for await (const part of stream.messages) hash.update(etcdserverpb.SnapshotResponse.fromBinary(part).blob);
  return hash.digest("hex");
}
