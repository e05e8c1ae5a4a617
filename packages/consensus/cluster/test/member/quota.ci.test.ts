import { etcdserverpb } from "@lattice/etcd-proto";
import { expect, test } from "vitest";
import { LocalCluster, type TestMember } from "../../../../../test/harness/clusters/local-cluster.ts";
import { askMaintenance, put } from "../../../../../test/harness/clusters/requests.ts";
import { until } from "../../../../../test/harness/until.ts";

const QUOTA_BYTES = 2 << 20;

function status(seat: TestMember): Promise<etcdserverpb.StatusResponse> {
  return askMaintenance(seat, "Status");
}

/** Puts the keys `prefix0`, `prefix1`, … until one is refused. Returns how many were taken. */
async function fill(seat: TestMember, prefix: string, bytes: number): Promise<number> {
  for (let count = 0; ; count += 10) {
    const puts = Array.from({ length: 10 }, (_, at) => put(seat, prefix + (count + at), "x".repeat(bytes)));
    if ((await Promise.allSettled(puts)).some((each) => each.status === "rejected")) return count;
  }
}

test.each([1500, 5000])(
  "deleting every other value of %i bytes and compacting frees half of the quota, at every member",
  async (bytes) => {
    await using cluster = await LocalCluster.start(3, { quotaBytes: QUOTA_BYTES });
    const leader = await cluster.leader();
    const seat = cluster.all.find((each) => each !== leader)!;
    await put(seat, "first", "");
    const count = await fill(seat, "a", bytes);
    await until(async () => (await status(leader)).errors.length > 0);
    const keys = Array.from({ length: count / 2 }, (_, at) => Buffer.from(`a${2 * at}`));
    await Promise.all(keys.map((key) => leader.client.ask(etcdserverpb.KV, "DeleteRange", { key })));
    await leader.client.ask(etcdserverpb.KV, "Compact", {
      revision: (await status(leader)).header!.revision,
    });
    await until(async () => (await status(seat)).errors.length === 0);
    expect((await fill(seat, "b", bytes)) * bytes).toBeGreaterThan(0.35 * QUOTA_BYTES);
  },
);
