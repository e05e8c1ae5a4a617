/**
 * The result of a range that is too large for memory. It has the locations of the values in the history, which
 * are read again in portions, at the caller's pace. Values that a compaction removes before that are kept
 * here.
 */
import { EtcdError } from "@lattice/etcd-proto";
import { isInRange, type KeyRange } from "../key-range.ts";
import { decodeKeyValue, EMPTY, encodeKeyValue, keyOf } from "../format/key-value.ts";
import { KEPT_BYTES_MAX } from "../limits.ts";
import type { Location } from "../format/location.ts";
import type { LocationList } from "../format/location-list.ts";
import type { Reading } from "./reading.ts";
import { FieldWriter } from "../format/key-value-fields.ts";

export interface LongRangeOptions {
  /** Returns the current state. */
  readonly open: () => Reading;
  readonly range: KeyRange;
  readonly keysOnly: boolean;
  /** The revision of the values. */
  readonly readRevision: number;
  readonly locations: LocationList;
  /** The key space's revision at that time. */
  readonly revision: number;
  readonly more: boolean;
  readonly count: number;
  readonly fieldBytes: number;
}

/**
 * A version that is about to be removed. It was current from the revision of `location` until just before
 * `until`.
 */
export interface RemovedVersion {
  readonly location: Location;
  readonly until: number;
  readonly keyValue: Uint8Array;
}

export class LongRange {
  readonly revision: number;
  readonly more: boolean;
  readonly count: number;
  /** The size of the key-values as fields of a message, with tags and lengths. */
  readonly fieldBytes: number;
  readonly #options: LongRangeOptions;
  readonly #keptByLocation = new Map<string, Uint8Array>();
  #keptBytes = 0;
  #isRead = false;

  constructor(options: LongRangeOptions) {
    this.#options = options;
    this.revision = options.revision;
    this.more = options.more;
    this.count = options.count;
    this.fieldBytes = options.fieldBytes;
  }

  /** Whether the key-values were read completely or abandoned. */
  get isRead(): boolean {
    return this.#isRead;
  }

  /**
   * Yields the key-values as fields with this tag (default: that of a range), in parts of about `bytes`, with writes possible in
   * between. Throws `compacted` if a compaction removed more than can be kept. Call it only once.
   */
  *fields(bytes: number, tag?: number): Generator<Uint8Array> {
    try {
      yield* this.#fields(bytes, tag);
    } finally {
      this.#isRead = true;
      this.#keptByLocation.clear();
    }
  }

  /** Ignores versions that are not part of this range. */
  keep({ location, until, keyValue }: RemovedVersion): void {
    const { readRevision, range } = this.#options;
    const wasCurrent = location.main <= readRevision && readRevision < until;
    if (!wasCurrent || !isInRange(range, keyOf(keyValue))) return;
    this.#keptBytes += keyValue.length;
    if (this.#keptBytes > KEPT_BYTES_MAX) this.#keptByLocation.clear();
    else this.#keptByLocation.set(nameOf(location), Uint8Array.from(keyValue));
  }

  *#fields(bytes: number, tag: number | undefined): Generator<Uint8Array> {
    const writer = new FieldWriter(tag);
    let reading: Reading | undefined;
    for (const location of this.#options.locations) {
      reading ??= this.#options.open();
      const full = writer.add(this.#read(reading, location), bytes);
      if (full === undefined) continue;
      yield full;
      reading = undefined;
    }
    const { last } = writer;
    if (last !== undefined) yield last;
  }

  /** The result is valid until the next read. */
  #read(reading: Reading, location: Location): Uint8Array {
    const keyValue = reading.history.peekKeyValue(location) ?? this.#keptByLocation.get(nameOf(location));
    if (keyValue === undefined) throw EtcdError.of("compacted");
    if (!this.#options.keysOnly) return keyValue;
    return encodeKeyValue({ ...decodeKeyValue(keyValue), value: EMPTY });
  }
}

function nameOf({ main, sub }: Location): string {
  return `${main}.${sub}`;
}
