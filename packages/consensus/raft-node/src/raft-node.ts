/**
 * A member of a cluster: a Raft instance with its log, network and clock, and the replicated state machine.
 *
 * Any member accepts requests. The leader writes them to the log, and the member that received a request
 * answers once its own state machine has applied it.
 *
 * The state machine outlives the Raft instance: after a full disk, a new instance continues with it.
 */
import { LatticeError } from "@lattice/model";
import {
  EntryKind,
  logIndex,
  NOBODY,
  plus,
  Raft,
  type MemberId,
  type Membership,
  type MembershipChange,
  type Message,
  type RaftOptions,
  type RaftStatus,
  type RaftStorage,
  type SnapshotMeta,
} from "@lattice/raft";
import type { CallHandler, CallOptions, HandleOptions, PeerNetwork, RefusedBecause } from "@lattice/raft-net";
import { Applier, type QueuedEntry } from "./applier.ts";
import { AwakeClock } from "./time/awake-clock.ts";
import { ChangeReporter } from "./members/change-reporter.ts";
import { ClusterVersion, type MemberVersion } from "./members/cluster-version.ts";
import { committedOf } from "./committed.ts";
import { Compaction } from "./disk/compaction.ts";
import { DiskWatch } from "./disk/disk-watch.ts";
import { failure } from "./errors.ts";
import { Exclusive } from "./exclusive.ts";
import { acceptForwarded, forwardOver } from "./forwarding.ts";
import { Driver } from "./driver.ts";
import { DriverSupervisor, type SupervisorState } from "./driver-supervisor.ts";
import { HistoryGuard } from "./history/history-guard.ts";
import { KnownTimelines } from "./history/known-timelines.ts";
import { decodeTimelineFile } from "./history/timeline-file.ts";
import {
  TIMELINE_TIMEOUTS,
  REQUEST_BYTES_MAX,
  SLOW_CHECKPOINT_TIMEOUTS,
  SNAPSHOT_COUNT_DEFAULT,
} from "./limits.ts";
import { MembershipChanges } from "./members/membership-changes.ts";
import { systemMonotonicClock, type MonotonicClock } from "./time/monotonic-clock.ts";
import { raftOptionsOf, tickMsOf } from "./time/pace.ts";
import { Proposals } from "./proposals.ts";
import type { DiskChange, RaftNodeOptions } from "./raft-node-options.ts";
import { ReadBarriers } from "./read-barriers.ts";
import { joinStateAndLog } from "./repair/join-state-and-log.ts";
import { StateComparison } from "./repair/state-comparison.ts";
import { StateDonor } from "./repair/state-donor.ts";
import { Replacements, SelfPromotion } from "./members/replacement.ts";
import { decodeGroups } from "./request-group.ts";
import { SnapshotReceiver } from "./snapshots/snapshot-receiver.ts";
import { SnapshotSender } from "./snapshots/snapshot-sender.ts";
import { TransferReporter } from "./snapshots/transfer-reporter.ts";
import type { Committed } from "./state-machine.ts";
import { LeaseGuard } from "./members/lease-guard.ts";
import { Transfers } from "./members/transfers.ts";

export interface RaftNodeStatus extends RaftStatus {
  /** If it is not `running`, the other fields are the last known ones. */
  readonly state: SupervisorState;
}

interface Opened {
  readonly log: RaftStorage;
  readonly timelines: KnownTimelines;
  readonly network: PeerNetwork;
}

const NOTHING = new Uint8Array();

