/** Combines the answers of endpoints into one report per member, reachable or not. */
import { etcdErrorName, type etcdserverpb } from "@lattice/etcd-proto";
import { daemon } from "@lattice/proto";
import type { KnownMember, MemberAnswer } from "./polled-member.ts";
import { endpointText, parseEndpoint, type Endpoint } from "./endpoint.ts";

const { ClusterMember_Role: Role } = daemon;

/** The members of each cluster by cluster id, from the answer with the latest state. */
export function memberLists(
  answers: readonly MemberAnswer[],
): ReadonlyMap<bigint, readonly etcdserverpb.Member[]> {
  const latest = new Map<bigint, KnownMember>();
  for (const { known } of answers) {
    if (known === undefined || known.members.length === 0) continue;
    const other = latest.get(known.clusterId);
    if (other === undefined || known.listedIndex > other.listedIndex) latest.set(known.clusterId, known);
  }
  return new Map([...latest].map(([clusterId, { members }]) => [clusterId, members]));
}

/** The client addresses of a member. Invalid ones are skipped. */
export function clientEndpoints({ clientURLs }: etcdserverpb.Member): readonly Endpoint[] {
  return clientURLs.flatMap((url) => {
    try {
      return [parseEndpoint(url)];
    } catch {
      return [];
    }
  });
}

export function memberReports(answers: readonly MemberAnswer[]): daemon.ClusterMember[] {
  const listed = new Set<MemberAnswer>();
  const reports = [...memberLists(answers)].flatMap(([clusterId, members]) =>
    members.map((member) => {
      const own = answers.filter((answer) => isOf(answer, clusterId, member));
      for (const answer of own) listed.add(answer);
      const best = own.find(({ status }) => status !== undefined) ?? own[0];
      return reportOf({ ...member, clusterId }, best ?? unasked(member));
    }),
  );
  const others = answers.filter((answer) => !listed.has(answer) && (answer.isNamed || answer.away === ""));
  return [...reports, ...withoutDuplicates(others).map((answer) => reportOf({}, answer))];
}

/** An unreachable endpoint is matched by its address, since it may never have reported its id. */
function isOf(
  { endpoint, status, known }: MemberAnswer,
  clusterId: bigint,
  member: etcdserverpb.Member,
): boolean {
  if (known?.clusterId === clusterId && known.id === member.id) return true;
  return status === undefined && clientEndpoints(member).some((each) => endpointText(each) === endpoint);
}

/** Keeps one answer per member, which may have several configured addresses. */
function withoutDuplicates(answers: readonly MemberAnswer[]): readonly MemberAnswer[] {
  const seen = new Set<string>();
  return answers.filter(({ endpoint, known }) => {
    const name = known === undefined ? endpoint : `${known.clusterId} ${known.id}`;
    if (seen.has(name)) return false;
    seen.add(name);
    return true;
  });
}

function unasked(member: etcdserverpb.Member): Pick<MemberAnswer, "endpoint" | "status" | "known" | "away"> {
  const isSilent = member.clientURLs.length === 0;
  return {
    endpoint: member.clientURLs[0] ?? "",
    status: undefined,
    known: undefined,
    away: isSilent ? "its client address is not known yet" : "it was not asked",
  };
}

interface Listed {
  readonly clusterId?: bigint;
  readonly id?: bigint;
  readonly name?: string;
  readonly isLearner?: boolean;
}

function reportOf(
  { clusterId, id, name = "", isLearner }: Listed,
  { endpoint, status, known, away }: Pick<MemberAnswer, "endpoint" | "status" | "known" | "away">,
): daemon.ClusterMember {
  return daemon.ClusterMember.create({
    clusterId: clusterId ?? known?.clusterId ?? 0n,
    id: id ?? known?.id ?? 0n,
    name,
    endpoint,
    away,
    learner: isLearner ?? status?.isLearner ?? false,
    ...(status === undefined ? {} : figuresOf(status)),
  });
}

function figuresOf(status: etcdserverpb.StatusResponse): Partial<daemon.ClusterMember> {
  return {
    role: roleOf(status),
    version: status.version,
    term: status.raftTerm,
    committedIndex: status.raftIndex,
    appliedIndex: status.raftAppliedIndex,
    diskBytes: status.dbSize,
    usedBytes: status.dbSizeInUse,
    // The role already shows this.
    errors: status.errors.map((text) => text.trim()).filter((text) => etcdErrorName(text) !== "noLeader"),
  };
}

function roleOf({ isLearner, leader, header }: etcdserverpb.StatusResponse): daemon.ClusterMember_Role {
  if (isLearner) return Role.LEARNER;
  if (leader === 0n) return Role.LEADERLESS;
  return leader === header?.memberId ? Role.LEADER : Role.FOLLOWER;
}
