/**
 * Decodes the most frequent requests by hand, which takes a tenth of the time. Messages of an unusual
 * form, and invalid ones, are left to the generated code.
 */
import { etcdserverpb } from "@lattice/etcd-proto";

const { PutRequest, RangeRequest, TxnRequest } = etcdserverpb;
const EMPTY: Uint8Array = new Uint8Array(0);

/** Tags: field number and wire type in one byte. */
const BYTES_1 = 0x0a;
const BYTES_2 = 0x12;
const BYTES_3 = 0x1a;
const VARINT_1 = 0x08;
const VARINT_2 = 0x10;
const VARINT_3 = 0x18;
const VARINT_4 = 0x20;
const VARINT_5 = 0x28;
const VARINT_6 = 0x30;
const VARINT_7 = 0x38;
const VARINT_8 = 0x40;
const VARINT_9 = 0x48;

/** The byte strings of the result are views of `bytes`. */
export function decodePut(bytes: Uint8Array): etcdserverpb.PutRequest {
  return readPut(new FieldReader(bytes), bytes.length) ?? PutRequest.fromBinary(bytes);
}

export function decodeRange(bytes: Uint8Array): etcdserverpb.RangeRequest {
  return readRange(new FieldReader(bytes), bytes.length) ?? RangeRequest.fromBinary(bytes);
}

/** A usual transaction compares versions or revisions of single keys, and has only puts and ranges. */
export function decodeTxn(bytes: Uint8Array): etcdserverpb.TxnRequest {
  return readTxn(new FieldReader(bytes), bytes.length) ?? TxnRequest.fromBinary(bytes);
}

function readTxn(fields: FieldReader, end: number): etcdserverpb.TxnRequest | undefined {
  const txn: etcdserverpb.TxnRequest = { compare: [], success: [], failure: [] };
  while (fields.isBefore(end)) {
    const tag = fields.tag();
    if (tag === BYTES_1) {
      const compare = readCompare(fields, fields.end());
      if (compare === undefined) return undefined;
      txn.compare.push(compare);
    } else if (tag === BYTES_2 || tag === BYTES_3) {
      const request = readOperation(fields, fields.end());
      if (request === undefined) return undefined;
      (tag === BYTES_2 ? txn.success : txn.failure).push({ request });
    } else return undefined;
  }
  return fields.isAt(end) ? txn : undefined;
}

function readCompare(fields: FieldReader, end: number): etcdserverpb.Compare | undefined {
  let result = 0;
  let target = 0;
  let key = EMPTY;
  let targetUnion: etcdserverpb.Compare["targetUnion"] = { oneofKind: undefined };
  while (fields.isBefore(end)) {
    switch (fields.tag()) {
      case VARINT_1:
        result = fields.choice();
        break;
      case VARINT_2:
        target = fields.choice();
        break;
      case BYTES_3:
        key = fields.bytes();
        break;
      case VARINT_4:
        targetUnion = { oneofKind: "version", version: BigInt(fields.number()) };
        break;
      case VARINT_5:
        targetUnion = { oneofKind: "createRevision", createRevision: BigInt(fields.number()) };
        break;
      case VARINT_6:
        targetUnion = { oneofKind: "modRevision", modRevision: BigInt(fields.number()) };
        break;
      default:
        return undefined;
    }
  }
  return fields.isAt(end) ? { result, target, key, targetUnion, rangeEnd: EMPTY } : undefined;
}

/** A usual operation has one field. */
function readOperation(fields: FieldReader, end: number): etcdserverpb.RequestOp["request"] | undefined {
  const tag = fields.tag();
  if (fields.end() !== end) return undefined;
  if (tag === BYTES_1) {
    const requestRange = readRange(fields, end);
    return requestRange && { oneofKind: "requestRange", requestRange };
  }
  const requestPut = tag === BYTES_2 ? readPut(fields, end) : undefined;
  return requestPut && { oneofKind: "requestPut", requestPut };
}

function readPut(fields: FieldReader, end: number): etcdserverpb.PutRequest | undefined {
  let key = EMPTY;
  let value = EMPTY;
  let lease = 0;
  let prevKv = false;
  let ignoreValue = false;
  let ignoreLease = false;
  while (fields.isBefore(end)) {
    switch (fields.tag()) {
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
        return undefined;
    }
  }
  if (!fields.isAt(end)) return undefined;
  return { key, value, lease: lease === 0 ? 0n : BigInt(lease), prevKv, ignoreValue, ignoreLease };
}

function readRange(fields: FieldReader, end: number): etcdserverpb.RangeRequest | undefined {
  let key = EMPTY;
  let rangeEnd = EMPTY;
  let limit = 0;
  let revision = 0;
  let sortOrder = 0;
  let sortTarget = 0;
  let serializable = false;
  let keysOnly = false;
  let countOnly = false;
  while (fields.isBefore(end)) {
    switch (fields.tag()) {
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
        return undefined;
    }
  }
  if (!fields.isAt(end)) return undefined;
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
  #at = 0;
  /** Set if the generated code must decode the message. Values read since then are meaningless. */
  #isUnusual = false;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  isBefore(end: number): boolean {
    return this.#at < end && !this.#isUnusual;
  }

  /** Whether the fields so far were usual, and end exactly there. */
  isAt(end: number): boolean {
    return this.#at === end && !this.#isUnusual;
  }

  tag(): number | undefined {
    return this.#bytes[this.#at++];
  }

  /** Reads the length of a field, and returns the position after its content. */
  end(): number {
    const length = this.number();
    if (this.#at + length > this.#bytes.length) this.#isUnusual = true;
    return this.#at + length;
  }

  bytes(): Uint8Array {
    const end = this.end();
    const content = this.#bytes.subarray(this.#at, end);
    this.#at = end;
    return content;
  }

  /** Reads an enum value. */
  choice(): number {
    const value = this.number();
    if (value > 0x7f) this.#isUnusual = true;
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
      const byte = this.#bytes[this.#at++];
      if (byte === undefined) break;
      value += (byte & 0x7f) * unit;
      if (byte < 0x80) return value;
      unit *= 0x80;
    }
    this.#isUnusual = true;
    return 0;
  }
}
