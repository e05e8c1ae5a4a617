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
import { varintBytes, VarintReader, writeVarint } from "../format/varint.ts";

/** The tag of `RangeResponse.kvs`. */
const KVS = 0x12;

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
   * Yields the key-values as fields with this tag, in parts of about `bytes`, with writes possible in
   * between. Throws `compacted` if a compaction removed more than can be kept. Call it only once.
   */
  *fields(bytes: number, tag = KVS): Generator<Uint8Array> {
    try {
      yield* this.#fields(bytes, tag);
    } finally {
      this.#isRead = true;
      this.#keptByLocation.clear();
    }
  }

  /** Like `fields`, but yields the encoded key-values of each part. */
  *portions(bytes: number): Generator<readonly Uint8Array[]> {
    for (const part of this.fields(bytes)) {
      const portion: Uint8Array[] = [];
      for (const reader = new VarintReader(part, 1); reader.at < part.length; reader.at += 1)
        portion.push(reader.take(reader.varint()));
      yield portion;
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

  *#fields(bytes: number, tag: number): Generator<Uint8Array> {
    let part: Uint8Array = EMPTY;
    let at = 0;
    let reading: Reading | undefined;
    for (const location of this.#options.locations) {
      reading ??= this.#options.open();
      const keyValue = this.#read(reading, location);
      const size = 1 + varintBytes(keyValue.length) + keyValue.length;
      const full = at + size > part.length ? part.subarray(0, at) : undefined;
      if (full !== undefined) {
        part = newPart(Math.max(bytes, size));
        at = 0;
      }
      part[at] = tag;
      part.set(keyValue, writeVarint(part, at + 1, keyValue.length));
      at += size;
      if (full === undefined || full.length === 0) continue;
      yield full;
      reading = undefined;
    }
    if (at > 0) yield part.subarray(0, at);
  }

  /** The result is valid until the next read. */
  #read(reading: Reading, location: Location): Uint8Array {
    const keyValue = reading.history.peek(location)?.keyValue ?? this.#keptByLocation.get(nameOf(location));
    if (keyValue === undefined) throw EtcdError.of("compacted");
    if (!this.#options.keysOnly) return keyValue;
    return encodeKeyValue({ ...decodeKeyValue(keyValue), value: EMPTY });
  }
}

/** The memory is not cleared first. */
function newPart(bytes: number): Uint8Array {
  return new Uint8Array(Buffer.allocUnsafeSlow(bytes).buffer);
}

function nameOf({ main, sub }: Location): string {
  return `${main}.${sub}`;
}
