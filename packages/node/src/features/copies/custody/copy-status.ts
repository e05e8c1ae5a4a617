/**
 * The one judge of what a member or a keeper has. Core.
 *
 * Every "has everything", "in sync" and "ok" in the command, the API, the page and an app comes from a copy status. Those
 * edges only choose words. What this node does not know is never counted as held.
 */
import { bytesKey, type Reason } from "@lattice/model";
import type { Copy, MemberHolding } from "../receipts/holdings.ts";

/**
 * The most urgent comes first.
 *
 *   behind      it lacks something that it should have
 *   unknown     it has not confirmed something
 *   unchecked   it has all that this node can compare, but this node lacks some stores or cannot read them
 *   partial     it has all writes of the stores that it keeps, but has chosen to leave out stores or files
 *   complete    it has every write and file of every store
 */
export type Verdict = "behind" | "unknown" | "unchecked" | "partial" | "complete";

/** What one holder has of a store and all below it. The counts are sums, and the lists have paths. */
export interface CopyStatus extends MemberHolding {
  readonly verdict: Verdict;
  readonly isKeeper: boolean;
  /** It is a keeper that has no room. */
  readonly isFull: boolean;
  /** Why the keeper has no room, unless the reason is its quota. */
  readonly outage?: string;
  /** It has confirmed writes that this node lacks. */
  readonly isAhead: boolean;
  /** Grows while it makes progress, in either direction. */
  readonly heldCount: number;
  /** The writes on this node that it lacks, or in stores that it has not confirmed. */
  readonly unheldCount: number;
  /** The files that it is not known to hold. */
  readonly lackedFileCount: number;
  /** The stores below the top that it does not keep, and those that it has not confirmed. */
  readonly notKept: readonly string[];
  readonly unconfirmed: readonly string[];
  /** The stores in which it is connected, but on another checkpoint. */
  readonly apart: readonly string[];
  /** The stores that this node cannot compare: it lacks them, is still fetching them, or cannot count their files. */
  readonly unchecked: readonly string[];
}

/** What this node knows about the copies of one open store. The maps and sets are by the `bytesKey` of a holder. */
export interface PartFacts {
  readonly path: string;
  /** Without the genesis, which every holder of the parent has. */
  readonly writeCount: number;
  readonly fileCount: number;
  readonly copies: ReadonlyMap<string, Copy>;
  readonly heldFileCounts: ReadonlyMap<string, number>;
  readonly aheadMembers: ReadonlySet<string>;
  readonly apartMembers: ReadonlySet<string>;
  /** This node has not finished its first sync. */
  readonly isFetching: boolean;
  /** Why the files cannot be counted; empty if they can. */
  readonly filesProblem: Reason;
}

interface Facts extends Pick<CopyStatus, "isKeeper" | "isFull"> {
  /** The top store comes first. */
  readonly parts: readonly PartFacts[];
  /** The paths of the stores that are not open here. */
  readonly elsewhere: readonly string[];
}

/** `holder` is about the top store alone. */
export function copyStatusOf(
  holder: MemberHolding,
  { parts, elsewhere, isKeeper, isFull }: Facts,
): CopyStatus {
  const key = bytesKey(holder.key);
  const sums = { lackedCount: 0, heldCount: 0, unheldCount: 0, lackedFileCount: 0 };
  const lists = {
    notKept: [] as string[],
    unconfirmed: [] as string[],
    apart: [] as string[],
    unchecked: [...elsewhere],
  };
  let hasOwnWrites = true;
  let isAhead = false;
  for (const part of parts) {
    const { path, writeCount } = part;
    const { lackedCount, isAbsent = false, ...copy } = part.copies.get(key) ?? { hasOwnWrites: false };
    if (part.apartMembers.has(key)) lists.apart.push(path);
    else if (lackedCount === undefined && part !== parts[0])
      lists[isAbsent ? "notKept" : "unconfirmed"].push(path);
    if (!isAbsent && (part.isFetching || part.filesProblem !== "")) lists.unchecked.push(path);
    if (!isAbsent || isKeeper) sums.lackedFileCount += part.fileCount - (part.heldFileCounts.get(key) ?? 0);
    sums.lackedCount += lackedCount ?? 0;
    sums.unheldCount += lackedCount ?? writeCount;
    sums.heldCount += writeCount - (lackedCount ?? writeCount);
    hasOwnWrites &&= copy.hasOwnWrites || isAbsent;
    isAhead ||= part.aheadMembers.has(key);
  }
  const lackedCount = holder.lackedCount === undefined ? undefined : sums.lackedCount;
  const facts = { ...holder, ...sums, ...lists, lackedCount, hasOwnWrites, isAhead, isKeeper, isFull };
  return { ...facts, verdict: verdictOf(facts) };
}

/** Whether it has confirmed every write on this node, in the stores that it keeps. */
export function hasAllWrites({
  lackedCount,
  hasOwnWrites,
  unconfirmed,
  apart,
}: Omit<CopyStatus, "verdict">): boolean {
  return lackedCount === 0 && hasOwnWrites && unconfirmed.length + apart.length === 0;
}

function verdictOf(facts: Omit<CopyStatus, "verdict">): Verdict {
  const { isKeeper, isAbsent, lackedCount = 0, lackedFileCount, notKept, apart, unchecked } = facts;
  const leavesOut = isAbsent || notKept.length + lackedFileCount > 0;
  if (lackedCount + apart.length > 0 || (isKeeper && leavesOut)) return "behind";
  if (isAbsent) return "partial";
  if (!hasAllWrites(facts)) return "unknown";
  if (unchecked.length > 0) return "unchecked";
  return leavesOut ? "partial" : "complete";
}
