/**
 * Claims a data directory and determines which member of which cluster it belongs to. A new directory gets
 * its identity from the initial members of a new cluster, or from the cluster that it joins.
 */
import { randomInt } from "node:crypto";
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { LatticeError } from "@lattice/model";
import { membershipOf, membersOf, NO_INDEX, type MemberId } from "@lattice/raft";
import type { Bootstrap } from "@lattice/raft-node";
import {
  claimDirectory,
  refuseMissingMount,
  refuseOthersDirectory,
  type ClaimedDirectory,
} from "@lattice/storage";
import { holdsLog } from "../../disk/lost-log.ts";
import { ASK_MS } from "../../limits.ts";
import { encodeMember, type MemberRow } from "../../machine/member-rows.ts";
import { encodeRequest, RequestKind } from "../../machine/request.ts";
import { stateFiles } from "../../machine/state-directory.ts";
import { hasUnfinishedRestore } from "../../restore/unfinished-restore.ts";
import { askForCluster, type DescribedCluster } from "../membership/cluster-description.ts";
import { clusterIdOf, firstMemberId, idText } from "./identity.ts";
import { hasRunError, lostMemberError, type NewMember } from "./lost-member.ts";
import { readMemberFile, writeMemberFile, type KnownMembers, type MemberFile } from "./member-file.ts";
import type { ClusterMemberOptions, InitialCluster } from "../options.ts";
import { areSameUrls, canonicalPeerUrl, peerUrl, readPeerUrl, shareAddress } from "../membership/peer-url.ts";

export interface MemberIdentity extends MemberFile {
  readonly bootstrap: Bootstrap | undefined;
  /** Set if the directory was empty until this start. */
  readonly isNew?: boolean;
}

const TOKEN_DEFAULT = "lattice-cluster";
const LOCK_NAME = "LOCK";
/** A failed start removes them in this order, so that a crash never leaves data without `cluster.json`. */
const CONTENTS = ["log", "state", "snapshot", "cluster.json"];
const NONCE_BOUND = 2 ** 48;
const ETCD_CONTENTS = ["member/snap", "member/wal"];

/** Throws `in-use`, `disk-full`, or `failed-precondition` if the directory cannot be used. */
export function lockDirectory(directory: string): ClaimedDirectory {
  refuseOthersDirectory(directory, { owner: "a cluster member" });
  const whatToDo = "stop that process first";
  return claimDirectory({ directory, lock: LOCK_NAME, whatToDo, contents: CONTENTS });
}

/** Whether a file is the lock of a data directory, which can remain after a crash. */
export function isLockFile(name: string): boolean {
  return name.startsWith(LOCK_NAME);
}

/** Reads the identity from the directory, or creates it. The directory must be locked. */
export async function loadIdentity(options: ClusterMemberOptions): Promise<MemberIdentity> {
  const { dataDirectory } = options;
  const file = readMemberFile(dataDirectory);
  if (file !== undefined && !givesUpFounding(options, file)) return identityOf(options, file);
  if (file === undefined) {
    refuseEtcdData(dataDirectory);
    refuseUnownedData(dataDirectory);
    refuseMissingMount(dataDirectory);
  }
  const identity = await newIdentity(options);
  if (file !== undefined)
    for (const name of CONTENTS) rmSync(join(dataDirectory, name), { recursive: true, force: true });
  writeMemberFile(dataDirectory, identity);
  return { ...identity, isNew: true };
}

/** A member that still waits for the others has no data, so it can get a corrected list, or join instead. */
function givesUpFounding(options: ClusterMemberOptions, file: MemberFile): boolean {
  const { dataDirectory, initial, join: addresses } = options;
  // Only a member that has taken part has timelines. They protect its data from an old copy of `cluster.json`.
  if (file.standing?.isFounded !== false || existsSync(join(dataDirectory, "log", "timelines"))) return false;
  if (initial === undefined) return addresses !== undefined;
  return firstMembers(initial, isTls(options)).clusterId !== file.clusterId;
}

