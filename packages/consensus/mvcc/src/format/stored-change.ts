/** A change with its revision, as it moves between key spaces: in etcd's snapshots, and in an import. */
import { decodeKeyValue, type KeyValue } from "./key-value.ts";
import { CHANGE_BYTES_MAX, KEY_BYTES_MAX, REVISION_MAX } from "../limits.ts";

export interface StoredChange {
  readonly main: number;
  /** Numbers the changes of one revision, from 0. */
  readonly sub: number;
  readonly isDelete: boolean;
  /** An encoded `mvccpb.KeyValue`. That of a delete has only the key. */
  readonly keyValue: Uint8Array;
}

export type ChangeVerdict =
  | { readonly kind: "valid" | "key-too-long" | "too-large"; readonly keyValue: KeyValue }
  | { readonly kind: "invalid" };

const SUB_MAX = 0xffff_ffff;
const INVALID: ChangeVerdict = { kind: "invalid" };

/** Checks a change from outside. */
export function verifyChange(change: StoredChange): ChangeVerdict {
  const keyValue = decoded(change.keyValue);
  if (keyValue === undefined || !isConsistent(change, keyValue)) return INVALID;
  const { key, value } = keyValue;
  if (key.length > KEY_BYTES_MAX) return { kind: "key-too-long", keyValue };
  return { kind: key.length + value.length > CHANGE_BYTES_MAX ? "too-large" : "valid", keyValue };
}

/** Undefined if the bytes are malformed. */
function decoded(bytes: Uint8Array): KeyValue | undefined {
  try {
    return decodeKeyValue(bytes);
  } catch {
    return undefined;
  }
}

function isConsistent({ main, sub, isDelete }: StoredChange, keyValue: KeyValue): boolean {
  const { key, createRevision, modRevision, version, value, lease } = keyValue;
  if (key.length === 0 || !isCount(main) || sub > SUB_MAX) return false;
  if (isDelete)
    return createRevision === 0 && modRevision === 0 && version === 0 && value.length === 0 && lease === 0n;
  return modRevision === main && createRevision <= main && isCount(version);
}

function isCount(value: number): boolean {
  return Number.isInteger(value) && value >= 1 && value <= REVISION_MAX;
}
