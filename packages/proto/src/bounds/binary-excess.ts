/**
 * Counts what an encoded message would create, before it is decoded.
 *
 * Invariant: the scan reads every byte as the decoder does, so that no message can hide elements from it. In
 * particular, both read a known field by its declared type, whatever wire type its tag claims.
 */
import { BinaryReader, ScalarType, WireType, type FieldInfo } from "@protobuf-ts/runtime";
import { DEPTH_MAX, ELEMENT_COUNT_MAX } from "../limits.ts";
import { excessOf } from "./tally.ts";

/** The part of `FieldInfo` that determines the encoding. */
type Field = { readonly no: number; readonly repeat?: number } & (
  | Extract<FieldInfo, { kind: "map" }>["V"]
  | Pick<Extract<FieldInfo, { kind: "map" }>, "kind" | "K" | "V">
);

const NO_TEXT = { decode: (): string => "" };

/** Names the limit that the message exceeds, if any. Invalid bytes are left for the decoder to report. */
export function binaryExcess(
  type: { readonly fields: readonly FieldInfo[] },
  bytes: Uint8Array,
  elementsMax: number = ELEMENT_COUNT_MAX,
): string | undefined {
  // Most messages are too short to exceed a limit.
  if (bytes.length <= DEPTH_MAX && bytes.length <= elementsMax) return undefined;
  const scan = new BinaryScan(bytes, elementsMax);
  try {
    scan.message(type.fields, bytes.length);
  } catch {
    // The decoder fails at the same place, before it has exceeded a limit.
  }
  return scan.excess;
}

class BinaryScan {
  readonly #reader: BinaryReader;
  readonly #elementsMax: number;
  readonly #tally = { elements: 0, fields: 0, depth: 0 };

  constructor(bytes: Uint8Array, elementsMax: number) {
    this.#reader = new BinaryReader(bytes, NO_TEXT);
    this.#elementsMax = elementsMax;
  }

  get excess(): string | undefined {
    return excessOf(this.#tally, this.#elementsMax);
  }

  message(fields: readonly Field[], end: number): void {
    while (this.#reader.pos < end) {
      const [no, wireType] = this.#reader.tag();
      const field = fields.find((each) => each.no === no);
      if (field === undefined) this.#unknown(wireType);
      else if (field.kind === "message") this.#nested(field.T().fields);
      else if (field.kind === "map") this.#nested(entryOf(field));
      else this.#scalar(field, wireType);
    }
  }

  #nested(fields: readonly Field[]): void {
    this.#count("elements");
    this.#count("depth");
    this.message(fields, this.#reader.uint32() + this.#reader.pos);
    this.#tally.depth -= 1;
  }

  #scalar(field: Extract<Field, { kind: "scalar" | "enum" }>, claimed: WireType): void {
    const declared = field.kind === "enum" ? WireType.Varint : wireTypeOf(field.T);
    if (!field.repeat) this.#skip(declared, "fields");
    else if (declared === WireType.LengthDelimited) this.#skip(declared, "elements");
    else if (claimed !== WireType.LengthDelimited) this.#skip(declared, "fields");
    else this.#packed(declared);
  }

  #packed(wireType: WireType): void {
    const length = this.#reader.int32();
    // Generated decoders take a negative length for an empty list, and the reflective one for an endless one.
    if (length < 0) this.#count("fields", Infinity);
    const end = length + this.#reader.pos;
    while (this.#reader.pos < end) this.#skip(wireType, "fields");
  }

  /* oxlint-disable typescript/no-deprecated -- a peer can still send groups */
  #unknown(wireType: WireType): void {
    if (wireType !== WireType.StartGroup) return this.#skip(wireType, "elements");
    this.#count("elements");
    this.#count("depth");
    for (let inner; (inner = this.#reader.tag()[1]) !== WireType.EndGroup;) this.#unknown(inner);
    this.#tally.depth -= 1;
  }
  /* oxlint-enable typescript/no-deprecated */

  #skip(wireType: WireType, kind: "elements" | "fields"): void {
    this.#count(kind);
    this.#reader.skip(wireType);
  }

  #count(kind: "elements" | "fields" | "depth", count = 1): void {
    this.#tally[kind] += count;
    if (this.excess !== undefined) throw new RangeError(this.excess);
  }
}

function entryOf({ K, V }: Extract<Field, { kind: "map" }>): Field[] {
  return [
    { no: 1, kind: "scalar", T: K },
    { no: 2, ...V },
  ];
}

function wireTypeOf(type: ScalarType): WireType {
  switch (type) {
    case ScalarType.STRING:
    case ScalarType.BYTES:
      return WireType.LengthDelimited;
    case ScalarType.DOUBLE:
    case ScalarType.FIXED64:
    case ScalarType.SFIXED64:
      return WireType.Bit64;
    case ScalarType.FLOAT:
    case ScalarType.FIXED32:
    case ScalarType.SFIXED32:
      return WireType.Bit32;
    default:
      return WireType.Varint;
  }
}
