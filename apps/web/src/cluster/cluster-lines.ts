/** Groups cluster members for display, each with its distance to the most advanced member of its cluster. */
import { daemon } from "@lattice/proto";
import { shownText } from "../text/shown-text.ts";

const { ClusterMember_Role: Role } = daemon;

export interface ClusterLines {
  /** In hex; empty if no member has reported its cluster. */
  readonly id: string;
  readonly members: readonly MemberLine[];
}

export interface MemberLine {
  readonly member: daemon.ClusterMember;
  /** Unique among all members. */
  readonly key: string;
  readonly title: string;
  readonly role: string;
  /** Undefined if the member does not answer. */
  readonly behind: Behind | undefined;
}

/**
 * Distance to the highest value of any member. Small differences are normal, because members answer at different times.
 */
export interface Behind {
  readonly terms: bigint;
  readonly committed: bigint;
  readonly applied: bigint;
}

/** Endpoints of no known cluster come last. */
export function clusterLines(members: readonly daemon.ClusterMember[]): readonly ClusterLines[] {
  const byCluster = Map.groupBy(members, ({ clusterId }) => clusterId);
  return [...byCluster]
    .toSorted(([one], [other]) => (one !== 0n && (other === 0n || one < other) ? -1 : 1))
    .map(([id, its]) => ({ id: id === 0n ? "" : idText(id), members: memberLines(its) }));
}

function memberLines(members: readonly daemon.ClusterMember[]): readonly MemberLine[] {
  const term = highest(members.map((member) => member.term));
  const index = highest(members.map((member) => member.committedIndex));
  return members
    .map((member) => ({
      member,
      key: `${member.id} ${member.endpoint}`,
      title: shownText(member.name) || (member.id === 0n ? shownText(member.endpoint) : idText(member.id)),
      role: roleText(member),
      behind: isAway(member)
        ? undefined
        : {
            terms: term - member.term,
            committed: index - member.committedIndex,
            applied: index - member.appliedIndex,
          },
    }))
    .toSorted((one, other) => one.title.localeCompare(other.title, "en", { numeric: true }));
}

function highest(numbers: readonly bigint[]): bigint {
  return numbers.reduce((high, each) => (each > high ? each : high), 0n);
}

export function isAway({ away }: daemon.ClusterMember): boolean {
  return away !== "";
}

export function isLeader({ role }: daemon.ClusterMember): boolean {
  return role === Role.LEADER;
}

export function followsLeader(member: daemon.ClusterMember): boolean {
  return !isAway(member) && (member.role === Role.FOLLOWER || member.role === Role.LEARNER);
}

function roleText(member: daemon.ClusterMember): string {
  if (isAway(member)) return "away";
  switch (member.role) {
    case Role.LEADER:
      return "leader";
    case Role.FOLLOWER:
      return "follower";
    case Role.LEARNER:
      return "learner";
    default:
      return "no leader";
  }
}

/** Formats the id as on the command line. */
export function idText(id: bigint): string {
  return id.toString(16);
}
