import { concatBytes, makeId, sha256, u64be, type Hlc, type IntentionId, type PubKey } from "@lattice/model";
import type { AuthorRole, Op, StoreType } from "@lattice/store";

/** The role with which an operation counts, or `cut` if a revocation has taken its effect. */
export type OpRole = AuthorRole | "cut";

export interface MemoryOp {
  /** Its payload is undefined if `bytes` cannot be decoded. */
  readonly op: Op<any>;
  readonly bytes: Uint8Array;
  /** Ids of the heads that its author had seen. */
  readonly parents: readonly IntentionId[];
  /** Default: writer. */
  readonly role?: OpRole;
  /** Default: the author. */
  readonly person?: PubKey;
}

export interface OpFields {
  readonly author: PubKey;
  readonly seq: number;
  readonly timestamp: Hlc;
  readonly parents: readonly IntentionId[];
  readonly bytes: Uint8Array;
}

/** Creates an operation without checking it, as any author could. */
export function composeOp(type: StoreType, fields: OpFields): MemoryOp {
  const { author, seq, timestamp, parents, bytes } = fields;
  const hash = sha256(concatBytes(author, u64be(seq), u64be(timestamp), ...parents, bytes));
  const id = makeId(timestamp, hash);
  return { op: { id, hash, author, seq, timestamp, payload: decodePayload(type, bytes) }, bytes, parents };
}

/** Its id stays the same, so that a recorded history keeps its ids. */
export function withSchema(entry: MemoryOp, schema: number): MemoryOp {
  return { ...entry, op: { ...entry.op, schema } };
}

/**
 * Decodes the operation again, so that the caller may keep or change it. Returns undefined if the payload is
 * invalid.
 */
export function readOp(type: StoreType, { op, bytes }: MemoryOp): Op<any> | undefined {
  const payload = decodePayload(type, bytes);
  return payload === undefined ? undefined : { ...op, payload };
}

/** Undefined if the bytes are malformed. */
function decodePayload(type: StoreType, bytes: Uint8Array): object | undefined {
  try {
    return type.payload.fromBinary(bytes) as object;
  } catch {
    return undefined;
  }
}
