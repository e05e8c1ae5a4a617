/** The heads, graves and dormant writes of one key while they change. Core; no I/O. See registers.ts for the invariants. */
import {
  bytesKey,
  concatBytes,
  equalBytes,
  ID_BYTES,
  sha256,
  type Hash,
  type IntentionId,
} from "@lattice/model";
import { damagedState } from "@lattice/store";
import { dormantKey } from "./dormant.ts";
import { compareHeads, compareTime, decodeRow, encodeRow, type Head, type Row } from "./head.ts";
import { addHeadFile, removeHeadFile } from "./head-files.ts";
import { addLoser, losersOf, removeLoser } from "./losers.ts";
import { toRegister, type Register } from "./read-registers.ts";
import type { Registers } from "./register-tables.ts";

/** `before` or `after` is undefined if the key has no write that counts. */
export interface RegisterChange {
  readonly before: Register | undefined;
  readonly after: Register | undefined;
}

export class OpenRegister {
  readonly #registers: Registers;
  readonly #key: Uint8Array;
  readonly #before: Register | undefined;
  /** The hash of the key. It is computed on first use, because an ordinary write does not need it. */
  #hash: Hash | undefined;
  /** Undefined after the winner was removed. The next one is chosen at the end. */
  #winner: Head | undefined;
  #loserCount: number;

  constructor(registers: Registers, key: Uint8Array) {
    this.#registers = registers;
    this.#key = key;
    const stored = registers.rows.get(key);
    this.#before = stored === undefined ? undefined : toRegister(registers, key, decodeRow(stored));
    this.#winner = this.#before?.winner;
    this.#loserCount = this.#before?.loserCount ?? 0;
  }

  addHead(head: Head): void {
    addHeadFile(this.#registers, this.#key, head);
    // A head that is later than the former winner beats all losers.
    if (this.#before !== undefined && compareTime(head.id, this.#before.winner.id) <= 0) this.#promoteLoser();
    const winner = this.#winner;
    const loser = winner !== undefined && compareHeads(winner, head) > 0 ? head : winner;
    if (loser !== head) this.#winner = head;
    if (loser === undefined) return;
    addLoser(this.#registers, this.#keyHash, loser);
    this.#loserCount += 1;
  }

  /** Returns whether it was a head. */
  removeHead(id: IntentionId): boolean {
    const isWinner = this.#winner !== undefined && equalBytes(this.#winner.id, id);
    const head = isWinner ? this.#winner : this.#takeLoser(id);
    if (head === undefined) return false;
    if (isWinner) this.#winner = undefined;
    removeHeadFile(this.#registers, this.#key, head);
    return true;
  }

  #takeLoser(id: IntentionId): Head | undefined {
    const loser = this.#loserCount > 0 ? removeLoser(this.#registers, this.#keyHash, id) : undefined;
    if (loser !== undefined) this.#loserCount -= 1;
    return loser;
  }

  addToGrave(id: IntentionId): void {
    const at = concatBytes(this.#keyHash, id);
    const stored = this.#registers.graves.get(at);
    this.#registers.graves.put(at, encodeCount((stored === undefined ? 0 : decodeCount(stored)) + 1));
  }

  /** Returns whether it had a grave. A grave with the count 0 is deleted. */
  takeFromGrave(id: IntentionId): boolean {
    const { graves } = this.#registers;
    if (graves.count() === 0) return false;
    const at = concatBytes(this.#keyHash, id);
    const stored = graves.get(at);
    if (stored === undefined) return false;
    if (decodeCount(stored) === 1) graves.delete(at);
    else graves.put(at, encodeCount(decodeCount(stored) - 1));
    return true;
  }

  putDormant(id: IntentionId, supersedes: readonly Uint8Array[]): void {
    this.#registers.graves.put(dormantKey(this.#keyHash, id), concatBytes(...distinct(supersedes)));
  }

  /** Returns what a dormant write supersedes; undefined if it is not dormant. */
  takeDormant(id: IntentionId): IntentionId[] | undefined {
    const at = dormantKey(this.#keyHash, id);
    const stored = this.#registers.graves.get(at);
    if (stored === undefined) return undefined;
    if (stored.length % ID_BYTES !== 0)
      throw damagedState(`a dormant write's row of ${stored.length} bytes is invalid`);
    this.#registers.graves.delete(at);
    const count = stored.length / ID_BYTES;
    return Array.from(
      { length: count },
      (_, n) => stored.slice(n * ID_BYTES, (n + 1) * ID_BYTES) as IntentionId,
    );
  }

  save(): RegisterChange {
    const registers = this.#registers;
    const key = this.#key;
    const before = this.#before;
    this.#promoteLoser();
    const row = this.#winner && { winner: this.#winner, loserCount: this.#loserCount };
    if (row === undefined) registers.rows.delete(key);
    else registers.rows.put(key, encodeRow(row));
    const change = { before, after: row && toRegister(registers, key, row) };
    if (isPlain(before) && isPlain(row)) return change;
    noteKey(registers, "removed", key, change);
    noteConflict(registers, key, change);
    return change;
  }

  /** Only taking a write back can leave losers without a winner. */
  #promoteLoser(): void {
    if (this.#winner !== undefined || this.#loserCount === 0) return;
    let best: Head | undefined;
    for (const loser of losersOf(this.#registers.losers, this.#key)) {
      if (best !== undefined && compareTime(loser.id, best.id) < 0) break;
      if (best === undefined || compareHeads(loser, best) > 0) best = loser;
    }
    if (best === undefined) throw damagedState("a key counts heads that are missing");
    this.#takeLoser(best.id);
    this.#winner = best;
  }

  get #keyHash(): Hash {
    return (this.#hash ??= sha256(this.#key));
  }
}

export function distinct(ids: readonly Uint8Array[]): Iterable<IntentionId> {
  if (ids.length < 2) return ids as readonly IntentionId[];
  return new Map(ids.map((id) => [bytesKey(id), id as IntentionId])).values();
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

function hasLosers(register: Register): boolean {
  return register.loserCount > 0;
}

function isRevived(register: Register): boolean {
  return isRemoved(register) && register.shown.value !== undefined;
}

/** Tables of keys, and which keys belong in them. */
const KEY_TABLES = { removed: isRemoved, conflicts: hasLosers, revived: isRevived };

function noteKey(
  registers: Registers,
  table: keyof typeof KEY_TABLES,
  key: Uint8Array,
  { before, after }: RegisterChange,
): void {
  const holds = KEY_TABLES[table];
  const was = before !== undefined && holds(before);
  const is = after !== undefined && holds(after);
  if (is && !was) registers[table].put(key, new Uint8Array());
  if (was && !is) registers[table].delete(key);
}
