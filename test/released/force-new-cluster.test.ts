/** Recovers a killed cluster of release 0.2 from one follower. */
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { Etcd3 } from "etcd3";
import { expect, onTestFinished, test } from "vitest";
import { until } from "../harness/until.ts";
import { LATTICE } from "../../apps/cli/demo/node-process.ts";
import {
  calls,
  EtcdClient,
  lattice,
  TestCluster,
  type MemberProcess,
  type ServerProgram,
} from "../../packages/testkit/src/clusters/index.ts";
import { isReleasedMissing, releasedCommand } from "../harness/daemons/index.ts";

const FLAGS = ["--store", "notes=core:kvstore", "--bcrypt-cost", "4"];

async function answer({ address }: MemberProcess, ...words: string[]): Promise<string> {
  const argv = [LATTICE, "cluster", ...words, "--endpoints", address, "--user", "root:secret"];
  return (await promisify(execFile)(process.execPath, argv)).stdout.trimEnd();
}

test.skipIf(isReleasedMissing)("--force-new-cluster keeps every write, user, lease and store", async () => {
  const directory = mkdtempSync(join(tmpdir(), "lattice-forced-"));
  const released = lattice(releasedCommand("0.2"));
  let program = released;
  const changing: ServerProgram = { name: "lattice", command: (options) => program.command(options) };
  const cluster = await TestCluster.start({ program: changing, size: 3, directory, flags: FLAGS });
  const clients: Etcd3[] = [];
  onTestFinished(async () => {
    for (const client of clients) client.close();
    await cluster.end();
    rmSync(directory, { recursive: true, force: true });
  });
  const open = ({ address }: MemberProcess, options = {}): Etcd3 => {
    clients.push(new Etcd3({ hosts: `http://${address}`, ...options }));
    return clients.at(-1)!;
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
  await cluster.end("SIGKILL");

  const today = (flags: string[], isJoining = false): ServerProgram => ({
    name: "lattice",
    command: (options) => lattice(LATTICE).command({ ...options, isJoining, flags: [...FLAGS, ...flags] }),
  });
  program = today(["--force-new-cluster"]);
  survivor.start();
  await until(() => expect(survivor.output).toMatch(/is now the only member[^]*is the leader/));
  program = released;
  for (const old of [leader, third]) old.start();
  for (const old of [leader, third]) {
    await old.ended();
    expect(old.output).toMatch(/\nerror: .*another member was started with --force-new-cluster.*\n$/);
  }

  await answer(survivor, "member", "add", third.peerUrl);
  rmSync(third.dataDirectory, { recursive: true });
  program = today([], true);
  third.start();
  await until(() => expect(third.output).toContain("Z note: follows"));
  expect(await answer(third, "store", "notes", "get", "note")).toBe("kept");
  const root = open(third, asRoot);
  expect(await root.get("last").string()).toBe("acknowledged");
  await expect(open(third).get("last").string()).rejects.toThrow("user name is empty");
  const { keys } = await root.leaseClient.leaseTimeToLive({ ID: String(lease), keys: true });
  expect(keys.map(String)).toEqual(["leased"]);
});
