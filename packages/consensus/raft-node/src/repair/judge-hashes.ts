/** Decides from the members' hashes of one entry whether this member's state is right. */
import type { LogIndex, MemberId } from "@lattice/raft";

export interface Comparison {
  /**
   * - `agreed`: a majority of the voters has this member's hash.
   * - `outvoted`: a majority has another hash.
   * - `split`: no hash can have a majority.
   * - `undecided`: too few voters have answered.
   */
  readonly verdict: "agreed" | "outvoted" | "split" | "undecided";
  readonly index: LogIndex;
  /** The hashes that are known, in hexadecimal. */
  readonly hashes: ReadonlyMap<MemberId, string>;
}

export function judgeHashes(
  self: MemberId,
  voters: readonly MemberId[],
  hashes: Comparison["hashes"],
): Comparison["verdict"] {
  const majority = Math.floor(voters.length / 2) + 1;
  const votes = voters.flatMap((voter) => hashes.get(voter) ?? []);
  const countOf = (hash: string): number => votes.filter((vote) => vote === hash).length;
  const winner = votes.find((hash) => countOf(hash) >= majority);
  if (winner !== undefined) return winner === hashes.get(self) ? "agreed" : "outvoted";
  const silentCount = voters.length - votes.length;
  return Math.max(0, ...votes.map(countOf)) + silentCount < majority ? "split" : "undecided";
}
