/** Decodes the ops of an intention. Returns undefined if they are invalid. */
import { isStackOverflow, type Intention } from "@lattice/model";
import { weaver } from "@lattice/proto";
import { BinaryReader, type BinaryReadOptions, type IMessageType, type WireType } from "@protobuf-ts/runtime";
import { isTooDeep } from "./is-too-deep.ts";

/** The defaults of protobuf-ts, which would create a decoder for each message. That takes longer than the rest. */
const DECODER = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
const READING: BinaryReadOptions = {
  readUnknownField: true,
  readerFactory: (bytes) => new OpReader(bytes),
};
/** A decoder is slower for shorter texts, such as most names. */
const SHORT_BYTES = 12;
const GROUP_DEPTH_MAX = 100;

export function decodeOps(intention: Intention): weaver.Ops | undefined {
  return decodeMessage(weaver.Ops, intention.ops);
}

/** Undefined if the bytes are malformed or too deep. Throws if the stack is full. */
export function decodeMessage<T extends object>(
  type: IMessageType<T>,
  bytes: Uint8Array,
  unknownFields: "keep" | "drop" = "keep",
): T | undefined {
  const options = unknownFields === "keep" ? READING : { ...READING, readUnknownField: false };
  try {
    if (isTooDeep(type, bytes, options.readerFactory)) return undefined;
    return type.internalBinaryRead(options.readerFactory(bytes), bytes.length, options);
  } catch (error) {
    if (isStackOverflow(error)) throw error;
    return undefined;
  }
}

class OpReader extends BinaryReader {
  readonly #bytes: Uint8Array;
  #groupDepth = 0;

  constructor(bytes: Uint8Array) {
    super(bytes, DECODER);
    this.#bytes = bytes;
  }

  /** Unknown groups are skipped by recursion. Without a limit, the free stack would decide whether an op is valid. */
  override skip(wireType: WireType): Uint8Array {
    if (this.#groupDepth++ > GROUP_DEPTH_MAX) throw new RangeError("too many nested groups");
    const skipped = super.skip(wireType);
    this.#groupDepth--;
    return skipped;
  }

  override string(): string {
    const bytes = this.#bytes;
    const length = bytes[this.pos] ?? Infinity;
    const end = this.pos + 1 + length;
    if (length > SHORT_BYTES || end > bytes.length) return super.string();
    let text = "";
    for (let at = this.pos + 1; at < end; at++) {
      if (bytes[at]! > 0x7f) return super.string();
      text += String.fromCharCode(bytes[at]!);
    }
    this.pos = end;
    return text;
  }
}
