import type { LmdbRow } from "./row-cursor.ts";
import { EVERYTHING, type PlainRows, type Root } from "./rows.ts";

/** The size of a transaction. Uncommitted rows take memory. */
const TRANSACTION_BYTES = 4 << 20;

/** Calls `write` for each row in order, in as many write transactions of `root` as it takes. */
export function copyRows(from: PlainRows, root: Root, write: (row: LmdbRow) => void): void {
  for (let span = EVERYTHING; ;) {
    const last = root.transactionSync(() => {
      let bytes = 0;
      for (const row of from.scan(span)) {
        write(row);
        bytes += row.key.length + row.value.length;
        if (bytes >= TRANSACTION_BYTES) return row.key;
      }
      return undefined;
    });
    if (last === undefined) return;
    span = { ...EVERYTHING, lower: { key: last, included: false } };
  }
}
