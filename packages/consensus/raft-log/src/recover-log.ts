/**
 * Reads a log from its segments, even if a crash interrupted the last write. It does no I/O.
 *
 * tail.ts has the rules for the end of one segment. With several segments:
 *  1. Each frame names the previous one, so a segment that lost its end does not fit the next one.
 *  2. A segment without a complete frame was the newest and had just been created. Any later ones contain only zeros.
 *  3. After an interrupted write, the log continues in a new segment. The remains are never overwritten.
 *  4. Old segments are removed from the oldest on. Those before a gap are left over from an interrupted removal and are
 *     ignored. If a segment in the gap was needed, entries are missing, which is detected at the end.
 */
import { equalBytes, LatticeError } from "@lattice/model";
import { PackReader, plus, type Entry, type LogIndex, type Persisted } from "@lattice/raft";
import { readChange, type LogChange } from "./change.ts";
import { FIRST_CHAIN, readFrame, type BrokenFrame, type Frame } from "./frame.ts";
import { SECTOR_BYTES } from "./limits.ts";
import type { LogEnd } from "./log-writer.ts";
import { EMPTY_LOG, LogOutline, type LogState } from "./outline.ts";
import { isZero } from "./sector.ts";
import { SegmentSpans } from "./spans.ts";
import { encodeStart, readStart } from "./start.ts";
import { judgeTail } from "./tail.ts";

const FIRST_SEGMENT = 1;

export interface SegmentBytes {
  readonly number: number;
  /** The whole file. It is read only once, so this can be a getter. It is neither changed nor kept. */
  readonly bytes: Uint8Array;
}

export interface SegmentLocation {
  readonly segment: number;
  readonly offset: number;
}

export interface RecoveredLog {
  readonly persisted: Persisted;
  readonly end: LogEnd;
  /** The position of an interrupted write. */
  readonly torn: SegmentLocation | undefined;
  /** Segments that are not part of the log. Remove them durably before writing anything. */
  readonly removable: readonly number[];
}

/**
 * Accepts segments in any order. Throws `unsupported-schema`, or `corrupt` with the segment and the offset in
 * its details.
 */
export function recoverLog(segments: readonly SegmentBytes[]): RecoveredLog {
  const sorted = segments.toSorted((a, b) => a.number - b.number);
  const gap = sorted.findLastIndex(({ number }, at) => at > 0 && sorted[at - 1]!.number !== number - 1);
  const leftOver = sorted.slice(0, Math.max(0, gap)).map(({ number }) => number);
  const recovery = new Recovery();
  for (const { number, bytes } of sorted.slice(leftOver.length))
    recovery.read(number, wholeSectors(bytes), bytes.length);
  return recovery.finish(leftOver);
}

class Recovery {
  #outline = new LogOutline();
  readonly #spans = new SegmentSpans();
  readonly #entries = new KnownEntries();
  #location: SegmentLocation = { segment: FIRST_SEGMENT - 1, offset: 0 };
  #segmentBytes = 0;
  #lastOffset = 0;
  /** The checksum of the last frame, if known: earlier segments may have been removed. */
  #previous: number | undefined = FIRST_CHAIN;
  #torn: SegmentLocation | undefined;
  /** Segments without a complete frame. */
  readonly #unused: number[] = [];

