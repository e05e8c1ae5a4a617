/** Real members, whose system calls strace holds up or records. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ProcessCluster } from "../harness/clusters/process-cluster.ts";
import { until } from "../harness/until.ts";
import { calls, EtcdClient, type MemberProcess } from "../../packages/proof/testkit/src/clusters/index.ts";
import { canDelayDisks, delayDisk, FOREVER_MS, SYNCS, WRITES_AND_SYNCS } from "./chaos/delay-disk.ts";

const CALL = { deadlineMs: 60_000 };

describe.skipIf(!canDelayDisks)("a member's disk", () => {
  let cluster: ProcessCluster;

  beforeAll(async () => {
    // A disk counts as slow after an election timeout.
    cluster = await ProcessCluster.start(3, { hasRealTimeout: true });
  });

  afterAll(() => cluster[Symbol.asyncDispose]());

  it("stalls: the leader says so and hands over, and every member goes on renewing leases", async () => {
    const sick = await cluster.leader();
    const healthy = cluster.members.find((member) => member !== sick)!;
    using client = new EtcdClient(healthy.address);
    const { id } = await until(() => client.call(calls.leaseGrant, { ttl: 600n }, CALL));
    const renewEverywhere = () => Promise.all(cluster.members.map((member) => renew(member, id)));
    // After fast writes, a stall is the greatest surprise.
    for (let left = 50; left > 0; left--) await put(healthy, 1);

    const restore = await delayDisk(sick.pid, { calls: WRITES_AND_SYNCS, ms: FOREVER_MS });
    try {
      const leaderAfterPut = () => put(healthy, 1).then(async () => (await cluster.leader()).name);
      await until(async () => expect(await leaderAfterPut()).not.toBe(sick.name));
      await until(async () => expect(await renewEverywhere()).toEqual([600n, 600n, 600n]));
      await until(() => expect(sick.output).toContain("slow disk: writes to the log take more than 1000 ms"));
      const metrics = await (await fetch(`http://${sick.address}/metrics`)).text();
      expect(metrics).toContain('lattice_disk_slow{part="log"} 1');
    } finally {
      await restore();
    }
    await cluster.untilServing(sick);
    await until(async () => expect(await renewEverywhere()).toEqual([600n, 600n, 600n]));
  });

  it("is never synced by the main thread, not even for a snapshot from the leader or a defragmentation", async () => {
    const leader = await cluster.leader();
    const behind = cluster.members.find((member) => member !== leader)!;
    await behind.end("SIGKILL");
    // More than the log keeps for followers.
    for (let left = 20; left > 0; left--)
      await until(async () => expect(await put(leader, 1 << 20)).toBe(true));
    for (const member of cluster.members) member.pause();
    behind.start();
    using client = new EtcdClient(behind.address);
    await until(async () => expect(await client.call(calls.status, {}, CALL)).toBeDefined());

    const record = join(cluster.directory, "syncs");
    const strace = spawn("strace", ["-f", "-o", record, "-e", `trace=${SYNCS}`, "-p", `${behind.pid}`]);
    const closed = once(strace, "close");
    try {
      await once(strace.stderr, "data");
      for (const member of cluster.members) member.resume();
      await cluster.untilServing(behind);
      await until(async () => {
        const { header } = await client.call(calls.put, { key: Buffer.from("key") }, CALL);
        await client.call(calls.compact, { revision: header!.revision, physical: true }, CALL);
      });
      await client.call(calls.defragment, {}, CALL);
    } finally {
      strace.kill();
      await closed;
    }
    expect(existsSync(join(behind.dataDirectory, "state/1")), "the first state is still there").toBe(false);
    const syncs = readFileSync(record, "utf8")
      .split("\n")
      .filter((line) => line.includes("sync("));
    expect(syncs).not.toEqual([]);
    expect(syncs.filter((line) => Number.parseInt(line, 10) === behind.pid)).toEqual([]);
  });
});

/** Resolves with whether it succeeded. */
async function put({ address }: MemberProcess, bytes: number): Promise<boolean> {
  using client = new EtcdClient(address);
  const request = { key: Buffer.from("key"), value: Buffer.alloc(bytes) };
  return await client.call(calls.put, request, CALL).then(
    () => true,
    () => false,
  );
}

async function renew({ address }: MemberProcess, id: bigint): Promise<bigint | undefined> {
  using client = new EtcdClient(address);
  const stream = client.keepAlive(CALL);
  stream.send({ id });
  try {
    return (await stream.next())?.ttl;
  } finally {
    stream.cancel();
  }
}
