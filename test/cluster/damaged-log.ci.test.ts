/** A real process, because one without sockets and timers ends. */
import { expect, it } from "vitest";
import { damageLog } from "../harness/clusters/damage-log.ts";
import { ProcessCluster } from "../harness/clusters/process-cluster.ts";
import { until } from "../harness/until.ts";
import { type MemberProcess } from "../../packages/proof/testkit/src/clusters/index.ts";

it("a member with a damaged log waits for the others to come back", async () => {
  // After all members were down, only a timeout starts an election.
  await using cluster = await ProcessCluster.start(3, { hasRealTimeout: true });
  const [damaged, ...others] = cluster.members as [MemberProcess, ...MemberProcess[]];
  await cluster.kill();
  damageLog(damaged.dataDirectory);

  damaged.start();
  await until(() => expect(damaged.output).toContain("asking the cluster to replace"));
  for (const member of others) member.start();
  const outcome = () => (damaged.isRunning ? damaged.output : `exit ${damaged.ending}`);
  await until(() => expect(outcome()).toMatch(/continues as the new member|^exit/));
  expect(outcome()).toContain("continues as the new member");
});
