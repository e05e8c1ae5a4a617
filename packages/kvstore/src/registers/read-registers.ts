/** Reads registers. Core; no I/O. */
import { equalBytes, type FileRef } from "@lattice/model";
import { damagedState, type StateRange, type StateReader } from "@lattice/store";
import { isSameContent } from "../content.ts";
import { COMPARED_BYTES_MAX, HEAD_COUNT_MAX } from "../limits.ts";
import { compareHeads, decodeRow, rowFile, rowLoserCount, rowValue, type Head, type Row } from "./head.ts";
import { greatestRival, losersOf, type LoserReader } from "./losers.ts";
import { readRegisters, type RegisterReader } from "./register-tables.ts";

/** A key as readers see it. */
export interface Register extends Row {
  /** The greatest head that has a value, or the winner if none has one. */
  readonly shown: Head;
  /** Whether its heads differ. It is not stored, so that it does not change the digest. */
  readonly conflicted: boolean;
}

/** Undefined if the key was never written. A removed key shows no value. */
export function readRegister(registers: RegisterReader, key: Uint8Array): Register | undefined {
  const stored = registers.rows.get(key);
  return stored === undefined ? undefined : toRegister(registers, key, decodeRow(stored));
}

export function toRegister(losers: LoserReader, key: Uint8Array, row: Row): Register {
  const isSettled = row.winner.value !== undefined || row.loserCount === 0;
  return {
    winner: row.winner,
    loserCount: row.loserCount,
    shown: isSettled ? row.winner : (greatestRival(losers, key) ?? row.winner),
    conflicted: row.loserCount > 0 && headsDiffer(losers, key, row),
  };
}

/** One author can create any number of heads, so beyond a limit they count as different without being compared. */
function headsDiffer({ losers }: LoserReader, key: Uint8Array, { winner, loserCount }: Row): boolean {
  const bytes = loserCount * (winner.value?.length ?? 0);
  if (loserCount >= HEAD_COUNT_MAX || bytes > COMPARED_BYTES_MAX) return true;
  for (const loser of losersOf(losers, key)) if (!isSameContent(loser, winner)) return true;
  return false;
}

export interface ShownValue {
  readonly value: Uint8Array | undefined;
  readonly file: FileRef | undefined;
  readonly conflicted: boolean;
}

const ABSENT: ShownValue = { value: undefined, file: undefined, conflicted: false };

/** The hot path: with a single head, it decodes only the value. `name` is that of the registers. */
export function readValue(state: StateReader, name: string, key: Uint8Array): ShownValue {
  const stored = state.table(name).get(key);
  if (stored === undefined) return ABSENT;
  const value = rowValue(stored);
  if (rowLoserCount(stored) === 0) return { value, file: rowFile(stored), conflicted: false };
  const { shown, conflicted } = toRegister(readRegisters(state, name), key, decodeRow(stored));
  return { value: shown.value, file: shown.file, conflicted };
}

export function isConflicted(register: Register | undefined): boolean {
  return register?.conflicted === true;
}

/** Returns the heads that people choose from: only the shown one, unless the key is in conflict. */
export function readChoices(registers: RegisterReader, key: Uint8Array): readonly Head[] {
  const register = readRegister(registers, key);
  if (register === undefined) return [];
  return register.conflicted ? readHeads(registers, key, HEAD_COUNT_MAX) : [register.shown];
}

/**
 * Returns the shown head, then the others, greatest first. If there are more than `countMax`, the oldest are
 * left out.
 */
export function readHeads(registers: RegisterReader, key: Uint8Array, countMax: number): readonly Head[] {
  const register = readRegister(registers, key);
  if (register === undefined) return [];
  const { winner, shown, loserCount } = register;
  if (loserCount === 0) return [winner];
  const others = winner === shown ? [] : [winner];
  for (const loser of losersOf(registers.losers, key)) {
    if (others.length >= countMax - 1) break;
    if (!equalBytes(loser.id, shown.id)) others.push(loser);
  }
  // The table is ordered by time and hash, but heads of the same time are ordered by author first.
  return [shown, ...others.sort((a, b) => compareHeads(b, a))];
}

/** Returns keys in order, including removed ones. */
export function* rangeRegisters(
  registers: RegisterReader,
  range: StateRange,
): Iterable<readonly [key: Uint8Array, register: Register]> {
  for (const [key, stored] of registers.rows.range(range)) {
    yield [key, toRegister(registers, key, decodeRow(stored))];
  }
}

/** Returns keys with more than one head in order, including those whose heads are equal. */
export function* rangeConflicts(
  registers: RegisterReader,
  range: StateRange,
): Iterable<readonly [key: Uint8Array, register: Register]> {
  for (const [key] of registers.conflicts.range(range)) {
    const register = readRegister(registers, key);
    if (register === undefined) throw damagedState("an index refers to a missing key");
    yield [key, register];
  }
}

/** Counts the keys that show a value. */
export function countKeys(registers: RegisterReader): number {
  return registers.rows.count() - registers.removed.count() + registers.revived.count();
}

/** Counts the keys in the range that show a value, by iterating over them. */
export function countKeysIn(registers: RegisterReader, range: StateRange): number {
  let count = 0;
  for (const [key, stored] of registers.rows.range(range)) {
    const isShown =
      rowValue(stored) !== undefined || (rowLoserCount(stored) > 0 && registers.revived.has(key));
    if (isShown) count += 1;
  }
  return count;
}
