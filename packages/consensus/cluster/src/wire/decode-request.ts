/**
 * Decodes the two most frequent requests by hand, which takes a tenth of the time. Messages of an unusual
 * form, and invalid ones, are left to the generated code.
 */
import { etcdserverpb } from "@lattice/etcd-proto";

const { PutRequest, RangeRequest } = etcdserverpb;
const EMPTY: Uint8Array = new Uint8Array(0);

/** Tags: field number and wire type in one byte. */
const BYTES_1 = 0x0a;
const BYTES_2 = 0x12;
const VARINT_3 = 0x18;
const VARINT_4 = 0x20;
const VARINT_5 = 0x28;
const VARINT_6 = 0x30;
const VARINT_7 = 0x38;
const VARINT_8 = 0x40;
const VARINT_9 = 0x48;

/** The byte strings of the result are views of `bytes`. */
export function decodePut(bytes: Uint8Array): etcdserverpb.PutRequest {
  const fields = new FieldReader(bytes);
  let key = EMPTY;
  let value = EMPTY;
  let lease = 0;
  let prevKv = false;
  let ignoreValue = false;
  let ignoreLease = false;
  while (fields.at < bytes.length) {
    switch (bytes[fields.at++]) {
      case BYTES_1:
        key = fields.bytes();
        break;
      case BYTES_2:
        value = fields.bytes();
        break;
      case VARINT_3:
        lease = fields.number();
        break;
      case VARINT_4:
        prevKv = fields.flag();
        break;
      case VARINT_5:
        ignoreValue = fields.flag();
        break;
      case VARINT_6:
        ignoreLease = fields.flag();
        break;
      default:
        return PutRequest.fromBinary(bytes);
    }
    if (fields.isUnusual) return PutRequest.fromBinary(bytes);
  }
  return { key, value, lease: lease === 0 ? 0n : BigInt(lease), prevKv, ignoreValue, ignoreLease };
}

export function decodeRange(bytes: Uint8Array): etcdserverpb.RangeRequest {
  const fields = new FieldReader(bytes);
  let key = EMPTY;
  let rangeEnd = EMPTY;
  let limit = 0;
  let revision = 0;
  let sortOrder = 0;
  let sortTarget = 0;
  let serializable = false;
  let keysOnly = false;
  let countOnly = false;
  while (fields.at < bytes.length) {
    switch (bytes[fields.at++]) {
      case BYTES_1:
        key = fields.bytes();
        break;
      case BYTES_2:
        rangeEnd = fields.bytes();
        break;
      case VARINT_3:
        limit = fields.number();
        break;
      case VARINT_4:
        revision = fields.number();
        break;
      case VARINT_5:
        sortOrder = fields.choice();
        break;
      case VARINT_6:
        sortTarget = fields.choice();
        break;
      case VARINT_7:
        serializable = fields.flag();
        break;
      case VARINT_8:
        keysOnly = fields.flag();
        break;
      case VARINT_9:
        countOnly = fields.flag();
        break;
      default:
        return RangeRequest.fromBinary(bytes);
    }
    if (fields.isUnusual) return RangeRequest.fromBinary(bytes);
  }
  return {
    key,
    rangeEnd,
    limit: limit === 0 ? 0n : BigInt(limit),
    revision: revision === 0 ? 0n : BigInt(revision),
    sortOrder,
    sortTarget,
    serializable,
    keysOnly,
    countOnly,
    minModRevision: 0n,
    maxModRevision: 0n,
    minCreateRevision: 0n,
    maxCreateRevision: 0n,
  };
}

class FieldReader {
  readonly #bytes: Uint8Array;
  at = 0;
  /** Set if the generated code must decode the message. Values read since then are meaningless. */
  isUnusual = false;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  bytes(): Uint8Array {
    const length = this.number();
    const start = this.at;
    this.at = start + length;
    if (this.at > this.#bytes.length) this.isUnusual = true;
    return this.#bytes.subarray(start, this.at);
  }

  /** Reads an enum value. */
  choice(): number {
    const value = this.number();
    if (value > 0x7f) this.isUnusual = true;
    return value;
  }

  flag(): boolean {
    return this.number() !== 0;
  }

  /** Reads at most 49 bits. Larger and negative numbers are unusual. */
  number(): number {
    let value = 0;
    let unit = 1;
    for (let count = 0; count < 7; count++) {
      const byte = this.#bytes[this.at++];
      if (byte === undefined) break;
      value += (byte & 0x7f) * unit;
      if (byte < 0x80) return value;
      unit *= 0x80;
    }
    this.isUnusual = true;
    return 0;
  }
}
