/**
 * Encodes writes as frames and decides where they go. It does no I/O, so that tests can simulate the files.
 *
 * The caller must make sure that
 *  1. the result of `take` is durable before the next call of `take`: each frame proves that all earlier ones were synced;
 *  2. a segment is created durably, with `segmentBytes` zeros, before the first frame is written to it;
 *  3. segments are removed only after the frame that came with them is durable;
 *  4. nothing is written after a failed write.
 */
import { assert, LatticeError } from "@lattice/model";
import { PackWriter, type LogIndex, type RaftWrite } from "@lattice/raft";
import { writeChange } from "./change.ts";
import { encodeFrame, frameBytes } from "./frame.ts";
import { SECTOR_BYTES, WRITE_BYTES_MAX } from "./limits.ts";
import type { LogOutline, LogState } from "./outline.ts";
import type { SegmentSpans } from "./spans.ts";
import { encodeStart } from "./start.ts";

export interface SegmentWrite {
  /** If `offset` is 0, create the segment first. */
  readonly segment: number;
  readonly segmentBytes: number;
  readonly offset: number;
  readonly bytes: Uint8Array;
  /** Segments not needed once this write is durable, oldest first. */
  readonly removable: readonly number[];
}

/** Where a writer continues the log. */
export interface LogEnd {
  readonly segment: number;
  readonly segmentBytes: number;
  /** The start of the last frame. */
  readonly lastOffset: number;
  readonly offset: number;
  /** The checksum of the last frame. */
  readonly previous: number;
  readonly outline: LogOutline;
  readonly spans: SegmentSpans;
}

export interface LogWriterOptions {
  /** The size of new segments, in whole sectors. A large write gets a larger one. */
  readonly segmentBytes: number;
}

export class LogWriter {
  readonly #segmentBytesNew: number;
  readonly #outline: LogOutline;
  readonly #spans: SegmentSpans;
  #segment: number;
  #segmentBytes: number;
  #offset: number;
  #previous: number;
  /** The state before the pending writes. A new segment starts with it. */
  #stateBefore: LogState;
  readonly #waiting = new PackWriter();
  #keptMin: LogIndex;

  /** The writer takes ownership of `end`. */
  constructor(end: LogEnd, { segmentBytes }: LogWriterOptions) {
    if (!Number.isSafeInteger(segmentBytes) || segmentBytes <= 0 || segmentBytes % SECTOR_BYTES !== 0) {
      throw new LatticeError(
        "invalid-argument",
        `the size of a segment must be a multiple of ${SECTOR_BYTES} bytes, not ${segmentBytes}`,
      );
    }
    this.#segmentBytesNew = segmentBytes;
    this.#outline = end.outline;
    this.#spans = end.spans;
    this.#segment = end.segment;
    this.#segmentBytes = end.segmentBytes;
    this.#offset = end.offset;
    this.#previous = end.previous;
    this.#stateBefore = end.outline.state;
    this.#keptMin = this.#stateBefore.last;
  }

  get waitingBytes(): number {
    return this.#waiting.length;
  }

  /**
   * Adds a write to the next frame. If it throws `invalid-argument` or `too-large`, the call has no effect.
   */
  add(write: RaftWrite): void {
    const start = this.#waiting.length;
    try {
      const change = this.#outline.plan(write);
      writeChange(this.#waiting, change);
      if (this.#waiting.length > WRITE_BYTES_MAX)
        throw new LatticeError("too-large", `a write to the log can have at most ${WRITE_BYTES_MAX} bytes`);
      const fault = this.#outline.apply(change);
      assert(fault === undefined, `a planned change fits the log, but ${fault}`);
      if (change.kept < this.#keptMin) this.#keptMin = change.kept;
    } catch (error) {
      this.#waiting.truncate(start);
      throw error;
    }
  }

  /** Returns all pending writes as one frame, or undefined if there are none. */
  take(): SegmentWrite | undefined {
    if (this.#waiting.length === 0) return undefined;
    const payload = [this.#waiting.written];
    if (this.#offset + frameBytes(this.#waiting.length) > this.#segmentBytes)
      payload.unshift(this.#beginSegment());
    const location = { segment: this.#segment, offset: this.#offset, previous: this.#previous };
    const { bytes, checksum } = encodeFrame(payload, location);
    this.#offset += bytes.length;
    this.#previous = checksum;
    this.#waiting.clear();
    this.#spans.keep(this.#keptMin);
    this.#stateBefore = this.#outline.state;
    this.#keptMin = this.#stateBefore.last;
    const removable = this.#spans.takeDead(this.#stateBefore.base.index);
    return {
      segment: location.segment,
      segmentBytes: this.#segmentBytes,
      offset: location.offset,
      bytes,
      removable,
    };
  }

  /** Returns the initial content of the segment. */
  #beginSegment(): Uint8Array {
    let segmentBytes = this.#segmentBytesNew;
    let start = encodeStart({ segmentBytes, state: this.#stateBefore });
    const needed = frameBytes(start.length + this.#waiting.length);
    if (needed > segmentBytes) {
      // The larger size may itself take more bytes to encode.
      segmentBytes = needed + SECTOR_BYTES;
      start = encodeStart({ segmentBytes, state: this.#stateBefore });
    }
    this.#segment += 1;
    this.#segmentBytes = segmentBytes;
    this.#offset = 0;
    this.#spans.begin(this.#segment, this.#stateBefore.last);
    return start;
  }
}
