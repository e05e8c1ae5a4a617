/**
 * The start of a segment. It repeats the state of the log without the entries, so that older segments can be
 * removed.
 */
import { LatticeError } from "@lattice/model";
import {
  logIndex,
  readEntryId,
  readHardState,
  readSnapshotMeta,
  writeEntryId,
  writeHardState,
  writeSnapshotMeta,
  PackWriter,
  type PackReader,
} from "@lattice/raft";
import { readMaybe, writeMaybe } from "./change.ts";
import type { LogState } from "./outline.ts";

const FORMAT = 1;

export interface SegmentStart {
  /** The size of the file, which never grows. */
  readonly segmentBytes: number;
  readonly state: LogState;
}

export function encodeStart(start: SegmentStart): Uint8Array {
  const to = new PackWriter();
  writeStart(to, start);
  return to.written;
}

/** `[format, segment bytes, hard state, snapshot | nil, base, last]` */
function writeStart(to: PackWriter, { segmentBytes, state }: SegmentStart): void {
  to.array(6);
  to.uint(FORMAT);
  to.uint(segmentBytes);
  writeHardState(to, state.hardState);
  writeMaybe(to, writeSnapshotMeta, state.snapshot);
  writeEntryId(to, state.base);
  to.uint(state.last);
}

/** Throws `unsupported-schema` for newer formats. */
export function readStart(from: PackReader): SegmentStart {
  from.array(6);
  const format = from.uint();
  if (format !== FORMAT) {
    throw new LatticeError(
      "unsupported-schema",
      `the log has format ${format}, and this version reads format ${FORMAT}: update Lattice`,
    );
  }
  const segmentBytes = from.uint();
  const hardState = readHardState(from);
  const snapshot = readMaybe(from, readSnapshotMeta);
  const base = readEntryId(from);
  return { segmentBytes, state: { hardState, snapshot, base, last: logIndex(from.uint()) } };
}
