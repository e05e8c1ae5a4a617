/** Uses the `lattice cluster` of each release with today's member. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { ProcessCluster } from "../harness/clusters/process-cluster.ts";
import { until } from "../harness/until.ts";
import { LATTICE } from "../../apps/cli/demo/node-process.ts";
import { GrpcClient } from "../../packages/consensus/cluster/test/etcd/grpc-client.ts";
import { etcdserverpb } from "../../packages/proof/testkit/src/clusters/index.ts";
import { releasedCommand, RELEASES } from "../harness/releases/index.ts";

it("all commands show the status of a cluster to a user without roles", async () => {
  await using cluster = await ProcessCluster.start(1, { flags: ["--bcrypt-cost", "4"] });
  const client = new GrpcClient(cluster.addresses[0]!);
  onTestFinished(() => client.close());
  const { Auth, Maintenance } = etcdserverpb;
  for (const name of ["root", "ann"]) await client.ask(Auth, "UserAdd", { name, password: "secret" });
  await client.ask(Auth, "UserGrantRole", { user: "root", role: "root" });
  await client.ask(Auth, "AuthEnable", {});
  const anonymous = (): Promise<unknown> => client.ask(Maintenance, "Status", {}).catch(String);
  await until(async () => expect(await anonymous()).toContain("user name is empty"));
  const env = { ...process.env, LATTICE_ENDPOINTS: cluster.addresses[0], LATTICE_USER: "ann:secret" };
  for (const command of [...RELEASES.map(releasedCommand), LATTICE]) {
    const status = () => promisify(execFile)(process.execPath, [command, "cluster", "status"], { env });
    // The command waits only briefly for each member.
    await until(async () => expect((await status()).stdout).toMatch(/ n1 .* leader /));
  }
});
