/**
 * Storage of the names and addresses of members. The Raft membership decides who is a member. A row is
 * written before its member is added, and deleted when the member is removed.
 *
 * key the member's id, 8 bytes row `etcdserverpb.Member`
 */
import { etcdserverpb } from "@lattice/etcd-proto";
import { u64be } from "@lattice/model";
import { isMember, memberId, membersOf, type MemberId, type Membership } from "@lattice/raft";
import type { Table, TableReader } from "@lattice/storage";

export const MEMBERS_TABLE = "members";

export interface MemberRow {
  readonly id: MemberId;
  /**
   * Whether it was added as a learner. Other members become voters by themselves once they have caught up.
   */
  readonly isLearner: boolean;
  /** Empty until the member has started. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
}

/** Encodes a row or a change of it. In a change, empty fields keep their values. */
export function encodeMember({ id, isLearner, name, peerUrls, clientUrls }: MemberRow): Uint8Array {
  const fields = { id: BigInt(id), isLearner, name, peerURLs: [...peerUrls], clientURLs: [...clientUrls] };
  return etcdserverpb.Member.toBinary(etcdserverpb.Member.create(fields));
}

export function decodeMember(bytes: Uint8Array): MemberRow {
  const { id, isLearner, name, peerURLs, clientURLs } = etcdserverpb.Member.fromBinary(bytes);
  return { id: memberId(Number(id)), isLearner, name, peerUrls: peerURLs, clientUrls: clientURLs };
}

export function readMembers(rows: TableReader): MemberRow[] {
  return Array.from(rows.range(), ([, row]) => decodeMember(row));
}

function readMember(rows: TableReader, id: MemberId): MemberRow | undefined {
  const row = rows.get(u64be(id));
  return row && decodeMember(row);
}

export function mergeMember(rows: Table, change: MemberRow): void {
  const before = readMember(rows, change.id);
  const after: MemberRow = {
    id: change.id,
    isLearner: before?.isLearner ?? change.isLearner,
    name: change.name || (before?.name ?? ""),
    peerUrls: change.peerUrls.length > 0 ? change.peerUrls : (before?.peerUrls ?? []),
    clientUrls: change.clientUrls.length > 0 ? change.clientUrls : (before?.clientUrls ?? []),
  };
  // A removed member may still publish its name. It has no row any more, and gets none.
  if (after.peerUrls.length > 0) rows.put(u64be(change.id), encodeMember(after));
}

/**
 * Deletes the rows of members that the new membership leaves out. Rows of members that are about to be added
 * stay.
 */
export function keepMembers(rows: Table, before: Membership, after: Membership): void {
  for (const id of membersOf(before)) if (!isMember(after, id)) rows.delete(u64be(id));
}

/**
 * Whether the member is a learner that will not become a voter by itself. Clients see only these as learners.
 */
export function isListener(membership: Membership, row: MemberRow): boolean {
  return row.isLearner && membership.learners.includes(row.id);
}
