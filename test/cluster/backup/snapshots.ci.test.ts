/** Moves data between Lattice and the etcd on PATH, with etcdctl's snapshots. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import { LoneProcess } from "../../harness/clusters/lone-process.ts";
import { CURRENT, runCluster } from "../../harness/clusters/programs.ts";
import {
  fillKeys,
  fillUsers,
  pictureOf,
  READER,
  ROOT,
} from "../../../packages/consensus/cluster/test/restore/sample-data.ts";
import { etcd as etcdProgram, versionOf } from "../../../packages/proof/testkit/src/clusters/index.ts";
import { temporaryDirectory } from "../../harness/temporary-directory.ts";

const isEtcdMissing =
  versionOf("etcd", "--version") === undefined || versionOf("etcdctl", "version") === undefined;
/** From 3.6 on, only etcdutl works with files. */
const ETCDUTL = versionOf("etcdutl", "version") === undefined ? "etcdctl" : "etcdutl";
const STORE = ["--store", "notes=core:kvstore"];
const AS_ROOT = ["--user", `${ROOT.name}:${ROOT.password}`];

describe.skipIf(isEtcdMissing)("etcd's snapshots", () => {
  it("carry everything from Lattice to etcd and back", async () => {
    const directory = temporaryDirectory();
    const first = await LoneProcess.start(CURRENT, STORE);
    const filling = await first.client();
    await fillKeys(filling);
    await runCluster("store", "notes", "put", "color", "blue", "--endpoints", first.address);
    await fillUsers(filling);
    const original = await first.client({ user: ROOT });

    const there = join(directory, "there.db");
    const back = join(directory, "back.db");
    await run("etcdctl", "snapshot", "save", there, "--endpoints", first.address, ...AS_ROOT);
    expect(JSON.parse(await run(ETCDUTL, "snapshot", "status", there, "-w", "json"))).toMatchObject({
      revision: 48,
    });
    const etcd = await LoneProcess.create(etcdProgram);
    await run(ETCDUTL, "snapshot", "restore", there, ...etcd.restoreFlags);
    etcd.start();
    const inEtcd = await etcd.client({ user: ROOT });
    expect(await pictureOf(inEtcd)).toEqual(await pictureOf(original));
    await etcd.client({ user: READER });

    // etcd splits, merges and frees the pages that Lattice wrote.
    for (const { kv, lease } of [original, inEtcd]) {
      await lease.leaseRevoke({ id: 7n });
      await kv.put({ key: Buffer.from("later") });
      await kv.compact({ revision: 49n, physical: true });
    }
    const expected = await pictureOf(original);
    expect(await pictureOf(inEtcd)).toEqual(expected);
    await run("etcdctl", "snapshot", "save", back, "--endpoints", etcd.address, ...AS_ROOT);
    await etcd.end("SIGTERM");

    for (const file of [[back], [join(etcd.dataDirectory, "member/snap/db"), "--skip-hash-check"]]) {
      const last = await LoneProcess.create(CURRENT, STORE);
      await runCluster("snapshot", "restore", ...file, ...last.restoreFlags);
      last.start();
      expect(await pictureOf(await last.client({ user: ROOT }))).toEqual(expected);
      expect(
        await runCluster("store", "notes", "get", "color", "--endpoints", last.address, ...AS_ROOT),
      ).toBe("blue");
    }
  });
});

async function run(program: string, ...args: readonly string[]): Promise<string> {
  const env = { ...process.env, ETCDCTL_DIAL_TIMEOUT: "2m" };
  return (await promisify(execFile)(program, args, { env })).stdout;
}
