/**
 * Claims a data directory and determines which member of which cluster it belongs to. A new directory gets
 * its identity from the initial members of a new cluster, or from the cluster that it joins.
 */
import { join } from "node:path";
import { LatticeError } from "@lattice/model";
import { logIndex, membershipOf, membersOf, NO_INDEX, type MemberId } from "@lattice/raft";
import type { Bootstrap } from "@lattice/raft-node";
import { claimDirectory, type ClaimedDirectory } from "@lattice/storage";
import { ASK_MS } from "../limits.ts";
import { encodeMember, type MemberRow } from "../machine/member-rows.ts";
import { encodeRequest, RequestKind } from "../machine/request.ts";
import { stateFiles } from "../machine/state-directory.ts";
import { askForCluster, type DescribedCluster } from "./cluster-description.ts";
import { clusterIdOf, firstMemberId, idText } from "./identity.ts";
import { lostMemberError } from "./lost-member.ts";
import { readMemberFile, writeMemberFile, type MemberFile } from "./member-file.ts";
import type { ClusterMemberOptions, InitialCluster } from "./options.ts";
import { readPeerUrl } from "./peer-url.ts";

export interface Seat extends MemberFile {
  readonly bootstrap: Bootstrap | undefined;
}

const TOKEN_DEFAULT = "lattice-cluster";
const LOCK_NAME = "LOCK";
const CONTENTS = ["cluster.json", "log", "state", "snapshot"];

/** Throws `in-use`, `disk-full`, or `failed-precondition` if the directory cannot be used. */
export function lockDirectory(directory: string): ClaimedDirectory {
  const databases = stateFiles(join(directory, "state"));
  const whatToDo = "stop that process first";
  return claimDirectory({ directory, lock: LOCK_NAME, whatToDo, databases, contents: CONTENTS });
}

/** Whether a file is the lock of a data directory, which can remain after a crash. */
export function isLockFile(name: string): boolean {
  return name.startsWith(LOCK_NAME);
}

/** Reads the identity from the directory, or creates it. The directory must be locked. */
export async function takeSeat(options: ClusterMemberOptions): Promise<Seat> {
  const { dataDirectory, initial, join: addresses } = options;
  const file = readMemberFile(dataDirectory);
  if (file !== undefined) return seatOf(options, file);
  if (initial !== undefined && addresses !== undefined) {
    throw unfit("use --initial for a new cluster or --join for an existing one, not both");
  }
  if (initial !== undefined) return firstSeat(options, initial);
  if (addresses !== undefined) return joiningSeat(options, addresses);
  throw unfit(`${dataDirectory} is new: add --initial to create a cluster, or --join to join one`);
}

function seatOf(options: ClusterMemberOptions, file: MemberFile): Seat {
  const { name, initial, dataDirectory } = options;
  if (name !== file.name) {
    throw unfit(
      `${dataDirectory} belongs to the member "${file.name}", not "${name}": the name of a member cannot change`,
    );
  }
  if (initial === undefined) return { ...file, bootstrap: undefined };
  const first = firstMembers(initial, isTls(options));
  if (first.clusterId !== file.clusterId && file.isFirst) {
    throw unfit(
      `${dataDirectory} belongs to cluster ${idText(file.clusterId)}, but --initial describes cluster ` +
        `${idText(first.clusterId)}: to change the members of a running cluster, use "cluster member"`,
    );
  }
  return { ...file, bootstrap: file.isFirst ? first.bootstrap : undefined };
}

async function firstSeat(options: ClusterMemberOptions, initial: InitialCluster): Promise<Seat> {
  const { name, dataDirectory } = options;
  const { clusterId, rows, bootstrap } = firstMembers(initial, isTls(options));
  const own = rows.find((row) => row.name === name);
  if (own === undefined) throw unfit(`"${name}" is not one of the initial members: ${names(rows)}`);
  const ownUrl = advertisedUrl(options);
  if (!own.peerUrls.includes(ownUrl)) {
    throw unfit(`"${name}" has the address ${own.peerUrls[0]} in --initial, but ${ownUrl} in --peer`);
  }
  await refuseAmnesia({ options, clusterId, rows, own });
  const file = { clusterId, memberId: own.id, name, isFirst: true, known: { asOf: NO_INDEX, rows } };
  writeMemberFile(dataDirectory, file);
  return { ...file, bootstrap };
}