export class RaftNode<Result> implements AsyncDisposable {
  /** Stands still while this process is paused. */
  readonly awakeClock: MonotonicClock;
  readonly #options: RaftNodeOptions<Result>;
  readonly #raftOptions: RaftOptions;
  readonly #network: PeerNetwork;
  readonly #clock: MonotonicClock;
  readonly #tickMs: number;
  readonly #proposals: Proposals<Result>;
  readonly #applier: Applier<Result>;
  readonly #reads: ReadBarriers;
  readonly #changes: MembershipChanges;
  readonly #transfers: Transfers;
  readonly #machineTurn = new Exclusive();
  readonly #compaction: Compaction;
  readonly #sender: SnapshotSender;
  readonly #snapshotTransfers: TransferReporter;
  readonly #receiver: SnapshotReceiver;
  readonly #donor: StateDonor;
  readonly #comparison: StateComparison;
  readonly #version: ClusterVersion;
  readonly #history: HistoryGuard;
  readonly #leaseGuard: LeaseGuard;
  readonly #logWatch: DiskWatch;
  readonly #stateWatch: DiskWatch;
  /** Delays the first votes, and drops messages to members that are too old. */
  readonly #messages: Pick<PeerNetwork, "send" | "flush">;
  readonly #calls = new AbortController();
  /** Set until this member is a voter. */
  #promotion: SelfPromotion | undefined;
  readonly #supervisor: DriverSupervisor;
  readonly #reporter: ChangeReporter;
  #tickedAtMs = -Infinity;
  #stopped: Promise<void> | undefined;

  /** Rejects if the log or the network cannot be opened, and with `corrupt` if state and log do not match. */
  static async start<Result>(options: RaftNodeOptions<Result>): Promise<RaftNode<Result>> {
    await options.snapshots.clear();
    const log = await joinStateAndLog(options);
    let node: RaftNode<Result> | undefined;
    try {
      const { id, machine, timelineFile: file, random = Math.random } = options;
      const from = plus(log.persisted.base.index, log.persisted.entries.length);
      const applied = () => machine.applied.index;
      const saved = decodeTimelineFile(await file?.read());
      if (saved.damage !== undefined) options.events?.timelinesDamaged?.(saved.damage);
      const timelines = new KnownTimelines({ id, file, saved, from, applied, random });
      const network = await options.connect({
        received: (message) => node && RaftNode.#received(node, message),
        connected: (member) => node && RaftNode.#connected(node, member),
        arriving: (member) => node && RaftNode.#arriving(node, member),
        lost: (member) => node && RaftNode.#lost(node, member),
        refused: (_by, because, text) => node && RaftNode.#refused(node, because, text),
      });
      node = new RaftNode(options, { log, timelines, network });
      return node;
    } catch (error) {
      await log.close();
      throw error;
    }
  }

