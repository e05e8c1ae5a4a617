/**
 * Drives a Raft instance and its log until either fails, as `ready.ts` of @lattice/raft requires.
 *
 * Rules
 *  1. It takes requests at most once per turn of the event loop, so that all input of a turn shares messages, a write and an entry.
 *  2. It hands messages to the operating system before it writes to disk, so that all members write at the same time.
 *  3. A follower starts a write before it applies earlier entries, because the leader waits only for the write.
 *  4. After a failure it accepts and sends nothing: only a new driver, started from disk, knows the true state.
 */
import { LatticeError } from "@lattice/model";
import type { Entry, LogIndex, MemberId, Message, Raft, ReadResult } from "@lattice/raft";
import type { PeerNetwork } from "@lattice/raft-net";
import { CommitNotices } from "./commit-notices.ts";
import { HELD_REPLIES_MAX } from "./limits.ts";
import type { MonotonicClock } from "./time/monotonic-clock.ts";
import { isSpare, SpareAppends } from "./spare-appends.ts";
import { WriteQueue, type WriteSteps, type WrittenLog } from "./disk/write-queue.ts";

export interface DriverPorts {
  readonly clock: MonotonicClock;
  readonly network: Pick<PeerNetwork, "send" | "flush">;
  readonly steps: WriteSteps;
  /** Starts a turn: passes pending requests to Raft. */
  readonly enter: (raft: Raft) => void;
  readonly readsAnswered: (reads: readonly ReadResult[]) => void;
  /** The last entry that may be applied now. */
  readonly applyLimit?: (raft: Raft) => LogIndex;
  /** Applies entries now or later, and tells Raft then. If it throws, the driver fails. */
  readonly apply: (entries: readonly Entry[]) => void;
  /** Ends a turn, in which Raft's state may have changed. */
  readonly leave: (raft: Raft) => void;
  /** Adds the data of a chunk and sends it. */
  readonly sendChunk: (message: Message & { readonly type: "snapshot" }) => void;
  readonly failed: (error: LatticeError) => void;
}

interface HeldMessages {
  readonly writeId: number;
  readonly messages: readonly Message[];
}

export class Driver {
  readonly raft: Raft;
  readonly #ports: DriverPorts;
  readonly #writes: WriteQueue;
  readonly #log: WrittenLog;
  readonly #tickMs: number;
  readonly #news: CommitNotices;
  readonly #appends: SpareAppends;
  /** Messages that wait for a write to disk. */
  #held: HeldMessages[] = [];
  /** Committed entries that wait until a write has started (rule 3). The next turn applies them. */
  #deferred: readonly Entry[] = [];
  #cancelTurn: (() => void) | undefined;
  #cancelTick: () => void = () => {};
  #tickAtMs = Infinity;
  #isOver = false;

