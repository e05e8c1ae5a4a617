import { EtcdError } from "@lattice/etcd-proto";
import { memberId, membershipOf } from "@lattice/raft";
import { expect, test } from "vitest";
import { MemberChanger, type MemberChangerOptions } from "../../src/member/membership/member-changes.ts";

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

/** Adds a voter at the leader of `count` members, of which the first `healthy` answer. */
function addingTo({ count, healthy }: { count: number; healthy: number }): Promise<unknown> {
  const ids = Array.from({ length: count }, (_, at) => memberId(at + 1));
  const peers = new Map(ids.slice(0, healthy).map((id) => [id, { match: 1, heardAtMs: 0 }]));
  let serve: (request: Uint8Array) => Promise<Uint8Array>;
  const options = {
    ...{ self: ids[0], clusterId: 1, leadership: { isOwn: true }, clock: { nowMs: () => 0 } },
    machine: { membership: membershipOf(ids) },
    members: { rows: ids.map((id) => ({ id, name: `m${id}`, isLearner: false, peerUrls: [] })) },
    node: { status: () => ({ peers }) },
    port: { proposeOwn: () => Promise.reject(new Error("proposed")) },
    leaderCalls: {
      handle: (_: string, handler: typeof serve) => (serve = handler),
      call: (_: string, request: Uint8Array) => serve(request),
    },
  };
  return new MemberChanger(options as unknown as MemberChangerOptions).add(["http://127.0.0.1:1"], false);
}

test.each([
  { count: 1, healthy: 1, outcome: "proposed" },
  { count: 2, healthy: 1, outcome: "unhealthy cluster" },
  { count: 3, healthy: 2, outcome: "unhealthy cluster" },
  { count: 4, healthy: 3, outcome: "proposed" },
  { count: 5, healthy: 4, outcome: "proposed" },
  { count: 5, healthy: 3, outcome: "unhealthy cluster" },
])("adding a voter while $healthy of $count are healthy: $outcome", async ({ outcome, ...cluster }) => {
  await expect(addingTo(cluster)).rejects.toThrow(outcome);
});
