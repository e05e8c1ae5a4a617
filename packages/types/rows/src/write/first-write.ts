/**
 * Plans the insertion of a row that was never written and has only plain values, as most imported rows are. Such a write
 * replaces nothing, so it needs no draft. Core; no I/O.
 *
 * This exists only for speed. It refuses nothing, but leaves every other row to `RowDraft`, which has the rules and the
 * errors. A property test compares the two.
 */
import type { StateReader } from "@lattice/store";
import type { Birth, CellWrite, RowWrite, TextWrite } from "../gen/lattice/rows/v1/rows.ts";
import { ROW_BYTES_MAX, ROW_ENTRY_COUNT_MAX } from "../limits.ts";
import { idProblem } from "../names.ts";
import { CELLS, cellKey, EXISTENCE, NO_ELEMENT, recordKey, type RowName } from "../state/keys.ts";
import { surelyFits } from "./submit.ts";

export interface NewRow extends RowName {
  /** Default: the time of the write. */
  readonly createdMs?: number | undefined;
  /** No two may have the same field. */
  readonly cells: FirstCell[];
}

/** All first writes share this list, because an array for each cell would be most of an import's garbage. */
const NONE: never[] = Object.freeze([]) as never[];
const BIRTH: Birth = Object.freeze({ generation: 0, supersedes: NONE });

// These two are classes for speed. V8 sees that the objects of a literal outlive a collection during the first write, and
// from then on allocates them in its old generation, which slows every later collection. It does not do that for a class.

export class FirstCell implements CellWrite {
  readonly field: string;
  readonly element: string = NO_ELEMENT;
  readonly value: string;
  readonly supersedes: Uint8Array[] = NONE;

  /** `field` must be a valid name, and `value` canonical JSON within the limit of a value. */
  constructor(field: string, value: string) {
    this.field = field;
    this.value = value;
  }
}

class FirstWrite implements RowWrite {
  readonly table: string;
  readonly id: string;
  readonly isDeleted: boolean = false;
  readonly supersedes: Uint8Array[] = NONE;
  readonly birth: Birth;
  readonly cells: CellWrite[];
  readonly texts: TextWrite[] = NONE;

  constructor({ table, id, createdMs, cells }: NewRow) {
    this.table = table;
    this.id = id;
    this.birth = createdMs === undefined ? BIRTH : { ...BIRTH, createdMs };
    this.cells = cells;
  }
}

/** Whether the id is valid, and no write has counted for the row. The name of the table must be valid. */
export function isUnwritten(read: StateReader, row: RowName): boolean {
  if (idProblem(row.id) !== undefined) return false;
  const cells = read.table(CELLS);
  // Layout 1 has no records, but an entry for the existence of each row.
  return !cells.has(recordKey(row)) && !cells.has(cellKey(row, EXISTENCE));
}

/** Requires `isUnwritten`. Returns undefined if the row may be too large. */
export function firstWrite(row: NewRow): RowWrite | undefined {
  const write = new FirstWrite(row);
  return row.cells.length <= ROW_ENTRY_COUNT_MAX && surelyFits([write], ROW_BYTES_MAX) ? write : undefined;
}