/**
 * Refuses to start a member again that has lost its directory: it would have forgotten its votes and its log.
 */
async function refuseAmnesia(parts: {
  readonly options: ClusterMemberOptions;
  readonly clusterId: number;
  readonly rows: readonly MemberRow[];
  readonly own: MemberRow;
}): Promise<void> {
  const { options, clusterId, rows, own } = parts;
  const urls = rows.filter(({ id }) => id !== own.id).flatMap(({ peerUrls }) => peerUrls);
  if (urls.length === 0) return;
  const described = await askForCluster(urls, asking(options)).catch(() => undefined);
  if (described === undefined || described.cluster !== clusterId) return;
  const known = described.rows.find(({ id }) => id === own.id);
  const hasStarted = known === undefined ? described.asOf > logIndex(2) : known.clientUrls.length > 0;
  if (hasStarted) throw lostMemberError({ ...options, url: advertisedUrl(options) }, described);
}

async function joiningSeat(options: ClusterMemberOptions, addresses: readonly string[]): Promise<Seat> {
  const { name, dataDirectory, peer } = options;
  const urls = addresses.map((address) => readPeerUrl(address, peer.tls !== undefined));
  const described = await askForCluster(urls, asking(options));
  const own = ownRow(described, options);
  const { cluster: clusterId, asOf, rows } = described;
  const file = { clusterId, memberId: own.id, name, isFirst: false, known: { asOf, rows } };
  writeMemberFile(dataDirectory, file);
  return { ...file, bootstrap: undefined };
}

function ownRow(described: DescribedCluster, options: ClusterMemberOptions): MemberRow {
  const { cluster, membership, rows } = described;
  const url = advertisedUrl(options);
  const own = rows.find((row) => row.peerUrls.includes(url));
  if (own === undefined || !membersOf(membership).includes(own.id)) {
    throw unfit(`cluster ${idText(cluster)} has no member at ${url}: add it first with "cluster member add"`);
  }
  if (own.name !== "") throw lostMemberError({ ...options, name: own.name, url }, described);
  return own;
}

/** The URL at which other members reach this one. */
function advertisedUrl({ peer }: ClusterMemberOptions): string {
  return readPeerUrl(peer.advertise ?? `${peer.host}:${peer.port}`, peer.tls !== undefined);
}

/** Returns the initial members and the start of their log. The result is the same on each of them. */
export function firstMembers(
  { members, token = TOKEN_DEFAULT }: InitialCluster,
  areTls: boolean,
): {
  readonly clusterId: number;
  readonly rows: readonly MemberRow[];
  readonly bootstrap: Bootstrap;
} {
  const rows = Object.entries(members).map(([name, address]): MemberRow => {
    const peerUrls = address.split(/[,;]/).map((each) => readPeerUrl(each, areTls));
    return { id: firstMemberId(token, peerUrls), isLearner: false, name, peerUrls, clientUrls: [] };
  });
  if (rows.length === 0) throw unfit("a cluster needs at least one member");
  const ids = rows.map(({ id }): MemberId => id).toSorted((a, b) => a - b);
  if (new Set(ids).size < ids.length) throw unfit("two of the initial members have the same address");
  const requests = rows
    .toSorted((a, b) => a.id - b.id)
    .map((row) =>
      encodeRequest({
        kind: RequestKind.MEMBER,
        user: undefined,
        session: undefined,
        body: encodeMember(row),
      }),
    );
  return { clusterId: clusterIdOf(token, ids), rows, bootstrap: { membership: membershipOf(ids), requests } };
}

function isTls({ peer }: ClusterMemberOptions): boolean {
  return peer.tls !== undefined;
}

function asking({ peer }: ClusterMemberOptions) {
  return { credentials: peer.tls, timeoutMs: ASK_MS };
}

function names(rows: readonly MemberRow[]): string {
  return rows.map(({ name }) => name).join(", ");
}

function unfit(text: string): LatticeError {
  return new LatticeError("failed-precondition", text);
}
