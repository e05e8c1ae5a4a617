import { etcdserverpb } from "@lattice/etcd-proto";
import { expect, test } from "vitest";
import { askMaintenance, Members, put, putAtLast, until, type RunningSeat } from "./members.ts";

const QUOTA_BYTES = 2 << 20;

function status(seat: RunningSeat): Promise<etcdserverpb.StatusResponse> {
  return askMaintenance(seat, "Status");
}

/** Puts the keys `prefix0`, `prefix1`, … until one is refused. Returns how many were taken. */
async function fill(seat: RunningSeat, prefix: string, bytes: number): Promise<number> {
  for (let count = 0; ; count += 10) {
    const puts = Array.from({ length: 10 }, (_, at) => put(seat, prefix + (count + at), "x".repeat(bytes)));
    if ((await Promise.allSettled(puts)).some((each) => each.status === "rejected")) return count;
  }
}

test.each([1500, 5000])(
  "deleting every other value of %i bytes and compacting frees half of the quota, at every member",
  async (bytes) => {
    await using members = await Members.start(3, { quotaBytes: QUOTA_BYTES });
    const leader = await members.leader();
    const seat = members.all.find((each) => each !== leader)!;
    await putAtLast(seat, "first", "");
    const count = await fill(seat, "a", bytes);
    await until(async () => (await status(leader)).errors.length > 0 || undefined);
    const keys = Array.from({ length: count / 2 }, (_, at) => Buffer.from(`a${2 * at}`));
    await Promise.all(keys.map((key) => leader.client.ask(etcdserverpb.KV, "DeleteRange", { key })));
    await leader.client.ask(etcdserverpb.KV, "Compact", {
      revision: (await status(leader)).header!.revision,
    });
    await until(async () => (await status(seat)).errors.length === 0 || undefined);
    expect((await fill(seat, "b", bytes)) * bytes).toBeGreaterThan(0.35 * QUOTA_BYTES);
  },
);
