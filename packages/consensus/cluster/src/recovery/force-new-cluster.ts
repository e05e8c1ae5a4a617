/**
 * Recovers from a lost majority: the member continues alone, with its id, its cluster's id and all its data. Unlike in
 * etcd, a flag that is left on does not remove the members that were added since.
 */
import { join } from "node:path";
import { LatticeError } from "@lattice/model";
import { isMember, membersOf, type MemberId, type Persisted } from "@lattice/raft";
import { openRaftLog } from "@lattice/raft-log";
import { forceSoleVoter } from "@lattice/raft-node";
import { lostDirectoryError } from "../disk/lost-directory.ts";
import { forgottenClusterError } from "../founding/forgotten-cluster.ts";
import { ASK_MS } from "../limits.ts";
import { encodeMember, type MemberRow } from "../machine/member-rows.ts";
import { encodeRequest, RequestKind } from "../machine/request.ts";
import { advertisedUrls, loadIdentity, type MemberIdentity } from "../member/start/claim-directory.ts";
import { askForCluster, type DescribedCluster } from "../member/membership/cluster-description.ts";
import { idText } from "../member/start/identity.ts";
import { readMemberFile, writeMemberFile } from "../member/start/member-file.ts";
import { openMachine } from "../member/start/open-machine.ts";
import type { ClusterMemberOptions } from "../member/options.ts";
import { listFlagOf, withListedUrls } from "../moves/listed-urls.ts";
import { setStateAside } from "../repair/damaged-state.ts";
import { outvotedError } from "../repair/other-history.ts";
import { replaceDamaged } from "../repair/replace-damaged.ts";
import { listenForCallers } from "./callers.ts";
import { leftBehindError } from "./left-behind.ts";
import { readRecovery, removeRecovery, writeRecovery, type Recovery } from "./recovery-file.ts";

const ELSEWHERE = "use another member, or restore a snapshot";

/** Like `loadIdentity`. It also begins or finishes a recovery, if the options or the directory ask for that. */
export async function loadOrRecoverIdentity(options: ClusterMemberOptions): Promise<MemberIdentity> {
  const { dataDirectory, forcesNewCluster = false, log } = options;
  const recovery = readRecovery(dataDirectory);
  if (recovery === undefined && !forcesNewCluster) return loadIdentity(options);
  const file = readMemberFile(dataDirectory);
  if (recovery?.stage === "lost" && !forcesNewCluster) {
    // The mark prevents only a new cluster. Data that was put back beside it, or a join, makes none.
    if (file === undefined && options.join === undefined) throw lostDirectoryError(dataDirectory);
    const identity = await loadIdentity(options);
    removeRecovery(dataDirectory);
    return identity;
  }
  if (file === undefined) {
    throw forcesNewCluster
      ? unusable(
          `${dataDirectory} holds no member: check the directory, or remove the flag to start a new member`,
        )
      : new LatticeError("failed-precondition", `${dataDirectory} holds parts of a former member: empty it`);
  }
  if (file.standing?.isFounded === false && forcesNewCluster)
    throw unusable(`${dataDirectory} has none of the cluster's data: ${ELSEWHERE}`);
  if (recovery?.stage === "forgotten" && !forcesNewCluster) throw forgottenClusterError(dataDirectory);
  if (recovery?.stage === "left-behind" && !forcesNewCluster) throw leftBehindError();
  // The initial members no longer describe this cluster.
  const identity = await loadIdentity({ ...options, initial: undefined });
  if (recovery?.stage === "outvoted" && !forcesNewCluster) throw outvotedError(identity.memberId);
  if (recovery?.stage === "done" && forcesNewCluster) {
    const advice = "remove it. To force a new cluster again, start once without it";
    log?.("warn", `--force-new-cluster has done its work at an earlier start, and is ignored: ${advice}`);
  } else if (recovery?.stage === "done") writeRecovery(dataDirectory, { ...recovery, stage: "over" });
  else if (forcesNewCluster) return recover(options, identity, recovery).catch(refuseIfDamaged);
  else if (recovery?.stage === "begun") return resume(options, identity, recovery);
  return identity;
}

/** A repair may need the other members, which the flag gives up. */
function refuseIfDamaged(cause: unknown): never {
  const { code, message, details } = LatticeError.from(cause);
  if (code !== "corrupt") throw cause;
  // The log's own message has advice that does not fit here.
  const what = details["segment"] === undefined ? message : `${details["file"]} is damaged`;
  throw unusable(`${what}: start once without the flag so that it tries a repair, or ${ELSEWHERE}`);
}

/**
 * Finishes a recovery that a crash has interrupted. The log may already differ from the others', so their states cannot
 * repair this member. If its own log cannot either, it has nothing to continue with, and only they can replace it.
 */
async function resume(
  options: ClusterMemberOptions,
  identity: MemberIdentity,
  begun: Recovery,
): Promise<MemberIdentity> {
  if (identity.replacedBy !== undefined) return identity;
  try {
    return await recover(options, identity, begun);
  } catch (cause) {
    const error = LatticeError.from(cause);
    if (error.code !== "corrupt") throw cause;
    if (error.details["mismatch"] !== undefined || !(await isLogComplete(options.dataDirectory)))
      return replaceDamaged({ options, identity, error, members: identity.known.rows });
    const kept = setStateAside(options.dataDirectory);
    options.log?.("error", `${error.message}; this member moves that state to ${kept}, and rebuilds it`);
    return recover(options, identity, begun);
  }
}