  constructor(options: { raft: Raft; log: WrittenLog; tickMs: number; ports: DriverPorts }) {
    this.raft = options.raft;
    this.#log = options.log;
    this.#ports = options.ports;
    this.#tickMs = options.tickMs;
    const { clock, network } = options.ports;
    this.#appends = new SpareAppends({
      clock,
      isSpare: (member) => isSpare(this.raft, member),
      send: (message) => network.send(message),
    });
    this.#news = new CommitNotices({
      clock,
      send: (messages) => {
        for (const message of messages) this.#appends.send(message);
        network.flush();
      },
    });
    this.#writes = new WriteQueue({
      log: options.log,
      steps: options.ports.steps,
      persisted: (writeId) => this.#persisted(writeId),
      failed: (error) => this.#fail(error),
    });
    this.#tickIn(this.#tickMs);
    this.wake();
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Schedules a turn. */
  wake(): void {
    if (this.#isOver || this.#cancelTurn !== undefined) return;
    this.#cancelTurn = this.#ports.clock.after(0, () => {
      this.#cancelTurn = undefined;
      this.#turn();
    });
  }

  input(run: (raft: Raft) => void): void {
    if (this.#isOver) return;
    try {
      this.raft.tick(this.#ports.clock.nowMs());
      run(this.raft);
    } catch (error) {
      this.#fail(error);
    }
    this.wake();
  }

  /** Sends a member its entries and the commit index now, because a client waits there. */
  hurry(member: MemberId): void {
    this.#appends.hurry(member);
    this.#news.hurry(member);
  }

  /** See `WriteQueue.addTask`. */
  addTask(run: (log: WrittenLog) => Promise<void>): void {
    this.#writes.addTask(() => run(this.#log));
  }

  /** Resolves when all writes have ended and the log is closed. */
  async end(): Promise<void> {
    this.#stop();
    await this.#writes.end();
    await this.#log.close();
  }

  #tickIn(ms: number): void {
    const { clock } = this.#ports;
    this.#tickAtMs = clock.nowMs() + ms;
    this.#cancelTick = clock.after(ms, () => {
      this.#tickIn(this.#tickMs);
      this.#turn();
    });
  }

  /** An election that is due before the next tick does not wait for it. */
  #tickForElection(tickedAtMs: number): void {
    const { electionAtMs } = this.raft;
    if (electionAtMs <= tickedAtMs || electionAtMs + 1 >= this.#tickAtMs || this.#isOver) return;
    this.#cancelTick();
    this.#tickIn(Math.max(1, Math.ceil(electionAtMs - this.#ports.clock.nowMs())));
  }

  #turn(takesRequests = true): void {
    if (this.#isOver) return;
    const { raft } = this;
    const nowMs = this.#ports.clock.nowMs();
    raft.tick(nowMs);
    try {
      if (takesRequests) this.#ports.enter(raft);
      this.#takeReady();
      this.#ports.leave(raft);
      this.#tickForElection(nowMs);
    } catch (error) {
      this.#fail(error);
    }
  }

  #takeReady(): void {
    const limit = this.#ports.applyLimit?.(this.raft);
    const { messages, write, writeId, afterPersist, committed, reads } = this.raft.takeReady(limit);
    for (const message of messages) this.#send(message);
    this.#ports.network.flush();
    if (afterPersist.length > 0) this.#held.push({ writeId, messages: afterPersist });
    if (this.#held.length > HELD_REPLIES_MAX) this.#held.shift();
    if (write !== undefined) this.#writes.add(writeId, write);
    if (reads.length > 0) this.#ports.readsAnswered(reads);
    const deferred = this.#deferred;
    const isWriting = write !== undefined && write.install === undefined && this.raft.role === "follower";
    if (isWriting && committed.length > 0 && deferred.length === 0) {
      this.#deferred = committed;
      this.wake();
      return;
    }
    this.#deferred = [];
    this.#apply(deferred);
    this.#apply(committed);
  }

  #apply(entries: readonly Entry[]): void {
    if (entries.length === 0) return;
    this.#ports.apply(entries);
    const { index } = entries.at(-1)!;
    // Entries come in portions, so that other work can run in between.
    if (index < this.raft.commit) this.wake();
  }

  #persisted(writeId: number): void {
    if (this.#isOver) return;
    this.raft.tick(this.#ports.clock.nowMs());
    this.raft.persisted(writeId);
    while (this.#held.length > 0 && this.#held[0]!.writeId <= writeId) {
      for (const message of this.#held.shift()!.messages) this.#send(message);
    }
    // Do it now: the write may have committed entries that clients wait for. New requests wait for their own turn, or
    // writes that end at once could follow each other forever.
    this.#turn(false);
  }

  #send(message: Message): void {
    if (message.type === "snapshot") this.#ports.sendChunk(message);
    else if (message.type !== "append") this.#ports.network.send(message);
    else if (!this.#news.keeps(message)) this.#appends.send(message);
    // The reader must apply the entries up to the read index.
    if (message.type === "read-reply") this.hurry(message.to);
  }

  #fail(error: unknown): void {
    if (this.#isOver) return;
    this.#stop();
    this.#ports.failed(LatticeError.from(error));
  }

  #stop(): void {
    this.#isOver = true;
    this.#cancelTick();
    this.#cancelTurn?.();
    this.#news.end();
    this.#appends.end();
    this.#held = [];
  }
}
