/**
 * A cluster with a network in which each message waits until the test delivers, drops or duplicates it. After
 * every step, it checks three guarantees: each term has at most one leader, all members apply the same entry
 * at the same index, and a read includes everything that was known to be committed when it began.
 */
import {
  EntryKind,
  logIndex,
  maxIndex,
  memberId,
  membershipOf,
  NOBODY,
  NO_INDEX,
  NO_TERM,
  term,
  type MembershipChange,
  type Message,
  type Persisted,
  type Raft,
  type RaftOptions,
  type RaftStatus,
  type Refusal,
} from "@lattice/raft";
import { type Proposed } from "../../src/leader/leader.ts";
import { NOTHING_PERSISTED } from "@lattice/raft/testing";
import { describeMessage } from "./format.ts";
import { Member, type Surroundings } from "./member.ts";

/** Selects messages. Omitted fields match any message. */
export interface MessageFilter {
  readonly from?: number;
  readonly to?: number;
  readonly type?: Message["type"];
}

export interface WorldOptions {
  readonly voters: readonly number[];
  readonly learners?: readonly number[];
  readonly options?: Partial<RaftOptions>;
  /**
   * Whether random numbers vary. By default they are fixed, so that it is known which member times out first.
   */
  readonly isChanceDrawn?: boolean;
}

/**
 * The interval of ticks. It equals the heartbeat interval, and is short enough that no member considers
 * itself paused.
 */
const STEP_MS = 100;

export class World implements Surroundings {
  readonly options: Partial<RaftOptions>;
  readonly members = new Map<number, Member>();
  nowMs = 0;
  inFlight: Message[] = [];
  /** Events since the last `takeNotes`. */
  #notes: string[] = [];
  readonly #cut = new Set<string>();
  readonly #leaderByTerm = new Map<number, number>();
  #committed = NO_INDEX;
  readonly #isChanceDrawn: boolean;

  constructor({ voters, learners = [], options = {}, isChanceDrawn = false }: WorldOptions) {
    this.options = { heartbeatMs: STEP_MS, ...options };
    this.#isChanceDrawn = isChanceDrawn;
    const founded = foundation(voters, learners);
    for (const id of [...voters, ...learners]) this.members.set(id, new Member(id, founded, this));
  }

