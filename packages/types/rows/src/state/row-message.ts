/** A row as replies have it. Core; no I/O. */
import { readHeads, type Head } from "@lattice/kvstore/internal";
import { bytesKey } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import type { Conflict, FieldWrite, FileField, Row, Tip, Version } from "../gen/lattice/rows/v1/rows.ts";
import { CONFLICTS_BYTES_MAX, ENTRY_WEIGHT, TIP_COUNT_MAX } from "../limits.ts";
import { readCells } from "./cells.ts";
import { contentFields, contentOf, fileOf, isFile, REMOVED } from "./content.ts";
import { cellKey, EXISTENCE, SEEN_FIELD, type RowName } from "./keys.ts";
import { timeOf, versionsOf, type StoredRow } from "./stored-row.ts";

export interface Sized<Message> {
  readonly message: Message;
  /** At least its encoded size. */
  readonly bytes: number;
}

/** Covers the id, the author and the times of a row, or the names around a conflict. */
const ROW_WEIGHT = 256;

/** Needs a row that was written. */
export function rowMessage(read: StateReader, row: StoredRow): Sized<Row> {
  const pairs: string[] = [];
  const files: FileField[] = [];
  const writes = new Map<string, FieldWrite>();
  const conflicts: Conflict[] = [];
  let conflictBytes = 0;
  for (const [field, { content, register }] of row.fields) {
    if (content === REMOVED || row.sets.has(field)) continue;
    if (isFile(content)) files.push(fileOf(field, content));
    else pairs.push(`${JSON.stringify(field)}:${content}`);
    const { id, author } = register.shown;
    const key = bytesKey(id);
    if (!writes.has(key)) writes.set(key, { id, author, timeMs: timeOf(id), fields: [] });
    writes.get(key)!.fields.push(field);
    if (!register.conflicted || conflictBytes >= CONFLICTS_BYTES_MAX) continue;
    const conflict = conflictOf(read, row, { field, bytesMax: CONFLICTS_BYTES_MAX - conflictBytes });
    conflictBytes += conflict.bytes;
    if (conflict.message.versions.length > 1) conflicts.push(conflict.message);
  }
  for (const field of row.sets.keys())
    if (field !== SEEN_FIELD) pairs.push(`${JSON.stringify(field)}:${JSON.stringify(row.value(field))}`);
  const tips = tipsOf(read, row);
  const { id, createdMs, updatedMs, origin } = row;
  const fields = `{${pairs.join()}}`;
  return {
    message: {
      id,
      fields,
      files,
      author: origin.author,
      createdMs,
      updatedMs,
      writes: [...writes.values()],
      conflicts,
      tips,
    },
    bytes: ROW_WEIGHT + row.weight + conflictBytes + tips.length * ENTRY_WEIGHT,
  };
}

/** Leaves out the versions that do not fit. */
export function conflictOf(
  read: StateReader,
  row: RowName,
  { field, bytesMax }: { readonly field: string; readonly bytesMax: number },
): Sized<Conflict> {
  const versions: Version[] = [];
  let bytes = ROW_WEIGHT;
  for (const { head, content } of versionsOf(read, row, field)) {
    const more = 2 * ENTRY_WEIGHT + (head.value?.length ?? 0);
    if (bytes + more > bytesMax) break;
    bytes += more;
    versions.push({
      id: head.id,
      author: head.author,
      timeMs: timeOf(head.id),
      ...contentFields(field, content),
    });
  }
  return { message: { field, versions }, bytes };
}

/** A deletion that an edit has outlived is left out. */
function tipsOf(read: StateReader, row: StoredRow): Tip[] {
  return existenceHeads(read, row)
    .filter(({ value }) => value !== undefined)
    .map((head) => ({ author: head.author, seq: Number(contentOf(head)) }));
}

export function existenceHeads(read: StateReader, row: StoredRow): readonly Head[] {
  const { winner, loserCount } = row.existence!;
  return loserCount === 0 ? [winner] : readHeads(readCells(read), cellKey(row, EXISTENCE), TIP_COUNT_MAX);
}
