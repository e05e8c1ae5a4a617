/** Key-values as the fields of a response, each with its tag and length. A *part* is a run of whole fields. */
import { newBytes } from "@lattice/model";
import { EMPTY } from "./key-value.ts";
import { varintBytes, VarintReader, writeVarint } from "./varint.ts";

/** The tag of `RangeResponse.kvs`. */
const KVS = 0x12;
/** Up to this size, new memory is so cheap that clearing it does not matter. */
const CLEARED_BYTES_MAX = 2048;

export function fieldBytesOf({ length }: Uint8Array): number {
  return 1 + varintBytes(length) + length;
}

/** Copies key-values into parts. */
export class FieldWriter {
  readonly #tag: number;
  #part: Uint8Array = EMPTY;
  #at = 0;

  constructor(tag = KVS) {
    this.#tag = tag;
  }

  /** If the key-value does not fit, this starts a part of at least `partBytes`, and returns the one before. */
  add(keyValue: Uint8Array, partBytes: number): Uint8Array | undefined {
    const size = fieldBytesOf(keyValue);
    let full: Uint8Array | undefined;
    if (this.#at + size > this.#part.length) {
      full = this.last;
      this.#part = newPart(Math.max(partBytes, size));
      this.#at = 0;
    }
    this.#part[this.#at] = this.#tag;
    this.#part.set(keyValue, writeVarint(this.#part, this.#at + 1, keyValue.length));
    this.#at += size;
    return full;
  }

  /** The part that `add` has not returned yet. Undefined before the first key-value. */
  get last(): Uint8Array | undefined {
    if (this.#at === 0) return undefined;
    return this.#at === this.#part.length ? this.#part : this.#part.subarray(0, this.#at);
  }
}

/** Returns a part with only this key-value. */
export function fieldOf(keyValue: Uint8Array): Uint8Array {
  const writer = new FieldWriter();
  writer.add(keyValue, 0);
  return writer.last!;
}

/** Returns views of the encoded `mvccpb.KeyValue` messages. */
export function keyValuesIn(parts: readonly Uint8Array[]): Uint8Array[] {
  const keyValues: Uint8Array[] = [];
  for (const part of parts) {
    for (const reader = new VarintReader(part, 1); reader.at < part.length; reader.at += 1)
      keyValues.push(reader.take(reader.varint()));
  }
  return keyValues;
}

function newPart(bytes: number): Uint8Array {
  return bytes <= CLEARED_BYTES_MAX ? newBytes(bytes) : new Uint8Array(Buffer.allocUnsafeSlow(bytes).buffer);
}
