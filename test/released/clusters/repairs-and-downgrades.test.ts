/** Members of a release and of today send each other their whole state, and updates are taken back. */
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
import { CURRENT } from "../../harness/clusters/programs.ts";
import { releasesFrom, sampleOf } from "../../harness/releases/index.ts";
import {
  expectSameState,
  startMixedCluster,
  untilStatus,
  update,
  type MixedCluster,
} from "./mixed-cluster.ts";
import { underLoad } from "./under-load.ts";

describe("a cluster", () => {
  it.each(sampleOf(releasesFrom("0.3")))(
    "of release %s exchanges its state with a current member, repairs it, and lets it be downgraded",
    async (release) => {
      const mixed = await startMixedCluster(release);
      const { cluster, released, first } = mixed;
      await expectStatesExchanged(mixed);
      await loseState(cluster, first);
      expect(first.output).toContain("is repaired with the state of member");
      await update(cluster, first, released);
      await expectSameState(cluster);
    },
  );

  it("of release 0.1 exchanges its state with a current member, and can be downgraded under load until all are updated", async () => {
    const mixed = await startMixedCluster("0.1");
    const { cluster, released, first, second, third } = mixed;
    await expectStatesExchanged(mixed);
    const { run, expectSame } = await underLoad(cluster);

    await run([second, CURRENT]);
    await untilStatus(cluster, /\ncluster version 1; version 4 waits for n3$/);
    await expectSame();

    await run([first, released]);
    await untilStatus(cluster, /\ncluster version 1; version 4 waits for n(1, n3|3, n1)$/);
    await expectSame();

    await run([third, CURRENT], [first, CURRENT]);
    await untilStatus(cluster, /\ncluster version 4$/);

    // After a kill, the state on disk is older than the cluster version, which the member then learns from
    // the log or its peers.
    for (const [member, signal] of [
      [third, "SIGKILL"],
      [second, "SIGTERM"],
    ] as const) {
      const printed = member.output.length;
      await member.end(signal);
      // A member that is sent away ends after an election timeout.
      await cluster.restart(member, { program: released, hasRealTimeout: true });
      await member.ended();
      expect(member.ending).toBe(1);
      expect(member.output.slice(printed)).toMatch(
        /This Lattice is too old for the cluster\. Update Lattice, then start the member again\.|too old for cluster version 4/,
      );
      await run([member, CURRENT]);
      await expectSame();
    }
  });

  it("of release 0.2 can be downgraded under load, and replaces a current member that has lost its state", async () => {
    const { cluster, released, first, second } = await startMixedCluster("0.2");
    const { run, expectSame } = await underLoad(cluster);
    await run([second, CURRENT], [first, released]);
    await expectSame();

    // Only the second member is current now, and release 0.2 cannot repair it.
    await writeMuch(second);
    await loseState(cluster, second);
    expect(second.output).toMatch(/run an older release.*\n.*continues as the new member/);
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
