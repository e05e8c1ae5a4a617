/**
 * Merges one exported line into its row. Each cell has three values: the base, the file's and the table's. Core; no I/O.
 *
 *   the file   the table   result
 *   as base    any         nothing is written
 *   edited     as base     the file's value is written
 *   edited     changed     a conflict, unless both agree, or the field is a set
 */
import type { Json } from "../../../fields/json.ts";
import type { Fields } from "../../entry-fields.ts";
import { fieldOf, isField, type Base, type StoredRow } from "../row-lines.ts";
import { hasShown, isSameValue } from "./base.ts";

/** Undefined stands for no value. */
type Value = Json | undefined;

export interface Versions {
  readonly base: Base;
  /** The fields of the line, with an undefined value for each empty cell. */
  readonly fields: Fields;
  /** Undefined if the row was deleted after the export. */
  readonly stored: StoredRow | undefined;
}

export interface CellConflict {
  readonly field: string;
  readonly file: Value;
  readonly table: Value;
}

export interface MergedRow {
  /** The fields to send to the store. Undefined if the line changes nothing. */
  readonly fields: Fields | undefined;
  readonly conflicts: readonly CellConflict[];
  /** The fields that only the table has changed. */
  readonly newer: readonly string[];
}

/** With `prefersFile`, the file's side of each conflict is written. The result still lists the conflicts. */
export function mergeRow(versions: Versions, { prefersFile }: { prefersFile: boolean }): MergedRow {
  const { base, fields, stored } = versions;
  const writes = new Map<string, Value>();
  const conflicts: CellConflict[] = [];
  const newer: string[] = [];

  for (const field of Object.keys(fields).filter(isField)) {
    const cell = { field, file: fields[field] as Value, table: fieldOf(stored, field) };
    const isEdited = !hasShown(base, field, cell.file);
    if (stored === undefined) {
      if (isEdited) conflicts.push(cell);
    } else if (isSameValue(cell.file, cell.table)) continue;
    else if (!isEdited) newer.push(field);
    else if (hasShown(base, field, cell.table)) writes.set(field, cell.file);
    else {
      const elements = mergeSet(cell, versions);
      if (elements === undefined) conflicts.push(cell);
      else writes.set(field, elements);
    }
  }

  if (!prefersFile) return { fields: fieldsOf(writes, fields), conflicts, newer };
  // A deleted row comes back whole, and not only with its edited cells.
  if (stored === undefined && conflicts.length > 0) return { fields, conflicts, newer };
  for (const { field, file } of conflicts) writes.set(field, file);
  return { fields: fieldsOf(writes, fields), conflicts, newer };
}

/**
 * Returns the table's elements, with those added and removed that the file has added and removed. Returns undefined if
 * the field is not a set, or if the base has only its hash.
 */
function mergeSet(
  { field, file, table }: CellConflict,
  { base, fields, stored }: Versions,
): Json[] | undefined {
  // An empty set is the same as no value, so then only the line can say that the field is a set.
  const kinds = (table === undefined ? fields : stored!)["$kinds"] as StoredRow | undefined;
  if (fieldOf(kinds, field) !== "set" || Object.hasOwn(base.hashes, field)) return undefined;
  const [shown, edited, current] = [fieldOf(base.values, field), file, table].map(elementsOf);
  if (shown === undefined || edited === undefined || current === undefined) return undefined;
  return [...current.difference(shown.difference(edited)).union(edited.difference(shown))];
}

function elementsOf(value: Value = []): Set<Json> | undefined {
  return Array.isArray(value) ? new Set(value) : undefined;
}

function fieldsOf(writes: ReadonlyMap<string, Value>, line: Fields): Fields | undefined {
  if (writes.size === 0) return undefined;
  const emptied = [...writes.keys()].filter((field) => writes.get(field) === undefined);
  return {
    ...Object.fromEntries(writes),
    $kinds: line["$kinds"],
    ...(emptied.length > 0 && { $unset: emptied }),
  };
}
