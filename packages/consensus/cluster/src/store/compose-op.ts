/** Computes the hash and id of an op from its content and position. Each member gets the same result. */
import {
  isStackOverflow,
  makeId,
  sha256Parts,
  u64be,
  utf8,
  type Hash,
  type IntentionId,
} from "@lattice/model";
import type { Op, StoreType } from "@lattice/store";
import type { OpRow } from "./store-rows.ts";
import type { StoreOp } from "./store-request.ts";

const DOMAIN = utf8("lattice cluster op\0");
const CHAINED_DOMAIN = utf8("lattice cluster chained op\0");

export interface SequencedOp extends OpRow {
  readonly seq: number;
}

/** `storeId` makes equal ops of different stores distinct, and `after` those that follow different ops. */
export function sequenceOp(storeId: Uint8Array, op: StoreOp): SequencedOp {
  const { seq, after, author, timestamp, schema, payload } = op;
  const position = [storeId, u64be(seq), author, u64be(timestamp), u64be(schema)];
  const start = after === undefined ? [DOMAIN] : [CHAINED_DOMAIN, after];
  const hash: Hash = sha256Parts(...start, ...position, payload);
  const id: IntentionId = makeId(timestamp, hash);
  return { id, hash, author, timestamp, schema, payload, seq };
}

/** Decodes the op for `apply` of its type. Returns undefined if the payload is invalid. */
export function readOp(
  type: StoreType,
  { id, hash, author, seq, timestamp, schema, payload }: SequencedOp,
): Op<unknown> | undefined {
  try {
    return {
      id,
      hash,
      author,
      // All clients of a cluster write as one author.
      role: "owner",
      seq,
      timestamp,
      schema,
      payload: type.payload.fromBinary(new Uint8Array(payload)) as object,
    };
  } catch (error) {
    if (isStackOverflow(error)) throw error;
    return undefined;
  }
}
