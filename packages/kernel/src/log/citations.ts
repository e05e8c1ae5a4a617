/**
 * The *citations* of a write in a store with a window: the author and sequence number of each condition, and of each other tip
 * that the write lists as seen (pruning.md §2). An id alone does not show whether a snapshot covers it. Core.
 *
 * They come before the op, as a protobuf field that `Ops` skips:
 *
 *   22 ‖ length as a varint of three bytes ‖ n × (author [32] ‖ seq u64 ‖ id [40])
 */
import {
  concatBytes,
  ID_BYTES,
  PUBKEY_BYTES,
  readSeqBe,
  u64be,
  type Intention,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import type { Tip } from "../base/tips.ts";

const TAG = 0x22;
const HEAD_BYTES = 4;
const ID_AT = PUBKEY_BYTES + 8;
const CITATION_BYTES = ID_AT + ID_BYTES;

export function withCitations(tips: readonly Tip[], ops: Uint8Array): Uint8Array {
  if (tips.length === 0) return ops;
  const length = tips.length * CITATION_BYTES;
  const head = Uint8Array.of(TAG, length | 0x80, (length >> 7) | 0x80, length >> 14);
  return concatBytes(head, ...tips.map(({ author, seq, id }) => concatBytes(author, u64be(seq), id)), ops);
}

/** Where the op begins; 0 if there are no citations, or if they are malformed. */
export function citationsEnd(ops: Uint8Array): number {
  if (ops[0] !== TAG || !(ops[1]! & ops[2]! & 0x80) || !(ops[3]! < 0x80)) return 0;
  const length = (ops[1]! & 0x7f) | ((ops[2]! & 0x7f) << 7) | (ops[3]! << 14);
  return length % CITATION_BYTES === 0 && HEAD_BYTES + length <= ops.length ? HEAD_BYTES + length : 0;
}

/** A merge has no op, but in a store with a window it has citations. */
export function isMerge(
  { ops }: Intention,
  { windowMs }: { readonly windowMs: number | undefined },
): boolean {
  return ops.length === 0 || (windowMs !== undefined && ops.length === citationsEnd(ops));
}

export function citationsOf({ ops }: Pick<Intention, "ops">): Tip[] {
  const tips: Tip[] = [];
  for (let at = HEAD_BYTES, end = citationsEnd(ops); at < end; at += CITATION_BYTES) {
    tips.push({
      author: ops.subarray(at, at + PUBKEY_BYTES) as PubKey,
      seq: readSeqBe(ops, at + PUBKEY_BYTES),
      id: ops.subarray(at + ID_AT, at + CITATION_BYTES) as IntentionId,
    });
  }
  return tips;
}

/** The previous write of the author, which needs no citation. For its first write, the id is that of the genesis. */
export function prevOf({ author, seq, storePrev }: Intention): Tip {
  return { author, seq: seq - 1, id: storePrev };
}
