/** Runs a member on an opened state: its Raft node with log and network, its parts, and the gRPC server for clients. */
import { join } from "node:path";
import { FrontLimits } from "@lattice/grpc-front";
import type { MemberId } from "@lattice/raft";
import { openRaftLog } from "@lattice/raft-log";
import { listenTcpPeers, type TcpPeers, type TcpPeersOptions } from "@lattice/raft-net";
import {
  hasRoomOn,
  historyFaultOf,
  RaftNode,
  snapshotDirectory,
  systemMonotonicClock,
  type RaftNodeEvents,
} from "@lattice/raft-node";
import { startMergeThread } from "@lattice/storage";
import { JwtTokens } from "../../auth/jwt-tokens.ts";
import { isInPlace } from "../../disk/lost-directory.ts";
import { refuseLostLog } from "../../disk/lost-log.ts";
import { forgottenClusterError, hasAlwaysBeenAlone } from "../../founding/forgotten-cluster.ts";
import { MemberCounts } from "../../http/metrics/member-counts.ts";
import { QUOTA_BYTES_DEFAULT, REQUEST_TIMEOUT_MS } from "../../limits.ts";
import type { Outcome } from "../../machine/outcome.ts";
import { RequestKind } from "../../machine/request.ts";
import { checkState, actOnComparison } from "../../repair/check-state.ts";
import { ignoreDamage } from "../../repair/damages.ts";
import { timelineDamageText, timelineFile } from "../../repair/timeline-file.ts";
import { alarmOfOtherHistory, otherHistoryError } from "../../repair/other-history.ts";
import { repairState } from "../../repair/repair-state.ts";
import { roomAdvice } from "../../repair/room-advice.ts";
import { stillAnswersError } from "../../repair/still-answers.ts";
import { bannedBy } from "../../recovery/left-behind.ts";
import { barStarts } from "../../recovery/recovery-file.ts";
import { encodeKnownTypes } from "../../store/known-types.ts";
import { urlHost } from "../../url-host.ts";
import type { RunMemberOptions } from "./run-member-options.ts";
import { SlowRequests } from "../../warnings/slow-requests.ts";
import { warnOfBlocks } from "../../warnings/warn-of-blocks.ts";
import { warnOfLostPeers } from "../../warnings/warn-of-lost-peers.ts";
import { compactAutomatically } from "../compaction/auto-compaction.ts";
import type { MemberIdentity } from "./claim-directory.ts";
import { createStores } from "./create-stores.ts";
import { idText } from "./identity.ts";
import { findRelease } from "../membership/find-release.ts";
import { LimitReports } from "../../warnings/limit-reports.ts";
import { LocalMember } from "../local-member.ts";
import type { MemberParts } from "../member-parts.ts";
import { openFronts } from "./open-fronts.ts";
import { prepareMachine } from "./open-machine.ts";
import type { ClientEndpoint, ClusterMemberOptions, Log } from "../options.ts";
import { peerAddressesOf } from "../membership/peer-url.ts";
import { publishMember } from "./publish-member.ts";
import { RunningMember, type ClusterMember, type Ended } from "../running-member.ts";
import { SlowDiskReport } from "../../warnings/slow-disk-report.ts";
import type { Timing } from "../timing.ts";

interface NodeHooks extends Pick<
  RaftNodeEvents,
  "leaderChanged" | "compared" | "forked" | "snapshotTransfer"
> {
  readonly limitMet: LimitReports["met"];
  /** Proposes the row of a new member before it replaces a damaged one. */
  readonly proposeMember: (row: Uint8Array) => Promise<unknown>;
  readonly onSync: (durationMs: number) => void;
  readonly slowDisk: SlowDiskReport;
  readonly roundTrip: (member: MemberId, durationMs: number) => void;
  /** Called if the member must end by itself. */
  readonly over: (ended: Ended) => void;
}

const clock = systemMonotonicClock;

