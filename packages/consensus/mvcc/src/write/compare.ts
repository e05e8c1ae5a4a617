/** Evaluates the conditions of a transaction. */
import { etcdserverpb } from "@lattice/etcd-proto";
import { compareBytes } from "@lattice/model";
import { keyRange, rangeAfter, type KeyRange } from "../key-range.ts";
import { decodeKeyValue, EMPTY, NO_LEASE } from "../format/key-value.ts";
import type { Reading, Version } from "../read/reading.ts";
import type { Pace, Steps } from "../steps.ts";

const { Compare_CompareResult: CompareResult, Compare_CompareTarget: CompareTarget } = etcdserverpb;

type Compare = etcdserverpb.Compare;
/** All 0 for a missing key, on whose value no condition holds. */
type Compared = Pick<Version, "createRevision" | "modRevision" | "version" | "lease">;

const ABSENT: Compared = { createRevision: 0, modRevision: 0, version: 0, lease: NO_LEASE };

export interface Comparing {
  /** Returns the current state. */
  readonly open: () => Reading;
  readonly revision: number;
  readonly pace: Pace;
}

/**
 * On a range, a condition must hold for every key, or for a missing key if the range is empty. Returns undefined
 * if the revision is compacted meanwhile.
 */
export function* holds({ open, revision, pace }: Comparing, compare: Compare): Steps<boolean | undefined> {
  let isEmpty = true;
  let rest: KeyRange | undefined = keyRange(compare);
  while (rest !== undefined) {
    if (pace.takePause()) yield;
    const reading = open();
    if (revision < reading.compactRevision) return undefined;
    const range: KeyRange = rest;
    rest = undefined;
    pace.spend(1);
    for (const [key, row] of reading.rowsOf(range)) {
      const version = reading.versionAt(key, row, revision);
      const keyValue =
        version && compare.target === CompareTarget.VALUE ? reading.keyValueOf(version) : EMPTY;
      pace.spend(1, keyValue.length);
      if (version !== undefined && !holdsFor(compare, version, keyValue)) return false;
      isEmpty &&= version === undefined;
      if (range.bounds === undefined || pace.keysLeft > 1) continue;
      rest = rangeAfter(range, key);
      break;
    }
  }
  return !isEmpty || holdsForNone(compare);
}

function holdsForNone(compare: Compare): boolean {
  return compare.target !== CompareTarget.VALUE && isResult(compare.result, orderOf(ABSENT, compare));
}

function holdsFor(compare: Compare, version: Version, keyValue: Uint8Array): boolean {
  const order =
    compare.target === CompareTarget.VALUE
      ? compareBytes(decodeKeyValue(keyValue).value, valueIn(compare))
      : orderOf(version, compare);
  return isResult(compare.result, order);
}

/** Compares with 0 if the request has no number for its target. */
function orderOf(version: Compared, { target, targetUnion }: Compare): number {
  switch (target) {
    case CompareTarget.VERSION:
      return orderOfNumbers(
        BigInt(version.version),
        targetUnion.oneofKind === "version" ? targetUnion.version : 0n,
      );
    case CompareTarget.CREATE:
      return orderOfNumbers(
        BigInt(version.createRevision),
        targetUnion.oneofKind === "createRevision" ? targetUnion.createRevision : 0n,
      );
    case CompareTarget.MOD:
      return orderOfNumbers(
        BigInt(version.modRevision),
        targetUnion.oneofKind === "modRevision" ? targetUnion.modRevision : 0n,
      );
    case CompareTarget.LEASE:
      return orderOfNumbers(version.lease, targetUnion.oneofKind === "lease" ? targetUnion.lease : 0n);
    default:
      // Like in etcd, an unknown target counts as equal.
      return 0;
  }
}

function valueIn({ targetUnion }: Compare): Uint8Array {
  return targetUnion.oneofKind === "value" ? targetUnion.value : EMPTY;
}

function orderOfNumbers(a: bigint, b: bigint): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

function isResult(result: etcdserverpb.Compare_CompareResult, order: number): boolean {
  switch (result) {
    case CompareResult.EQUAL:
      return order === 0;
    case CompareResult.NOT_EQUAL:
      return order !== 0;
    case CompareResult.GREATER:
      return order > 0;
    case CompareResult.LESS:
      return order < 0;
    default:
      return true;
  }
}
