/** Decides what the answers of the other initial members mean for a member whose directory was empty. */
import type { LatticeError } from "@lattice/model";
import type { MemberRow } from "../machine/member-rows.ts";
import { hasRunError, lostMemberError, type NewMember } from "../member/start/lost-member.ts";
import type { Witness } from "./standing.ts";

export type FoundingVerdict =
  /** An earlier directory of this member has taken part. */
  | { readonly kind: "lost"; readonly error: LatticeError }
  /** Another member has founded the cluster with this directory. */
  | { readonly kind: "founded"; readonly nonces: readonly number[] }
  /** All have answered, and none remembers an earlier directory. */
  | { readonly kind: "complete"; readonly nonces: readonly number[] }
  | { readonly kind: "incomplete"; readonly missing: readonly MemberRow[] };

export function judgeWitnesses(
  witnesses: readonly Witness[],
  member: NewMember & { readonly nonce: number },
): FoundingVerdict {
  for (const { described } of witnesses) {
    const error = described && hasRunError(member, described);
    if (error !== undefined) return { kind: "lost", error };
  }
  const own = witnesses.filter(({ cluster }) => cluster === member.clusterId);
  const founders = own.filter(({ standing }) => standing.isFounded && standing.nonces.length > 0);
  const inviting = founders.find(({ standing }) => standing.nonces.includes(member.nonce));
  if (inviting !== undefined) return { kind: "founded", nonces: inviting.standing.nonces };
  if (founders.length > 0) return { kind: "lost", error: lostMemberError(member, founders[0]!.described!) };
  // A member that has just started lists nobody yet, so its description proves nothing.
  const sure = own.filter(({ described }) => described === undefined || described.rows.length > 0);
  const present = new Set([member.id, ...sure.map((witness) => witness.member)]);
  const missing = member.rows.filter(({ id }) => !present.has(id));
  if (missing.length > 0) return { kind: "incomplete", missing };
  const nonces = new Set([member.nonce, ...sure.flatMap(({ standing }) => standing.nonces)]);
  return { kind: "complete", nonces: [...nonces].toSorted((a, b) => a - b) };
}
