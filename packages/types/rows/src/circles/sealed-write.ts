/** Turns a write that was planned on opened values into the one that is stored. Core; no I/O. */
import { HEAD_COUNT_MAX } from "@lattice/kvstore/internal";
import { LatticeError } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import type { Circle } from "@lattice/store/internal/circles";
import type { CellWrite, RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { shownName } from "../rules.ts";
import { REMOVED } from "../state/content.ts";
import { cellName, NO_ELEMENT, type RowName } from "../state/keys.ts";
import { headsOf, StoredRow } from "../state/stored-row.ts";
import { RowDraft } from "../write/row-draft.ts";
import { isLocked, writtenValueOf } from "./circle-lens.ts";
import { looksSealed, needsMissingKey, openValue, sealValue } from "./sealed-value.ts";

interface Sealing {
  /** The state without lenses. */
  readonly read: StateReader;
  readonly circle: Circle;
  readonly plainFields: ReadonlySet<string>;
}

/** The circle must be ready if the write has a value. */
export function sealWrite(write: RowWrite, sealing: Omit<Sealing, "read">): RowWrite {
  const { table, id } = write;
  const cells = write.cells.map((cell) => {
    const { field, value } = cell;
    // Readers would try to open a plain value that looks sealed.
    const isPlain = sealing.plainFields.has(field) && !looksSealed(value);
    if (!hasValue(cell) || isPlain) return cell;
    return { ...cell, value: sealValue(sealing.circle, { table, id, field }, value) };
  });
  return { ...write, cells };
}

export function hasValue({ element, value }: CellWrite): boolean {
  return element === NO_ELEMENT && value !== REMOVED;
}

/** Makes a write also replace the forged rows and versions, which its plan has not seen. */
export function replacingForgeries(write: RowWrite, sealing: Sealing): RowWrite {
  const stored = new StoredRow(sealing.read, write);
  if (stored.existence === undefined) return write;
  // A plan that has seen the row replaces its latest writes.
  if (write.supersedes.length === 0) return overHiddenRow(write, stored, sealing);

  const cells = write.cells.map((cell) => {
    const hasRivals = cell.element === NO_ELEMENT && stored.fields.get(cell.field)?.register.conflicted;
    return hasRivals
      ? { ...cell, supersedes: [...cell.supersedes, ...forgedIds(stored, cell, sealing)] }
      : cell;
  });
  return { ...write, cells };
}

/** Makes an insertion replace a hidden row. It refuses a row that waits for a key, which is somebody's work. */
function overHiddenRow(write: RowWrite, stored: StoredRow, { read, circle }: Sealing): RowWrite {
  if (stored.exists && isLocked(circle, stored)) throw lockedError(stored);
  const draft = new RowDraft(read, stored);
  draft.delete();
  draft.insert();
  const emptying = draft.write()!;

  const cellByName = new Map(emptying.cells.map((cell) => [cellName(cell), cell]));
  for (const cell of write.cells)
    cellByName.set(cellName(cell), { ...cell, supersedes: cellByName.get(cellName(cell))?.supersedes ?? [] });
  return { ...emptying, cells: [...cellByName.values()] };
}

/** A forged version would show again after a removal, and then hide the row. */
function forgedIds(row: RowName, { field }: CellWrite, { read, circle }: Sealing): Uint8Array[] {
  const place = { table: row.table, id: row.id, field };
  const forged = headsOf(read, row, cellName({ field }), HEAD_COUNT_MAX).filter((head) => {
    const value = writtenValueOf(head);
    return openValue(circle, place, value) === undefined && !needsMissingKey(circle, value);
  });
  return forged.map(({ id }) => id);
}

export function lockedError({ table, id }: RowName): LatticeError {
  return new LatticeError(
    "unavailable",
    `this device lacks the key for the row "${id}" of "${shownName(table)}": wait until another device of the circle is online`,
  );
}
