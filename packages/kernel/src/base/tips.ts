/** Tips of authors: their rows in the log (see records.ts), their order and their digest. */
import {
  compareBytes,
  concatBytes,
  ID_BYTES,
  PUBKEY_BYTES,
  readSeqBe,
  sha256All,
  u64be,
  writeU64be,
  type Hash,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import { corrupt } from "../log/records.ts";

/** The last intention of an author's chain. */
export interface Tip {
  readonly author: PubKey;
  readonly seq: number;
  readonly id: IntentionId;
}

export function compareTips(a: Tip, b: Tip): number {
  return compareBytes(a.author, b.author) || compareBytes(a.id, b.id);
}

export function frontierDigestOf(tips: readonly Tip[]): Hash {
  return sha256All(tips.map(({ author, seq, id }) => concatBytes(author, u64be(seq), id)));
}

export const TIP_BYTES = 8 + ID_BYTES;

export function encodeTip({ seq, id }: Tip, hasBranches: boolean): Uint8Array {
  const row = new Uint8Array(hasBranches ? TIP_BYTES + 1 : TIP_BYTES);
  writeU64be(row, seq, 0);
  row.set(id, 8);
  if (hasBranches) row[TIP_BYTES] = 1;
  return row;
}

export function decodeTip(key: Uint8Array, row: Uint8Array): Tip {
  const isTip =
    (row.length === TIP_BYTES || row.length === TIP_BYTES + 1) &&
    (key.length === PUBKEY_BYTES || key.length === PUBKEY_BYTES + ID_BYTES);
  const seq = readSeqBe(row);
  if (!isTip || !Number.isSafeInteger(seq)) throw corrupt("tips", key, "no tip");
  return {
    author: key.slice(0, PUBKEY_BYTES) as PubKey,
    seq,
    id: row.slice(8, TIP_BYTES) as IntentionId,
  };
}