async function newIdentity(options: ClusterMemberOptions): Promise<MemberIdentity> {
  const { dataDirectory, initial, join: addresses } = options;
  if (initial !== undefined && addresses !== undefined) {
    throw unusable("use --initial for a new cluster or --join for an existing one, not both");
  }
  if (initial !== undefined) return firstIdentity(options, initial);
  if (addresses !== undefined) return joiningIdentity(options, addresses);
  throw unusable(`${dataDirectory} is new: add --initial to create a cluster, or --join to join one`);
}

/** An empty member beside etcd's files would look as if all data were lost. */
function refuseEtcdData(directory: string): void {
  if (!ETCD_CONTENTS.some((name) => existsSync(join(directory, name)))) return;
  throw unusable(
    `${directory} holds etcd's data, which Lattice does not use in place: move it to a new directory with ` +
      `"lattice cluster snapshot restore", or copy a running etcd with "lattice cluster import"`,
  );
}

/** A new member must not continue from a part of a snapshot, or from the data of an unknown member. */
function refuseUnownedData(directory: string): void {
  if (hasUnfinishedRestore(directory))
    throw unusable(
      `the restore into ${directory} was interrupted: run "lattice cluster snapshot restore" again`,
    );
  if (!holdsLog(directory) && stateFiles(join(directory, "state")).length === 0) return;
  throw unusable(
    `${directory} holds data but no cluster.json: put that file back, or use an empty directory to restore a ` +
      `snapshot or to add the member again`,
  );
}

function identityOf(options: ClusterMemberOptions, file: MemberFile): MemberIdentity {
  const { name, initial, dataDirectory } = options;
  if (name !== file.name) {
    throw unusable(
      `${dataDirectory} belongs to the member "${file.name}", not "${name}": the name of a member cannot change`,
    );
  }
  if (initial === undefined) return { ...file, bootstrap: undefined };
  const first = firstMembers(initial, isTls(options));
  if (first.clusterId !== file.clusterId && file.isFirst) {
    if (options.isLikeEtcd === true || mayDescribe(first.rows, initial, file.known))
      return { ...file, bootstrap: undefined };
    throw unusable(
      `${dataDirectory} belongs to cluster ${idText(file.clusterId)}, but --initial describes cluster ` +
        `${idText(first.clusterId)}: to change the members of a running cluster, use "cluster member"; ` +
        `if they have moved, list their addresses in --join instead`,
    );
  }
  return { ...file, bootstrap: file.isFirst ? first.bootstrap : undefined };
}

/** New addresses give another cluster id, so the id alone does not show that a list describes another cluster. */
function mayDescribe(
  listed: readonly MemberRow[],
  { token = TOKEN_DEFAULT }: InitialCluster,
  { asOf, rows }: KnownMembers,
): boolean {
  // The members have changed, so the list may be from a move before or after that change.
  if (asOf > NO_INDEX) return true;
  const urlsOf = (name: string) => rows.find((row) => row.name === name)?.peerUrls;
  const hasSameNames =
    listed.length === rows.length && listed.every(({ name }) => urlsOf(name) !== undefined);
  if (!hasSameNames) return false;
  const hasSameToken = rows.every(({ id, peerUrls }) => id === firstMemberId(token, peerUrls));
  return hasSameToken || listed.some(({ name, peerUrls }) => !areSameUrls(urlsOf(name)!, peerUrls));
}

