/**
 * Turns a stored row into the message `Row`, which queries and streams send to their callers. Core; no I/O.
 *
 * Besides its values and files, the message says which write has set each field, which fields have a conflict between
 * concurrent writes, and which are the row's *tips*: the writes to it that no other write to it has seen. A device that
 * has the tips has the whole row, so an app can tell from them who has it. Rich texts are not in the message.
 */
import { readHeads, type Head } from "@lattice/kvstore/internal";
import { bytesKey } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import type { Conflict, FieldWrite, FileField, Row, Tip, Version } from "../gen/lattice/rows/v1/rows.ts";
import { CONFLICTS_BYTES_MAX, ENTRY_WEIGHT, TIP_COUNT_MAX } from "../limits.ts";
import { readCells } from "./cells.ts";
import { contentFields, contentOf, fileOf, isFile, REMOVED } from "./content.ts";
import { cellKey, EXISTENCE, SEEN_FIELD, type RowName } from "./keys.ts";
import type { RowReader } from "./lens.ts";
import { timeOf, versionsOf, type StoredRow } from "./stored-row.ts";

export interface Sized<Message> {
  readonly message: Message;
  /** An upper bound for its encoded size, with which callers fill a reply without encoding it. */
  readonly bytes: number;
}

/** An upper bound for the id, the author and the times of a row, and also for the names around a conflict. */
const OVERHEAD_BYTES = 256;
/**
 * An upper bound for one version of a conflict without its value.
 * `ENTRY_WEIGHT` covers the id and the author of a write.
 */
const VERSION_OVERHEAD_BYTES = 2 * ENTRY_WEIGHT;

/** Requires a row that was written. It may be deleted. */
export function rowMessage(read: RowReader, row: StoredRow): Sized<Row> {
  // Values are stored as JSON, so for speed the object is joined from texts such as `"title":"Crash"`,
  // and never parsed.
  const jsonMembers: string[] = [];
  const files: FileField[] = [];
  const writeById = new Map<string, FieldWrite>();
  const conflicts: Conflict[] = [];
  let conflictBytes = 0;

  for (const [field, { content, register }] of row.fields) {
    // A set hides a concurrent value of the same name.
    if (content === REMOVED || row.sets.has(field)) continue;
    if (isFile(content)) files.push(fileOf(field, content));
    else jsonMembers.push(`${JSON.stringify(field)}:${content}`);

    // A *register* keeps the concurrent writes of a field, its *heads*, and shows one. Fields that show the same write
    // share an item.
    const { id, author } = register.shown;
    const key = bytesKey(id);
    if (!writeById.has(key)) writeById.set(key, { id, author, timeMs: timeOf(id), fields: [] });
    writeById.get(key)!.fields.push(field);

    // All conflicts of a row share one limit.
    // Beyond it they are left out, and the fields still have their shown values.
    if (!register.conflicted || conflictBytes >= CONFLICTS_BYTES_MAX) continue;
    const conflict = conflictOf(read, row, { field, bytesMax: CONFLICTS_BYTES_MAX - conflictBytes });
    conflictBytes += conflict.bytes;
    // There is nothing to choose if only one version has fitted.
    if (conflict.message.versions.length > 1) conflicts.push(conflict.message);
  }

  // Each set becomes an array, which `value` sorts. `SEEN_FIELD` is left out, because it is internal: a delete notes in
  // it which child rows it has seen.
  for (const field of row.sets.keys())
    if (field !== SEEN_FIELD)
      jsonMembers.push(`${JSON.stringify(field)}:${JSON.stringify(row.value(field))}`);

  const tips = tipsOf(read, row);
  const { id, createdMs, updatedMs, origin } = row;
  return {
    message: {
      id,
      fields: `{${jsonMembers.join()}}`,
      files,
      // `origin` is the write that has inserted the row.
      author: read.lensOf?.(row.table)?.authorOf(row) ?? origin.author,
      createdMs,
      updatedMs,
      writes: [...writeById.values()],
      conflicts,
      tips,
    },
    bytes: OVERHEAD_BYTES + row.weight + conflictBytes + tips.length * ENTRY_WEIGHT,
  };
}

/**
 * Lists the concurrent versions of a field, the shown one first.
 * It ends before the first that does not fit into `bytesMax`.
 */
export function conflictOf(
  read: StateReader,
  row: RowName,
  { field, bytesMax }: { readonly field: string; readonly bytesMax: number },
): Sized<Conflict> {
  const versions: Version[] = [];
  let bytes = OVERHEAD_BYTES;
  for (const { head, content } of versionsOf(read, row, field)) {
    const versionBytes = VERSION_OVERHEAD_BYTES + (head.value?.length ?? 0);
    if (bytes + versionBytes > bytesMax) break;
    bytes += versionBytes;
    versions.push({
      id: head.id,
      author: head.author,
      timeMs: timeOf(head.id),
      ...contentFields(field, content),
    });
  }
  return { message: { field, versions }, bytes };
}

/**
 * Leaves out deletions, which store no sequence number. A row that exists can have a deletion among its heads, if a
 * concurrent edit has won over it.
 */
function tipsOf(read: StateReader, row: StoredRow): Tip[] {
  return existenceHeads(read, row)
    .filter(({ value }) => value !== undefined)
    .map((head) => ({ author: head.author, seq: Number(contentOf(head)) }));
}

/**
 * Returns the latest concurrent writes to a row that was written. Every write sets the row's register of existence: to
 * its own sequence number, or to no value if it deletes the row. So this returns the heads of that register: its latest
 * write, the *winner*, and any *losers*. Only losers need a further read. That read has a limit, because a writer can
 * create any number of them.
 */
export function existenceHeads(read: StateReader, row: StoredRow): readonly Head[] {
  const { winner, loserCount } = row.existence!;
  return loserCount === 0 ? [winner] : readHeads(readCells(read), cellKey(row, EXISTENCE), TIP_COUNT_MAX);
}
