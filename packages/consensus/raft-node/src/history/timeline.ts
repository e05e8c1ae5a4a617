/**
 * The timeline of a member: its incarnations, and how far the latest one has got. An incarnation is a run of the member
 * that has voted or applied new entries. A timeline only grows, unless the member's data is lost or restored from a copy.
 */
import type { LogIndex } from "@lattice/raft";
import { INCARNATIONS_MAX } from "../limits.ts";

export interface Incarnation {
  /** Counts from 1. */
  readonly number: number;
  /** Random, so that two runs from the same data differ. */
  readonly id: number;
  /** The end of the log when the run began. */
  readonly from: LogIndex;
}

export interface Timeline {
  /** The first one and the latest ones, oldest first. */
  readonly incarnations: readonly Incarnation[];
  /** The member has applied this entry, so its log is never shorter again. */
  readonly index: LogIndex;
}

/** The first incarnation stays, so that a member that began again is noticed however often it has restarted. */
export function withIncarnation(
  earlier: readonly Incarnation[],
  next: Omit<Incarnation, "number">,
): readonly Incarnation[] {
  const all = [...earlier, { ...next, number: (earlier.at(-1)?.number ?? 0) + 1 }];
  return all.length > INCARNATIONS_MAX ? all.toSpliced(1, 1) : all;
}

/** Whether the member went back to older data, and each timeline has applied entries that the other lacks. */
export function areForked(a: Timeline, b: Timeline): boolean {
  const isOther = ({ number, id }: Incarnation): boolean =>
    b.incarnations.some((each) => each.number === number && each.id !== id);
  return a.incarnations.some(isOther) || continuesEarlier(a, b) || continuesEarlier(b, a);
}

/** For timelines that are not forked. */
export function isAhead(a: Timeline, b: Timeline): boolean {
  const lead = latestNumber(a) - latestNumber(b);
  return lead === 0 ? a.index > b.index : lead > 0;
}

export function latestNumber({ incarnations }: Timeline): number {
  return incarnations.at(-1)?.number ?? 0;
}

/** Whether `later` goes on from a shorter log than `earlier` had reached. */
function continuesEarlier(later: Timeline, earlier: Timeline): boolean {
  const next = later.incarnations.find(({ number }) => number === latestNumber(earlier) + 1);
  return next !== undefined && next.from < earlier.index;
}
