/**
 * The indexes that every node keeps of the rows that exist. Those of values are in memory; see select/table-index.ts. Core; no I/O.
 *
 *   counts  table 0 field 0 kind           → the number of rows; the field `id` counts all rows
 *   files   file [40] ‖ table 0 id 0 field → nothing; also the versions in conflict
 *
 * A write compares the entries of its rows before and after, so the indexes depend only on the state.
 */
import {
  bytesFromKey,
  bytesKey,
  decodeFileRef,
  encodeFileRef,
  FILE_REF_BYTES,
  readSeqBe,
  u64be,
  utf8,
  type FileRef,
} from "@lattice/model";
import type { StateReader, StateTx } from "@lattice/store";
import { textFieldsOf } from "../text/document-name.ts";
import { COUNTS, WIDE_IDS } from "./catalog.ts";
import { fileOf, isFile, kindOfContent, REMOVED } from "./content.ts";
import { NO_BYTES, rowKey } from "./keys.ts";
import { versionsOf, type StoredRow } from "./stored-row.ts";
import { decodeUtf8 } from "../utf8.ts";

export const FILES = "files";

/** The keys that a row has in each index. Those of `files` have one letter for each byte. */
export interface Entries {
  readonly counts: string[];
  readonly files: string[];
}

export function entriesOf(read: StateReader, row: StoredRow): Entries {
  const entries: Entries = { counts: [], files: [] };
  if (!row.exists) return entries;
  const count = (field: string, kind: string): number =>
    entries.counts.push(`${row.table}\0${field}\0${kind}`);
  count("id", "string");
  if (/[^\0-\ud7ff]/.test(row.id)) count(WIDE_IDS, "string");
  for (const [field, { content, register }] of row.fields) {
    if (row.sets.has(field)) continue;
    if (content !== REMOVED) count(field, kindOfContent(content));
    for (const version of register.conflicted ? versionsOf(read, row, field) : [{ content }]) {
      if (!isFile(version.content)) continue;
      const file = encodeFileRef(fileOf(field, version.content));
      entries.files.push(bytesKey(file) + bytesKey(utf8(`${rowKey(row)}\0${field}`)));
    }
  }
  for (const field of row.sets.keys()) count(field, "set");
  for (const field of textFieldsOf(read, row)) count(field, "text");
  return entries;
}

/** Changes the indexes for the rows of one write. */
export class IndexWriter {
  readonly #tx: StateTx;
  readonly #counts = new Map<string, number>();

  constructor(tx: StateTx) {
    this.#tx = tx;
  }

  replace(after: Entries, before: Entries = { counts: [], files: [] }): void {
    const files = new Set(after.files);
    for (const key of new Set(before.files))
      if (!files.delete(key)) this.#tx.table(FILES).delete(bytesFromKey(key));
    for (const key of files) this.#tx.table(FILES).put(bytesFromKey(key), NO_BYTES);
    for (const key of before.counts) this.#counts.set(key, (this.#counts.get(key) ?? 0) - 1);
    for (const key of after.counts) this.#counts.set(key, (this.#counts.get(key) ?? 0) + 1);
  }

  /** Counts more rows with these entries. */
  repeat({ counts }: Entries, rowCount: number): void {
    for (const key of counts) this.#counts.set(key, (this.#counts.get(key) ?? 0) + rowCount);
  }

  finish(): void {
    const table = this.#tx.table(COUNTS);
    for (const [name, change] of this.#counts) {
      if (change === 0) continue;
      const key = utf8(name);
      const count = readSeqBe(table.get(key) ?? NO_BYTES) + change;
      if (count === 0) table.delete(key);
      else table.put(key, u64be(count));
    }
  }
}

export function* filesInState(read: StateReader): Iterable<FileRef & { readonly name: Uint8Array }> {
  for (const [key] of read.table(FILES).range())
    yield { ...decodeFileRef(key), name: utf8(decodeUtf8(key, FILE_REF_BYTES).replaceAll("\0", "/")) };
}
