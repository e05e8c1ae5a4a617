/**
 * Compares the states of the members. The leader appends a *hash mark*: a data entry without requests, which changes
 * nothing. Each member hashes its state at exactly that entry, asks the voters for their hashes,
 * and judges itself. So compactions and snapshots cannot make equal states look different.
 *
 *   "raft.mark"   []        → [index]                   the leader appends a mark
 *   "raft.hash"   [index]   → [PENDING] or [NONE] or [KNOWN, hash, about]
 *
 * Members that differ in `about` may store the same operation differently, so they ignore each other's hashes.
 */
import { createHash } from "node:crypto";
import { equalBytes } from "@lattice/model";
import { pause } from "@lattice/model/internal/waiting";
import {
  EntryKind,
  logIndex,
  maxIndex,
  NO_INDEX,
  NOBODY,
  PackReader,
  PackWriter,
  plus,
  type LogIndex,
  type MemberId,
  type Raft,
} from "@lattice/raft";
import type { PeerNetwork } from "@lattice/raft-net";
import type { Driver } from "../driver.ts";
import { failure, refused } from "../errors.ts";
import type { Exclusive } from "../exclusive.ts";
import { HASH_WAIT_MS, SILENT_TIMEOUTS_MAX } from "../limits.ts";
import { type MonotonicClock } from "../time/monotonic-clock.ts";
import type { StateMachine } from "../state-machine.ts";
import { judgeHashes, type Comparison } from "./judge-hashes.ts";

export interface StateComparisonOptions {
  readonly id: MemberId;
  readonly about: Uint8Array;
  readonly machine: Pick<StateMachine<unknown>, "applied" | "checkpoint" | "view">;
  readonly machineTurn: Exclusive;
  readonly network: Pick<PeerNetwork, "call" | "handle">;
  readonly clock: MonotonicClock;
  readonly electionTimeoutMs: number;
  readonly driver: () => Driver;
  readonly signal: AbortSignal;
  readonly compared: (comparison: Comparison) => void;
}

/** This member's hash of one mark. */
interface Round {
  readonly index: LogIndex;
  hash: string | typeof PENDING | typeof NONE;
  /** Whether a hash that was needed is missing, because a member did not catch its state at the mark. */
  isMissed?: boolean;
}

const MARK = "raft.mark";
const HASH = "raft.hash";
const PENDING = 0 as const;
const NONE = 1 as const;
const KNOWN = 2 as const;
const NOTHING = new Uint8Array();

export class StateComparison {
  readonly #options: StateComparisonOptions;
  /** The log was searched for marks up to here. */
  #searched: LogIndex | undefined;
  /** Nothing after this mark is applied until a view of the state at the mark is open. */
  #mark: LogIndex | undefined;
  /** A later mark ends the round of an earlier one. */
  #round: Round = { index: NO_INDEX, hash: NONE };
  #hashing: Promise<unknown> = Promise.resolve();
  /** Rounds up to this index have ended. */
  #ended = NO_INDEX;

