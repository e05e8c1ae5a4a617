/**
 * The log as a table: order key → hash ‖ content. Core; no I/O.
 *
 *   order key   HLC u64 ‖ author [32] ‖ seq u64, big-endian
 *
 * Keys with the time 0 are not entries, but the rules of retention.ts. A table of their own would change the digest of every log.
 *
 * Invariants
 *  1. An entry's key depends only on its intention, so the table is a function of the set of ops.
 *  2. An author's timestamps always rise, so keys are unique except in a fork: intentions with the same author,
 *     seq and time. The one with the lowest hash then has the key above. Each other one has that key ‖ its hash,
 *     whatever arrives first.
 */
import {
  compareBytes,
  concatBytes,
  HASH_BYTES,
  PUBKEY_BYTES,
  u64be,
  type Hash,
  type PubKey,
} from "@lattice/model";
import {
  damagedState,
  Refusal,
  type Op,
  type StateReader,
  type StateTable,
  type StateTableReader,
  type StateTx,
} from "@lattice/store";
import type { LogOp } from "./gen/lattice/logstore/v1/logstore.ts";
import { CONTENT_BYTES_MAX } from "./limits.ts";

export const ENTRIES = "entries";

const HLC_BYTES = 8;
export const SEQ_AT = HLC_BYTES + PUBKEY_BYTES;
export const ORDER_KEY_BYTES = SEQ_AT + 8;
export const FORKED_KEY_BYTES = ORDER_KEY_BYTES + HASH_BYTES;

/** Below all entries, and above all rules. */
export const FIRST_ENTRY: Uint8Array = u64be(1);

export interface Entry {
  readonly key: Uint8Array;
  readonly hash: Hash;
  readonly content: Uint8Array;
}

/** The table without the rules. */
export function entriesOf(read: StateReader): StateTableReader {
  const table = read.table(ENTRIES);
  return {
    get: (key) => table.get(key),
    has: (key) => table.has(key),
    count: () => table.count() - Array.from(table.range({ lt: FIRST_ENTRY })).length,
    range({ gt, gte, ...rest } = {}) {
      const upper = rest.lt ?? rest.lte;
      if (upper !== undefined && !isEntryKey(upper)) return [];
      return table.range(
        gt && isEntryKey(gt) ? { ...rest, gt } : { ...rest, gte: gte && isEntryKey(gte) ? gte : FIRST_ENTRY },
      );
    },
  };
}

export function isEntryKey(key: Uint8Array): boolean {
  return compareBytes(key, FIRST_ENTRY) > 0;
}

export function applyAppend(tx: StateTx, op: Op<LogOp>): readonly Entry[] {
  const { content } = op.payload;
  if (content.length > CONTENT_BYTES_MAX) {
    throw new Refusal(`an entry has ${content.length} bytes; at most ${CONTENT_BYTES_MAX} are allowed`);
  }
  const entry = { key: orderKey(op), hash: op.hash, content };
  return [insert(tx.table(ENTRIES), entry)];
}

export function undoAppend(tx: StateTx, op: Op<LogOp>): void {
  const table = tx.table(ENTRIES);
  const key = orderKey(op);
  if (table.delete(concatBytes(key, op.hash))) return;
  table.delete(key);
  const [next] = table.range({
    gt: key,
    lte: concatBytes(key, new Uint8Array(HASH_BYTES).fill(0xff)),
    limit: 1,
  });
  if (next === undefined) return;
  table.delete(next[0]);
  table.put(key, next[1]);
}

export function* recreate(read: StateReader): Iterable<LogOp> {
  for (const [key, stored] of entriesOf(read).range()) yield { content: decodeEntry(key, stored).content };
}

function orderKey(op: Pick<Op<LogOp>, "timestamp" | "author" | "seq">): Uint8Array {
  return concatBytes(u64be(op.timestamp), op.author, u64be(op.seq));
}

/** Returns the entry with its final key. */
function insert(table: StateTable, entry: Entry): Entry {
  const stored = table.get(entry.key);
  if (stored === undefined) return write(table, entry);
  const present = decodeEntry(entry.key, stored);
  const [least, other] = compareBytes(entry.hash, present.hash) < 0 ? [entry, present] : [present, entry];
  const moved = { ...other, key: concatBytes(entry.key, other.hash) };
  write(table, moved);
  write(table, least);
  return other === entry ? moved : entry;
}

function write(table: StateTable, entry: Entry): Entry {
  table.put(entry.key, concatBytes(entry.hash, entry.content));
  return entry;
}

/** Returns views of `stored`. Throws `corrupt` if the row is invalid. */
export function decodeEntry(key: Uint8Array, stored: Uint8Array): Entry {
  const isWhole =
    stored.length >= HASH_BYTES && (key.length === ORDER_KEY_BYTES || key.length === FORKED_KEY_BYTES);
  if (!isWhole) throw damagedState(`an entry's row of ${stored.length} bytes is invalid`);
  return { key, hash: stored.subarray(0, HASH_BYTES) as Hash, content: stored.subarray(HASH_BYTES) };
}

export function authorOfKey(key: Uint8Array): PubKey {
  return key.subarray(HLC_BYTES, HLC_BYTES + PUBKEY_BYTES) as PubKey;
}
