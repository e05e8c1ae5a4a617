/**
 * A row of the log with the boot of the machine on which the store was opened. Closing the store removes it.
 * Core.
 *
 * While there are unoffered intentions (see `OfferedLog`), the row ends with a mark. `wasSentSince` says why.
 */
import { utf8 } from "@lattice/model";
import type { Table, TableReader } from "@lattice/storage";

const OPENED_KEY = utf8("opened-on-boot");
const MARK = " unoffered";

interface OpeningNote {
  /** Empty if the store was closed properly. */
  readonly boot: string;
  readonly isMarked: boolean;
}

export function readOpening(meta: TableReader): OpeningNote {
  const row = meta.get(OPENED_KEY);
  const text = row === undefined ? "" : new TextDecoder().decode(row);
  const isMarked = text.endsWith(MARK);
  return { boot: isMarked ? text.slice(0, -MARK.length) : text, isMarked };
}

/** Changes only the given fields. */
export function noteOpening(meta: Table, change: Partial<OpeningNote>): void {
  const { boot, isMarked } = { ...readOpening(meta), ...change };
  const text = isMarked ? boot + MARK : boot;
  if (text === "") meta.delete(OPENED_KEY);
  else meta.put(OPENED_KEY, utf8(text));
}