/** Resolves when the member answers clients. */
export async function runMember(run: RunMemberOptions): Promise<ClusterMember> {
  const { options, identity, lock, machine } = run;
  await prepareMachine(machine, identity, options);
  if (options.tokenTtlMs !== undefined) machine.auth.tokens.ttlMs = options.tokenTtlMs;
  const limitReports = new LimitReports(options.log ?? noLog, () => performance.now());
  const over = Promise.withResolvers<Ended>();
  void run.damages.next.then((error) => over.resolve({ reason: "failed", message: error.message, error }));
  const counts = new MemberCounts();
  const slowDisk = new SlowDiskReport(options.dataDirectory, options.log ?? noLog);
  // The member needs the node first. The node calls these hooks only in later turns of the event loop, when
  // `member` exists.
  const { node, peers } = await startNode(run, {
    leaderChanged: (leader, term) => member.leaderChanged(leader, term),
    compared: (comparison) => actOnComparison(comparison, member.parts),
    forked: (other) => void alarmOfOtherHistory(other, member.parts),
    limitMet: limitReports.met,
    proposeMember: (row) => member.parts.port.proposeOwn(RequestKind.MEMBER, row),
    onSync: (durationMs) => counts.logSyncs.observeMs(durationMs),
    roundTrip: (other, durationMs) => counts.roundTripsTo(other).observeMs(durationMs),
    snapshotTransfer: (transfer) => counts.snapshots[transfer.direction].record(transfer),
    over: over.resolve,
    slowDisk,
  });
  // The member may have voted by now, so a failed start must not delete its directory.
  lock.keep();
  const member: LocalMember = createMember({ ...run, counts, limitReports, slowDisk }, node, peers);
  try {
    await checkState(member.parts, options.stateChecks);
    const front = await openFronts(member.parts, options);
    if (identity.isNew === true)
      member.parts.log("info", `begins as a new member, because ${options.dataDirectory} was empty`);
    startTasks(member.parts, options);
    warnOfBlocks({ ...member.parts, heartbeatMs: options.heartbeatMs });
    warnOfLostPeers(member.parts);
    const clientUrls = options.client.advertise ?? [urlOf(options.client, front.port)];
    return new RunningMember({
      member,
      front,
      published: publishMember({ ...member.parts, clientUrls }),
      peerPort: peers.addresses[0]!.port,
      over: over.promise,
    });
  } catch (error) {
    member.close();
    await node.stop();
    throw error;
  }
}

async function startNode(
  run: RunMemberOptions,
  hooks: NodeHooks,
): Promise<{ readonly node: RaftNode<Outcome>; readonly peers: TcpPeers }> {
  const { options, identity, lock, machine, damages } = run;
  const { dataDirectory, snapshotCount, tailCount, electionTimeoutMs, heartbeatMs, log = noLog } = options;
  const { memberId: id, known, bootstrap } = identity;
  let peers: TcpPeers | undefined;
  let isRemoved = false;
  try {
    refuseLostLog(dataDirectory, identity);
    const node = await RaftNode.start<Outcome>({
      ...{ id, machine, snapshotCount, tailCount, clock, bootstrap },
      requestTimeoutMs: requestTimeoutMsOf(options),
      raft: { electionTimeoutMs, heartbeatMs, lease: options.leaseReads },
      // The node already collects the changes of a turn in one write.
      openLog: () =>
        openRaftLog({
          directory: join(dataDirectory, "log"),
          onSync: hooks.onSync,
          schedule: queueMicrotask,
        }),
      timelineFile: timelineFile(join(dataDirectory, "log"), () => isInPlace(lock)),
      about: encodeKnownTypes(machine.storeTypes.values()),
      nameOf: (other) =>
        [...machine.members, ...known.rows].find((row) => row.id === other)?.name || idText(other),
      findRelease: (other, signal) => findRelease(peers!, other, signal),
      snapshots: snapshotDirectory(join(dataDirectory, "snapshot")),
      connect: async (events) =>
        (peers = await listenToPeers(options, identity, {
          events: { ...events, limitMet: hooks.limitMet },
          roundTrip: hooks.roundTrip,
          unknownCaller: () => stopIfForgotten(run),
        })),
      hasRoom: () => hasRoomOn(dataDirectory),
      fetchState: (raftLog) => repairState(raftLog, run),
      checkReplacement: (replaced) => {
        if (replaced === id || peers!.connected.includes(replaced)) throw stillAnswersError(replaced);
      },
      prepareReplacement: async ({ note }) => {
        await hooks.proposeMember(note);
      },
      isReplacement: known.rows.some((row) => row.id === id && !row.isLearner),
      events: {
        leaderChanged: hooks.leaderChanged,
        compared: hooks.compared,
        forked: hooks.forked,
        snapshotTransfer: hooks.snapshotTransfer,
        timelinesDamaged: (copies) => log("warn", timelineDamageText(join(dataDirectory, "log"), copies)),
        snapshotDamaged: ({ message }) => {
          damages.snapshotCount += 1;
          log("warn", `${message}; it is sent again`);
        },
        snapshotFailed: ({ message }) =>
          log("warn", `cannot write a snapshot for another member: ${message}; trying again`),
        removed: (why, { isBanned }) => {
          // Every other member reports the removal, so this can be called several times.
          if (isRemoved) return;
          isRemoved = true;
          log("warn", `the cluster no longer accepts this member: ${why}`);
          if (isBanned) barStarts(dataDirectory, "left-behind");
          // The client that removed it still waits for an answer, perhaps from this member. Members that were left
          // behind must not have the time to elect a leader.
          clock.after(isBanned ? 0 : electionTimeoutMs, () =>
            hooks.over({ reason: "removed", message: why }),
          );
        },
        stateReplaced: ({ index }) =>
          log("info", `its state came from the leader, as a snapshot of entry ${index}`),
        paused: (why) => log("warn", `is inactive for now: ${why.message}${roomAdvice(dataDirectory)}`),
        memberRefused: (why) => log("warn", why),
        leaseRefused: (by) =>
          log(
            "warn",
            `--lease-reads waits for member ${by.toString(16)}: give it that flag and the same --election-timeout`,
          ),
        diskChanged: hooks.slowDisk.diskChanged,
        relieved: hooks.slowDisk.relieved,
        resumed: () => log("info", "is active again"),
        failed: (cause) => {
          const error =
            historyFaultOf(cause) === "forked" ? otherHistoryError({ id, machine }, cause.message) : cause;
          if (error.code !== "corrupt") log("error", error.message);
          hooks.over({ reason: "failed", message: error.message, error });
        },
      },
    });
    return { node, peers: peers! };
  } catch (error) {
    await machine.close();
    throw error;
  }
}

