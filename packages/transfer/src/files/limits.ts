/** The limits of an imported file. An import holds all of it in memory. */
import { refusal } from "../refusal.ts";

/** JavaScript has no string that is much longer. */
export const FILE_BYTES_MAX = 500_000_000;
/** Lines times columns. */
export const CELL_COUNT_MAX = 10_000_000;
/** Four times as many as a spreadsheet has. */
export const COLUMN_COUNT_MAX = 1 << 16;
/** The largest value of a key-value store fits, even if all of it is escaped. */
export const ROW_LENGTH_MAX = 4 << 20;
/** The levels of objects and lists in a line of JSON. */
export const DEPTH_MAX = 512;

export function assertFileSize(byteCount: number): void {
  if (byteCount > FILE_BYTES_MAX)
    throw refusal(`the file is larger than ${FILE_BYTES_MAX / 1e6} MB: split it`);
}

export function assertCellCount(count: number): void {
  if (count > CELL_COUNT_MAX)
    throw refusal(`the file has more than ${CELL_COUNT_MAX / 1e6} million cells: split it`);
}
