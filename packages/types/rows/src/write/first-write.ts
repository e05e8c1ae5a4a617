/**
 * Plans the insertion of a row that was never written and has only plain values, as most imported rows are. Such a write
 * replaces nothing, so it needs no draft. Core; no I/O.
 *
 * This exists only for speed. It refuses nothing, but leaves every other row to `RowDraft`, which has the rules and the
 * errors. A property test compares the two.
 */
import type { StateReader } from "@lattice/store";
import type { Birth, CellWrite, RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { ROW_BYTES_MAX, ROW_ENTRY_COUNT_MAX } from "../limits.ts";
import { idProblem } from "../names.ts";
import { CELLS, cellKey, EXISTENCE, NO_ELEMENT, recordKey, type RowName } from "../state/keys.ts";
import { surelyFits } from "./submit.ts";

export interface NewRow extends RowName {
  /** Default: the time of the write. */
  readonly createdMs?: number | undefined;
  /** Each is a `firstCell` of another field. */
  readonly cells: CellWrite[];
}

/** All first writes share this list, because an array for each cell would be most of an import's garbage. */
const NONE: never[] = Object.freeze([]) as never[];
const BIRTH: Birth = Object.freeze({ generation: 0, supersedes: NONE });

/** `field` must be a valid name, and `value` canonical JSON within the limit of a value. */
export function firstCell(field: string, value: string): CellWrite {
  return { field, element: NO_ELEMENT, value, supersedes: NONE };
}

/** Whether the id is valid, and no write has counted for the row. The name of the table must be valid. */
export function isUnwritten(read: StateReader, row: RowName): boolean {
  if (idProblem(row.id) !== undefined) return false;
  const cells = read.table(CELLS);
  // Layout 1 has no records, but an entry for the existence of each row.
  return !cells.has(recordKey(row)) && !cells.has(cellKey(row, EXISTENCE));
}

/** Requires `isUnwritten`. Returns undefined if the row may be too large. */
export function firstWrite({ table, id, createdMs, cells }: NewRow): RowWrite | undefined {
  const birth = createdMs === undefined ? BIRTH : { ...BIRTH, createdMs };
  const write = { table, id, isDeleted: false, supersedes: NONE, cells, texts: NONE, birth };
  return cells.length <= ROW_ENTRY_COUNT_MAX && surelyFits([write], ROW_BYTES_MAX) ? write : undefined;
}
