/**
 * Lets members continue at new peer addresses. Members have no keys, so a copy of a directory looks like its original,
 * and only the original's silence distinguishes a move from a copy.
 *
 *  1. A directory whose member answers at its recorded address is a copy, and never starts again (`move.ts`).
 *  2. A member without a leader asks the addresses in its options, and learns the committed rows from the answers.
 *  3. Only a moved member dials an unrecorded address, and only for a member that is silent at its recorded ones
 *     (`address-search.ts`).
 *  4. Another member checks both addresses, and records the move through the log (`move-call.ts`).
 *
 * So a moved minority has no vote until a majority without it has recorded the move.
 */
import { LatticeError } from "@lattice/model";
import { pause } from "@lattice/model/internal/waiting";
import type { MemberId } from "@lattice/raft";
import type { PeerNetwork } from "@lattice/raft-net";
import type { MonotonicClock } from "@lattice/raft-node";
import type { EtcdMachine } from "../machine/etcd-machine.ts";
import type { Leadership } from "../member/leadership.ts";
import type { MemberList, Redirect } from "../member/membership/member-list.ts";
import { shareAddress } from "../member/membership/peer-url.ts";
import type { ClusterMemberOptions, Log, LogLevel } from "../member/options.ts";
import { idText } from "../member/start/identity.ts";
import { CopyDetector, isStillAnswering } from "../repair/still-answers.ts";
import { AddressProbe } from "./address-probe.ts";
import { AddressSearch } from "./address-search.ts";
import { listedUrls, listFlagOf } from "./listed-urls.ts";
import { askToMove, recordMove, serveMoves, type RecordMoveOptions } from "./move-call.ts";
import { findMove, type Move } from "./move.ts";

export interface MemberMovesOptions extends Pick<RecordMoveOptions, "port" | "changer" | "connected"> {
  readonly startOptions: ClusterMemberOptions;
  readonly self: MemberId;
  readonly network: Pick<PeerNetwork, "call" | "handle" | "cluster">;
  readonly machine: Pick<EtcdMachine, "membership">;
  readonly members: MemberList;
  readonly leadership: Leadership;
  readonly clock: MonotonicClock;
  readonly everyMs: number;
  readonly log: Log;
  /** Whether this member takes no part in Raft for now, as with a full disk. */
  readonly isPaused: () => boolean;
  /** Ends this member. */
  readonly fail: (error: LatticeError) => void;
  /** Aborted when the member stops. */
  readonly signal: AbortSignal;
}

export class MemberMoves {
  readonly #options: MemberMovesOptions & RecordMoveOptions;
  readonly #search: AddressSearch;
  readonly #copies: CopyDetector;
  /** Rounds repeat, but their log lines must not. */
  readonly #logged = new Set<string>();
  /** This member's own move, until it is settled. */
  #move: Move | undefined;
  /** Why the others did not record that move in the last round. */
  #obstacle: string | undefined;

