/** Which member leads, as far as this member knows. */
import { EtcdError } from "@lattice/etcd-proto";
import { memberId, NOBODY, NO_TERM, type MemberId, type Term } from "@lattice/raft";
import { reasonOf, type MonotonicClock, type RaftNode } from "@lattice/raft-node";
import type { EtcdMachine } from "../machine/etcd-machine.ts";
import type { Outcome } from "../machine/outcome.ts";
import { etcdErrorOf, throwEtcdError } from "./node-errors.ts";

/** How long `nextChange` waits if the leader stays the same. */
const CHANGE_WAIT_MS = 100;

export interface LeadershipOptions {
  readonly self: MemberId;
  readonly node: Pick<RaftNode<Outcome>, "readBarrier" | "confirmLeader" | "transfer">;
  readonly machine: Pick<EtcdMachine, "membership">;
  readonly clock: MonotonicClock;
}

export class Leadership {
  readonly #options: LeadershipOptions;
  #leader: MemberId = NOBODY;
  #term = NO_TERM;
  #waiting: (() => void)[] = [];

  constructor(options: LeadershipOptions) {
    this.#options = options;
  }

  /** `NOBODY` if this member knows no leader. */
  get leader(): MemberId {
    return this.#leader;
  }

  get term(): Term {
    return this.#term;
  }

  get hasLeader(): boolean {
    return this.#leader !== NOBODY;
  }

  get isOwn(): boolean {
    return this.#leader === this.#options.self;
  }

  changed(leader: MemberId, term: Term): void {
    this.#leader = leader;
    this.#term = term;
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const wake of waiting) wake();
  }

  /** Resolves when the leader or the term changes, or after a short wait. */
  nextChange(): Promise<void> {
    return new Promise((resolve) => {
      const cancel = this.#options.clock.after(CHANGE_WAIT_MS, resolve);
      this.#waiting.push(() => {
        cancel();
        resolve();
      });
    });
  }

  /** Resolves if this member was still the leader when this was called. Rejects with an `EtcdError`. */
  confirm(): Promise<void> {
    return this.#confirmBy(() => this.#options.node.readBarrier());
  }

  /** The same, but if the disk is slow, the state may lack entries that were committed before. */
  confirmWithoutDisk(): Promise<void> {
    return this.#confirmBy(() => this.#options.node.confirmLeader());
  }

  /** Hands leadership to another voter. Rejects with an `EtcdError`. */
  async transfer(target: bigint): Promise<void> {
    const { node, machine } = this.#options;
    if (!this.isOwn) throw EtcdError.of("notLeader");
    const to = memberId(Number(target));
    if (!machine.membership.voters.includes(to)) throw EtcdError.of("badLeaderTransferee");
    try {
      await node.transfer(to);
    } catch (error) {
      throw reasonOf(error) === "timeout" ? EtcdError.of("timeoutLeaderTransfer") : etcdErrorOf(error);
    }
  }

  async #confirmBy(ask: () => Promise<void>): Promise<void> {
    if (!this.isOwn) throw EtcdError.of("notLeader");
    await ask().catch(throwEtcdError);
    if (!this.isOwn) throw EtcdError.of("notLeader");
  }
}
