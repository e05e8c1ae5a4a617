/**
 * The register engine: the state of each key in a store type with keys. Core; no I/O.
 *
 * There are four tables, named after the first:
 *   rows     key → winner, number of losers
 *   losers   SHA-256(key) ‖ id → author, value; every head except the winner
 *   graves   SHA-256(key) ‖ id → count; ids that were named while they were not live
 *   removed  key → nothing; keys whose winner is a removal, so that counting keys is free
 * and three indexes, which are not part of the digest:
 *   conflicts  key → nothing; keys with more than one head
 *   rivals     the losers that have a value; see losers.ts
 *   revived    key → nothing; keys that show a value although their winner is a removal
 * An ordinary write touches only the first table. Losers have their own rows because one author can create any
 * number of heads of one key, and a single row with all of them could exceed the limit of the storage.
 *
 * The rule: a write w of a key is live iff no other write of that key names w's id. Honest authors name only
 * what they have seen, which was applied before. But a hostile author can name writes outside its causal past,
 * and then nodes apply the two in different orders. So the state must distinguish "named, not here yet" from
 * "named and superseded long ago" without storing every id. It counts instead. For an id x of a key, let n be
 * the number of applied writes of the key that name x, and let a be 1 if x itself was applied as a write of the
 * key, otherwise 0.
 *
 * Invariants
 *  1. x is a head iff a = 1 and n = 0.
 *  2. The grave of x contains n - a if n > a. Otherwise x has no grave.
 *  3. Every step preserves both:
 *       x is named, live (n=0, a=1):  x is no longer a head, no grave.          n=1, a=1: n - a = 0.
 *       x is named, not live:         the grave's count rises by one.           n - a rises by one, from 0 or more.
 *       x arrives, has a grave:       the grave's count falls by one, no head.  a=1, n - a falls by one.
 *       x arrives, has no grave:      x becomes a head.                         a=0 and no grave, so n = 0.
 *     So heads and graves depend on the set of applied writes, not on their order. This needs neither causal
 *     order nor honest authors, only that each write is applied once and names an id once.
 *  4. A write names only ids that are older than itself (`refusalOfWrite`). So nothing names the latest write of
 *     a key: every key that was ever written has a head, the winner is the greatest of *all* its writes, and it
 *     never becomes an older write. A write that names the winner is later than every other, so it is the next
 *     winner; a loser never is.
 *  5. The winner is the greatest head by (HLC, author, hash). `loserCount` is the number of other heads. A key is
 *     in `removed` iff its winner is a removal. With 1 and 2, every row is a function of the set of writes.
 *  6. A key shows the greatest head that has a value, and does not exist only if no head has one. So a removal
 *     affects only the values that its author had seen. Unlike the winner, the shown value can become an older
 *     one.
 *
 * Cost: among honest authors, a grave remains only when two concurrent writes supersede the same head. It takes
 * one row of 73 bytes, while the two intentions take 300 bytes or more. A hostile author pays 40 bytes for each
 * grave. Such graves are never deleted, because the write could still arrive.
 */
import {
  assert,
  bytesKey,
  concatBytes,
  equalBytes,
  ID_BYTES,
  sha256,
  type Hash,
  type IntentionId,
} from "@lattice/model";
import { damagedState, type StateTable } from "@lattice/store";
import { compareHeads, compareTime, decodeRow, encodeRow, type Head, type Row } from "./head.ts";
import { HEAD_COUNT_MAX } from "../limits.ts";
import { addLoser, removeLoser } from "./losers.ts";
import { isConflicted, toRegister, type Register } from "./read-registers.ts";
import type { Registers } from "./register-tables.ts";

export interface RegisterWrite extends Head {
  /** Ids of the heads that it replaces. */
  readonly supersedes: readonly Uint8Array[];
}

export interface RegisterChange {
  readonly before: Register | undefined;
  readonly after: Register;
}

/** Why a write is rejected; undefined if it is valid. Takes untrusted input; depends only on the write. */
export function refusalOfWrite(write: Pick<RegisterWrite, "id" | "supersedes">): string | undefined {
  const { id, supersedes } = write;
  if (supersedes.length > HEAD_COUNT_MAX) {
    return `it supersedes ${supersedes.length} heads; at most ${HEAD_COUNT_MAX} may be named`;
  }
  for (const named of supersedes) {
    if (named.length !== ID_BYTES)
      return `it supersedes an id of ${named.length} bytes; an id has ${ID_BYTES}`;
    if (compareTime(named as IntentionId, id) >= 0) return "it supersedes what is not older than itself";
  }
  return undefined;
}

