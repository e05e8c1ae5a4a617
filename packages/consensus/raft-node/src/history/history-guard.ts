/**
 * Keeps members out that have lost durable data, and members that have continued with them. Raft cannot: a member that
 * was restored from a copy, or started empty, looks like one that is merely behind.
 *
 * Members exchange the timelines that they know when they connect, after a new incarnation, and every few seconds:
 *
 *   "raft.timelines"   [is forked, timelines]   → timelines
 *
 * Rules
 *  1. A member takes Raft messages only from members that have answered this call since they connected.
 *  2. A member that another one knows to have been further has been rolled back. It fails, and refuses the call.
 *  3. Members that know forked timelines, or have committed different entries, have different histories. They ignore
 *     each other, and neither changes its data. A member fails if that leaves it no majority, or if the other one leads.
 *  4. A vote leaves only after its receiver knows the incarnation of this run. So a leader that a rolled-back member has
 *     elected knows a forked timeline before it can overwrite an entry.
 */
import { LatticeError } from "@lattice/model";
import {
  isMember,
  membersOf,
  PackReader,
  PackWriter,
  quorumReached,
  type MemberId,
  type Membership,
  type Message,
  type Raft,
} from "@lattice/raft";
import { idText, type PeerNetwork } from "@lattice/raft-net";
import type { MonotonicClock } from "../time/monotonic-clock.ts";
import { judgeMessage, type HistoryFault } from "./judge-message.ts";
import type { KnownTimelines } from "./known-timelines.ts";
import { decodeTimelines } from "./timeline-file.ts";

export interface HistoryGuardOptions {
  readonly id: MemberId;
  readonly timelines: KnownTimelines;
  readonly membership: () => Membership;
  readonly network: Pick<PeerNetwork, "call" | "handle">;
  readonly send: (message: Message) => void;
  readonly clock: MonotonicClock;
  readonly everyMs: number;
  readonly signal: AbortSignal;
  readonly forked: (member: MemberId) => void;
  readonly failed: (error: LatticeError) => void;
}

/** Another member since it last connected. */
interface Peer {
  hasAnswered: boolean;
  knowsThisRun: boolean;
  callCount: number;
}

const METHOD = "raft.timelines";

export class HistoryGuard {
  readonly #options: HistoryGuardOptions;
  readonly #peers = new Map<MemberId, Peer>();
  readonly #forked = new Set<MemberId>();
  #fault: LatticeError | undefined;
  #roundAtMs = -Infinity;
  #saveAtMs = -Infinity;
  #isSaveDue = false;
  #saving: Promise<void> | undefined;

