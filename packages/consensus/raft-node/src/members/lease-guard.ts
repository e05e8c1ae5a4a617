/**
 * Keeps a leader from using its lease while a member has no leases or a shorter election timeout. Such a member may vote
 * for another leader too early. So leases can be turned on one member at a time.
 */
import type { MemberId, Raft, RaftOptions } from "@lattice/raft";
import type { MemberVersion } from "./cluster-version.ts";

export interface LeaseGuardOptions {
  readonly raft: Pick<RaftOptions, "lease" | "electionTimeoutMs">;
  readonly versionOf: (member: MemberId) => MemberVersion | undefined;
  /** Called once for each connection of such a member. */
  readonly refused: (member: MemberId) => void;
}

export class LeaseGuard {
  /** What this member promises to leaders. */
  readonly promiseMs: number;
  readonly #options: LeaseGuardOptions;
  readonly #reported = new WeakSet<MemberVersion>();

  constructor(options: LeaseGuardOptions) {
    this.#options = options;
    this.promiseMs = options.raft.lease === undefined ? 0 : Math.floor(options.raft.electionTimeoutMs);
  }

  /** Call it before Raft gets a message of the member. */
  heard(raft: Pick<Raft, "suspendLease" | "role">, member: MemberId): void {
    if (this.promiseMs === 0) return;
    const version = this.#options.versionOf(member);
    if ((version?.promiseMs ?? 0) >= this.promiseMs) return;
    raft.suspendLease();
    if (raft.role !== "leader" || version === undefined || this.#reported.has(version)) return;
    this.#reported.add(version);
    this.#options.refused(member);
  }
}
