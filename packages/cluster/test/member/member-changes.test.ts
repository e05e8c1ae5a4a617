import { EtcdError } from "@lattice/etcd-proto";
import { memberId, membershipOf } from "@lattice/raft";
import { expect, test } from "vitest";
import { MemberChanger, type MemberChangerOptions } from "../../src/member/member-changes.ts";

/** A follower of three members whose call to the leader fails after it has applied these members. */
function losingAnswer(after: readonly number[], error: Error = new Error("no answer")): MemberChanger {
  const machine = { membership: membershipOf([1, 2, 3].map(memberId)) };
  const call = async () => {
    machine.membership = membershipOf(after.map(memberId));
    throw error;
  };
  const options = { self: memberId(1), machine, leaderCalls: { handle: () => {}, call } };
  return new MemberChanger(options as unknown as MemberChangerOptions);
}

test("a removal whose answer is lost succeeds only if it has taken effect", async () => {
  await expect(losingAnswer([1, 3]).remove(2n)).resolves.toBeUndefined();
  await expect(losingAnswer([1, 2, 3]).remove(2n)).rejects.toThrow("no answer");
  await expect(losingAnswer([1, 2, 3]).remove(4n)).rejects.toThrow("no answer");
});

test("a removal is refused if another one was faster", async () => {
  await expect(losingAnswer([1, 3], EtcdError.of("memberNotFound")).remove(2n)).rejects.toThrow(
    "member not found",
  );
});