  constructor(options: MemberMovesOptions) {
    const probe = new AddressProbe(options.network.cluster, options.startOptions.peer.tls);
    this.#options = { ...options, probe };
    this.#search = new AddressSearch({ ...this.#options, listed: listedUrls(options.startOptions) });
    this.#copies = new CopyDetector(options.startOptions.dataDirectory, options.clock);
    serveMoves(options.network, this.#options);
    void this.#run();
  }

  /** The flag that lists the members. */
  get listFlag(): string {
    return listFlagOf(this.#options.startOptions);
  }

  /** Whether a cluster with a leader has refused this member's move. */
  get isRefused(): boolean {
    return this.#move !== undefined && this.#obstacle !== undefined;
  }

  /** What to do without a leader. Undefined if the listed addresses explain nothing. */
  get advice(): string | undefined {
    const { elsewhere, failures, removedAt } = this.#search;
    if (removedAt !== undefined) {
      return (
        `the member at ${removedAt} continues the cluster without this one. If it belongs to another copy of the cluster, ` +
        `correct ${this.listFlag}. Otherwise, add this one again ("cluster member add"), and start it with an empty directory`
      );
    }
    if (this.#move !== undefined) {
      if (this.isRefused) return `${moveText(this.#move)}; ${this.#obstacle}`;
      const facts = [moveText(this.#move), ...failures];
      return (
        `${facts.join("; ")}. Start the missing members, and give each member all current addresses in ${this.listFlag}, ` +
        `or start this one at its old address`
      );
    }
    if (elsewhere.length === 0) return undefined;
    return (
      `${elsewhere.map((each) => this.#elsewhereText(each)).join("; ")}. Only a majority can record that: start ` +
      `the missing members. Only if the process at the old address is stopped for good, you can instead move this one too, ` +
      `for example to another port, with all new addresses in each ${this.listFlag}`
    );
  }

  /** Never rejects. */
  async #run(): Promise<void> {
    const { leadership, members, clock, everyMs, signal } = this.#options;
    await this.#noticeMove();
    // Each member starts without a leader, and most find one at the recorded addresses.
    if (this.#move === undefined) await pause(clock, everyMs);
    let hasHadLeader = false;
    while (!signal.aborted) {
      if (!leadership.hasLeader || members.redirects.length > 0) await this.#search.round(this.#move);
      for (const each of members.redirects)
        this.#say("info", `${this.#elsewhereText(each)}; connecting there`);
      // The others may have recorded an address that this member never applied. Later changes are an operator's.
      if (!hasHadLeader && !leadership.hasLeader) await this.#noticeMove();
      if (this.#move !== undefined && !signal.aborted) await this.#settle(this.#move);
      if (leadership.hasLeader) this.#copies.reset();
      hasHadLeader ||= leadership.hasLeader;
      await pause(clock, everyMs);
    }
  }

  async #noticeMove(): Promise<void> {
    const { self, members, startOptions } = this.#options;
    this.#move ??= await findMove(startOptions, members.urlsOf(self));
    if (this.#move !== undefined) this.#say("info", moveText(this.#move));
  }

  async #settle(move: Move): Promise<void> {
    const { self, members } = this.#options;
    if (await shareAddress(members.urlsOf(self), move.to)) {
      this.#say("info", `the cluster has recorded its new address ${move.to.join(", ")}`);
      this.#move = undefined;
      return;
    }
    const results = await this.#request(move);
    const errors = results.flatMap((each) =>
      each.status === "rejected" ? [LatticeError.from(each.reason)] : [],
    );
    if (
      errors.some(isStillAnswering) &&
      this.#options.leadership.hasLeader &&
      members.redirects.length === 0
    ) {
      // The leader dials the recorded address, so that address leads to this process.
      this.#say("info", "keeps its recorded address, which still answers");
      this.#move = undefined;
      return;
    }
    if (errors.some(isStillAnswering)) this.#stopIfCopy();
    this.#obstacle = obstacleIn(errors);
    if (this.#obstacle !== undefined) this.#say("warn", `its new address is not recorded: ${this.#obstacle}`);
  }

  /** If the recorded address led to this process, it would hear the leader, unless it is paused. */
  #stopIfCopy(): void {
    const { leadership, isPaused, fail, signal } = this.#options;
    if (leadership.hasLeader || isPaused() || signal.aborted) return;
    const error = this.#copies.refused();
    if (error === undefined) return;
    this.#say("error", error.message);
    fail(error);
  }

  #request({ to: urls }: Move): Promise<PromiseSettledResult<void>[]> {
    const { self, machine, leadership, changer, network, connected, signal } = this.#options;
    const isSoleVoter = leadership.isOwn && machine.membership.voters.every((id) => id === self);
    if (isSoleVoter) return Promise.allSettled([recordMove(this.#options, self, urls)]);
    const ask = () =>
      Promise.allSettled(connected().map((member) => askToMove(network, member, { urls, signal })));
    return leadership.isOwn ? changer.inTurn(ask) : ask();
  }

  #elsewhereText({ id, from, to }: Redirect): string {
    const name = this.#options.members.recorded.find((row) => row.id === id)?.name || idText(id);
    return `member "${name}" answers at ${to} instead of ${from.join(", ")}`;
  }

  #say(level: LogLevel, text: string): void {
    if (this.#logged.has(text) || this.#options.signal.aborted) return;
    this.#logged.add(text);
    this.#options.log(level, text);
  }
}

/** Ignores errors that come from followers or elections, because the next round asks again. */
function obstacleIn(errors: readonly LatticeError[]): string | undefined {
  return errors.find((error) => isStillAnswering(error) || error.code === "failed-precondition")?.message;
}

function moveText({ from, to }: Move): string {
  return `this member is recorded at ${from.join(", ")}, but now advertises ${to.join(", ")}`;
}
