/**
 * The intention: one signed write (weaver.md §2). Core.
 *
 * Each intention names its author's previous one (`store_prev`), and the other latest ones that the author had seen
 * (`condition`). Ids contain hashes, so an intention fixes its whole causal past, and a store's intentions form a DAG:
 *
 *   genesis ── a1 ── a2 ── a3      a3 has store_prev a2 and condition [b2].
 *               ╲         ╱        a2 and b1 are concurrent: neither author had seen the other's write.
 *                b1 ── b2
 *
 * Layout, borsh, little-endian:
 *   version u8 ‖ store_id [16] ‖ author [32] ‖ seq u64 ‖ timestamp u64 ‖ store_prev [40]
 *   ‖ condition u32 + n×[40] ‖ ops u32 + bytes
 *
 * Invariants
 *  1. The decoder accepts exactly what the encoder returns, so each intention has one encoding.
 *  2. id = timestamp (big-endian) ‖ SHA-256(body), so ids sort by time.
 *  3. `body` has the original bytes, which are hashed, stored and forwarded.
 */
import { compareBytes, equalBytes, newBytes, readU64be, writeU64be } from "./bytes.ts";
import { sha256, type Hash } from "./hash.ts";
import type { Hlc } from "./hlc.ts";
import { PUBKEY_BYTES, type PubKey } from "./keys.ts";
import { CONDITION_COUNT_MAX, OPS_BYTES_MAX } from "./limits.ts";
import { readU32le, readU64le, writeU32le, writeU64le } from "./platform/little-endian.ts";
import { STORE_ID_BYTES, ZERO_STORE_ID, type StoreId } from "./store-id.ts";

/** 40 bytes: HLC (big-endian) ‖ hash. */
export type IntentionId = Uint8Array & { readonly "~intention id": true };

export const ID_BYTES = 40;
export const ZERO_ID = new Uint8Array(ID_BYTES) as IntentionId;

const VERSION = 1;
const SEQ_AT = 1 + STORE_ID_BYTES + PUBKEY_BYTES;
const TIMESTAMP_AT = SEQ_AT + 8;
const PREV_AT = TIMESTAMP_AT + 8;
const CONDITION_AT = PREV_AT + ID_BYTES;

/** The size of an intention without conditions and ops. */
export const BODY_BYTES_MIN = CONDITION_AT + 4 + 4;
export const BODY_BYTES_MAX = BODY_BYTES_MIN + CONDITION_COUNT_MAX * ID_BYTES + OPS_BYTES_MAX;

/** The fields that an author sets. */
export interface IntentionFields {
  readonly storeId: StoreId;
  readonly author: PubKey;
  readonly seq: number;
  readonly timestamp: Hlc;
  readonly storePrev: IntentionId;
  readonly condition: readonly IntentionId[];
  readonly ops: Uint8Array;
}

/** An encoded intention. `id` and `hash` are computed from `body`. */
export interface Intention extends IntentionFields {
  readonly body: Uint8Array;
  readonly hash: Hash;
  readonly id: IntentionId;
}

/** Why a body is not a valid intention. */
export type Malformed =
  | "version"
  | "length"
  | "seq"
  | "condition-count"
  | "condition-order"
  | "genesis-shape"
  | "ops-size";

export function encodeIntention(fields: IntentionFields): Intention {
  const { storeId, author, seq, timestamp, storePrev, condition, ops } = fields;
  const body = newBytes(BODY_BYTES_MIN + condition.length * ID_BYTES + ops.length);
  body[0] = VERSION;
  body.set(storeId, 1);
  body.set(author, 1 + STORE_ID_BYTES);
  writeU64le(body, seq, SEQ_AT);
  writeU64le(body, timestamp, TIMESTAMP_AT);
  body.set(storePrev, PREV_AT);
  writeU32le(body, condition.length, CONDITION_AT);
  let at = CONDITION_AT + 4;
  for (const id of condition) {
    body.set(id, at);
    at += ID_BYTES;
  }
  writeU32le(body, ops.length, at);
  body.set(ops, at + 4);
  const hash = sha256(body);
  return {
    storeId,
    author,
    seq,
    timestamp,
    storePrev,
    condition,
    ops,
    body,
    hash,
    id: makeId(timestamp, hash),
  };
}