async function firstIdentity(
  options: ClusterMemberOptions,
  initial: InitialCluster,
): Promise<MemberIdentity> {
  const { name } = options;
  const { clusterId, rows, bootstrap } = firstMembers(initial, isTls(options));
  const own = rows.find((row) => row.name === name);
  if (own === undefined) throw unusable(`"${name}" is not one of the initial members: ${names(rows)}`);
  const ownUrls = advertisedUrls(options);
  if (!(await shareAddress(own.peerUrls, ownUrls))) {
    const [all, one] =
      options.isLikeEtcd === true
        ? ["--initial-cluster", "--initial-advertise-peer-urls"]
        : ["--initial", "--peer"];
    throw unusable(`"${name}" has the address ${own.peerUrls[0]} in ${all}, but ${ownUrls.join()} in ${one}`);
  }
  await refuseLostMember({ ...options, id: own.id, clusterId, rows, url: ownUrls[0]! }, options);
  const standing = rows.length > 1 ? { isFounded: false, nonces: [randomInt(1, NONCE_BOUND)] } : undefined;
  const known = { asOf: NO_INDEX, rows };
  return { clusterId, memberId: own.id, name, isFirst: true, known, standing, bootstrap };
}

/** `Founding` would find a lost member too. Asking first leaves its directory empty, for a restore or a mount. */
async function refuseLostMember(member: NewMember, options: ClusterMemberOptions): Promise<void> {
  const urls = member.rows.filter(({ id }) => id !== member.id).flatMap(({ peerUrls }) => peerUrls);
  if (urls.length === 0) return;
  // The members of a new cluster give no answer.
  const described = await askForCluster(urls, asking(options)).catch(() => undefined);
  const error = described && hasRunError(member, described);
  if (error !== undefined) throw error;
}

async function joiningIdentity(
  options: ClusterMemberOptions,
  addresses: readonly string[],
): Promise<MemberIdentity> {
  const { name, dataDirectory, peer } = options;
  if (addresses.length === 0) {
    throw unusable(
      `${dataDirectory} is new, and no other member is given: list the members of the cluster to join`,
    );
  }
  const urls = addresses.map((address) => readPeerUrl(address, peer.tls !== undefined));
  const described = await askForCluster(urls, asking(options));
  const own = await ownRow(described, options);
  const { cluster: clusterId, asOf, rows } = described;
  return { clusterId, memberId: own.id, name, isFirst: false, known: { asOf, rows }, bootstrap: undefined };
}

async function ownRow(described: DescribedCluster, options: ClusterMemberOptions): Promise<MemberRow> {
  const { cluster, membership, rows } = described;
  const urls = advertisedUrls(options);
  const url = urls[0]!;
  const own = await rowAt(urls, rows);
  if (own === undefined || !membersOf(membership).includes(own.id)) {
    throw unusable(
      `cluster ${idText(cluster)} has no member at ${url}: add it first with "cluster member add"`,
    );
  }
  if (own.name !== "") throw lostMemberError({ ...options, name: own.name, url }, described);
  return own;
}

/** Asks DNS only if no member has one of the URLs as it is written. */
async function rowAt(urls: readonly string[], rows: readonly MemberRow[]): Promise<MemberRow | undefined> {
  const exact = rows.find(({ peerUrls }) => peerUrls.some((url) => urls.includes(url)));
  if (exact !== undefined) return exact;
  const matches = await Promise.all(rows.map(({ peerUrls }) => shareAddress(peerUrls, urls)));
  return rows[matches.indexOf(true)];
}

/** The URLs at which other members reach this one. */
export function advertisedUrls({ peer }: ClusterMemberOptions): readonly string[] {
  const tls = peer.tls !== undefined;
  const texts = peer.advertise?.split(",") ?? [peerUrl({ host: peer.host, port: peer.port, tls })];
  return texts.map((text) => readPeerUrl(text, tls));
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
  if (rows.length === 0) throw unusable("a cluster needs at least one member");
  const ids = rows.map(({ id }): MemberId => id).toSorted((a, b) => a - b);
  const addresses = new Set(rows.map(({ peerUrls }) => peerUrls.map(canonicalPeerUrl).toSorted().join()));
  if (addresses.size < rows.length) throw unusable("two of the initial members have the same address");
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

function unusable(text: string): LatticeError {
  return new LatticeError("failed-precondition", text);
}
