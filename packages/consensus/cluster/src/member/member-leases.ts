/**
 * The leases of this member: the lessor, which expires them while this member leads, and the calls to the
 * leader's lessor.
 */
import { isEtcdError } from "@lattice/etcd-proto";
import type { MonotonicClock } from "@lattice/raft-node";
import { Countdowns } from "../lease/countdowns.ts";
import { LeaderLeaseClock } from "../lease/lease-clock.ts";
import { Lessor } from "../lease/lessor.ts";
import type { BatchChanges } from "../machine/batch-parts.ts";
import type { EtcdMachine } from "../machine/etcd-machine.ts";
import { encodeLeaseCheckpoints, encodeLeaseExpiry, type LeaseExpiry } from "../machine/lease-decision.ts";
import { RequestKind } from "../machine/request.ts";
import { ignoreDamage } from "../repair/damages.ts";
import type { LeaderCalls } from "./leader-calls.ts";
import type { Leadership } from "./leadership.ts";

export interface MemberLeasesOptions {
  readonly machine: Pick<EtcdMachine, "keys">;
  readonly port: { proposeOwn(kind: RequestKind, body: Uint8Array): Promise<unknown> };
  /** The leases that a committed request is about to revoke. Default: none. */
  readonly revokes?: { has(id: bigint): boolean };
  readonly leadership: Leadership;
  readonly leaderCalls: LeaderCalls;
  /** Must stand still while the process is paused, because it reads no renewals then. */
  readonly clock: MonotonicClock;
  readonly electionTimeoutMs: number;
  readonly requestTimeoutMs: number;
}

export class MemberLeases {
  readonly #options: MemberLeasesOptions;
  readonly #lessor: Lessor;
  readonly #countdowns: Countdowns;
  /** Counts the changes that end a promotion in progress. */
  #epoch = 0;
  #leads = false;
  /** Answers for leases at any member. */
  readonly clock: LeaderLeaseClock;

  constructor(options: MemberLeasesOptions) {
    this.#options = options;
    const { machine, port, leadership, leaderCalls, clock, requestTimeoutMs: timeoutMs } = options;
    this.#countdowns = new Countdowns(() => clock.nowMs());
    this.#lessor = new Lessor({
      leftMs: (id) => this.#countdowns.leftMs(id),
      nowMs: () => clock.nowMs(),
      after: (ms, callback) => clock.after(ms, callback),
      leases: () => machine.keys.leases(),
      revoke: (id, term) => this.#expire({ id, term }),
      checkpoint: (checkpoints, term) =>
        port.proposeOwn(RequestKind.LEASE_CHECKPOINT, encodeLeaseCheckpoints({ term, checkpoints })),
    });
    this.clock = new LeaderLeaseClock({
      lessor: this.#lessor,
      leaderCalls,
      nowMs: () => clock.nowMs(),
      confirmLead: async (id) => {
        await leadership.confirmWithoutDisk();
        if (options.revokes?.has(id) === true) await leadership.confirm();
      },
      catchUp: () => leadership.confirm(),
      grantedSeconds: (lease) => machine.keys.lease(lease)?.ttlSeconds,
      leaderChange: () => leadership.nextChange(),
      timeoutMs,
    });
  }

  applied({ leases }: Pick<BatchChanges, "leases">): void {
    for (const change of leases) {
      if (change.kind === "granted") this.#lessor.granted(change.row);
      else if (change.kind === "revoked") {
        this.#lessor.revoked(change.id);
        this.#countdowns.forget(change.id);
      } else {
        this.#lessor.checkpointed(change);
        this.#countdowns.checkpointed(change);
      }
    }
  }

  /** To be called when a snapshot has replaced the state. A leader then reads all leases again. */
  replaced(): void {
    this.#countdowns.forgetAll();
    if (this.#options.leadership.isOwn) this.#promote().catch(ignoreDamage);
  }

  leaderChanged(isNewTerm: boolean): void {
    const { isOwn, hasLeader } = this.#options.leadership;
    this.#countdowns.leaderChanged(hasLeader);
    this.clock.leaderChanged();
    if (isOwn && (isNewTerm || !this.#leads)) this.#promote().catch(ignoreDamage);
    else if (!isOwn) this.#demote();
  }

  close(): void {
    this.#demote();
  }

  /** Waits for the entries of earlier leaders, which may contain renewals. */
  async #promote(): Promise<void> {
    const { leadership, electionTimeoutMs } = this.#options;
    this.#demote();
    this.#leads = true;
    for (const epoch = this.#epoch; epoch === this.#epoch; await leadership.nextChange()) {
      // If no majority confirms this leader, it tries again after the next change.
      const isConfirmed = await leadership.confirm().then(
        () => true,
        () => false,
      );
      if (isConfirmed && epoch === this.#epoch)
        return this.#lessor.promote(leadership.term, electionTimeoutMs);
    }
  }

  #demote(): void {
    this.#epoch++;
    this.#leads = false;
    this.#lessor.demote();
  }

  async #expire(expiry: LeaseExpiry): Promise<void> {
    try {
      await this.#options.port.proposeOwn(RequestKind.LEASE_EXPIRE, encodeLeaseExpiry(expiry));
    } catch (error) {
      // A client may have revoked it first.
      if (!isEtcdError(error, "leaseNotFound")) throw error;
    }
  }
}
