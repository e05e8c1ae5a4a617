/**
 * A simulated server: its disks, and the process that runs on them, if any. The disks outlive the process.
 */
import { LatticeError } from "@lattice/model";
import { KeySpace } from "@lattice/mvcc";
import {
  RaftLog,
  type LogIndex,
  type Membership,
  type MemberId,
  type Message,
  type Persisted,
  type Term,
} from "@lattice/raft";
import { MemoryRaftStorage } from "@lattice/raft/testing";
import type { ClusterId } from "@lattice/raft-net";
import type { MemoryPeers } from "@lattice/raft-net/testing";
import {
  fetchState,
  historyFaultOf,
  RaftNode,
  type Committed,
  type Comparison,
  type FetchStateOptions,
} from "@lattice/raft-node";
import { MemoryTimelineFile, MemorySnapshotFiles } from "@lattice/raft-node/testing";
import type { MemoryStorage } from "@lattice/storage";
import type { Prng } from "../prng.ts";
import type { DiskFault, RaftSettings } from "../raft/action.ts";
import { delayWrite } from "../raft/sickness.ts";
import type { Scheduler } from "../scheduler.ts";
import { Violation } from "../violation.ts";
import { CREATE_STORE } from "./chain-store.ts";
import { KeyMachine, MachineDisk, type KeyAnswer, type Stepping } from "./key-machine.ts";
import { SUPPORTED_VERSIONS, type Release } from "./releases.ts";
import { RottingFiles } from "./rotting-files.ts";
import { ClockRate, Process, ServerClock } from "./server-clock.ts";
import { ServerLeases } from "./server-leases.ts";
import { ServerStore } from "./server-store.ts";

/**
 * How many times larger snapshot chunks are than for Raft members alone, because a key space is larger than
 * their state.
 */
const CHUNKS_LARGER = 64;
export const CLUSTER = 1 as ClusterId;

export interface ServerWorld {
  readonly scheduler: Scheduler;
  readonly peers: MemoryPeers;
  readonly settings: RaftSettings;
  readonly first: Membership;
  readonly ids: () => readonly MemberId[];
  readonly count: (what: string) => void;
  readonly tell: (who: MemberId, text: string) => void;
  /** Returns whether the process dies during this write. The callee restarts it later. */
  readonly diesAtWrite: (server: Server) => boolean;
  readonly applied: (who: MemberId, entry: Committed, answers: readonly KeyAnswer[]) => void;
  /** The server has decided that a lease has expired. */
  readonly expires: (id: bigint, term: Term) => void;
  /** Called when the server has stopped because its release is too old for the cluster. */
  readonly isTooOld: (server: Server) => void;
  /** Called when a restored server has stopped because it knows that. */
  readonly isRolledBack: (server: Server) => void;
  /** Whether a loss of data may have led to two histories. */
  readonly mayBeForked: () => boolean;
}

export interface RunningServer {
  readonly process: Process;
  readonly machine: KeyMachine;
  readonly node: RaftNode<KeyAnswer>;
  readonly leases: ServerLeases;
  readonly store: ServerStore;
}

export interface DiskCopy {
  readonly log: Persisted;
  readonly state: MemoryStorage;
  readonly timelines: Uint8Array | undefined;
}

const KEYS_PER_STEP = [1, 3, undefined];
const LONG_STEP_CHANCE = 0.05;

