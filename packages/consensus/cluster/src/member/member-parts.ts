/** Puts the parts of a member together, on a Raft node that has just started. */
import { Health } from "@lattice/rpc/supervision";
import type { FrontLimits } from "@lattice/grpc-front";
import type { MemberId } from "@lattice/raft";
import type { PeerTraffic } from "@lattice/raft-net";
import type { MonotonicClock, RaftNode } from "@lattice/raft-node";
import { AuthGate } from "../auth/auth-gate.ts";
import type { JwtTokens } from "../auth/jwt-tokens.ts";
import { Founding } from "../founding/founding.ts";
import { NEVER_WAITED } from "../founding/standing.ts";
import type { MemberCounts } from "../http/metrics/member-counts.ts";
import { NO_LEADER_TIMEOUTS, WATCHES_PER_CALL } from "../limits.ts";
import type { EtcdMachine } from "../machine/etcd-machine.ts";
import type { Outcome } from "../machine/outcome.ts";
import { MemberMoves } from "../moves/member-moves.ts";
import type { Damages } from "../repair/damages.ts";
import { LeaderWatch } from "../services/leader-watch.ts";
import type { StoreHost } from "../store/store-host.ts";
import type { SlowRequests } from "../warnings/slow-requests.ts";
import { KeyHistory } from "../watch/key-history.ts";
import { WatchHub } from "../watch/watch-hub.ts";
import { HeaderWriter } from "../wire/header-writer.ts";
import { AppliedWaiters } from "./applied-waiters.ts";
import { CompactionSweeper } from "./compaction/compaction-sweeper.ts";
import { LeaderCalls } from "./leader-calls.ts";
import { LeaderSearch } from "./leader-search.ts";
import { Leadership } from "./leadership.ts";
import type { LimitReports } from "../warnings/limit-reports.ts";
import { MemberChanger } from "./membership/member-changes.ts";
import { MembershipRefresh } from "./membership/membership-refresh.ts";
import type { KnownMembers, Standing } from "./start/member-file.ts";
import { MemberLeases } from "./member-leases.ts";
import { MemberList } from "./membership/member-list.ts";
import { openStoreHost } from "./start/open-store-host.ts";
import type { ClusterMemberOptions, Log } from "./options.ts";
import { QueuedRevokes } from "./queued-revokes.ts";
import { RaftMemberPort } from "./raft-member-port.ts";
import type { SlowDiskReport } from "../warnings/slow-disk-report.ts";
import { SpaceMonitor } from "../quota/space-monitor.ts";

export interface MemberPartsOptions {
  readonly id: MemberId;
  readonly clusterId: number;
  readonly name: string;
  /** The members that the data directory names. */
  readonly known: KnownMembers;
  readonly standing: Standing | undefined;
  /** The options that this member was started with. */
  readonly startOptions: ClusterMemberOptions;
  readonly machine: EtcdMachine;
  readonly node: RaftNode<Outcome>;
  /** The members that this one is connected to. */
  readonly connected: () => readonly MemberId[];
  readonly traffic: ReadonlyMap<MemberId, Readonly<PeerTraffic>>;
  readonly slowRequests: SlowRequests;
  readonly clock: MonotonicClock;
  readonly electionTimeoutMs: number;
  readonly requestTimeoutMs: number;
  readonly dataDirectory: string;
  readonly quotaBytes: number;
  readonly limitReports: LimitReports;
  readonly clientLimits: FrontLimits;
  readonly learnersMax?: number | undefined;
  readonly jwt?: JwtTokens | undefined;
  readonly isCommonNameUser?: boolean | undefined;
  /** The release of the program that runs this member. */
  readonly release: string;
  readonly log: Log;
  readonly counts: MemberCounts;
  readonly slowDisk: SlowDiskReport;
  readonly damages: Damages;
  /** Aborted when the member stops. */
  readonly signal: AbortSignal;
}

