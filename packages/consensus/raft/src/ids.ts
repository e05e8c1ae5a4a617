/**
 * Distinct number types for terms, log indexes and members. All are integers below 2^53.
 */

declare const brand: unique symbol;

/** A period with at most one leader (Raft §5.1). Terms start at 1; 0 means none. */
export type Term = number & { readonly [brand]: "Term" };

/** A position in the log. The first entry has index 1; 0 is the position before it. */
export type LogIndex = number & { readonly [brand]: "LogIndex" };

/** The id of a member, from 1; 0 means nobody. An id is never reused for another member. */
export type MemberId = number & { readonly [brand]: "MemberId" };

export const NO_TERM = 0 as Term;
export const NO_INDEX = 0 as LogIndex;
export const NOBODY = 0 as MemberId;

export function logIndex(value: number): LogIndex {
  return value as LogIndex;
}

export function plus(index: LogIndex, count: number): LogIndex {
  return (index + count) as LogIndex;
}

export function minIndex(a: LogIndex, b: LogIndex): LogIndex {
  return a < b ? a : b;
}

export function maxIndex(a: LogIndex, b: LogIndex): LogIndex {
  return a > b ? a : b;
}

export function memberId(value: number): MemberId {
  return value as MemberId;
}

export function term(value: number): Term {
  return value as Term;
}

export function nextTerm(before: Term): Term {
  return (before + 1) as Term;
}