/** `refusalOfWrite` must have accepted the write, and an op must write each key only once. */
export function applyWrite(registers: Registers, key: Uint8Array, write: RegisterWrite): RegisterChange {
  // An ordinary write does not need the hash.
  let hash: Hash | undefined;
  const keyHash = (): Hash => (hash ??= sha256(key));
  const stored = registers.rows.get(key);
  const before = stored === undefined ? undefined : toRegister(registers, key, decodeRow(stored));
  let winner: Head | undefined = before?.winner;
  let loserCount = before?.loserCount ?? 0;

  for (const id of distinct(write.supersedes)) {
    if (winner !== undefined && equalBytes(winner.id, id)) winner = undefined;
    else if (loserCount > 0 && removeLoser(registers, keyHash(), id)) loserCount -= 1;
    else addToGrave(registers.graves, concatBytes(keyHash(), id), 1);
  }
  if (registers.graves.count() === 0 || !takeFromGrave(registers.graves, concatBytes(keyHash(), write.id))) {
    const loser = winner !== undefined && compareHeads(winner, write) > 0 ? write : winner;
    if (loser !== write) winner = write;
    if (loser !== undefined) {
      addLoser(registers, keyHash(), loser);
      loserCount += 1;
    }
  }
  assert(winner !== undefined, "4: what names the winner becomes the winner");

  const row = { winner, loserCount };
  registers.rows.put(key, encodeRow(row));
  const change = { before, after: toRegister(registers, key, row) };
  if (isPlain(before) && isPlain(row)) return change;
  noteKey(registers, "removed", key, change);
  noteConflict(registers, key, change);
  return change;
}

function distinct(ids: readonly Uint8Array[]): Iterable<IntentionId> {
  if (ids.length < 2) return ids as readonly IntentionId[];
  return new Map(ids.map((id) => [bytesKey(id), id as IntentionId])).values();
}

/** A grave with the count 0 is deleted. */
function addToGrave(graves: StateTable, at: Uint8Array, step: 1 | -1): void {
  const stored = graves.get(at);
  const count = (stored === undefined ? 0 : decodeCount(stored)) + step;
  if (count === 0) graves.delete(at);
  else graves.put(at, encodeCount(count));
}

function takeFromGrave(graves: StateTable, at: Uint8Array): boolean {
  if (!graves.has(at)) return false;
  addToGrave(graves, at, -1);
  return true;
}

const COUNT_BYTES = 4;

function encodeCount(count: number): Uint8Array {
  const out = new Uint8Array(COUNT_BYTES);
  new DataView(out.buffer).setUint32(0, count);
  return out;
}

function decodeCount(bytes: Uint8Array): number {
  if (bytes.length !== COUNT_BYTES) throw damagedState(`a grave's row of ${bytes.length} bytes is invalid`);
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength).getUint32(0);
}

export function noteConflict(registers: Registers, key: Uint8Array, change: RegisterChange): void {
  noteKey(registers, "conflicts", key, change);
  noteKey(registers, "revived", key, change);
}

/** Whether the key is in none of the tables of keys. */
function isPlain(row: Row | undefined): boolean {
  return row === undefined || (row.loserCount === 0 && row.winner.value !== undefined);
}

function isRemoved(register: Register): boolean {
  return register.winner.value === undefined;
}

function isRevived(register: Register): boolean {
  return isRemoved(register) && register.shown.value !== undefined;
}

/** Tables of keys, and which keys belong in them. */
const KEY_TABLES = { removed: isRemoved, conflicts: isConflicted, revived: isRevived };

function noteKey(
  registers: Registers,
  table: keyof typeof KEY_TABLES,
  key: Uint8Array,
  { before, after }: RegisterChange,
): void {
  const holds = KEY_TABLES[table];
  const was = before !== undefined && holds(before);
  const is = holds(after);
  if (is && !was) registers[table].put(key, new Uint8Array());
  if (was && !is) registers[table].delete(key);
}
