/** The changes that take a write back. Core; no I/O. */
import { HEAD_COUNT_MAX, readHeads } from "@lattice/kvstore/internal";
import { bytesKey, equalBytes } from "@lattice/model";
import { Change_Kind, type Change, type FileField, type SetChange } from "../gen/lattice/rows/v1/rows.ts";
import { ENTRY_WEIGHT, UNDO_BYTES_MAX } from "../limits.ts";
import { cellsIn, readCells } from "../state/cells.ts";
import { fileOf, isFile, isValue, REMOVED } from "../state/content.ts";
import { rangeUnder, CELLS, rowKey } from "../state/keys.ts";
import type { StoredRow } from "../state/stored-row.ts";
import { lastTextWrites } from "../text/document-name.ts";
import type { CellChange, RowDraft } from "./row-draft.ts";
import type { Context } from "./submit.ts";
import { byteCount } from "../utf8.ts";

export function undoOf(drafts: readonly RowDraft[], context: Context): Change[] {
  const undo: Change[] = [];
  let bytes = 0;
  for (const draft of drafts.toReversed()) {
    const { stored, exists } = draft;
    if (draft.staysAbsent) continue;
    const { table, id } = stored;
    const add = (kind: Change_Kind, rest?: Partial<Change>): void => {
      undo.push({ kind, table, id, fields: "", files: [], unset: [], sets: [], references: [], ...rest });
      bytes += byteCount(table + id) + 16 + (rest?.seen?.ids.length ?? 0) * ENTRY_WEIGHT;
    };
    const changes = stored.existence === undefined ? [] : draft.changes();
    for (const { field, element, before, after } of changes)
      bytes += 16 + byteCount(field + field + element + before + after);
    if (!exists && stored.exists) add(Change_Kind.RESTORE, { expected: { fields: "", files: [] } });
    if (changes.length > 0) add(Change_Kind.UPDATE, reverted(changes));
    if (exists && !stored.exists)
      add(Change_Kind.DELETE, {
        expected: { fields: "", files: [] },
        seen: { ids: foreignWrites(stored, context) },
      });
    if (bytes > UNDO_BYTES_MAX) return [];
  }
  return undo;
}

/** The ids of the writes of other members that the row has. A rich text does not keep its authors, so its last write counts too. */
export function foreignWrites(row: StoredRow, { read, author }: Context): Uint8Array[] {
  if (row.existence === undefined) return [];
  const cells = [...read.table(CELLS).range(rangeUnder(rowKey(row)))].flatMap(([key, value]) =>
    cellsIn(key, value),
  );
  const heads = cells.flatMap(([key, { winner, loserCount }]) =>
    loserCount === 0 ? [winner] : readHeads(readCells(read), key, HEAD_COUNT_MAX),
  );
  const ids = heads.filter((head) => !equalBytes(head.author, author)).map(({ id }) => id);
  return [...new Map([...ids, ...lastTextWrites(read, row)].map((id) => [bytesKey(id), id])).values()];
}

function reverted(changes: readonly CellChange[]): Partial<Change> {
  const sets = new Map<string, SetChange>();
  for (const { field, element, before } of changes) {
    if (element === "") continue;
    if (!sets.has(field)) sets.set(field, { field, add: [], remove: [] });
    sets.get(field)![before === REMOVED ? "remove" : "add"].push(element);
  }
  const fields = changes.filter(({ element }) => element === "");
  const unset = fields.filter(({ before }) => before === REMOVED).map(({ field }) => field);
  return { ...sideOf(fields, "before"), unset, sets: [...sets.values()], expected: sideOf(fields, "after") };
}

function sideOf(
  changes: readonly CellChange[],
  side: "before" | "after",
): { fields: string; files: FileField[] } {
  const pairs = changes
    .filter((each) => isValue(each[side]))
    .map((each) => `${JSON.stringify(each.field)}:${each[side]}`);
  const files = changes.filter((each) => isFile(each[side])).map((each) => fileOf(each.field, each[side]));
  return { fields: `{${pairs.join()}}`, files };
}
