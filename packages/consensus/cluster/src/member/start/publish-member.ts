import { pause } from "@lattice/model/internal/waiting";
import type { MemberId } from "@lattice/raft";
import { type MonotonicClock } from "@lattice/raft-node";
import type { EtcdMachine } from "../../machine/etcd-machine.ts";
import { encodeMember } from "../../machine/member-rows.ts";
import { RequestKind } from "../../machine/request.ts";
import type { RaftMemberPort } from "../raft-member-port.ts";

const RETRY_MS = 500;

export interface PublishMemberOptions {
  readonly id: MemberId;
  readonly name: string;
  readonly clientUrls: readonly string[];
  readonly machine: Pick<EtcdMachine, "members">;
  readonly port: Pick<RaftMemberPort, "proposeOwn">;
  readonly clock: MonotonicClock;
  /** Aborted when the member stops. */
  readonly signal: AbortSignal;
}

/** Tells the cluster this member's name and client URLs. Retries until the cluster knows them. */
export async function publishMember(options: PublishMemberOptions): Promise<void> {
  const { id, name, clientUrls, machine, port, clock, signal } = options;
  const body = encodeMember({ id, isLearner: false, name, peerUrls: [], clientUrls });
  while (!signal.aborted) {
    const row = machine.members.find((each) => each.id === id);
    if (row !== undefined && row.name === name && areEqual(row.clientUrls, clientUrls)) return;
    try {
      await port.proposeOwn(RequestKind.MEMBER, body);
    } catch {
      // There is no leader, or the cluster does not know this member yet.
    }
    await pause(clock, RETRY_MS);
  }
}

function areEqual(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((each, at) => each === b[at]);
}
