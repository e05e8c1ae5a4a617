import { memberId } from "@lattice/raft";
import { MemoryPeers } from "@lattice/raft-net/testing";
import { expect, it } from "vitest";
import { findRelease } from "../../src/member/membership/find-release.ts";
import { serveMoves, type RecordMoveOptions } from "../../src/moves/move-call.ts";

it("a member that names no release has 0.6 only if it knows moves", async () => {
  const peers = new MemoryPeers();
  const events = { received: () => {}, lost: () => {}, refused: () => {} };
  const own = peers.join({ cluster: 1, id: memberId(1), events });
  const other = peers.join({ cluster: 1, id: memberId(2), events });
  const find = () => findRelease(own, memberId(2), new AbortController().signal);
  await expect(find()).rejects.toMatchObject({ code: "unimplemented" });
  // The question must use none of the member's parts.
  serveMoves(other, {} as RecordMoveOptions);
  expect(await find()).toBe("0.6");
});