function stopIfForgotten({ options: { dataDirectory }, machine, damages }: RunMemberOptions): void {
  if (!hasAlwaysBeenAlone(dataDirectory, machine.members)) return;
  barStarts(dataDirectory, "forgotten");
  damages.report(forgottenClusterError(dataDirectory));
}

function createMember(
  {
    options,
    identity,
    machine,
    damages,
    counts,
    limitReports,
    slowDisk,
  }: RunMemberOptions & Pick<MemberParts, "counts" | "limitReports" | "slowDisk">,
  node: RaftNode<Outcome>,
  peers: TcpPeers,
): LocalMember {
  const { dataDirectory, electionTimeoutMs } = options;
  const { quotaBytes = QUOTA_BYTES_DEFAULT, release = "", log = noLog } = options;
  const { memberId: id, clusterId, name, known, standing } = identity;
  const slowRequests = new SlowRequests({ ...options, counts, clock, log });
  machine.onApply = (committed, durationMs) => slowRequests.applied(committed, durationMs);
  machine.onCheckpoint = (durationMs) => counts.checkpoints.observeMs(durationMs);
  return new LocalMember({
    ...{ id, clusterId, name, known, standing, machine, node, clock, electionTimeoutMs },
    ...{ dataDirectory, quotaBytes, release, log, counts, damages, slowDisk },
    startOptions: options,
    requestTimeoutMs: requestTimeoutMsOf(options),
    learnersMax: options.learnersMax,
    limitReports,
    clientLimits: new FrontLimits({
      connectionsMax: options.connectionsMax,
      streamsMax: options.streamsMax,
      onMet: limitReports.met,
    }),
    jwt: options.jwt && new JwtTokens(options.jwt),
    isCommonNameUser: options.isCommonNameUser,
    connected: () => peers.connected,
    traffic: peers.traffic,
    slowRequests,
  });
}

/** Starts tasks that succeed once the cluster has a leader. */
function startTasks(parts: MemberParts, { stores = {}, autoCompaction }: ClusterMemberOptions): void {
  // The first comparison of states holds up all writes for a checkpoint. Its thread can load during the election.
  if (parts.members.recorded.length > 1) startMergeThread();
  createStores({ ...parts, wanted: stores }).catch(ignoreDamage);
  if (autoCompaction !== undefined) void compactAutomatically(autoCompaction, parts);
}

function listenToPeers(
  { peer, dataDirectory }: ClusterMemberOptions,
  { clusterId: cluster, memberId: id }: MemberIdentity,
  hooks: Pick<TcpPeersOptions, "events" | "roundTrip" | "unknownCaller">,
): Promise<TcpPeers> {
  const banned = bannedBy(dataDirectory);
  return listenTcpPeers({
    cluster,
    id,
    listen: peerAddressesOf(peer),
    credentials: peer.tls,
    banned,
    ...hooks,
  });
}

function requestTimeoutMsOf({ electionTimeoutMs }: Timing): number {
  return REQUEST_TIMEOUT_MS + 2 * electionTimeoutMs;
}

function urlOf({ host, tls }: ClientEndpoint, port: number): string {
  if (host.includes("/")) return `${tls === undefined ? "unix" : "unixs"}://${host}`;
  return `${tls === undefined ? "http" : "https"}://${urlHost(host)}:${port}`;
}

const noLog: Log = () => {};
