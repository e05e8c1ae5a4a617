/**
 * Asks the other members who belongs to the cluster, for as long as there is no leader. Members may have been added
 * while this one was offline. If one of them leads, it cannot bring this member up to date: neither accepts the other
 * before this member knows it.
 */
import type { MemberId } from "@lattice/raft";
import type { PeerNetwork } from "@lattice/raft-net";
import type { MonotonicClock } from "@lattice/raft-node";
import { askMember } from "./cluster-description.ts";
import type { MemberList } from "./member-list.ts";

export interface MembershipRefreshOptions {
  readonly members: Pick<MemberList, "learn">;
  readonly network: Pick<PeerNetwork, "call">;
  /** The members that this one is connected to. */
  readonly connected: () => readonly MemberId[];
  readonly clock: MonotonicClock;
  readonly everyMs: number;
}

export class MembershipRefresh {
  readonly #options: MembershipRefreshOptions;
  /** Ends the wait for the next round, and the calls of the last one. */
  #stop: (() => void) | undefined;

  constructor(options: MembershipRefreshOptions) {
    this.#options = options;
  }

  leaderChanged(hasLeader: boolean): void {
    if (hasLeader) this.close();
    else if (this.#stop === undefined) this.#wait();
  }

  close(): void {
    this.#stop?.();
    this.#stop = undefined;
  }

  #wait(calls = new AbortController()): void {
    const { clock, everyMs } = this.#options;
    const cancel = clock.after(everyMs, () => {
      calls.abort();
      this.#ask();
    });
    this.#stop = () => {
      cancel();
      calls.abort();
    };
  }

  #ask(): void {
    const calls = new AbortController();
    for (const member of this.#options.connected()) void this.#learnFrom(member, calls.signal);
    this.#wait(calls);
  }

  async #learnFrom(member: MemberId, signal: AbortSignal): Promise<void> {
    const { network, members } = this.#options;
    try {
      members.learn(await askMember(network, member, signal));
    } catch {
      // The next round asks again.
    }
  }
}
