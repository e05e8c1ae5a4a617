/**
 * Reads a peer's message. Any input is safe: it is either read or rejected, and a claimed length never
 * allocates memory.
 *
 * Ranges are read one at a time, so an error appears only when its range is reached. The caller must then
 * discard the answer that it has begun.
 */
import { HASH_BYTES, HLC_MAX, ID_BYTES, makeId, type Hash, type IntentionId } from "@lattice/model";
import { isBelow, type Bound } from "./bound.ts";
import { FINGERPRINT_BYTES, TIMESTAMP_BYTES_MAX } from "./limits.ts";
import { malformed } from "./malformed.ts";
import { MODE_FINGERPRINT, MODE_LIST, MODE_SKIP, type MessageRange } from "./message.ts";

/**
 * Yields the ranges of a message whose version has been checked. Throws `invalid-argument`.
 *
 * The first range that ends at infinity is the last one. Other implementations append the fingerprint of the
 * rest to a message that filled its frame, even if nothing is left. That range is empty, so it is ignored.
 */
export function* readRanges(message: Uint8Array): Generator<MessageRange, void> {
  const reader = new RangeReader(message);
  while (!reader.atEnd) yield reader.range();
}

class RangeReader {
  readonly #bytes: Uint8Array;
  #at = 1;
  #timestamp = 0n;
  /** Upper bound of the previous range. undefined after infinity. */
  #lower: Bound = new Uint8Array(ID_BYTES) as IntentionId;

  constructor(message: Uint8Array) {
    // `slice` copies a Uint8Array but not a Buffer.
    this.#bytes = new Uint8Array(message.buffer, message.byteOffset, message.byteLength);
  }

  get atEnd(): boolean {
    return this.#lower === undefined || this.#at === this.#bytes.length;
  }

  range(): MessageRange {
    const to = this.#bound();
    const mode = this.#varint();
    if (mode === BigInt(MODE_SKIP)) return { mode: "skip", to };
    if (mode === BigInt(MODE_FINGERPRINT))
      return { mode: "fingerprint", to, fingerprint: this.#take(FINGERPRINT_BYTES) };
    if (mode === BigInt(MODE_LIST)) return { mode: "list", to, hashes: this.#hashes() };
    throw malformed("mode");
  }

  #bound(): Bound {
    const encoded = this.#varint();
    const length = this.#varint();
    if (length > BigInt(HASH_BYTES)) throw malformed("prefix-length");
    const prefix = this.#take(Number(length));
    if (encoded === 0n) {
      // No id has this timestamp, so the prefix is irrelevant. Some implementations send 32 zeros.
      this.#lower = undefined;
      return undefined;
    }
    this.#timestamp += encoded - 1n;
    if (this.#timestamp >= HLC_MAX) throw malformed("timestamp");
    const hash = new Uint8Array(HASH_BYTES) as Hash;
    hash.set(prefix);
    const bound = makeId(this.#timestamp, hash);
    if (this.#lower !== undefined && isBelow(bound, this.#lower)) throw malformed("bounds-order");
    this.#lower = bound;
    return bound;
  }

  #hashes(): Uint8Array {
    const count = this.#varint();
    if (count * BigInt(HASH_BYTES) > BigInt(this.#bytes.length - this.#at)) throw malformed("list-count");
    return this.#take(Number(count) * HASH_BYTES);
  }

  /** Reads a number up to 2^64-1. Rejects leading zeros. */
  #varint(): bigint {
    const end = this.#at + TIMESTAMP_BYTES_MAX;
    let value = 0n;
    for (let first = true; this.#at < end; first = false) {
      const byte = this.#bytes[this.#at++];
      if (byte === undefined) throw malformed("truncated");
      if (first && byte === 0x80) break;
      value = (value << 7n) | BigInt(byte & 0x7f);
      if (byte < 0x80) {
        if (value > HLC_MAX) break;
        return value;
      }
    }
    throw malformed("varint");
  }

  #take(length: number): Uint8Array {
    const end = this.#at + length;
    if (end > this.#bytes.length) throw malformed("truncated");
    const taken = this.#bytes.subarray(this.#at, end);
    this.#at = end;
    return taken;
  }
}
