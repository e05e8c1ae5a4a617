import { pause } from "@lattice/model/internal/waiting";
import type { Membership, MembershipChange } from "@lattice/raft";
import { reasonOf, type MonotonicClock, type RaftNode } from "@lattice/raft-node";
import type { Outcome } from "../../machine/outcome.ts";
import { etcdErrorOf } from "../node-errors.ts";

const RETRY_MS = 50;

export interface ChangeMembershipOptions {
  readonly node: Pick<RaftNode<Outcome>, "changeMembership">;
  readonly clock: MonotonicClock;
  readonly timeoutMs: number;
}

/**
 * Changes the membership of the cluster. Retries until `timeoutMs` while another change is in progress or a
 * new leader is not ready. Rejects with an `EtcdError`.
 */
export async function changeMembership(
  { node, clock, timeoutMs }: ChangeMembershipOptions,
  changes: readonly MembershipChange[],
): Promise<Membership> {
  const deadlineMs = clock.nowMs() + timeoutMs;
  for (;;) {
    try {
      return await node.changeMembership(changes);
    } catch (error) {
      if (reasonOf(error) !== "change-under-way" || clock.nowMs() >= deadlineMs) throw etcdErrorOf(error);
    }
    await pause(clock, RETRY_MS);
  }
}
