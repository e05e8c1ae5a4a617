/** A small log in memory that contains every kind of write. */
import {
  EntryKind,
  logIndex,
  memberId,
  membershipOf,
  PackWriter,
  term,
  writeEntry,
  writeHardState,
  writeSnapshotMeta,
  type Entry,
  type Persisted,
  type RaftWrite,
  type SnapshotMeta,
} from "@lattice/raft";
import { afterWrite } from "@lattice/raft/testing";
import { LogWriter, recoverLog, type SegmentWrite } from "../src/index.ts";
import { type SegmentBytes } from "../src/recover-log.ts";

export const SEGMENT_BYTES = 3072;

export function entry(index: number, inTerm: number, bytes = 20, fill = index): Entry {
  return {
    index: logIndex(index),
    term: term(inTerm),
    kind: EntryKind.DATA,
    data: new Uint8Array(bytes).fill(fill),
    membership: undefined,
  };
}

export function entries(from: number, to: number, inTerm: number, bytes?: number): Entry[] {
  return Array.from({ length: to - from + 1 }, (_, at) => entry(from + at, inTerm, bytes));
}

export function snapshot(index: number, inTerm: number): SnapshotMeta {
  const membership = membershipOf([memberId(1), memberId(2), memberId(300)], [memberId(4)]);
  return { index: logIndex(index), term: term(inTerm), membership, sizeBytes: 1234, checksum: 0xfedcba98 };
}

export function hardState(inTerm: number, vote: number, commit = 0): RaftWrite["hardState"] {
  return { term: term(inTerm), vote: memberId(vote), commit: logIndex(commit) };
}

export function id(index: number, inTerm: number): { index: Entry["index"]; term: Entry["term"] } {
  return { index: logIndex(index), term: term(inTerm) };
}

/** The contents of segments, by number. */
export type Files = ReadonlyMap<number, Uint8Array>;

export interface WrittenLog {
  readonly files: Files;
  readonly frames: readonly SegmentWrite[];
  /** `states[n]` is the state after the first `n` frames. */
  readonly states: readonly Persisted[];
}

/** Writes a log to segments in memory. It keeps unneeded segments unless `removes` is set. */
export class MemoryLog {
  readonly #files: Map<number, Uint8Array>;
  readonly #writer: LogWriter;
  readonly #removes: boolean;
  readonly frames: SegmentWrite[] = [];
  readonly states: Persisted[];

  constructor(files: Files = new Map(), { removes = false } = {}) {
    this.#files = new Map(files);
    this.#removes = removes;
    const { persisted, end, removable } = recoverLog(segmentsOf(files));
    for (const number of removable) this.#files.delete(number);
    this.#writer = new LogWriter(end, { segmentBytes: SEGMENT_BYTES });
    this.states = [persisted];
  }

  /** Writes a group of requests as one frame. */
  write(...group: readonly RaftWrite[]): void {
    for (const write of group) this.#writer.add(write);
    const frame = this.#writer.take()!;
    if (frame.offset === 0) this.#files.set(frame.segment, new Uint8Array(frame.segmentBytes));
    this.#files.get(frame.segment)!.set(frame.bytes, frame.offset);
    if (this.#removes) for (const number of frame.removable) this.#files.delete(number);
    this.frames.push(frame);
    this.states.push(group.reduce(afterWrite, this.states.at(-1)!));
  }

  get written(): WrittenLog {
    return { files: new Map(this.#files), frames: this.frames, states: this.states };
  }
}

export function sampleLog(options?: { removes: boolean }): WrittenLog {
  const log = new MemoryLog(new Map(), options);
  log.write({ hardState: hardState(1, 2) });
  log.write({ entries: [{ ...entry(1, 1, 0), kind: EntryKind.NOOP }] });
  log.write(
    { hardState: hardState(1, 2, 1), entries: entries(2, 9, 1) },
    { entries: entries(10, 12, 1, 60) },
    { hardState: hardState(2, 1, 9) },
  );
  // Sectors whose data is all zeros, or nearly.
  log.write({ entries: [entry(13, 2, 1200, 0), entry(14, 2, 3, 0x80)] });
  // Uncommitted entries are replaced, and then some of the new ones.
  log.write({ hardState: hardState(3, 1, 9), entries: entries(11, 13, 3, 100) });
  log.write({ entries: entries(13, 16, 4) });
  log.write({
    entries: [{ ...entry(17, 4, 0), kind: EntryKind.MEMBERSHIP, membership: membershipOf([memberId(1)]) }],
  });
  log.write({ snapshot: snapshot(14, 4), compactTo: id(12, 3) });
  // Larger than a segment.
  log.write({ entries: [entry(18, 4, 3200)] }, { hardState: hardState(4, 3, 17) });
  // A snapshot beyond the end of the log.
  log.write({ snapshot: snapshot(40, 5), hardState: hardState(5, 0, 40) });
  log.write({ entries: entries(41, 60, 6, 30) });
  log.write({ snapshot: snapshot(50, 6), compactTo: id(45, 6) });
  log.write({ entries: entries(58, 61, 7, 200) });
  return log.written;
}

export function segmentsOf(files: Files): SegmentBytes[] {
  return [...files].map(([number, bytes]) => ({ number, bytes }));
}

/** Returns a string that is equal only for equal states. */
export function picture({ hardState: hard, snapshot: meta, base, entries: all }: Persisted): string {
  const to = new PackWriter();
  writeHardState(to, hard);
  if (meta) writeSnapshotMeta(to, meta);
  for (const each of all) writeEntry(to, each);
  return `${base.index} ${base.term} ${Buffer.from(to.written).toString("latin1")}`;
}

/** Recovers a log and returns its `picture`, or the code of the error. */
export function recovered(files: Files): string {
  try {
    return picture(recoverLog(segmentsOf(files)).persisted);
  } catch (error) {
    if (error instanceof Error && "code" in error) return String(error.code);
    throw error;
  }
}

/** Returns a copy of the files with some bytes replaced. */
export function withBytes(
  files: Files,
  change: { segment: number; offset: number; bytes: Uint8Array },
): Files {
  const changed = new Uint8Array(files.get(change.segment)!);
  changed.set(change.bytes, change.offset);
  return new Map(files).set(change.segment, changed);
}

/** Returns the files before the write of this frame. */
export function filesBefore({ files, frames }: WrittenLog, frame: number): Files {
  const kept = frames.slice(0, frame);
  const before = new Map<number, Uint8Array>();
  for (const { segment, segmentBytes, offset, bytes } of kept) {
    if (!files.has(segment)) continue;
    if (offset === 0) before.set(segment, new Uint8Array(segmentBytes));
    before.get(segment)!.set(bytes, offset);
  }
  return before;
}