  constructor(options: HistoryGuardOptions) {
    this.#options = options;
    options.network.handle(METHOD, (request, { member }) => this.#answer(member, request));
  }

  connected(member: MemberId): void {
    this.#peers.delete(member);
    void this.#ask(member);
  }

  lost(member: MemberId): void {
    this.#peers.delete(member);
  }

  /** Whether Raft may get the message. */
  admits(raft: Pick<Raft, "log" | "commit">, message: Message): boolean {
    const { from } = message;
    if (!this.#isTrusted(from)) return false;
    if (!this.#peerOf(from).hasAnswered) {
      this.#askUnlessAsking(from);
      return false;
    }
    const fault = judgeMessage(raft, message);
    if (fault === "rolled-back") this.#fail(rolledBack(from));
    else if (fault === "forked") void this.#leave(from);
    return fault === undefined;
  }

  /** Compares with the timelines of a member that has not joined the network. Returns whether it may have this state. */
  sharesHistory(member: MemberId, timelines: Uint8Array | undefined): boolean {
    this.#compare(member, timelines);
    return this.#isTrusted(member);
  }

  send(message: Message): void {
    if (isVote(message) && !this.#peerOf(message.to).knowsThisRun) void this.#announceAndSend(message);
    else this.#options.send(message);
  }

  tick(): void {
    const { clock, everyMs, timelines } = this.#options;
    const nowMs = clock.nowMs();
    if (nowMs >= this.#roundAtMs) {
      this.#roundAtMs = nowMs + everyMs;
      this.#isSaveDue = true;
      for (const member of this.#others) this.#askUnlessAsking(member);
    }
    if (nowMs >= this.#saveAtMs && (this.#isSaveDue || timelines.isIncarnationDue)) void this.#save();
  }

  /** Call it when `tick` is no longer called. Never rejects. */
  async close(): Promise<void> {
    await this.#saveLatest();
  }

  get #others(): MemberId[] {
    const { id, membership } = this.#options;
    return membersOf(membership()).filter((member) => member !== id);
  }

  #peerOf(member: MemberId): Peer {
    if (!this.#peers.has(member))
      this.#peers.set(member, { hasAnswered: false, knowsThisRun: false, callCount: 0 });
    return this.#peers.get(member)!;
  }

  /** Never rejects. If the file cannot be written, the vote still leaves, so that a full disk prevents no election. */
  async #announceAndSend(vote: Message): Promise<void> {
    const { timelines, send } = this.#options;
    timelines.noteVote();
    if (timelines.isIncarnationDue) await this.#saveLatest();
    if ((await this.#ask(vote.to)) && this.#isTrusted(vote.to)) send(vote);
  }

  #isTrusted(member: MemberId): boolean {
    return this.#fault === undefined && !this.#forked.has(member);
  }

  #askUnlessAsking(member: MemberId): void {
    if (this.#peerOf(member).callCount === 0) void this.#ask(member);
  }

  /** Returns whether the member has answered. Never rejects. */
  async #ask(member: MemberId): Promise<boolean> {
    const { network, timelines, signal } = this.#options;
    if (signal.aborted) return false;
    const peer = this.#peerOf(member);
    const { isRunSaved } = timelines;
    const request = new PackWriter();
    request.array(2);
    request.uint(Number(this.#forked.has(member)));
    request.bin(timelines.encode());
    peer.callCount += 1;
    try {
      this.#compare(member, await network.call(member, METHOD, request.written, { signal }));
      // Only now is it certain that the other side knows, and can raise an alarm.
      if (this.#forked.has(member) && !this.#hasMajority) this.#fail(forked(this.#forked));
    } catch {
      // The next message or round asks again.
      return false;
    } finally {
      peer.callCount -= 1;
    }
    peer.hasAnswered = true;
    peer.knowsThisRun ||= isRunSaved;
    return true;
  }

  #answer(member: MemberId, request: Uint8Array): Uint8Array {
    const from = new PackReader(request);
    from.array(2);
    const isForked = from.uint() !== 0;
    this.#compare(member, from.bin());
    if (this.#isRolledBack) throw this.#fault!;
    if (isForked) this.#noteFork(member);
    return this.#options.timelines.encode();
  }

  #compare(member: MemberId, bytes: Uint8Array | undefined): void {
    const { timelines, membership } = this.#options;
    const told = decodeTimelines(bytes);
    const fault = timelines.judge(told);
    if (fault === "rolled-back") this.#fail(rolledBack(member));
    if (this.#isRolledBack) return;
    if (fault === "forked") this.#noteFork(member);
    if (this.#forked.has(member)) return;
    for (const [each, timeline] of told)
      if (isMember(membership(), each) && timelines.learn(each, timeline)) this.#isSaveDue = true;
  }

  #noteFork(member: MemberId): void {
    if (this.#forked.has(member)) return;
    this.#forked.add(member);
    this.#options.forked(member);
  }

  get #isRolledBack(): boolean {
    return this.#fault !== undefined && historyFaultOf(this.#fault) === "rolled-back";
  }

  get #hasMajority(): boolean {
    return quorumReached(this.#options.membership(), (member) => Number(!this.#forked.has(member))) > 0;
  }

  /** A majority has elected that member, so any other leader could overwrite this member's data too. */
  async #leave(leader: MemberId): Promise<void> {
    this.#noteFork(leader);
    this.#fault = forked(this.#forked);
    await this.#ask(leader);
    this.#fail(this.#fault);
  }

  #fail(error: LatticeError): void {
    this.#fault ??= error;
    this.#options.failed(this.#fault);
  }

  /** A save that has already begun may lack the latest changes. */
  async #saveLatest(): Promise<void> {
    await this.#saving;
    if (this.#fault === undefined) await this.#save();
  }

  #save(): Promise<void> {
    return (this.#saving ??= this.#write().finally(() => (this.#saving = undefined)));
  }

  /** Never rejects. */
  async #write(): Promise<void> {
    const { timelines, clock, everyMs } = this.#options;
    this.#isSaveDue = false;
    try {
      if (await timelines.save()) for (const member of this.#others) void this.#ask(member);
    } catch {
      // The log and the state report a full or failing disk.
      this.#saveAtMs = clock.nowMs() + everyMs;
    }
  }
}

/** For the error with which a member has failed. */
export function historyFaultOf({ details }: LatticeError): HistoryFault | undefined {
  return details["history"] as HistoryFault | undefined;
}

/** A candidate votes for itself. */
function isVote(message: Message): boolean {
  return (
    (message.type === "request-vote" || (message.type === "vote" && message.isGranted)) && !message.isPre
  );
}

function rolledBack(witness: MemberId): LatticeError {
  const text = `the log went backwards: member ${idText(witness)} has seen entries in it that it now lacks`;
  return new LatticeError("corrupt", text, { details: { history: "rolled-back" } });
}

function forked(members: Iterable<MemberId>): LatticeError {
  const text = `this member has another history than ${Array.from(members, idText).join(", ")}`;
  return new LatticeError("failed-precondition", text, { details: { history: "forked" } });
}
