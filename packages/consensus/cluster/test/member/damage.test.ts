import { readdirSync } from "node:fs";
import type { etcdserverpb } from "@lattice/etcd-proto";
import { expect, test } from "vitest";
import { askCluster, damageLog, Members, put, putAtLast, until, valueOf } from "./members.ts";

test("a member with a damaged log logs the place, and returns as a new voter with all data", async () => {
  await using members = await Members.start(3);
  const follower = await members.follower();
  const { id } = follower.member;
  for (let at = 0; at < 20; at++) await put(follower, "k", String(at));
  await members.stop(follower.name);
  damageLog(members.directoryOf(follower.name));
  const back = await members.start(follower.name);
  expect(back.member.id).not.toBe(id);
  await until(async () =>
    (await valueOf(back, "k", { serializable: true }).catch(() => undefined)) === "19" ? true : undefined,
  );
  await putAtLast(back, "k", "20");
  expect(members.log.some((line) => /error .*\.raft is damaged/.test(line))).toBe(true);
  expect(
    readdirSync(members.directoryOf(follower.name)).filter((name) => name.startsWith("damaged-")),
  ).not.toEqual([]);
  const { members: listed } = await until(async () => {
    const list = await askCluster<etcdserverpb.MemberListResponse>(back, "MemberList", {
      linearizable: true,
    });
    return list.members.some(({ name }) => name === follower.name) ? list : undefined;
  });
  expect(listed.map(({ name }) => name).toSorted()).toEqual(["m1", "m2", "m3"]);
  expect(listed.some((each) => each.id === BigInt(id))).toBe(false);
  // Until joint consensus has ended, both old voters are needed.
  await until(() =>
    members.all.every(({ member }) => {
      const { voters, outgoing } = member.status().membership;
      return voters.includes(back.member.id) && outgoing.length === 0;
    }),
  );
  // The new member votes: without a third one, these two are a majority.
  const other = members.all.find(({ name }) => name !== back.name)!;
  await members.stop(other.name);
  await putAtLast(back, "k", "21");
  // It keeps its new id.
  await members.stop(back.name);
  const again = await members.start(back.name);
  expect(again.member.id).toBe(back.member.id);
});

test("a single member with a damaged log names the damage and does not start", async () => {
  await using members = await Members.start(1);
  await put(members.get("m1"), "k", "1");
  await members.stop("m1");
  damageLog(members.directoryOf("m1"));
  await expect(members.start("m1")).rejects.toMatchObject({
    code: "corrupt",
    message: expect.stringMatching(/\.raft is damaged .*nothing was changed/),
  });
});
