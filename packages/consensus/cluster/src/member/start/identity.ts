/**
 * Ids of members and clusters: 48 bits of a hash, so that they fit into a number and each member computes the
 * same ids.
 */
import { readSeqBe, sha256, utf8 } from "@lattice/model";
import { memberId, type MemberId } from "@lattice/raft";

/**
 * The id of an initial member. `token` distinguishes clusters that use the same addresses at different times.
 */
export function firstMemberId(token: string, peerUrls: readonly string[]): MemberId {
  return memberId(hash48("member", token, ...peerUrls.toSorted()));
}

/** The id of a member that is added later. `salt` must be unique, so that no id is reused. */
export function addedMemberId(clusterId: number, peerUrls: readonly string[], salt: string): MemberId {
  return memberId(hash48("added", clusterId.toString(16), ...peerUrls.toSorted(), salt));
}

export function clusterIdOf(token: string, members: readonly MemberId[]): number {
  const ids = members.toSorted((a, b) => a - b).map((id) => id.toString(16));
  return hash48("cluster", token, ...ids);
}

export function idText(id: number): string {
  return id.toString(16);
}

/** Never 0. */
function hash48(...parts: readonly string[]): number {
  const digest = sha256(utf8(parts.map((part) => `${part.length}:${part}`).join("")));
  const bytes = new Uint8Array(8);
  bytes.set(digest.subarray(0, 6), 2);
  return readSeqBe(bytes) || 1;
}