async function isLogComplete(directory: string): Promise<boolean> {
  try {
    await using log = await openRaftLog({ directory: join(directory, "log") });
    return log.persisted.base.index === 0 && log.persisted.entries.length > 0;
  } catch (error) {
    if (LatticeError.from(error).code !== "corrupt") throw error;
    return false;
  }
}

/** Rejects with `corrupt` if the state or the log is damaged. */
async function recover(
  options: ClusterMemberOptions,
  identity: MemberIdentity,
  earlier: Recovery | undefined,
): Promise<MemberIdentity> {
  const { dataDirectory, name, forcesNewCluster } = options;
  const { memberId: id } = identity;
  const machine = openMachine(options);
  try {
    await machine.prepare();
    await using log = await openRaftLog({ directory: join(dataDirectory, "log") });
    const last = log.persisted.base.index + log.persisted.entries.length;
    if (forcesNewCluster === true && last === 0)
      throw unusable(`${dataDirectory} has none of the cluster's data: ${ELSEWHERE}`);
    // A sound member cannot take back a recovery that has begun, so nothing may stop it later.
    const reached = Math.max(machine.applied.index, machine.stagedId?.index ?? 0);
    if (last === 0 || reached < log.persisted.base.index || machine.applied.index > last) {
      const text = `the state in ${dataDirectory} is missing or does not match the log`;
      throw new LatticeError("corrupt", text, { details: { mismatch: "true" } });
    }
    const rows = [...machine.members, ...identity.known.rows];
    if (earlier?.stage !== "begun") await refuseIfOthersRun({ options, identity, rows, last });
    const ids = [...(earlier?.former ?? []), ...rows.map((row) => row.id), ...membersIn(log.persisted)];
    const former = [...new Set(ids)].filter((each) => each !== id);
    writeRecovery(dataDirectory, { stage: "begun", former });
    // A log that went backwards is whole, so its member can stop waiting to be replaced.
    const staying = { ...identity, replacedBy: undefined };
    if (identity.replacedBy !== undefined) writeMemberFile(dataDirectory, staying);
    // The log may end with the removal of this member, which deletes its row.
    const peerUrls = rows.find((row) => row.id === id)?.peerUrls ?? advertisedUrls(options);
    const own = { id, isLearner: false, name, peerUrls, clientUrls: [] };
    const body = encodeMember(own);
    const request = encodeRequest({ kind: RequestKind.MEMBER, user: undefined, session: undefined, body });
    await forceSoleVoter({ id, log, machine, requests: [request] });
    // From here on, a repair must not ask the former members, whose data is no longer this cluster's.
    const forced = { ...staying, known: { asOf: machine.applied.index, rows: [own] } };
    writeMemberFile(dataDirectory, forced);
    writeRecovery(dataDirectory, { stage: forcesNewCluster === true ? "done" : "over", former });
    options.log?.(
      "warn",
      `is now the only member of cluster ${idText(identity.clusterId)}, at revision ${machine.revision}: ` +
        'remove --force-new-cluster, and add members with "cluster member add"',
    );
    return forced;
  } finally {
    await machine.close();
  }
}

function membersIn({ snapshot, entries }: Persisted): MemberId[] {
  return [snapshot, ...entries].flatMap((each) => (each?.membership ? membersOf(each.membership) : []));
}

/**
 * `--force-new-cluster` makes all other members stop. So it is refused if the cluster still works, in case the flag is on
 * the wrong member.
 */
async function refuseIfOthersRun(parts: {
  readonly options: ClusterMemberOptions;
  readonly identity: MemberIdentity;
  readonly rows: readonly MemberRow[];
  /** The index of this member's last entry. */
  readonly last: number;
}): Promise<void> {
  const { options, identity, rows, last } = parts;
  const asking = { credentials: options.peer.tls, timeoutMs: ASK_MS };
  const recorded = rows.filter(({ id }) => id !== identity.memberId);
  const others = await withListedUrls(recorded, identity.clusterId, options);
  // The others are expected to be down.
  const answers = await Promise.all(
    others.map(({ peerUrls }) => askForCluster(peerUrls, asking).catch(() => undefined)),
  );
  const running = answers.filter((each) => each?.cluster === identity.clusterId).map((each) => each!);
  refuseByAnswers(running, identity, last);
  const hasAnswered = (id: MemberId): boolean => running.some(({ member }) => member === id);
  if (recorded.every(({ id }) => hasAnswered(id))) return;
  const unasked = (await listenForCallers(options, identity)).filter((id) => !hasAnswered(id));
  if (unasked.length === 0) return;
  throw unusable(
    `members that may have newer data are running, and dial this one from unknown addresses ` +
      `(${unasked.map(idText).join(", ")}): start it without the flag and with their current addresses in ` +
      `${listFlagOf(options)}, or stop them`,
  );
}

function refuseByAnswers(running: readonly DescribedCluster[], identity: MemberIdentity, last: number): void {
  const newest = running.toSorted((a, b) => b.asOf - a.asOf)[0];
  if (newest === undefined) return;
  const { voters } = newest.membership;
  const who = `member ${idText(newest.member)}`;
  const present = new Set([identity.memberId, ...running.map(({ member }) => member)]);
  if (voters.length > 0 && !isMember(newest.membership, identity.memberId))
    throw unusable(
      `${who} continues the cluster without this one: add this one again, with an empty directory`,
    );
  if (2 * voters.filter((id) => present.has(id)).length > voters.length)
    throw unusable("with this member, a majority of the cluster is running: start it without the flag");
  if (newest.asOf > last)
    throw unusable(`${who} is running and has newer data: use the flag there, or stop it`);
}

function unusable(why: string): LatticeError {
  return new LatticeError("failed-precondition", `--force-new-cluster is refused, because ${why}`);
}
