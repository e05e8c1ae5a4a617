import { readdirSync } from "node:fs";
import type { etcdserverpb } from "@lattice/etcd-proto";
import { expect, test } from "vitest";
import { damageLog } from "../../../../../test/harness/clusters/damage-log.ts";
import { LocalCluster } from "../../../../../test/harness/clusters/local-cluster.ts";
import { askCluster, put, valueOf } from "../../../../../test/harness/clusters/requests.ts";
import { until } from "../../../../../test/harness/until.ts";

test("a member with a damaged log logs the place, and returns as a new voter with all data", async () => {
  await using cluster = await LocalCluster.start(3);
  const follower = await cluster.follower();
  const { id } = follower.member;
  for (let at = 0; at < 20; at++) await put(follower, "k", String(at));
  await cluster.stop(follower.name);
  damageLog(cluster.directoryOf(follower.name));
  const back = await cluster.start(follower.name);
  expect(back.member.id).not.toBe(id);
  await cluster.leader();
  expect(await valueOf(back, "k", { serializable: true })).toBe("19");
  await put(back, "k", "20");
  expect(cluster.log.some((line) => /error .*\.raft is damaged/.test(line))).toBe(true);
  expect(
    readdirSync(cluster.directoryOf(follower.name)).filter((name) => name.startsWith("damaged-")),
  ).not.toEqual([]);
  const { members: listed } = await until(async () => {
    const list = await askCluster<etcdserverpb.MemberListResponse>(back, "MemberList", {
      linearizable: true,
    });
    return list.members.some(({ name }) => name === follower.name) && list;
  });
  expect(listed.map(({ name }) => name).toSorted()).toEqual(["m1", "m2", "m3"]);
  expect(listed.some((each) => each.id === BigInt(id))).toBe(false);
  // Until joint consensus has ended, both old voters are needed.
  await until(() =>
    cluster.all.every(({ member }) => {
      const { voters, outgoing } = member.status().membership;
      return voters.includes(back.member.id) && outgoing.length === 0;
    }),
  );
  // The new member votes: without a third one, these two are a majority.
  const other = cluster.all.find(({ name }) => name !== back.name)!;
  await cluster.stop(other.name);
  await cluster.leader();
  await put(back, "k", "21");
  // It keeps its new id.
  await cluster.stop(back.name);
  const again = await cluster.start(back.name);
  expect(again.member.id).toBe(back.member.id);
});

test("a single member with a damaged log names the damage and does not start", async () => {
  await using cluster = await LocalCluster.start(1);
  await put(cluster.get("m1"), "k", "1");
  await cluster.stop("m1");
  damageLog(cluster.directoryOf("m1"));
  await expect(cluster.start("m1")).rejects.toMatchObject({
    code: "corrupt",
    message: expect.stringMatching(
      /\.raft is damaged .*nothing was changed.*restore a snapshot.*older copy .* can lose/,
    ),
  });
});