export interface MemberParts extends MemberPartsOptions {
  readonly leadership: Leadership;
  readonly founding: Founding;
  readonly members: MemberList;
  readonly port: RaftMemberPort;
  readonly changer: MemberChanger;
  readonly leases: MemberLeases;
  readonly space: SpaceMonitor;
  readonly sweeper: CompactionSweeper;
  readonly stores: StoreHost;
  readonly hub: WatchHub;
  readonly leaderWatch: LeaderWatch;
  readonly leaderSearch: LeaderSearch;
  readonly membershipRefresh: MembershipRefresh;
  readonly appliedWaiters: AppliedWaiters;
  readonly gate: AuthGate;
  readonly headerWriter: HeaderWriter;
  readonly health: Health;
}

export function createMemberParts(options: MemberPartsOptions): MemberParts {
  const { id: self, clusterId, known, machine, node, clock, signal, log } = options;
  const { electionTimeoutMs, requestTimeoutMs, dataDirectory: directory, quotaBytes, connected } = options;
  const { met } = options.limitReports;
  const fail = options.damages.report;
  machine.auth.tokens.onFull = () => met("tokens");
  machine.sessions.onForgotten = () => met("sessions");
  const headerWriter = new HeaderWriter({ clusterId, memberId: self });
  const leadership = new Leadership({ self, node, machine, clock });
  const founding = new Founding({
    ...{ self, rows: known.rows, network: node.network, clock, log, signal },
    startOptions: options.startOptions,
    standing: options.standing ?? NEVER_WAITED,
    opened: () => members.changed(),
    fail,
  });
  const mayConnect = (): boolean => founding.isOpen;
  const members: MemberList = new MemberList({ self, machine, known, network: node.network, mayConnect });
  const port = new RaftMemberPort({
    node,
    machine,
    leadership,
    members,
    founding,
    headerWriter,
    counts: options.counts,
    onFull: () => met("queued-requests"),
  });
  const leaderCalls = new LeaderCalls({ self, node, clock, timeoutMs: requestTimeoutMs });
  const space = new SpaceMonitor({ self, directory, machine, quotaBytes, port, log, fail });
  const appliedWaiters = new AppliedWaiters();
  const gate = new AuthGate({
    auth: machine.auth,
    jwt: options.jwt,
    isCommonNameUser: options.isCommonNameUser,
    readBarrier: () => port.readBarrier(),
    appliedIndex: () => machine.applied.index,
    waitApplied: (index, cancelled) => appliedWaiters.wait(index, cancelled),
  });
  const shared = { machine, node, port, leadership, leaderCalls, clock };
  const changer = new MemberChanger({
    ...shared,
    self,
    clusterId,
    members,
    timeoutMs: requestTimeoutMs,
    learnersMax: options.learnersMax,
  });
  const moves = new MemberMoves({
    ...{ self, network: node.network, machine, members, leadership, port, connected, clock, log, signal },
    startOptions: options.startOptions,
    everyMs: electionTimeoutMs,
    changer,
    isPaused: () => node.status().state === "paused",
    fail,
  });
  return {
    ...options,
    ...{ leadership, founding, members, port, changer, space, appliedWaiters, gate, headerWriter },
    leases: new MemberLeases({
      ...shared,
      clock: node.awakeClock,
      revokes: new QueuedRevokes(shared),
      electionTimeoutMs,
      requestTimeoutMs,
    }),
    stores: openStoreHost({
      ...shared,
      clusterId,
      members,
      space,
      gate,
      wanted: options.startOptions.stores ?? {},
      onFull: () => met("store-writes"),
    }),
    sweeper: new CompactionSweeper({ ...shared, signal }),
    hub: new WatchHub(new KeyHistory(machine), machine.revision, {
      watchersMax: WATCHES_PER_CALL * options.clientLimits.callsMax,
      onFull: () => met("watches"),
    }),
    leaderWatch: new LeaderWatch({
      graceMs: NO_LEADER_TIMEOUTS * electionTimeoutMs,
      after: (ms, callback) => clock.after(ms, callback),
    }),
    leaderSearch: new LeaderSearch({
      ...{ self, electionTimeoutMs, machine, members, connected, moves, founding, clock, log },
      last: () => node.status().last,
    }),
    membershipRefresh: new MembershipRefresh({
      ...{ members, network: node.network, connected, clock },
      everyMs: 2 * electionTimeoutMs,
    }),
    health: new Health(),
  };
}