  static #received<Result>(node: RaftNode<Result>, message: Message): void {
    if (!node.#version.admits(message.from)) return;
    node.#supervisor.input((raft) => {
      if (!node.#history.admits(raft, message)) return;
      node.#leaseGuard.heard(raft, message.from);
      raft.step(message);
    });
  }

  static #connected<Result>(node: RaftNode<Result>, member: MemberId): void {
    node.#version.connected(member);
    node.#history.connected(member);
  }

  static #arriving<Result>(node: RaftNode<Result>, member: MemberId): void {
    if (node.#version.admits(member)) node.#supervisor.input((raft) => raft.peerSending(member));
  }

  static #lost<Result>(node: RaftNode<Result>, member: MemberId): void {
    node.#version.lost(member);
    node.#history.lost(member);
    node.#supervisor.input((raft) => raft.peerLost(member));
  }

  static #refused<Result>(node: RaftNode<Result>, because: RefusedBecause, text: string): void {
    const isBanned = because === "banned";
    if (isBanned || because === "removed") node.#options.events?.removed?.(text, { isBanned });
  }

  private constructor(options: RaftNodeOptions<Result>, { log, timelines, network }: Opened) {
    const { id, machine, clock = systemMonotonicClock, random = Math.random, snapshots: files } = options;
    this.#options = options;
    this.#raftOptions = raftOptionsOf(options.raft);
    this.#tickMs = tickMsOf(this.#raftOptions);
    this.#network = network;
    this.#clock = clock;
    const { electionTimeoutMs, chunkBytesMax } = this.#raftOptions;
    this.awakeClock = new AwakeClock(clock, electionTimeoutMs / 4);
    this.#logWatch = this.#watchDisk("log", electionTimeoutMs);
    this.#stateWatch = this.#watchDisk("state", SLOW_CHECKPOINT_TIMEOUTS * electionTimeoutMs);
    const nowMs = () => clock.nowMs();
    const timeoutMs = options.requestTimeoutMs ?? 5000 + 2 * electionTimeoutMs;
    const waiting = { nowMs, timeoutMs, graceMs: electionTimeoutMs, wake: () => this.#driver.wake() };
    this.#proposals = new Proposals({
      ...waiting,
      member: id,
      session: Math.floor(random() * 2 ** 48),
      forward: forwardOver(network, this.#calls.signal),
    });
    this.#applier = new Applier({
      ...{ machine, clock, proposals: this.#proposals },
      // The member that forwarded a request waits until it has applied the entry.
      queued: ({ groups }) => {
        for (const { member } of groups) this.#driver.hurry(member);
      },
      applied: (entries, results) => this.#applied(entries, results),
      failed: (error) => this.#supervisor.fail(error),
    });
    const idle = async (): Promise<void> => await this.#applier.until(Infinity);
    this.#reads = new ReadBarriers(waiting);
    this.#changes = new MembershipChanges({ nowMs, timeoutMs });
    this.#transfers = new Transfers({ nowMs, timeoutMs: 2 * electionTimeoutMs });
    const { signal } = this.#calls;
    this.#leaseGuard = new LeaseGuard({
      raft: this.#raftOptions,
      versionOf: (member) => this.#version.members.get(member),
      refused: (member) => options.events?.leaseRefused?.(member),
    });
    this.#version = new ClusterVersion({
      promiseMs: this.#leaseGuard.promiseMs,
      ...{ id, machine, network, clock, signal },
      about: options.about ?? NOTHING,
      nameOf: options.nameOf,
      findRelease: options.findRelease,
      refused: (why) => options.events?.memberRefused?.(why),
      failed: (error) => this.#supervisor.fail(error),
    });
    const send = (message: Message): void => {
      if (this.#version.admits(message.to)) network.send(message);
    };
    this.#history = new HistoryGuard({
      ...{ id, timelines, network, send, clock, signal },
      membership: () => this.#driver.raft.log.membership,
      everyMs: TIMELINE_TIMEOUTS * electionTimeoutMs,
      forked: (member) => options.events?.forked?.(member),
      failed: (error) => this.#supervisor.fail(error),
    });
    this.#messages = { send: (message) => this.#history.send(message), flush: () => network.flush() };
    const damaged = (error: LatticeError) => options.events?.snapshotDamaged?.(error);
    const common = { machine, machineTurn: this.#machineTurn, clock, damaged };
    const driver = () => this.#driver;
    this.#donor = new StateDonor({ ...common, id, network, history: this.#history, driver });
    this.#comparison = new StateComparison({
      ...{ ...common, id, network, electionTimeoutMs, driver, signal },
      about: options.about ?? NOTHING,
      compared: (comparison) => options.events?.compared?.(comparison),
    });
    this.#sender = new SnapshotSender({
      ...common,
      files,
      chunkBytesMax,
      electionTimeoutMs,
      send,
      failed: (error) => options.events?.snapshotFailed?.(error),
    });
    this.#snapshotTransfers = new TransferReporter(clock, (each) => options.events?.snapshotTransfer?.(each));
    this.#receiver = new SnapshotReceiver({
      ...{ ...common, files, idle },
      chunkReceived: () => this.#snapshotTransfers.chunkReceived(this.#driver.raft.leader),
      ended: (stage) => this.#snapshotTransfers.endReceipt(stage),
      adopted: (meta) => this.#adopted(meta),
    });
    this.#compaction = new Compaction({
      ...common,
      watch: this.#stateWatch,
      snapshotCount: options.snapshotCount ?? SNAPSHOT_COUNT_DEFAULT,
      tailCount: options.tailCount,
      pinned: () => this.#sender.pinned,
      failed: (error) => this.#supervisor.fail(error),
    });
    acceptForwarded(network, this.#proposals);
    new Replacements({
      network,
      raft: () => this.#driver.raft,
      check: (replaced) => options.checkReplacement?.(replaced),
      prepare: async (replacement) => options.prepareReplacement?.(replacement),
      changeMembership: (changes) => this.changeMembership(changes),
    }).listen();
    if (options.isReplacement === true) this.#promotion = new SelfPromotion({ id, network, clock, signal });
    this.#supervisor = new DriverSupervisor({
      log,
      // The next Raft instance starts from the last applied entry.
      openLog: () => idle().then(options.openLog),
      hasRoom: options.hasRoom,
      start: (from, failed) => this.#startDriver(from, failed),
      network: this.#messages,
      receiver: this.#receiver,
      clock,
      tickMs: this.#tickMs,
      electionTimeoutMs,
      restarted: () => this.#restarted(),
      paused: (error) => this.#paused(error),
      resumed: () => options.events?.resumed?.(),
      failed: (error) => this.#failed(error),
    });
    this.#reporter = new ChangeReporter(this.#driver.raft, machine.applied.index, options.events);
  }

  get id(): MemberId {
    return this.#options.id;
  }

  get network(): PeerNetwork {
    return this.#network;
  }

  /**
   * Resolves with the result of this member's state machine. Errors have the detail `reason` (see `Reason`).
   * If the signal is aborted, it rejects with `cancelled`, but the request may still succeed.
   */
  propose(request: Uint8Array, { signal }: { readonly signal?: AbortSignal } = {}): Promise<Result> {
    if (request.length > REQUEST_BYTES_MAX) {
      const text = `a request of ${request.length} bytes is over the limit of ${REQUEST_BYTES_MAX}`;
      return Promise.reject(new LatticeError("too-large", text));
    }
    return this.#proposals.add(request, signal);
  }

  /**
   * Waits until the state machine includes every request that any member had answered before this call.
   * Rejects like `propose`.
   */
  readBarrier({ signal }: { readonly signal?: AbortSignal } = {}): Promise<void> {
    return this.#reads.add(signal);
  }

  /**
   * Like `readBarrier`, but needs no disk: it waits for the state machine only for a heartbeat interval. So it may prove
   * no more than that the leader still had a majority after this call.
   */
  confirmLeader(): Promise<void> {
    return this.#reads.add(undefined, this.#raftOptions.heartbeatMs);
  }

  /** The committed entries after `index` that are not applied yet. They wait for a long request or for the disk. */
  *unapplied(index: number): Generator<Committed> {
    const { log, commit } = this.#driver.raft;
    for (
      let at = Math.max(index, this.#options.machine.applied.index, log.base.index) + 1;
      at <= commit;
      at++
    ) {
      const entry = log.at(logIndex(at))!;
      yield committedOf(entry, entry.kind === EntryKind.DATA ? decodeGroups(entry.data) : []);
    }
  }

  /**
   * Waits until the state machine includes every request that this member has answered. Returns undefined unless one
   * was answered early and waits behind a long request.
   */
  caughtUp(): Promise<void> | undefined {
    return this.#applier.until(this.#applier.answeredIndex);
  }

  /**
   * Resolves when the new membership is applied here. Rejects with `not-leader` on other members than the
   * leader.
   */
  changeMembership(changes: readonly MembershipChange[]): Promise<Membership> {
    return this.#ask((raft) => this.#changes.begin(raft, changes));
  }

  /** Resolves when `to` is the leader. Rejects like `changeMembership`. */
  transfer(to: MemberId): Promise<void> {
    return this.#ask((raft) => this.#transfers.begin(raft, to));
  }

  /**
   * Makes all members compare their states; each reports the event `compared`. Resolves when this member is done.
   * Rejects like `propose`.
   */
  compareStates(): Promise<void> {
    return this.#comparison.compare();
  }

  /** Resolves when no comparison has a view of the state open. */
  hashed(): Promise<void> {
    return this.#comparison.hashed();
  }

  /** As reported by connected members. */
  get versions(): ReadonlyMap<MemberId, MemberVersion> {
    return this.#version.members;
  }

  status(): RaftNodeStatus {
    return { ...this.#driver.raft.status(), state: this.#supervisor.state };
  }

  /** Whether a snapshot from the leader has arrived, and has not replaced the state yet. */
  get isInstallingSnapshot(): boolean {
    return this.#receiver.isInstalling;
  }

  /** `NOBODY` if this member knows no leader. */
  get leader(): MemberId {
    return this.#supervisor.state === "running" ? this.#driver.raft.leader : NOBODY;
  }

  call(to: MemberId, method: string, request: Uint8Array, options: CallOptions): Promise<Uint8Array> {
    return this.#network.call(to, method, request, options);
  }

  /** Registers a method for other members. Call it right after `start`, before the next `await`. */
  handle(method: string, handler: CallHandler, options?: HandleOptions): void {
    this.#network.handle(method, handler, options);
  }

  /**
   * Leaves the network, checkpoints the state, and closes everything. With `transfer`, a leader first tries
   * to transfer leadership. May be called twice.
   */
  stop({ transfer = false }: { readonly transfer?: boolean } = {}): Promise<void> {
    this.#stopped ??= this.#stop(transfer);
    return this.#stopped;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  get #driver(): Driver {
    return this.#supervisor.driver;
  }

  #watchDisk(part: DiskChange["part"], slowMs: number): DiskWatch {
    return new DiskWatch({
      nowMs: () => this.awakeClock.nowMs(),
      slowMs,
      changed: (isSlow) => this.#options.events?.diskChanged?.({ part, isSlow, slowMs }),
    });
  }

  #startDriver(log: RaftStorage, failed: (error: LatticeError) => void): Driver {
    const { id, random = Math.random, machine } = this.#options;
    const raft = new Raft({
      id,
      persisted: log.persisted,
      applied: machine.applied.index,
      random,
      nowMs: this.#clock.nowMs(),
      options: this.#raftOptions,
    });
    const driver: Driver = new Driver({
      raft,
      log: { write: (write) => this.#logWatch.watch(log.write(write)), close: () => log.close() },
      tickMs: this.#tickMs,
      ports: {
        clock: this.#clock,
        network: this.#messages,
        steps: this.#receiver,
        enter: (each) => this.#enter(each),
        readsAnswered: (reads) => this.#reads.answered(reads, machine.applied.index),
        applyLimit: (each) => this.#comparison.applyLimit(each),
        apply: (entries) => this.#applier.add(entries),
        leave: () => this.#poll(driver),
        sendChunk: (chunk) => {
          this.#snapshotTransfers.chunkSent(driver.raft, chunk.to);
          this.#sender.send(driver, chunk);
        },
        failed,
      },
    });
    return driver;
  }

  #enter(raft: Raft): void {
    this.#version.enter(raft);
    this.#tick(raft);
    this.#proposals.flush(raft);
    this.#reads.flush(raft);
  }

  #tick(raft: Raft): void {
    const nowMs = this.#clock.nowMs();
    if (nowMs - this.#tickedAtMs < this.#tickMs) return;
    this.#tickedAtMs = nowMs;
    // The clock must be read often, or it takes the gap for a pause of the process.
    this.awakeClock.nowMs();
    this.#logWatch.tick();
    this.#stateWatch.tick();
    this.#version.tick(raft);
    this.#history.tick();
    this.#proposals.tick(raft);
    this.#reads.tick();
    this.#changes.tick();
    this.#sender.tick(this.#driver);
    if (this.#promotion?.poll(raft) === true) this.#promotion = undefined;
  }

  #applied(entries: readonly QueuedEntry[], results: readonly (readonly Result[])[]): void {
    const { machine } = this.#options;
    let bytes = 0;
    for (const [at, { entry, groups }] of entries.entries()) {
      const id = { index: entry.index, term: entry.term };
      this.#proposals.applied(entry.term, groups, results[at] ?? []);
      this.#changes.applied(id, entry.membership);
      if (entry.membership !== undefined) this.#reporter.membershipApplied(entry.membership, id);
      bytes += entry.data.length;
    }
    this.#compaction.applied(bytes);
    this.#sender.applied(bytes);
    this.#reads.applied(machine.applied.index);
    this.#driver.raft.applied(entries.at(-1)!.entry.index);
  }

  /**
   * A snapshot from the leader has replaced the state. Its file is gone, so it cannot be offered to others.
   */
  #adopted({ index, term: of, membership }: SnapshotMeta): void {
    const id = { index, term: of };
    this.#driver.input((raft) => raft.offerSnapshot(undefined));
    this.#options.events?.stateReplaced?.(id);
    this.#proposals.skipped(of);
    this.#changes.skipped(membership);
    this.#reporter.membershipApplied(membership, id);
    this.#reads.applied(index);
  }

  #poll(driver: Driver): void {
    const { raft } = driver;
    this.#transfers.poll(raft);
    this.#comparison.poll(raft);
    this.#compaction.poll(driver);
    this.#snapshotTransfers.poll(raft);
    this.#sender.poll(driver);
    // Requests may be waiting for a leader.
    if (this.#reporter.poll(raft)) driver.wake();
  }

  #ask<T>(run: (raft: Raft) => Promise<T>): Promise<T> {
    if (this.#supervisor.state === "paused") return Promise.reject(failure("no-space"));
    if (this.#supervisor.state !== "running") return Promise.reject(failure("stopped"));
    this.#driver.wake();
    this.#driver.raft.tick(this.#clock.nowMs());
    return run(this.#driver.raft);
  }

  /** The new Raft instance does not know the pending reads. */
  #restarted(): void {
    this.#proposals.reopen();
    this.#reads.reopen();
    this.#reads.forgetAsked();
  }

  #paused(error: LatticeError): void {
    this.#giveUp(failure("no-space"));
    this.#options.events?.paused?.(error);
  }

  #failed(error: LatticeError): void {
    const details = { ...error.details, reason: "stopped" };
    this.#giveUp(new LatticeError(error.code, error.message, { details, cause: error }));
    this.#options.events?.failed?.(error);
  }

  #giveUp(why: LatticeError): void {
    this.#proposals.close(why);
    this.#reads.close(why);
    this.#changes.close(why);
    this.#transfers.close(why);
  }

  async #stop(transfer: boolean): Promise<void> {
    if (transfer && this.#supervisor.state === "running") await this.#transferToSuccessor();
    const isSound = this.#supervisor.state === "running";
    this.#giveUp(failure("stopped"));
    this.#calls.abort();
    await this.#supervisor.stop();
    await this.#network.close();
    // The applier has reported its failure.
    await this.#applier.until(Infinity)?.catch(() => undefined);
    await this.#history.close();
    await this.#sender.close();
    await this.#comparison.hashed();
    this.#donor.close();
    await this.#receiver.forget();
    const { machine } = this.#options;
    // If this fails, the next start applies the missing entries again.
    if (isSound) await this.#machineTurn.run(() => machine.checkpoint()).catch(() => undefined);
    await machine.close();
  }

  async #transferToSuccessor(): Promise<void> {
    const successor = this.#driver.raft.bestSuccessor;
    // If nobody can take over, the member stops anyway.
    if (successor !== undefined) await this.transfer(successor).catch(() => undefined);
  }
}
