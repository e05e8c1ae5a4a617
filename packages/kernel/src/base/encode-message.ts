/** Encodes protobuf messages in one buffer. The writer of protobuf-ts allocates several for each nested message. */
import { copyBytes, utf8 } from "@lattice/model";
import { BinaryWriter, type BinaryWriteOptions, type IMessageType } from "@protobuf-ts/runtime";

/** A buffer that has grown beyond this is not used again. */
const KEPT_BYTES_MAX = 1 << 20;
const VARINT_BYTES_MAX = 8;
/** For a longer text, an encoder is faster although it allocates. */
const COPIED_UNIT_COUNT_MAX = 512;
const WRITING: BinaryWriteOptions = { writeUnknownFields: true, writerFactory: () => new BinaryWriter() };

let idle: FlatWriter | undefined;

/** Returns the same bytes as `type.toBinary(message)`; see `newBytes` for their memory. */
export function encodeMessage<T extends object>(type: IMessageType<T>, message: T): Uint8Array {
  const writer = idle ?? new FlatWriter();
  // A writer that throws is left with part of a message.
  idle = undefined;
  const bytes = type.internalBinaryWrite(message, writer, WRITING).finish();
  if (bytes.length <= KEPT_BYTES_MAX) idle = writer;
  return bytes;
}

/** Rare types and invalid values are left to the inherited methods, which write to `buf` or call `raw`. */
class FlatWriter extends BinaryWriter {
  #bytes = new Uint8Array(1 << 10);
  #end = 0;
  /** Where each unfinished nested message begins. One byte before it is kept for its length. */
  readonly #starts: number[] = [];

  override uint32(value: number): this {
    if (typeof value === "number" && value >>> 0 === value) this.#append(value);
    else super.uint32(value);
    return this;
  }

  override uint64(value: string | number | bigint): this {
    if (typeof value === "number" && value >= 0 && Number.isSafeInteger(value)) this.#append(value);
    else super.uint64(value);
    return this;
  }

  override string(value: string): this {
    if (typeof value !== "string") super.string(value);
    else if (value.length > COPIED_UNIT_COUNT_MAX || !this.#appendAscii(value)) this.bytes(utf8(value));
    return this;
  }

  override raw(chunk: Uint8Array): this {
    this.#reserve(chunk.length);
    this.#bytes.set(chunk, this.#end);
    this.#end += chunk.length;
    return this;
  }

  override fork(): this {
    this.#reserve(1);
    this.#starts.push(++this.#end);
    return this;
  }

  override join(): this {
    this.#reserve(VARINT_BYTES_MAX);
    const start = this.#starts.pop()!;
    const length = this.#end - start;
    const missing = Math.floor((31 - Math.clz32(length | 1)) / 7);
    if (missing > 0) this.#bytes.copyWithin(start + missing, start, this.#end);
    this.#end = this.#writeVarint(length, start - 1) + length;
    return this;
  }

  override finish(): Uint8Array {
    this.#reserve(0);
    const bytes = copyBytes(this.#bytes.subarray(0, this.#end));
    this.#end = 0;
    return bytes;
  }

  /** Returns false, and appends nothing, if the text has other letters. */
  #appendAscii(text: string): boolean {
    this.#reserve(VARINT_BYTES_MAX + text.length);
    const start = this.#writeVarint(text.length, this.#end);
    const bytes = this.#bytes;
    for (let at = 0; at < text.length; at++) {
      const unit = text.charCodeAt(at);
      if (unit > 0x7f) return false;
      bytes[start + at] = unit;
    }
    this.#end = start + text.length;
    return true;
  }

  #append(value: number): void {
    this.#reserve(VARINT_BYTES_MAX);
    this.#end = this.#writeVarint(value, this.#end);
  }

  /** Returns the position after it. */
  #writeVarint(value: number, start: number): number {
    let at = start;
    let rest = value;
    for (; rest > 0x7f; rest = Math.floor(rest / 0x80)) this.#bytes[at++] = rest | 0x80;
    this.#bytes[at] = rest;
    return at + 1;
  }

  /** Takes over what inherited methods have written, and makes room for `count` more bytes. */
  #reserve(count: number): void {
    const needed = this.#end + this.buf.length + count;
    if (needed > this.#bytes.length) {
      const larger = new Uint8Array(2 * needed);
      larger.set(this.#bytes);
      this.#bytes = larger;
    }
    if (this.buf.length === 0) return;
    for (const byte of this.buf) this.#bytes[this.#end++] = byte;
    this.buf = [];
  }
}
