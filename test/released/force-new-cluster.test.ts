/** Recovers a killed cluster of a release from one follower. */
import { rmSync } from "node:fs";
import { Etcd3 } from "etcd3";
import { expect, onTestFinished, test } from "vitest";
import { ProcessCluster } from "../harness/clusters/process-cluster.ts";
import { CURRENT, runCluster } from "../harness/clusters/programs.ts";
import { until } from "../harness/until.ts";
import {
  calls,
  EtcdClient,
  lattice,
  type MemberProcess,
} from "../../packages/proof/testkit/src/clusters/index.ts";
import { releasedCommand, releasesFrom, sampleOf } from "../harness/releases/index.ts";

const FLAGS = ["--store", "notes=core:kvstore", "--bcrypt-cost", "4"];

function answer({ address }: MemberProcess, ...words: string[]): Promise<string> {
  return runCluster(...words, "--endpoints", address, "--user", "root:secret");
}

test.each(sampleOf(releasesFrom("0.2")))(
  "--force-new-cluster keeps every write, user, lease and store of release %s",
  async (release) => {
    await using cluster = await ProcessCluster.start(3, {
      program: lattice(releasedCommand(release)),
      flags: FLAGS,
    });
    const open = ({ address }: MemberProcess, options = {}): Etcd3 => {
      const client = new Etcd3({ hosts: `http://${address}`, ...options });
      onTestFinished(() => client.close());
      return client;
    };
    const asRoot = { auth: { username: "root", password: "secret" } };
    const leader = await cluster.leader();
    const [survivor, third] = cluster.members.filter((each) => each !== leader) as [
      MemberProcess,
      MemberProcess,
    ];
    // From now on, the survivor has every acknowledged write.
    await third.end("SIGKILL");
    using plain = new EtcdClient(leader.address);
    const { id: lease } = await plain.call(calls.leaseGrant, { id: 7n, ttl: 3_600n });
    await plain.call(calls.put, { key: Buffer.from("leased"), lease });
    const etcd = open(leader);
    await (await etcd.user("root").create("secret")).addRole(await etcd.role("root").create());
    await etcd.auth.authEnable();
    await answer(leader, "store", "notes", "put", "note", "kept");
    // The survivor's disk does not say yet that this write is committed.
    await open(leader, asRoot).put("last").value("acknowledged");
    await cluster.kill();

    await cluster.restart(survivor, { program: CURRENT, flags: [...FLAGS, "--force-new-cluster"] });
    await until(() => expect(survivor.output).toMatch(/is now the only member[^]*is the leader/));
    for (const old of [leader, third]) old.start();
    for (const old of [leader, third]) {
      await old.ended();
      expect(old.output).toMatch(/\nerror: .*another member was started with --force-new-cluster.*\n$/);
    }

    await answer(survivor, "member", "add", third.peerUrl);
    rmSync(third.dataDirectory, { recursive: true });
    await cluster.restart(third, { program: CURRENT, isJoining: true });
    await until(() => expect(third.output).toContain("Z note: follows"));
    expect(await answer(third, "store", "notes", "get", "note")).toBe("kept");
    const root = open(third, asRoot);
    expect(await root.get("last").string()).toBe("acknowledged");
    await expect(open(third).get("last").string()).rejects.toThrow("user name is empty");
    const { keys } = await root.leaseClient.leaseTimeToLive({ ID: String(lease), keys: true });
    expect(keys.map(String)).toEqual(["leased"]);
  },
);
