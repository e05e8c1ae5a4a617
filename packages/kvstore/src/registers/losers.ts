/**
 * The heads of a key that did not win. Core; no I/O.
 *
 *   losers  SHA-256(key) ‖ id → author, value
 *   rivals  SHA-256(key) ‖ HLC ‖ author ‖ hash → id; losers with a value, in the order in which they would win
 *
 * If the winner is a removal, one lookup in the rivals finds the value to show. One author can create any
 * number of heads, so reads and writes must never iterate over losers without a limit.
 */
import { concatBytes, ID_BYTES, idHash, PUBKEY_BYTES, sha256, type IntentionId } from "@lattice/model";
import { damagedState, type StateTable, type StateTableReader } from "@lattice/store";
import { decodeLoser, encodeLoser, HLC_BYTES, type Head } from "./head.ts";

export interface LoserReader {
  readonly losers: StateTableReader;
  readonly rivals: StateTableReader;
}

export interface Losers extends LoserReader {
  readonly losers: StateTable;
  readonly rivals: StateTable;
}

export function addLoser(tables: Losers, keyHash: Uint8Array, head: Head): void {
  tables.losers.put(concatBytes(keyHash, head.id), encodeLoser(head));
  addRival(tables, keyHash, head);
}

/** Returns the loser, if it existed. */
export function removeLoser(
  { losers, rivals }: Losers,
  keyHash: Uint8Array,
  id: IntentionId,
): Head | undefined {
  const at = concatBytes(keyHash, id);
  const stored = losers.get(at);
  if (stored === undefined) return undefined;
  const loser = decodeLoser(id, stored);
  rivals.delete(rivalKey(keyHash, loser));
  losers.delete(at);
  return loser;
}

export function findLoser(losers: StateTableReader, key: Uint8Array, id: IntentionId): Head | undefined {
  const stored = losers.get(concatBytes(sha256(key), id));
  return stored && decodeLoser(id, stored);
}

/** Ignores removals. */
export function addRival({ rivals }: Losers, keyHash: Uint8Array, head: Head): void {
  if (head.value !== undefined) rivals.put(rivalKey(keyHash, head), head.id);
}

export function greatestRival({ losers, rivals }: LoserReader, key: Uint8Array): Head | undefined {
  const keyHash = sha256(key);
  const end = new Uint8Array(ID_BYTES + PUBKEY_BYTES).fill(0xff);
  const range = { gte: keyHash, lte: concatBytes(keyHash, end), reverse: true, limit: 1 };
  for (const [, id] of rivals.range(range)) {
    const stored = losers.get(concatBytes(keyHash, id));
    if (stored === undefined) throw damagedState("an index refers to a missing head");
    return decodeLoser(id as IntentionId, stored);
  }
  return undefined;
}

/** Latest first. */
export function* losersOf(losers: StateTableReader, key: Uint8Array): Iterable<Head> {
  const keyHash = sha256(key);
  const end = new Uint8Array(ID_BYTES).fill(0xff);
  for (const [at, stored] of losers.range({ gte: keyHash, lte: concatBytes(keyHash, end), reverse: true })) {
    yield decodeLoser(at.subarray(keyHash.length) as IntentionId, stored);
  }
}

function rivalKey(keyHash: Uint8Array, { id, author }: Head): Uint8Array {
  return concatBytes(keyHash, id.subarray(0, HLC_BYTES), author, idHash(id));
}
