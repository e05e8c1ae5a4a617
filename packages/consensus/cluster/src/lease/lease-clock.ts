/** Renews leases and reports their remaining time at any member, by asking the leader. */
import { EtcdError, isEtcdError, type EtcdErrorName } from "@lattice/etcd-proto";
import { readU64be, u64be } from "@lattice/model";
import { PackReader, PackWriter } from "@lattice/raft";
import type { LeaderCalls } from "../member/leader-calls.ts";
import type { LeaseClock } from "../services/lease-service.ts";
import type { Lessor } from "./lessor.ts";

export interface LeaderLeaseClockPorts {
  readonly lessor: Lessor;
  readonly leaderCalls: LeaderCalls;
  readonly nowMs: () => number;
  /**
   * Resolves if this member was the leader when this was called, and has applied the committed revokes of the lease.
   * Rejects with an `EtcdError`.
   */
  readonly confirmLead: (id: bigint) => Promise<void>;
  /** The same, but it also waits until all that was committed is applied here, which needs this member's disk. */
  readonly catchUp: () => Promise<void>;
  /** The TTL with which a lease was granted. Undefined if the lease does not exist. */
  readonly grantedSeconds: (id: bigint) => number | undefined;
  /** Resolves when this member learns of another leader, or after a short wait. */
  readonly leaderChange: () => Promise<void>;
  readonly timeoutMs: number;
}

const RENEW = "cluster.renew-lease";
const TIME_TO_LIVE = "cluster.time-to-live";

/** After these errors a call can be repeated: it had no effect, or repeating it does no harm. */
const REPEATABLE: readonly EtcdErrorName[] = [
  "noLeader",
  "notLeader",
  "leaderChanged",
  "timeoutDueToLeaderFail",
];

export class LeaderLeaseClock implements LeaseClock {
  readonly #ports: LeaderLeaseClockPorts;
  /** Rejects the calls that wait for the current leader. */
  readonly #waiting = new Set<(error: EtcdError) => void>();

  constructor(ports: LeaderLeaseClockPorts) {
    this.#ports = ports;
    ports.leaderCalls.handle(RENEW, (request) => this.#whileLeaderStays(this.#serveRenew(leaseId(request))));
    ports.leaderCalls.handle(TIME_TO_LIVE, (request) => this.#serveTimeToLive(leaseId(request)));
  }

  async renew(id: bigint): Promise<number> {
    return new PackReader(await this.#ask(RENEW, id)).uint();
  }

  async timeToLive(id: bigint) {
    const reader = new PackReader(await this.#ask(TIME_TO_LIVE, id));
    if (reader.maybeNil()) return undefined;
    return { grantedSeconds: reader.uint(), leftSeconds: reader.uint() };
  }

  /**
   * Sends waiting calls to the new leader, because the last one may never answer, and the lease keeps counting down
   * meanwhile.
   */
  leaderChanged(): void {
    for (const reject of this.#waiting) reject(EtcdError.of("leaderChanged"));
  }

  /**
   * Retries until the timeout, so that clients that keep a lease alive do not notice a change of the leader.
   */
  async #ask(method: string, id: bigint): Promise<Uint8Array> {
    const { leaderCalls, leaderChange, nowMs, timeoutMs } = this.#ports;
    const request = u64be(BigInt.asUintN(64, id));
    const givenUpAtMs = nowMs() + timeoutMs;
    for (;;) {
      try {
        return await this.#whileLeaderStays(leaderCalls.call(method, request));
      } catch (error) {
        if (!isRepeatable(error) || nowMs() >= givenUpAtMs) throw error;
        await leaderChange();
      }
    }
  }

  #whileLeaderStays(answer: Promise<Uint8Array>): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      this.#waiting.add(reject);
      void answer.then(resolve, reject).finally(() => this.#waiting.delete(reject));
    });
  }

  async #serveRenew(id: bigint): Promise<Uint8Array> {
    const { lessor, confirmLead, catchUp } = this.#ports;
    const release = lessor.hold(id);
    try {
      // The grant may be committed, but not applied here yet.
      const seconds = (await this.#renewAfter(confirmLead, id)) ?? (await this.#renewAfter(catchUp, id));
      return packed((writer) => writer.uint(seconds ?? 0));
    } finally {
      release();
    }
  }

  /** Resolves with undefined if the lessor has no such lease. */
  async #renewAfter(confirm: (id: bigint) => Promise<void>, id: bigint): Promise<number | undefined> {
    const { lessor, nowMs } = this.#ports;
    const fromMs = nowMs();
    await confirm(id);
    const renewed = await lessor.renew(id, fromMs);
    if (renewed === "moved") throw EtcdError.of("notLeader");
    return renewed === "gone" ? undefined : renewed;
  }

  async #serveTimeToLive(id: bigint): Promise<Uint8Array> {
    const { lessor, catchUp, grantedSeconds } = this.#ports;
    await catchUp();
    if (!lessor.isPrimary) throw EtcdError.of("notLeader");
    const leftMs = lessor.remainingMs(id);
    const granted = grantedSeconds(id);
    if (leftMs === undefined || granted === undefined) return packed((writer) => writer.nil());
    return packed((writer) => {
      writer.uint(granted);
      writer.uint(Math.max(0, Math.floor(leftMs / 1000)));
    });
  }
}

function isRepeatable(error: unknown): boolean {
  return isEtcdError(error, ...REPEATABLE);
}

function leaseId(request: Uint8Array): bigint {
  return BigInt.asIntN(64, readU64be(request));
}

function packed(write: (writer: PackWriter) => void): Uint8Array {
  const writer = new PackWriter();
  write(writer);
  return writer.written;
}
