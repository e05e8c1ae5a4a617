/** The options and events of a `RaftNode`. */
import type { LatticeError } from "@lattice/model";
import type { EntryId, MemberId, Membership, RaftOptions, RaftStorage, Term } from "@lattice/raft";
import type { PeerEvents, PeerNetwork } from "@lattice/raft-net";
import type { Bootstrap } from "./members/bootstrap.ts";
import type { TimelineFile } from "./history/timeline-file.ts";
import type { MonotonicClock } from "./time/monotonic-clock.ts";
import type { Comparison } from "./repair/judge-hashes.ts";
import type { Replacement } from "./members/replacement.ts";
import type { SnapshotFiles } from "./snapshots/snapshot-files.ts";
import type { SnapshotTransfer } from "./snapshots/transfer-reporter.ts";
import type { StateMachine } from "./state-machine.ts";

export interface DiskChange {
  readonly part: "log" | "state";
  readonly isSlow: boolean;
  readonly slowMs: number;
}

export interface RaftNodeEvents {
  /** `leader` is `NOBODY` if this member knows none. */
  readonly leaderChanged: (leader: MemberId, term: Term) => void;
  /** The state machine has applied a membership, possibly a joint one, from an entry or a snapshot. */
  readonly membershipApplied: (membership: Membership, id: EntryId) => void;
  /** A snapshot from the leader replaced the state. */
  readonly stateReplaced: (id: EntryId) => void;
  /** This node is no longer a member, and can be stopped. If it is banned, the others may still count it as one. */
  readonly removed: (why: string, how: { isBanned: boolean }) => void;
  /** The disk is full. Until `resumed`, nothing is applied, so the state becomes stale. */
  readonly paused: (why: LatticeError) => void;
  readonly resumed: () => void;
  /** Writes to the log, or checkpoints of the state, have begun or ceased to take `slowMs` or longer. */
  readonly diskChanged: (disk: DiskChange) => void;
  /** This leader transfers leadership to a member, because its own disk is slow and a majority is fast. */
  readonly relieved: (by: MemberId) => void;
  /** This leader uses no lease, because that member has no leases or a shorter election timeout. */
  readonly leaseRefused: (member: MemberId) => void;
  /** Another member has connected whose release is too old. The text names it, and says what to do. */
  readonly memberRefused: (why: string) => void;
  /** The transfer of a snapshot, to a follower or from the leader, has begun or ended. */
  readonly snapshotTransfer: (transfer: SnapshotTransfer) => void;
  /** A snapshot was damaged on a disk or on its way. It is sent again. */
  readonly snapshotDamaged: (error: LatticeError) => void;
  /** This leader cannot write the snapshot that a follower needs. It keeps trying. */
  readonly snapshotFailed: (error: LatticeError) => void;
  /** The members have compared their states, because one of them called `compareStates`. */
  readonly compared: (comparison: Comparison) => void;
  /** That member has another history, because some members lost durable data and went on. It is ignored from now on. */
  readonly forked: (member: MemberId) => void;
  /** The `timelineFile` has two copies, and is written again. If both are damaged, this member looks rolled back. */
  readonly timelinesDamaged: (copies: "one" | "both") => void;
  /** The member failed for good. Call `stop`. */
  readonly failed: (error: LatticeError) => void;
}

export interface RaftNodeOptions<Result> {
  readonly id: MemberId;
  /** The node owns it and closes it. */
  readonly machine: StateMachine<Result>;
  /** Called at the start, and again after a full disk or a damaged snapshot. */
  readonly openLog: () => Promise<RaftStorage>;
  /** With it, the others notice if this member's data is lost or restored from a copy. See `historyFaultOf`. */
  readonly timelineFile?: TimelineFile | undefined;
  /** Only for the first members of a new cluster. Ignored if the log is not empty. */
  readonly bootstrap?: Bootstrap | undefined;
  readonly snapshots: SnapshotFiles;
  readonly connect: (events: PeerEvents) => Promise<PeerNetwork>;
  readonly events?: Partial<RaftNodeEvents> | undefined;
  readonly raft?: Partial<RaftOptions> | undefined;
  /** Called on each member that is asked to replace another. Throws if that one must keep its place. */
  readonly checkReplacement?: ((replaced: MemberId) => void) | undefined;
  /** Called on the leader before a new member replaces a damaged one, to tell the others about it. */
  readonly prepareReplacement?: ((replacement: Replacement) => Promise<void>) | undefined;
  /** Called at the start if the state is older than the whole log. See `fetchState`. */
  readonly fetchState?: ((log: RaftStorage) => Promise<void>) | undefined;
  /** This member replaces a damaged one, and becomes a voter by itself when it is up to date. */
  readonly isReplacement?: boolean | undefined;
  /** Data that this member sends to the others along with its version. */
  readonly about?: Uint8Array | undefined;
  /** Names another member in messages. Default: its id. */
  readonly nameOf?: ((member: MemberId) => string) | undefined;
  /** Finds the release of a member that names none. Without it, or if it rejects with `unimplemented`, that one is too old. */
  readonly findRelease?: ((member: MemberId, signal: AbortSignal) => Promise<string>) | undefined;
  /** Entries applied before the state is checkpointed and the log compacted. Default: 10,000. */
  readonly snapshotCount?: number | undefined;
  /** Entries kept before a checkpoint, up to 8 MiB. Default: 5,000. */
  readonly tailCount?: number | undefined;
  /** For requests and reads. Default: 5 s plus two election timeouts, like etcd. */
  readonly requestTimeoutMs?: number | undefined;
  /** Whether a full disk has space again. Default: try to open the log. */
  readonly hasRoom?: (() => Promise<boolean>) | undefined;
  readonly clock?: MonotonicClock | undefined;
  /** Returns a number from 0 up to but not including 1. Default: `Math.random`. */
  readonly random?: (() => number) | undefined;
}
