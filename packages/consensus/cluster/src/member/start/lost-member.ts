/** Recognizes a member that has lost its data, and says what to do next, which depends on what was done already. */
import { LatticeError } from "@lattice/model";
import { logIndex, type MemberId } from "@lattice/raft";
import type { MemberRow } from "../../machine/member-rows.ts";
import type { DescribedCluster } from "../membership/cluster-description.ts";
import { shareUrl } from "../membership/peer-url.ts";
import { idText } from "./identity.ts";

export interface LostMember {
  readonly name: string;
  readonly dataDirectory: string;
  /** The URL at which other members reach it. */
  readonly url: string;
  readonly isLikeEtcd?: boolean | undefined;
}

/** An initial member whose directory was empty. */
export interface NewMember extends LostMember {
  readonly id: MemberId;
  readonly clusterId: number;
  /** All initial members. */
  readonly rows: readonly MemberRow[];
}

/** All initial members begin with these entries. */
const BOOTSTRAP_INDEX = logIndex(2);
const UNMOUNTED = "if its disk is only unmounted, mount it instead";

/** Returns undefined unless the description shows that the member has run before. */
export function hasRunError(member: NewMember, described: DescribedCluster): LatticeError | undefined {
  // After a move, the list gives other ids than those of its cluster. Only the names stay.
  const isByName = described.cluster !== member.clusterId;
  const answering = described.rows.find(({ id }) => id === described.member);
  if (isByName && !member.rows.some(({ name }) => name === answering?.name)) return undefined;
  const known = described.rows.find(({ id, name }) => (isByName ? name === member.name : id === member.id));
  const hasRun = known === undefined ? described.asOf > BOOTSTRAP_INDEX : hasStarted(known);
  if (!hasRun) return undefined;
  const error = lostMemberError(member, described);
  if (!isByName) return error;
  return new LatticeError(
    error.code,
    `${error.message}; for a new cluster, stop the members of that one first`,
  );
}

export function lostMemberError(lost: LostMember, described: DescribedCluster): LatticeError {
  const { name, dataDirectory } = lost;
  const what = `"${name}" has run in cluster ${idText(described.cluster)} before, but ${dataDirectory} is empty`;
  return new LatticeError("failed-precondition", `${what}: ${nextSteps(lost, described)}`);
}

function nextSteps({ name, url, isLikeEtcd }: LostMember, { rows, membership }: DescribedCluster): string {
  // A member that was added again has no name yet. After a move, the address may be recorded for another member.
  const candidates = rows.filter((row) => row.name === name || row.name === "");
  const own =
    candidates.find((row) => shareUrl(row.peerUrls, [url])) ?? candidates.find((row) => row.name === name);
  const other = rows.find((row) => row !== own && hasStarted(row))?.peerUrls[0] ?? "HOST:PORT";
  const join =
    isLikeEtcd === true
      ? "start it with --initial-cluster-state existing"
      : `start it with --join ${other} and without --initial`;
  const add = `"lattice cluster member add ${url}"`;
  if (own === undefined) return `it was removed, so run ${add}, then ${join}`;
  if (own.name === "") return `it was added again, so ${join}`;
  const { voters } = membership;
  if (voters.includes(own.id) && voters.length <= 2)
    return `the other member is not a majority, so restart it once with --force-new-cluster, run ${add}, then ${join}; ${UNMOUNTED}`;
  return (
    `run "lattice cluster member remove ${idText(own.id)}" and ${add}, then ${join}; if a majority is lost, first ` +
    `restart a member that has data once with --force-new-cluster; ${UNMOUNTED}`
  );
}

function hasStarted({ clientUrls }: MemberRow): boolean {
  return clientUrls.length > 0;
}
