/** Tells the administrator what to do if a cluster has had no leader for long. */
import type { EntryId, MemberId } from "@lattice/raft";
import type { MonotonicClock } from "@lattice/raft-node";
import type { Founding } from "../founding/founding.ts";
import { LEADERLESS_TIMEOUTS } from "../limits.ts";
import type { EtcdMachine } from "../machine/etcd-machine.ts";
import type { MemberMoves } from "../moves/member-moves.ts";
import type { MemberList } from "./membership/member-list.ts";
import type { Log } from "./options.ts";

export interface LeaderSearchOptions {
  readonly self: MemberId;
  readonly electionTimeoutMs: number;
  readonly machine: Pick<EtcdMachine, "membership">;
  readonly members: Pick<MemberList, "recorded" | "dialedUrlsOf">;
  /** The members that this one is connected to. */
  readonly connected: () => readonly MemberId[];
  readonly moves: Pick<MemberMoves, "advice" | "isRefused" | "listFlag">;
  readonly founding: Pick<Founding, "advice">;
  /** The end of this member's log. */
  readonly last: () => EntryId;
  readonly clock: MonotonicClock;
  readonly log: Log;
}

export class LeaderSearch {
  readonly #options: LeaderSearchOptions;
  readonly #afterMs: number;
  #cancel: (() => void) | undefined;
  #advice: string | undefined;

  constructor(options: LeaderSearchOptions) {
    this.#options = options;
    this.#afterMs = LEADERLESS_TIMEOUTS * options.electionTimeoutMs;
  }

  /** Undefined while there is a leader, or if it was lost only recently. */
  get advice(): string | undefined {
    return this.#advice;
  }

  changed(hasLeader: boolean): void {
    if (!hasLeader) {
      this.#cancel ??= this.#options.clock.after(this.#afterMs, () => this.#say());
      return;
    }
    this.#cancel?.();
    this.#cancel = undefined;
    this.#advice = undefined;
  }

  close(): void {
    this.#cancel?.();
  }

  #say(): void {
    const { log, clock } = this.#options;
    this.#advice = `no leader for ${Math.round(this.#afterMs / 1000)} s${this.#why()}`;
    log("error", this.#advice);
    this.#cancel = clock.after(10 * this.#afterMs, () => this.#say());
  }

  #why(): string {
    const { machine, members, connected, self, moves, founding } = this.#options;
    if (founding.advice !== undefined) return `: ${founding.advice}`;
    // The majority is not lost if it has answered.
    if (moves.isRefused) return `: ${moves.advice}`;
    if (moves.advice !== undefined) return `: ${moves.advice}; ${this.#lastResort()}`;
    const all = machine.membership.voters;
    const named = (ids: readonly MemberId[]): string => ids.map((id) => nameOf(members, id)).join(", ");
    if (all.length === 0) {
      const others = members.recorded.flatMap(({ id }) => (id === self ? [] : [id]));
      return `: this member has not heard from its cluster yet. Check that ${named(others)} are running and reachable`;
    }
    const reached = connected();
    const missing = all.filter((id) => id !== self && !reached.includes(id));
    const needed = Math.floor(all.length / 2) + 1;
    const present = all.length - missing.length;
    if (present >= needed) {
      return `, although ${present} of ${all.length} members are connected: check their logs`;
    }
    return (
      `: ${present} of ${all.length} members are reachable, and ${needed} are needed. Start ${named(missing)}; ` +
      `if they run at new addresses, restart this member with those in ${moves.listFlag}; ${this.#lastResort()}`
    );
  }

  #lastResort(): string {
    const { term, index } = this.#options.last();
    return (
      `if a majority is lost permanently, restart one member with --force-new-cluster (see "Recover from a lost majority" in the docs). ` +
      `This one has term ${term}, entry ${index}`
    );
  }
}

function nameOf(members: LeaderSearchOptions["members"], id: MemberId): string {
  const row = members.recorded.find((each) => each.id === id);
  return row === undefined ? id.toString(16) : `"${row.name}" (${members.dialedUrlsOf(id).join(", ")})`;
}