  read(segment: number, file: Buffer, fileBytes: number): void {
    if (this.#unused.length > 0) {
      if (!isZero(file))
        throw damage({ segment, offset: 0 }, "the segment has data, but the one before it is empty");
      this.#unused.push(segment);
      return;
    }
    const isOldest = this.#segmentBytes === 0;
    if (isOldest && segment !== FIRST_SEGMENT) this.#previous = undefined;
    const first = readFrame(file, { segment, offset: 0, previous: this.#previous });
    if (!first.isWhole) {
      const torn = this.#judge(file, { segment, offset: 0 }, first);
      if (isOldest && segment !== FIRST_SEGMENT)
        throw damage({ segment, offset: 0 }, "the oldest segment is empty");
      this.#torn = torn ?? this.#torn;
      this.#unused.push(segment);
      return;
    }
    this.#begin({ segment, first, fileBytes, isOldest });
    this.#readFrames(segment, file, first.end);
  }

  finish(leftOver: readonly number[]): RecoveredLog {
    const { hardState, snapshot, base } = this.#outline.state;
    const entries = this.#entries.behind(base.index);
    if (!entries) {
      const what = `entry ${base.index + 1} is missing: an older segment was deleted`;
      throw damage({ ...this.#location, offset: 0 }, what);
    }
    const removable = [...leftOver, ...this.#spans.takeDead(base.index), ...this.#unused];
    return {
      persisted: { hardState, snapshot, base, entries },
      end: {
        ...this.#location,
        lastOffset: this.#lastOffset,
        segmentBytes: this.#segmentBytes,
        previous: this.#previous ?? FIRST_CHAIN,
        outline: this.#outline,
        spans: this.#spans,
      },
      torn: this.#torn,
      removable,
    };
  }

  #begin(what: { segment: number; first: Frame; fileBytes: number; isOldest: boolean }): void {
    const { segment, first, fileBytes, isOldest } = what;
    const location = { segment, offset: 0 };
    const reader = new PackReader(first.payload);
    const { segmentBytes, state } = readable(location, () => readStart(reader));
    if (segmentBytes !== fileBytes)
      throw damage(location, `the file has ${fileBytes} bytes instead of ${segmentBytes}`);
    if (isOldest) {
      const isFirst = segment === FIRST_SEGMENT;
      if (isFirst && !isSameState(state, EMPTY_LOG))
        throw damage(location, "the first segment does not start with an empty log");
      this.#outline = new LogOutline(state);
      this.#entries.beginBehind(state.last);
    } else if (!isSameState(state, this.#outline.state)) {
      throw damage(location, "the segment does not continue the one before it");
    }
    this.#segmentBytes = segmentBytes;
    this.#torn = undefined;
    this.#spans.begin(segment, state.last);
    this.#apply(location, first, reader);
  }

  #readFrames(segment: number, file: Buffer, start: number): void {
    let offset = start;
    while (offset < file.length) {
      const frame = readFrame(file, { segment, offset, previous: this.#previous });
      if (!frame.isWhole) {
        this.#torn = this.#judge(file, { segment, offset }, frame);
        break;
      }
      this.#apply({ segment, offset }, frame, new PackReader(frame.payload));
      offset = frame.end;
    }
    // Rule 3: treat the segment as full.
    this.#location = { segment, offset: this.#torn ? file.length : offset };
  }

  #apply(location: SegmentLocation, frame: Frame, reader: PackReader): void {
    while (!reader.isAtEnd) {
      const change = readable(location, () => readChange(reader));
      const fault = this.#outline.apply(change);
      if (fault !== undefined) throw damage(location, `the frame there does not fit the log: ${fault}`);
      this.#spans.keep(change.kept);
      this.#entries.apply(change);
    }
    this.#previous = frame.checksum;
    this.#lastOffset = location.offset;
  }

  /** Returns the position of an interrupted write, if there is one. */
  #judge(file: Buffer, location: SegmentLocation, frame: BrokenFrame): SegmentLocation | undefined {
    const tail = judgeTail(file, location.offset, frame);
    if (tail.kind === "damaged")
      throw damage({ ...location, offset: tail.offset }, `the frame there ${tail.what}`);
    return tail.kind === "torn" ? location : undefined;
  }
}

/** The entries in the existing segments. */
class KnownEntries {
  #entries: Entry[] = [];
  #first = plus(EMPTY_LOG.last, 1);

  beginBehind(last: LogIndex): void {
    this.#first = plus(last, 1);
  }

  apply({ kept, entries, base }: LogChange): void {
    const first = plus(kept, 1);
    // All known entries are removed.
    if (base?.index === kept || first <= this.#first) {
      this.#entries = [];
      this.#first = first;
    }
    this.#entries.length = first - this.#first;
    for (const entry of entries) this.#entries.push(entry);
  }

  /** Returns undefined if entries are missing. */
  behind(base: LogIndex): Entry[] | undefined {
    return this.#first > base + 1 ? undefined : this.#entries.slice(base + 1 - this.#first);
  }
}

function isSameState(a: LogState, b: LogState): boolean {
  const bytes = (state: LogState): Uint8Array => encodeStart({ segmentBytes: 0, state });
  return equalBytes(bytes(a), bytes(b));
}

/** Pads a truncated file with zeros, so that its remains can be examined. */
function wholeSectors(bytes: Uint8Array): Buffer {
  const whole = Math.ceil(bytes.length / SECTOR_BYTES) * SECTOR_BYTES;
  const view = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  return whole === bytes.length ? view : Buffer.concat([view], whole);
}

function readable<T>(location: SegmentLocation, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof LatticeError) || error.code !== "corrupt") throw error;
    throw damage(location, `the frame there cannot be read: ${error.message}`, error);
  }
}

function damage({ segment, offset }: SegmentLocation, what: string, cause?: unknown): LatticeError {
  const details = { segment: `${segment}`, offset: `${offset}` };
  return new LatticeError("corrupt", `segment ${segment}, byte ${offset}: ${what}`, { details, cause });
}
