/** Uses release 0.1's `lattice cluster` with today's member. */
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { until } from "../harness/until.ts";
import { LATTICE } from "../../apps/cli/demo/node-process.ts";
import { GrpcClient } from "../../packages/consensus/cluster/test/etcd/grpc-client.ts";
import { etcdserverpb, lattice, TestCluster } from "../../packages/testkit/src/clusters/index.ts";
import { isReleasedMissing, releasedCommand } from "../harness/daemons/index.ts";

it.skipIf(isReleasedMissing)(
  "both commands show the status of a cluster to a user without roles",
  async () => {
    const directory = mkdtempSync(join(tmpdir(), "lattice-released-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    await using cluster = await TestCluster.start({ program: lattice(LATTICE), size: 1, directory });
    const client = new GrpcClient(cluster.addresses[0]!);
    onTestFinished(() => client.close());
    const { Auth, Maintenance } = etcdserverpb;
    for (const name of ["root", "ann"]) await client.ask(Auth, "UserAdd", { name, password: "secret" });
    await client.ask(Auth, "UserGrantRole", { user: "root", role: "root" });
    await client.ask(Auth, "AuthEnable", {});
    const anonymous = (): Promise<unknown> => client.ask(Maintenance, "Status", {}).catch(String);
    await until(async () => expect(await anonymous()).toContain("user name is empty"));
    const env = { ...process.env, LATTICE_ENDPOINTS: cluster.addresses[0], LATTICE_USER: "ann:secret" };
    for (const command of [releasedCommand("0.1"), LATTICE]) {
      const { stdout } = await promisify(execFile)(process.execPath, [command, "cluster", "status"], { env });
      expect(stdout).toMatch(/ n1 .* leader /);
    }
  },
);
