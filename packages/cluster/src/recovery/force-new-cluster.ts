/**
 * Recovers from a lost majority: the member continues alone, with its id, its cluster's id and all its data. Unlike in
 * etcd, a flag that is left on does not remove the members that were added since.
 */
import { join } from "node:path";
import { LatticeError } from "@lattice/model";
import { isMember, membersOf, type MemberId, type Persisted } from "@lattice/raft";
import { openRaftLog } from "@lattice/raft-log";
import { forceSoleVoter } from "@lattice/raft-node";
import { ASK_MS } from "../limits.ts";
import type { EtcdMachine } from "../machine/etcd-machine.ts";
import { encodeMember, type MemberRow } from "../machine/member-rows.ts";
import { encodeRequest, RequestKind } from "../machine/request.ts";
import { advertisedUrls, takeSeat, type Seat } from "../member/claim-directory.ts";
import { askForCluster } from "../member/cluster-description.ts";
import { idText } from "../member/identity.ts";
import { readMemberFile } from "../member/member-file.ts";
import { openMachine } from "../member/open-machine.ts";
import type { ClusterMemberOptions } from "../member/options.ts";
import { leftBehindError } from "./left-behind.ts";
import { readRecovery, writeRecovery, type Recovery } from "./recovery-file.ts";

const ELSEWHERE = "use another member, or restore a snapshot";

/** Like `takeSeat`. It also begins or finishes a recovery, if the options or the directory ask for that. */
export async function takeSeatOrRecover(options: ClusterMemberOptions): Promise<Seat> {
  const { dataDirectory, forcesNewCluster = false, log } = options;
  const recovery = readRecovery(dataDirectory);
  if (recovery === undefined && !forcesNewCluster) return takeSeat(options);
  if (readMemberFile(dataDirectory) === undefined) {
    throw forcesNewCluster
      ? unfit(
          `${dataDirectory} holds no member: check the directory, or remove the flag to start a new member`,
        )
      : new LatticeError("failed-precondition", `${dataDirectory} holds parts of a former member: empty it`);
  }
  if (recovery?.stage === "left-behind" && !forcesNewCluster) throw leftBehindError();
  // The initial members no longer describe this cluster.
  const seat = await takeSeat({ ...options, initial: undefined });
  if (recovery?.stage === "done" && forcesNewCluster) {
    const advice = "remove it. To force a new cluster again, start once without it";
    log?.("warn", `--force-new-cluster has done its work at an earlier start, and is ignored: ${advice}`);
  } else if (recovery?.stage === "done") writeRecovery(dataDirectory, { ...recovery, stage: "over" });
  else if (recovery?.stage === "begun" || forcesNewCluster) await recover(options, seat, recovery);
  return seat;
}

async function recover(
  options: ClusterMemberOptions,
  seat: Seat,
  earlier: Recovery | undefined,
): Promise<void> {
  const { dataDirectory, name, forcesNewCluster } = options;
  const { memberId: id } = seat;
  const machine = openSoundMachine(options);
  try {
    await machine.prepare();
    await using log = await openRaftLog({ directory: join(dataDirectory, "log") });
    const last = log.persisted.base.index + log.persisted.entries.length;
    if (last === 0 || seat.replacedBy !== undefined)
      throw unfit(`${dataDirectory} has none of the cluster's data: ${ELSEWHERE}`);
    // A recovery that has begun cannot be taken back, so nothing may stop it later.
    const reached = Math.max(machine.applied.index, machine.stagedId?.index ?? 0);
    if (reached < log.persisted.base.index || machine.applied.index > last)
      throw unfit(`the state in ${dataDirectory} is missing or does not match the log: ${ELSEWHERE}`);
    const rows = [...machine.members, ...seat.known.rows];
    if (earlier?.stage !== "begun") await refuseIfOthersRun({ options, seat, rows, last });
    const ids = [...(earlier?.former ?? []), ...rows.map((row) => row.id), ...membersIn(log.persisted)];
    const former = [...new Set(ids)].filter((each) => each !== id);
    writeRecovery(dataDirectory, { stage: "begun", former });
    // The log may end with the removal of this member, which deletes its row.
    const peerUrls = rows.find((row) => row.id === id)?.peerUrls ?? advertisedUrls(options);
    const body = encodeMember({ id, isLearner: false, name, peerUrls, clientUrls: [] });
    const request = encodeRequest({ kind: RequestKind.MEMBER, user: undefined, session: undefined, body });
    await forceSoleVoter({ id, log, machine, requests: [request] });
    writeRecovery(dataDirectory, { stage: forcesNewCluster === true ? "done" : "over", former });
    options.log?.(
      "warn",
      `is now the only member of cluster ${idText(seat.clusterId)}, at revision ${machine.revision}: ` +
        'remove --force-new-cluster, and add members with "cluster member add"',
    );
  } finally {
    await machine.close();
  }
}

function openSoundMachine(options: ClusterMemberOptions): EtcdMachine {
  try {
    return openMachine(options);
  } catch (cause) {
    const { code, message } = LatticeError.from(cause);
    if (code !== "corrupt") throw cause;
    throw unfit(`${message}: start once without the flag so that it tries a repair, or ${ELSEWHERE}`);
  }
}

function membersIn({ snapshot, entries }: Persisted): MemberId[] {
  return [snapshot, ...entries].flatMap((each) => (each?.membership ? membersOf(each.membership) : []));
}

/** A forced member stops all others, so a flag on the wrong member must not end a cluster that works. */
async function refuseIfOthersRun(parts: {
  readonly options: ClusterMemberOptions;
  readonly seat: Seat;
  readonly rows: readonly MemberRow[];
  /** The index of this member's last entry. */
  readonly last: number;
}): Promise<void> {
  const { options, seat, rows, last } = parts;
  const asking = { credentials: options.peer.tls, timeoutMs: ASK_MS };
  const others = rows.filter(({ id }) => id !== seat.memberId);
  const answers = await Promise.all(
    others.map(({ peerUrls }) => askForCluster(peerUrls, asking).catch(() => undefined)),
  );
  const running = answers.filter((each) => each?.cluster === seat.clusterId).map((each) => each!);
  const newest = running.toSorted((a, b) => b.asOf - a.asOf)[0];
  if (newest === undefined) return;
  const { voters } = newest.membership;
  const who = `member ${idText(newest.member)}`;
  const present = new Set([seat.memberId, ...running.map(({ member }) => member)]);
  if (voters.length > 0 && !isMember(newest.membership, seat.memberId))
    throw unfit(`${who} continues the cluster without this one: add this one again, with an empty directory`);
  if (2 * voters.filter((id) => present.has(id)).length > voters.length)
    throw unfit("with this member, a majority of the cluster is running: start it without the flag");
  if (newest.asOf > last) throw unfit(`${who} is running and has newer data: use the flag there, or stop it`);
}

function unfit(why: string): LatticeError {
  return new LatticeError("failed-precondition", `--force-new-cluster is refused, because ${why}`);
}
