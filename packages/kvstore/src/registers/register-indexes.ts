/** Rebuilds the indexes of registers from the other tables. Core; no I/O. */
import { sha256 } from "@lattice/model";
import type { StoreIndexes } from "@lattice/store";
import { decodeRow, type Row } from "./head.ts";
import { addHeadFile } from "./head-files.ts";
import { addRival, losersOf } from "./losers.ts";
import { toRegister } from "./read-registers.ts";
import { openRegisters, type Registers } from "./register-tables.ts";
import { noteConflict } from "./open-register.ts";

/** Keys per step. */
const STEP_COUNT = 500;

export function registerIndexes(name: string): StoreIndexes {
  return {
    tables: [`${name}-conflicts`, `${name}-rivals`, `${name}-revived`, `${name}-files`],
    fill: (tx, after) => fill(openRegisters(tx, name), after),
  };
}

function fill(registers: Registers, after: Uint8Array | undefined): Uint8Array | undefined {
  let last: Uint8Array | undefined;
  let count = 0;
  for (const [key, stored] of registers.rows.range({ ...(after && { gt: after }), limit: STEP_COUNT })) {
    indexRegister(registers, key, decodeRow(stored));
    last = key;
    count += 1;
  }
  return count < STEP_COUNT ? undefined : last;
}

/** Adds one key to the indexes. */
export function indexRegister(registers: Registers, key: Uint8Array, row: Row): void {
  addHeadFile(registers, key, row.winner);
  if (row.loserCount === 0) return;
  const keyHash = sha256(key);
  for (const loser of losersOf(registers.losers, key)) {
    addRival(registers, keyHash, loser);
    addHeadFile(registers, key, loser);
  }
  noteConflict(registers, key, { before: undefined, after: toRegister(registers, key, row) });
}
