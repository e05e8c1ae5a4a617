/**
 * Encodes a response whose key-values are read while it is sent (see `MaybeLong`). A part always ends between two
 * fields, of the response or of a message in it.
 */
import { etcdserverpb } from "@lattice/etcd-proto";
import { GrpcCode, GrpcError } from "@lattice/grpc-front";
import {
  isLongResponse,
  PART_BYTES_MAX,
  varintBytes,
  writeVarint,
  type LongRange,
  type MaybeLong,
} from "@lattice/mvcc";
import type { IMessageType } from "@protobuf-ts/runtime";
import { RESPONSE_BYTES_MAX } from "../limits.ts";

/** Encoded fields, or key-values that become fields with this tag. */
type Piece = Uint8Array | { readonly tag: number; readonly keyValues: LongRange };

const { DeleteRangeResponse, PutResponse, RangeResponse, ResponseOp, TxnResponse } = etcdserverpb;
/** Tags of the fields with messages or bytes, by their number. */
const tagOf = (number: number): number => (number << 3) | 2;
const RESPONSES = tagOf(3);
const KEY_VALUE_TAGS = new Map<object, number>([
  [RangeResponse, tagOf(2)],
  [PutResponse, tagOf(2)],
  [DeleteRangeResponse, tagOf(3)],
]);

export function encodeLongResponse(
  type: IMessageType<object>,
  response: object,
): { readonly length: number; readonly parts: Iterable<Uint8Array> } {
  const pieces = piecesOf(type, response);
  const length = lengthOf(pieces);
  if (length <= RESPONSE_BYTES_MAX) return { length, parts: partsOf(pieces) };
  throw new GrpcError(
    GrpcCode.RESOURCE_EXHAUSTED,
    `grpc: trying to send message larger than max (${length} vs. ${RESPONSE_BYTES_MAX})`,
  );
}

function piecesOf(type: IMessageType<object>, response: object): Piece[] {
  if (!isLongResponse(response)) return [type.toBinary(response)];
  if (type === TxnResponse) {
    const { responses } = response as etcdserverpb.TxnResponse;
    const start = type.toBinary({ ...response, responses: [] });
    return [start, ...responses.flatMap((each) => nested(RESPONSES, piecesOfOperation(each)))];
  }
  const { header, long: keyValues, ...rest } = response as { header: object } & MaybeLong;
  const long = { tag: KEY_VALUE_TAGS.get(type)!, keyValues: keyValues! };
  const start = type.toBinary(type.create({ header }));
  const end = type.toBinary(rest);
  // Fields are in the order of their numbers, and only those of a range come after the key-values.
  return type === RangeResponse ? [start, long, end] : [start, end, long];
}

function piecesOfOperation({ response }: etcdserverpb.ResponseOp): Piece[] {
  const field = ResponseOp.fields.find(({ localName }) => localName === response.oneofKind);
  if (field?.kind !== "message") return [];
  return nested(tagOf(field.no), piecesOf(field.T(), Reflect.get(response, field.localName) as object));
}

function nested(tag: number, pieces: readonly Piece[]): Piece[] {
  const length = lengthOf(pieces);
  const start = new Uint8Array(1 + varintBytes(length));
  start[0] = tag;
  writeVarint(start, 1, length);
  return [start, ...pieces];
}

function lengthOf(pieces: readonly Piece[]): number {
  return pieces.reduce((sum, each) => sum + ("tag" in each ? each.keyValues.fieldBytes : each.length), 0);
}

/** Joins short pieces, because each part takes a turn of the event loop. */
function* partsOf(pieces: readonly Piece[]): Generator<Uint8Array> {
  let short: Uint8Array[] = [];
  for (const piece of pieces) {
    if (!("tag" in piece)) {
      short.push(piece);
      continue;
    }
    yield Buffer.concat(short);
    short = [];
    yield* piece.keyValues.fields(PART_BYTES_MAX, piece.tag);
  }
  if (short.some(({ length }) => length > 0)) yield Buffer.concat(short);
}