  constructor(options: StateComparisonOptions) {
    this.#options = options;
    options.network.handle(MARK, () => packed(this.#appendMark()));
    options.network.handle(HASH, (request) => this.#tell(logIndex(new PackReader(request).uint())));
  }

  /** Resolves when this member has judged its state. Rejects with `timeout` if a retry may give a verdict. */
  async compare(): Promise<void> {
    const { id, machine, network, driver, signal } = this.#options;
    const { leader, term } = driver().raft;
    if (leader === NOBODY) throw failure("no-leader");
    const index =
      leader === id
        ? this.#appendMark()
        : new PackReader(await network.call(leader, MARK, NOTHING, { signal })).uint();
    while (machine.applied.index < index || this.#ended < this.#round.index) {
      if (signal.aborted || driver().isOver) throw failure("stopped");
      if (this.#round.index < index && driver().raft.term !== term) throw failure("leader-lost");
      await this.#pause();
    }
    if (this.#round.index < index || this.#round.isMissed === true)
      throw failure("timeout", "a member did not hash its state in time");
  }

  /** Resolves when no view is open for a hash. */
  async hashed(): Promise<void> {
    for (let waited; waited !== this.#hashing;) await (waited = this.#hashing);
  }

  /** The last entry that may be applied now. */
  applyLimit({ log, commit }: Raft): LogIndex {
    // The others have forgotten the marks from before this process.
    const searched = maxIndex(this.#searched ?? commit, log.base.index);
    for (let index = plus(searched, 1); index <= commit; index = plus(index, 1)) {
      const { kind, data } = log.at(index)!;
      if (kind === EntryKind.DATA && data.length === 0) this.#mark = index;
    }
    this.#searched = maxIndex(searched, commit);
    return this.#mark ?? commit;
  }

  /** Starts a round if a mark has been applied. */
  poll(raft: Raft): void {
    const index = this.#mark;
    const applied = this.#options.machine.applied.index;
    if (index === undefined || index === this.#round.index || applied < index) return;
    // A snapshot has moved the state beyond the mark, so it cannot be hashed there.
    if (applied > index || (raft.snapshot?.index ?? NO_INDEX) > index) return this.#release(index);
    this.#round = { index, hash: PENDING };
    void this.#run(this.#round, raft.membershipAt(index).voters);
  }

  #appendMark(): LogIndex {
    const driver = this.#options.driver();
    if (driver.isOver) throw failure("stopped");
    driver.raft.tick(this.#options.clock.nowMs());
    const proposed = driver.raft.propose([NOTHING]);
    if ("reason" in proposed) throw refused(proposed);
    driver.wake();
    return proposed.index;
  }

  #release(index: LogIndex): void {
    if (this.#mark !== index) return;
    this.#mark = undefined;
    this.#options.driver().wake();
  }

  /** Never rejects. */
  async #run(round: Round, voters: readonly MemberId[]): Promise<void> {
    const { id, compared } = this.#options;
    // If the state is damaged or the disk is full, the member learns of it in other ways.
    const hashing = this.#hash(round).catch(() => NONE);
    this.#hashing = Promise.all([this.#hashing, hashing]).then(() => undefined);
    round.hash = await hashing;
    if (typeof round.hash === "string") {
      const hashes = new Map([[id, round.hash]]);
      const verdict = await this.#collect(round, voters, hashes);
      if (verdict !== "undecided") round.isMissed = false;
      if (this.#isCurrent(round)) compared({ verdict, index: round.index, hashes: new Map(hashes) });
    } else round.isMissed = true;
    this.#ended = maxIndex(this.#ended, round.index);
  }

  async #hash(round: Round): Promise<Round["hash"]> {
    const { machine, machineTurn, clock, electionTimeoutMs } = this.#options;
    // A slow disk must not hold up clients for long. This member may then miss the mark.
    const cancel = clock.after(electionTimeoutMs / 4, () => this.#release(round.index));
    const caught = machineTurn.run(async () => {
      await machine.checkpoint();
      return machine.view();
    });
    await using view = await caught.finally(() => {
      cancel();
      this.#release(round.index);
    });
    if (view.id.index !== round.index) return NONE;
    const hash = createHash("sha256");
    for await (const piece of view.comparedPieces?.() ?? view.pieces()) {
      hash.update(piece);
      await pause(clock, 0);
      if (!this.#isCurrent(round)) return NONE;
    }
    return hash.digest("hex");
  }

  /** Adds the hashes of the voters until they decide, or all have had their time. */
  #collect(
    round: Round,
    voters: readonly MemberId[],
    hashes: Map<MemberId, string>,
  ): Promise<Comparison["verdict"]> {
    const { id } = this.#options;
    const { promise, resolve } = Promise.withResolvers<Comparison["verdict"]>();
    const askAndJudge = async (voter: MemberId): Promise<void> => {
      const hash = voter === id ? undefined : await this.#hashOf(voter, round);
      if (hash !== undefined) hashes.set(voter, hash);
      const verdict = judgeHashes(id, voters, hashes);
      if (verdict !== "undecided") resolve(verdict);
    };
    void Promise.all(voters.map(askAndJudge)).then(() => resolve("undecided"));
    return promise;
  }

  async #hashOf(member: MemberId, round: Round): Promise<string | undefined> {
    const { network, about, clock, electionTimeoutMs, signal } = this.#options;
    const startMs = clock.nowMs();
    for (let waitMs = HASH_WAIT_MS; this.#isCurrent(round) && clock.nowMs() - startMs < waitMs;) {
      try {
        const from = new PackReader(await network.call(member, HASH, packed(round.index), { signal }));
        const answer = from.uint();
        if (answer === NONE) {
          round.isMissed ??= true;
          return undefined;
        }
        if (answer === KNOWN) {
          const hash = Buffer.from(from.bin()).toString("hex");
          return equalBytes(from.bin(), about) ? hash : undefined;
        }
        waitMs = HASH_WAIT_MS;
      } catch {
        // A member that does not answer gets less time than one that is still hashing.
        waitMs = SILENT_TIMEOUTS_MAX * electionTimeoutMs;
      }
      await this.#pause();
    }
    return undefined;
  }

  #tell(wanted: LogIndex): Uint8Array {
    const { machine, about } = this.#options;
    const { index, hash } = this.#round;
    if (wanted !== index) return packed(machine.applied.index < wanted ? PENDING : NONE);
    if (typeof hash !== "string") return packed(hash);
    const to = new PackWriter();
    to.uint(KNOWN);
    to.bin(Buffer.from(hash, "hex"));
    to.bin(about);
    return to.written;
  }

  #isCurrent(round: Round): boolean {
    return round === this.#round && !this.#options.signal.aborted;
  }

  #pause(): Promise<void> {
    return pause(this.#options.clock, this.#options.electionTimeoutMs / 10);
  }
}

function packed(number: number): Uint8Array {
  const to = new PackWriter();
  to.uint(number);
  return to.written;
}