/**
 * Decodes untrusted bytes, or returns what is wrong with them. The fields are views into `body`, which must
 * not change afterwards.
 */
export function decodeIntention(body: Uint8Array): Intention | Malformed {
  if (body.length < BODY_BYTES_MIN) return "length";
  if (body[0] !== VERSION) return "version";
  const seqHigh = readU32le(body, SEQ_AT + 4);
  if (seqHigh >= 1 << 21) return "seq";
  const seq = seqHigh * 2 ** 32 + readU32le(body, SEQ_AT);
  const conditionCount = readU32le(body, CONDITION_AT);
  if (conditionCount > CONDITION_COUNT_MAX) return "condition-count";
  const opsAt = CONDITION_AT + 4 + conditionCount * ID_BYTES;
  if (opsAt + 4 > body.length) return "length";
  const opsLength = readU32le(body, opsAt);
  if (opsLength > OPS_BYTES_MAX) return "ops-size";
  if (opsAt + 4 + opsLength !== body.length) return "length";

  const condition: IntentionId[] = [];
  for (let at = CONDITION_AT + 4; at < opsAt; at += ID_BYTES) {
    const id = body.subarray(at, at + ID_BYTES) as IntentionId;
    const before = condition.at(-1);
    if (before !== undefined && compareBytes(before, id) >= 0) return "condition-order";
    condition.push(id);
  }
  const storePrev = body.subarray(PREV_AT, CONDITION_AT) as IntentionId;
  const storeId = body.subarray(1, 1 + STORE_ID_BYTES) as StoreId;
  if (!hasGenesisShape({ seq, storeId, storePrev, conditionCount })) return "genesis-shape";

  const timestamp = readU64le(body, TIMESTAMP_AT) as Hlc;
  const hash = sha256(body);
  return {
    storeId,
    author: body.subarray(1 + STORE_ID_BYTES, SEQ_AT) as PubKey,
    seq,
    timestamp,
    storePrev,
    condition,
    ops: body.subarray(opsAt + 4),
    body,
    hash,
    id: makeId(timestamp, hash),
  };
}

/** Only a genesis has sequence number 0, a zero store id and a zero parent. It has no conditions. */
function hasGenesisShape(fields: {
  seq: number;
  storeId: StoreId;
  storePrev: IntentionId;
  conditionCount: number;
}): boolean {
  const zeroStore = equalBytes(fields.storeId, ZERO_STORE_ID);
  const zeroPrev = equalBytes(fields.storePrev, ZERO_ID);
  if (fields.seq === 0) return zeroStore && zeroPrev && fields.conditionCount === 0;
  return !zeroStore && !zeroPrev;
}

export function isGenesis(intention: IntentionFields): boolean {
  return intention.seq === 0;
}

/** Returns the ids of all intentions that must be witnessed before this one. */
export function parentsOf(intention: IntentionFields): readonly IntentionId[] {
  return isGenesis(intention) ? [] : [intention.storePrev, ...intention.condition];
}

/**
 * Whether the signature also vouches for the author's previous intention (weaver.md §6). This requires that
 * it has no other parents, so that every node that can witness the previous one can witness both.
 */
export function vouchesForPrev({ condition }: IntentionFields): boolean {
  return condition.length === 0;
}

export function makeId(timestamp: bigint, hash: Hash): IntentionId {
  const id = new Uint8Array(ID_BYTES);
  writeU64be(id, timestamp, 0);
  id.set(hash, 8);
  return id as IntentionId;
}

export function idTimestamp(id: IntentionId): Hlc {
  return readU64be(id) as Hlc;
}

export function idHash(id: IntentionId): Hash {
  return id.slice(8, ID_BYTES) as Hash;
}