export class Server {
  readonly id: MemberId;
  readonly rate = new ClockRate();
  readonly #world: ServerWorld;
  readonly #random: Prng;
  readonly #isFirst: boolean;
  readonly #machineDisk: MachineDisk;
  readonly files: RottingFiles;
  readonly timelineFile = new MemoryTimelineFile(() => this.#write());
  #log: MemoryRaftStorage;
  #process: Process | undefined;
  #running: RunningServer | undefined;
  #release: Release;
  #hasBeenCurrent = false;
  fault: DiskFault | "none" = "none";
  /** When it last became active again after a full disk; Infinity while it waits for space. */
  fullAtMs = -Infinity;
  /** The last entry of the state that it has lost, until it runs again. */
  lostUpTo: LogIndex | undefined;
  /** Its log is damaged, so it never starts again. */
  isRetired = false;
  /** It takes the place of a server whose log is damaged. */
  isReplacement = false;
  /** Its disks as they were at an earlier time. */
  copy: DiskCopy | undefined;
  /** How its disks went back in time, if they did. */
  loss: "restored" | "wiped" | undefined;
  /** What it has learned: that it was rolled back, or that another server has another history. */
  readonly noticed = new Set<"rolled-back" | "forked">();

  constructor(
    id: MemberId,
    options: { world: ServerWorld; random: Prng; isFirst: boolean; release: Release },
  ) {
    this.id = id;
    this.#release = options.release;
    this.#world = options.world;
    this.#random = options.random;
    this.#isFirst = options.isFirst;
    const disk = () => this.#write();
    this.#machineDisk = new MachineDisk(disk);
    this.files = new RottingFiles(new MemorySnapshotFiles(disk), options.random.fork("files"));
    this.#log = new MemoryRaftStorage({ disk });
  }

  /** Undefined while the server is down or starting. */
  get running(): RunningServer | undefined {
    return this.#running;
  }

  get isUp(): boolean {
    return this.#process !== undefined;
  }

  get durableLog(): Persisted {
    return this.#log.durable;
  }

  /** Also while the server is down. */
  get keys(): KeySpace {
    return new KeySpace((name) => this.#machineDisk.storage.table(name));
  }

  get release(): Release {
    return this.#release;
  }

  /**
   * Whether it has ever run the current release. If so, its disks may contain entries that the earlier
   * release cannot apply.
   */
  get hasBeenCurrent(): boolean {
    return this.#hasBeenCurrent;
  }

  /** Takes effect at the next start. */
  install(release: Release): void {
    this.#release = release;
  }

  /** Resolves when the server is running or has failed to start. */
  async start(): Promise<void> {
    if (this.isUp || this.isRetired) return;
    const { scheduler, settings, peers, first, tell, applied, expires } = this.#world;
    const process = new Process(scheduler);
    this.#process = process;
    this.#hasBeenCurrent ||= this.#release === "current";
    const { timelineFile } = this;
    const clock = new ServerClock({ scheduler, process, rate: this.rate, label: `timer ${this.id}` });
    let leases: ServerLeases | undefined;
    let store: ServerStore | undefined;
    this.fullAtMs = -Infinity;
    try {
      const machine = new KeyMachine(
        this.#machineDisk,
        SUPPORTED_VERSIONS[this.#release],
        (entry, answers) => {
          applied(this.id, entry, answers);
          leases?.applied(answers);
        },
      );
      machine.stepping = this.#stepping(clock);
      machine.onStoreChanges = (changes) => store?.applied(changes);
      const node = await RaftNode.start<KeyAnswer>({
        id: this.id,
        machine,
        clock,
        random: () => this.#random.unit(),
        openLog: async () => this.#openLog(),
        connect: async (events) => peers.join({ cluster: CLUSTER, id: this.id, events }),
        ...(this.#isFirst && { bootstrap: { membership: first, requests: [CREATE_STORE] } }),
        timelineFile,
        isReplacement: this.isReplacement,
        snapshots: this.files,
        fetchState: (log) => this.#fetchState({ log, machine, clock, timelineFile }),
        snapshotCount: settings.snapshotEvery,
        tailCount: settings.tailCount,
        raft: {
          electionTimeoutMs: settings.electionTimeoutMs,
          heartbeatMs: settings.heartbeatMs,
          messageBytesMax: settings.messageBytesMax,
          messageEntriesMax: settings.messageEntriesMax,
          inflightMessagesMax: settings.inflightMessagesMax,
          uncommittedBytesMax: settings.uncommittedBytesMax,
          chunkBytesMax: settings.chunkBytes * CHUNKS_LARGER,
        },
        events: {
          failed: (error) => this.#failed(process, error),
          removed: (why) => tell(this.id, why),
          leaderChanged: (leader, term) => {
            tell(this.id, `follows ${leader} in term ${term}`);
            leases?.leaderChanged(leader, term);
            store?.leaderChanged(leader);
          },
          stateReplaced: ({ index }) => {
            tell(this.id, `installs a snapshot at index ${index} from the leader`);
            leases?.replaced();
            store?.replaced();
          },
          paused: ({ message }) => {
            tell(this.id, `pauses: ${message}`);
            this.fullAtMs = Infinity;
          },
          resumed: () => {
            tell(this.id, "resumes");
            this.fullAtMs = scheduler.nowMs;
          },
          snapshotDamaged: () => this.#world.count("snapshots damaged"),
          timelinesDamaged: () => this.#world.count("timelines damaged"),
          compared: (comparison) => this.#compared(comparison),
          forked: (other) => this.#forked(other),
          relieved: (by) => tell(this.id, `hands over to ${by} because of its disk`),
        },
      });
      if (process.hasEnded) return;
      leases = new ServerLeases({ node, machine, clock, expires });
      store = new ServerStore({ node, machine, clock });
      this.#running = { process, machine, node, leases, store };
      this.lostUpTo = undefined;
    } catch (error) {
      this.#failed(process, LatticeError.from(error));
    }
  }

  /** Ends the process. Of the writes that were not durable, only some reach the disk. */
  crash(): boolean {
    if (this.#process === undefined) return false;
    this.#process.end();
    this.#process = undefined;
    this.#running = undefined;
    this.#machineDisk.crash();
    this.#openLog();
    void this.#world.peers.get(this.id)?.close();
    return true;
  }

  /** The checksums of its state have found a flipped bit. */
  loseState(): void {
    this.lostUpTo = this.#running!.machine.applied.index;
    this.crash();
    this.#machineDisk.lose();
  }

  /** The server must be down or idle. Returns undefined while its state is being replaced. */
  copyDisks(): DiskCopy | undefined {
    if (this.lostUpTo !== undefined || this.#machineDisk.staged !== undefined) return undefined;
    return {
      log: this.#log.durable,
      state: this.#machineDisk.copy(),
      timelines: this.timelineFile.bytes,
    };
  }

  /** Whether it has saved that another server was further than a copy of that server. */
  hasSeenBeyond(other: MemberId, { log, timelines }: DiskCopy): boolean {
    return this.timelineFile.isAheadOf(other, { bytes: timelines, index: new RaftLog(log).lastIndex });
  }

  /** The server must be down. */
  restore({ log, state, timelines }: DiskCopy): void {
    this.wipe();
    this.loss = "restored";
    this.#log = new MemoryRaftStorage({ persisted: log, disk: () => this.#write() });
    this.#machineDisk.storage = state;
    this.timelineFile.bytes = timelines;
  }

  /** The server must be down. */
  wipe(): void {
    this.loss = "wiped";
    this.copy = undefined;
    this.#log = new MemoryRaftStorage({ disk: () => this.#write() });
    this.#machineDisk.lose();
    this.timelineFile.bytes = undefined;
  }

  /** Checks a message that it sends: the entries that it acknowledges are on its disk. */
  sends(message: Message): void {
    if (message.type !== "append-reply" || message.isRejected) return;
    const { hardState, base, entries } = this.#log.durable;
    // The leader of a later term may have replaced them.
    if (hardState.term > message.term || message.index <= base.index + entries.length) return;
    throw new Violation(
      "durability",
      `server ${this.id} acknowledged entry ${message.index} before it was durable`,
    );
  }

  pause(forMs: number): void {
    this.#process?.pause(forMs);
  }

  resume(): void {
    this.#process?.resume();
  }

  run(label: string, task: () => void): void {
    this.#process?.run(label, task);
  }

  async #fetchState(
    parts: Pick<FetchStateOptions, "log" | "machine" | "clock" | "timelineFile">,
  ): Promise<void> {
    const { peers, ids, tell, count } = this.#world;
    const { id } = this;
    if (this.lostUpTo === undefined)
      throw new Violation("durability", `server ${id} needs another's state, although its disk is sound`);
    const process = this.#process!;
    const members = ids()
      .filter((other) => other !== id)
      .map((to) => async (method: string, request: Uint8Array, signal: AbortSignal) => {
        try {
          return await peers.introduce({ from: id, to }, { method, request, signal });
        } finally {
          // An answer must not wake a process that is paused or has ended.
          await new Promise<void>((resolve) => process.run("answer", resolve));
        }
      });
    const { signal } = new AbortController();
    const from = await fetchState({ ...parts, cluster: CLUSTER, id, members, graceMs: Infinity, signal });
    count("states fetched");
    tell(id, `has the state of server ${from}`);
  }

  #compared({ verdict, index, hashes }: Comparison): void {
    this.#world.count(`comparison ${verdict}`);
    if (new Set(hashes.values()).size > 1)
      throw new Violation("same state", `server ${this.id} sees different hashes at entry ${index}`);
  }

  #forked(other: MemberId): void {
    if (!this.#world.mayBeForked())
      report(`server ${this.id} takes server ${other} for one with another history`);
    this.#world.tell(this.id, `has another history than ${other}`);
    this.noticed.add("forked");
  }

  /** Some processes pause within every request, now and then for longer than an election timeout. */
  #stepping(clock: ServerClock): Stepping {
    const { electionTimeoutMs } = this.#world.settings;
    const random = this.#random.fork(`steps at ${this.#world.scheduler.nowMs}`);
    const paused = (): void => {
      if (random.chance(LONG_STEP_CHANCE)) clock.delayTurn(2 * electionTimeoutMs * random.unit() ** 4);
    };
    return { keysPerStep: random.pick(KEYS_PER_STEP), paused };
  }

  #openLog(): MemoryRaftStorage {
    this.#log = this.#log.crash({ keeps: this.#random.below(this.#log.pendingCount + 1) });
    return this.#log;
  }

  #failed(process: Process, error: LatticeError): void {
    if (error.cause instanceof Violation) throw error.cause;
    if (process !== this.#process) return;
    this.#world.tell(this.id, `failed: ${error.code}, ${error.message}`);
    const fault = historyFaultOf(error);
    if (fault !== undefined) {
      if (fault === "rolled-back" && this.loss === undefined)
        report(`server ${this.id} takes its sound disk for a restored one`);
      this.noticed.add(fault);
      this.crash();
      if (fault === "rolled-back" && this.loss === "restored") this.#world.isRolledBack(this);
      return;
    }
    if (this.#release === "earlier" && error.code === "failed-precondition") {
      if (!this.#hasBeenCurrent)
        throw new Violation("versions", `server ${this.id} received an entry that it cannot apply`);
      this.crash();
      this.#world.isTooOld(this);
      return;
    }
    if (this.fault === "none") throw error;
    this.crash();
  }

  #write(): Promise<void> {
    const { scheduler, settings } = this.#world;
    const process = this.#process;
    const after = (ms: number, run: () => void): void => void scheduler.after(ms, `disk ${this.id}`, run);
    const write = { after, fault: () => this.fault, ms: settings.diskMs, settings, random: this.#random };
    return new Promise((resolve, reject) => {
      delayWrite(write, () => {
        if (process === undefined || process.hasEnded || this.#world.diesAtWrite(this)) return;
        if (this.fault === "full") reject(new LatticeError("disk-full", "the simulated disk is full"));
        else if (this.fault === "failing") reject(new LatticeError("internal", "the simulated disk fails"));
        else resolve();
      });
    });
  }
}

/** Throwing would only fail the call between servers in which the event happens. */
function report(text: string): void {
  void Promise.reject(new Violation("histories", text));
}
