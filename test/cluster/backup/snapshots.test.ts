/** Moves data between Lattice and the etcd on PATH, with etcdctl's snapshots. */
import { describe, expect, it } from "vitest";
import {
  fillKeys,
  fillUsers,
  pictureOf,
  READER,
  ROOT,
} from "../../../packages/consensus/cluster/test/restore/sample-data.ts";
import { etcd as etcdProgram } from "../../../packages/testkit/src/clusters/index.ts";
import { BackupWorld, CURRENT, ETCDUTL, isEtcdMissing, run, runCluster } from "./backup-world.ts";

const STORE = ["--store", "notes=core:kvstore"];
const AS_ROOT = ["--user", `${ROOT.name}:${ROOT.password}`];

describe.skipIf(isEtcdMissing)("etcd's snapshots", () => {
  it("carry everything from Lattice to etcd and back", async () => {
    const world = new BackupWorld();
    const first = world.start(CURRENT, await world.seat("first"), STORE);
    const filling = await world.client(first);
    await fillKeys(filling);
    await runCluster("store", "notes", "put", "color", "blue", "--endpoints", first.address);
    await fillUsers(filling);
    const original = await world.client(first, { user: ROOT });

    const [there, back] = [world.path("there.db"), world.path("back.db")];
    await run("etcdctl", "snapshot", "save", there, "--endpoints", first.address, ...AS_ROOT);
    expect(JSON.parse(await run(ETCDUTL, "snapshot", "status", there, "-w", "json"))).toMatchObject({
      revision: 48,
    });
    const etcdSeat = await world.seat("etcd");
    await run(ETCDUTL, "snapshot", "restore", there, ...world.restoreFlags(etcdSeat));
    const etcd = world.start(etcdProgram, etcdSeat);
    const inEtcd = await world.client(etcd, { user: ROOT });
    expect(await pictureOf(inEtcd)).toEqual(await pictureOf(original));
    await world.client(etcd, { user: READER });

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

    for (const file of [[back], [world.path("etcd/data/member/snap/db"), "--skip-hash-check"]]) {
      const seat = await world.seat(`last-${file.length}`);
      await runCluster("snapshot", "restore", ...file, ...world.restoreFlags(seat));
      const last = world.start(CURRENT, seat, STORE);
      expect(await pictureOf(await world.client(last, { user: ROOT }))).toEqual(expected);
      expect(
        await runCluster("store", "notes", "get", "color", "--endpoints", last.address, ...AS_ROOT),
      ).toBe("blue\n");
    }
  });
});
