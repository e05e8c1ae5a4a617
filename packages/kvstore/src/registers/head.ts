/**
 * A head is a write of a key that no other write supersedes. It is stored as the winner or as a loser. Fixed
 * offsets let a `get` create only a few views of the stored bytes.
 *
 *   row    kind u8 ‖ losers u32 ‖ id [40] ‖ author [32] ‖ value
 *   loser  kind u8 ‖ author [32] ‖ value            (the id is in the key)
 *
 * kind is 1 for a value, 0 for a removal, which has no value bytes, and 2 for a file, whose reference takes their place.
 * Each head has exactly one encoding.
 */
import {
  compareBytes,
  decodeFileRef,
  encodeFileRef,
  FILE_REF_BYTES,
  ID_BYTES,
  newBytes,
  PUBKEY_BYTES,
  type FileRef,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import { damagedState } from "@lattice/store";

export interface Head {
  readonly id: IntentionId;
  readonly author: PubKey;
  /** Undefined for a removal, and empty for a file. */
  readonly value: Uint8Array | undefined;
  readonly file?: FileRef | undefined;
}

export interface Row {
  readonly winner: Head;
  readonly loserCount: number;
}

const KIND_REMOVAL = 0;
const KIND_VALUE = 1;
const KIND_FILE = 2;

const EMPTY = new Uint8Array();

const LOSERS_AT = 1;
const ROW_ID_AT = LOSERS_AT + 4;
const ROW_AUTHOR_AT = ROW_ID_AT + ID_BYTES;
export const ROW_VALUE_AT = ROW_AUTHOR_AT + PUBKEY_BYTES;

const LOSER_AUTHOR_AT = 1;
const LOSER_VALUE_AT = LOSER_AUTHOR_AT + PUBKEY_BYTES;

export function encodeRow(row: Row): Uint8Array {
  const { winner, loserCount } = row;
  const content = contentOf(winner);
  const out = newBytes(ROW_VALUE_AT + content.length);
  out[0] = kindOf(winner);
  out[LOSERS_AT] = loserCount >>> 24;
  out[LOSERS_AT + 1] = loserCount >>> 16;
  out[LOSERS_AT + 2] = loserCount >>> 8;
  out[LOSERS_AT + 3] = loserCount;
  out.set(winner.id, ROW_ID_AT);
  out.set(winner.author, ROW_AUTHOR_AT);
  out.set(content, ROW_VALUE_AT);
  return out;
}

/** Returns views of `bytes`. Throws `corrupt` if the row is invalid. */
export function decodeRow(bytes: Uint8Array): Row {
  checkRow(bytes, ROW_VALUE_AT);
  return {
    winner: {
      id: bytes.subarray(ROW_ID_AT, ROW_AUTHOR_AT) as IntentionId,
      author: bytes.subarray(ROW_AUTHOR_AT, ROW_VALUE_AT) as PubKey,
      value: rowValue(bytes),
      file: rowFile(bytes),
    },
    loserCount: rowLoserCount(bytes),
  };
}

/** Decodes only the winner's value. Throws `corrupt` if the row is invalid. */
export function rowValue(bytes: Uint8Array): Uint8Array | undefined {
  checkRow(bytes, ROW_VALUE_AT);
  return valueAt(bytes, ROW_VALUE_AT);
}

/** Requires a valid row. */
export function rowFile(bytes: Uint8Array): FileRef | undefined {
  return fileAt(bytes, ROW_VALUE_AT);
}

export function rowLoserCount(bytes: Uint8Array): number {
  const high = (bytes[LOSERS_AT]! << 8) | bytes[LOSERS_AT + 1]!;
  const low = (bytes[LOSERS_AT + 2]! << 8) | bytes[LOSERS_AT + 3]!;
  return high * 0x10000 + low;
}

export function encodeLoser(head: Head): Uint8Array {
  const content = contentOf(head);
  const out = new Uint8Array(LOSER_VALUE_AT + content.length);
  out[0] = kindOf(head);
  out.set(head.author, LOSER_AUTHOR_AT);
  out.set(content, LOSER_VALUE_AT);
  return out;
}

/** Returns views of `bytes`. Throws `corrupt` if the row is invalid. */
export function decodeLoser(id: IntentionId, bytes: Uint8Array): Head {
  checkRow(bytes, LOSER_VALUE_AT);
  return {
    id,
    author: bytes.subarray(LOSER_AUTHOR_AT, LOSER_VALUE_AT) as PubKey,
    value: valueAt(bytes, LOSER_VALUE_AT),
    file: fileAt(bytes, LOSER_VALUE_AT),
  };
}

function kindOf({ value, file }: Head): number {
  return file !== undefined ? KIND_FILE : value === undefined ? KIND_REMOVAL : KIND_VALUE;
}

function contentOf({ value, file }: Head): Uint8Array {
  return file === undefined ? (value ?? EMPTY) : encodeFileRef(file);
}

function valueAt(bytes: Uint8Array, at: number): Uint8Array | undefined {
  if (bytes[0] === KIND_VALUE) return bytes.subarray(at);
  return bytes[0] === KIND_FILE ? EMPTY : undefined;
}

function fileAt(bytes: Uint8Array, at: number): FileRef | undefined {
  return bytes[0] === KIND_FILE ? decodeFileRef(bytes.subarray(at)) : undefined;
}

function checkRow(bytes: Uint8Array, contentAt: number): void {
  const length = bytes.length - contentAt;
  const isWhole =
    bytes[0] === KIND_VALUE
      ? length >= 0
      : (bytes[0] === KIND_REMOVAL && length === 0) || (bytes[0] === KIND_FILE && length === FILE_REF_BYTES);
  if (!isWhole) throw damagedState(`a register's row of ${bytes.length} bytes is invalid`);
}

export const HLC_BYTES = 8;

/** Positive if `a` wins over `b`: by HLC, then author, then hash. */
export function compareHeads(a: Pick<Head, "id" | "author">, b: Pick<Head, "id" | "author">): number {
  return compareTime(a.id, b.id) || compareBytes(a.author, b.author) || compareBytes(a.id, b.id);
}

export function compareTime(a: IntentionId, b: IntentionId): number {
  for (let at = 0; at < HLC_BYTES; at++) if (a[at] !== b[at]) return a[at]! - b[at]!;
  return 0;
}