  chanceOf(id: number, starts: number): () => number {
    if (!this.#isChanceDrawn) return () => id / 10 + (starts - 1) / 1000;
    // The generator of ANSI C is good enough to make members behave differently.
    let state = id * 100 + starts;
    return () => {
      state = (state * 1_103_515_245 + 12_345) % 2 ** 31;
      return state / 2 ** 31;
    };
  }

  /** Adds a member with an empty log. */
  join(id: number): void {
    this.members.set(id, new Member(id, NOTHING_PERSISTED, this));
  }

  member(id: number): Member {
    const member = this.members.get(id);
    if (member === undefined) throw new Error(`there is no member ${id}`);
    return member;
  }

  raft(id: number): Raft {
    return this.member(id).raft;
  }

  status(id: number): RaftStatus {
    return this.raft(id).status();
  }

  /** The member's log as a list of `index:term`. */
  log(id: number): string {
    const { base, lastIndex } = this.raft(id).log;
    const indices = Array.from({ length: lastIndex - base.index }, (_, at) => logIndex(base.index + at + 1));
    return indices.map((index) => `${index}:${this.raft(id).termAt(index)}`).join(" ");
  }

  get leader(): number | undefined {
    const leaders = this.#running().filter(({ raft }) => raft.status().role === "leader");
    return leaders.toSorted((a, b) => b.raft.status().term - a.raft.status().term)[0]?.id;
  }

  // Requests to members.

  /**
   * Runs an election until `id` is the leader. The first messages of the new leader are not delivered yet.
   */
  elect(id: number): void {
    this.campaign(id);
    while (this.inFlight.length > 0 && this.status(id).role.endsWith("candidate")) this.deliver();
    if (this.status(id).role !== "leader") throw new Error(`member ${id} was not elected`);
  }

  campaign(id: number): void {
    this.member(id).call((raft) => raft.campaign());
    this.#check();
  }

  propose(id: number, ...words: string[]): Proposed {
    const data = words.map((word) => new TextEncoder().encode(word));
    return this.member(id).call((raft) => raft.propose(data));
  }

  change(id: number, ...changes: MembershipChange[]): Proposed {
    for (const { kind, member } of changes) {
      if (kind !== "remove" && !this.members.has(member)) this.join(member);
    }
    return this.member(id).call((raft) => raft.changeMembership(changes));
  }

  transfer(id: number, to: number): Refusal | undefined {
    return this.member(id).call((raft) => raft.transfer(memberId(to)));
  }

  /** Starts reads at the same time. */
  read(id: number, count = 1): void {
    this.member(id).read(count, this.#committed);
  }

  // The network.

  send(message: Message): void {
    this.inFlight.push(message);
  }

  note(line: string): void {
    this.#notes.push(line);
  }

  takeNotes(): string[] {
    const notes = this.#notes;
    this.#notes = [];
    return notes;
  }

  /** Delivers the matching messages in flight, but no messages that result from them. */
  deliver(filter: MessageFilter = {}): void {
    for (const message of this.drop(filter)) this.deliverOne(message);
  }

  /** Removes and returns the matching messages in flight. */
  drop(filter: MessageFilter = {}): Message[] {
    const taken = this.inFlight.filter((message) => fits(message, filter));
    this.inFlight = this.inFlight.filter((message) => !fits(message, filter));
    return taken;
  }

  deliverOne(message: Message): void {
    const receiver = this.members.get(message.to);
    const isLost = !receiver?.isRunning || this.#cut.has(link(message.from, message.to));
    this.note(`${describeMessage(message)}${isLost ? " (lost)" : ""}`);
    if (isLost) return;
    receiver.call((raft) => raft.step(message));
    this.#check();
  }

  /** Delivers all messages until none are in flight. */
  settle(): void {
    for (let left = 10_000; this.inFlight.length > 0; left--) {
      if (left === 0) throw new Error("messages without an end");
      this.deliverOne(this.inFlight.shift()!);
    }
  }

  cut(from: number, to: number): void {
    this.#cut.add(link(from, to));
  }

  /** Disconnects a member from all others in both directions. */
  isolate(id: number): void {
    for (const other of this.members.keys()) {
      this.cut(id, other);
      this.cut(other, id);
    }
  }

  heal(): void {
    this.#cut.clear();
  }

  // Time and crashes.

  /** Lets time pass. Messages are delivered only by `meanwhile`, which runs after every tick. */
  pass(ms: number, meanwhile?: () => void): void {
    for (let left = ms; left > 0; left -= STEP_MS) {
      this.nowMs += Math.min(left, STEP_MS);
      for (const member of this.#running()) this.#tick(member);
      meanwhile?.();
    }
  }

  /** Lets time pass and delivers messages immediately. */
  run(ms: number): void {
    this.pass(ms, () => this.settle());
  }

  /** Advances the clock in one step, as if all processes had been paused. */
  jump(ms: number): void {
    this.nowMs += ms;
    for (const member of this.#running()) this.#tick(member);
  }

  crash(id: number): void {
    this.member(id).crash();
  }

  restart(id: number): void {
    this.member(id).crash();
    this.member(id).start();
  }

  #tick(member: Member): void {
    const { nowMs } = this;
    member.call((raft) => raft.tick(nowMs));
    this.#check();
  }

  #running(): Member[] {
    return [...this.members.values()].filter(({ isRunning }) => isRunning);
  }

  #check(): void {
    for (const { id, raft } of this.#running()) {
      const { role, term: now, commit } = raft.status();
      this.#committed = maxIndex(this.#committed, commit);
      if (role !== "leader") continue;
      const known = this.#leaderByTerm.get(now) ?? id;
      if (known !== id) throw new Error(`term ${now} has two leaders, ${known} and ${id}`);
      this.#leaderByTerm.set(now, id);
    }
    const applied = new Map<number, string>();
    for (const { id, history } of this.members.values()) {
      for (const [index, entry] of history) {
        const known = applied.get(index) ?? entry;
        if (known !== entry) throw new Error(`member ${id} applied ${entry}, others ${known}`);
        applied.set(index, entry);
      }
    }
  }
}

/** The initial data of all members: one applied entry with the membership. */
function foundation(voters: readonly number[], learners: readonly number[]): Persisted {
  const membership = membershipOf(voters.map(memberId), learners.map(memberId));
  const kind = EntryKind.MEMBERSHIP;
  return {
    hardState: { term: term(1), vote: NOBODY, commit: logIndex(1) },
    snapshot: undefined,
    base: { index: NO_INDEX, term: NO_TERM },
    entries: [{ index: logIndex(1), term: term(1), kind, data: new Uint8Array(), membership }],
  };
}

function fits(message: Message, { from, to, type }: MessageFilter): boolean {
  return (
    (from === undefined || message.from === from) &&
    (to === undefined || message.to === to) &&
    (type === undefined || message.type === type)
  );
}

function link(from: number, to: number): string {
  return `${from}→${to}`;
}
