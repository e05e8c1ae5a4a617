/**
 * Keeps two indexes on disk current: how many rows have each field, and which files the rows need. Deleted rows are in
 * neither. The indexes of values, which queries use, are a cache; see select/table-index.ts. Core; no I/O.
 *
 *   counts  table 0 field 0 kind                      → u64, big-endian: the number of rows
 *   files   hash [32] ‖ size u64 ‖ table 0 id 0 field → nothing; a field in conflict has an entry for each version
 *
 * `0` is a zero byte, and a *kind* is a type of content, such as "string" or "set". The field `id` counts all rows.
 *
 * `apply` does not derive the changes from the op. It compares the entries of each row before and after the write, so
 * the indexes depend only on the state, and not on the order of writes.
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
import { decodeUtf8 } from "../utf8.ts";
import { countKey, COUNTS, WIDE_IDS, WIDE_LETTER } from "./catalog.ts";
import { fileOf, isFile, kindOfContent, REMOVED } from "./content.ts";
import { NO_BYTES, rowKey } from "./keys.ts";
import { versionsOf, type StoredRow } from "./stored-row.ts";

export const FILES = "files";

/** The keys that one row has in each index. They are texts, so that maps and sets can compare them. */
export interface Entries {
  readonly counts: readonly string[];
  /** These keys are binary, so they are in the form of `bytesKey`, with one letter for each byte. */
  readonly files: readonly string[];
}

export function entriesOf(read: StateReader, row: StoredRow): Entries {
  const counts: string[] = [];
  const files: string[] = [];
  if (!row.exists) return { counts, files };

  const { table } = row;
  counts.push(countKey(table, "id", "string"));
  // Keys sort by UTF-8 and queries by UTF-16, which differs for *wide* letters such as emoji. A query can take the
  // order of the keys for the order of the ids only if this count is zero.
  if (WIDE_LETTER.test(row.id)) counts.push(countKey(table, WIDE_IDS, "string"));

  for (const [field, { content, register }] of row.fields) {
    // A set hides a concurrent value of the same name, so the field counts only as a set, below.
    if (row.sets.has(field)) continue;
    if (content !== REMOVED) counts.push(countKey(table, field, kindOfContent(content)));

    // A person may still choose any version of a conflict, so the files of all must stay.
    const versions = register.conflicted ? versionsOf(read, row, field) : [{ content }];
    for (const version of versions) {
      if (!isFile(version.content)) continue;
      const file = encodeFileRef(fileOf(field, version.content));
      files.push(bytesKey(file) + bytesKey(utf8(`${rowKey(row)}\0${field}`)));
    }
  }

  for (const field of row.sets.keys()) counts.push(countKey(table, field, "set"));
  for (const field of textFieldsOf(read, row)) counts.push(countKey(table, field, "text"));
  return { counts, files };
}

/**
 * Changes the indexes for several rows. Rows mostly change the same counts, so it adds the changes up in memory, and
 * `finish` writes each count once. The entries of files are written at once.
 */
export class IndexWriter {
  readonly #tx: StateTx;
  /** The change in the number of rows that have each list of counts. Rows that are alike can share one list. */
  readonly #rowChanges = new Map<Entries["counts"], number>();

  constructor(tx: StateTx) {
    this.#tx = tx;
  }

  /** Replaces the entries of one row. Without `before`, the row had none. */
  replace(after: Entries, before?: Entries): void {
    if (before !== undefined) this.repeat(before, -1);
    this.repeat(after, 1);
    if (after.files.length === 0 && !before?.files.length) return;

    // Two versions of a field can have the same file, and so the same key. The sets remove such repeats. A key that is
    // in both lists needs no write, so what remains in `addedFiles` is new.
    const addedFiles = new Set(after.files);
    for (const key of new Set(before?.files)) {
      const isKept = addedFiles.delete(key);
      if (!isKept) this.#tx.table(FILES).delete(bytesFromKey(key));
    }
    for (const key of addedFiles) this.#tx.table(FILES).put(bytesFromKey(key), NO_BYTES);
  }

  /**
   * Counts further rows that have these entries, and leaves their files out.
   * A rebuild of the indexes uses it for rows that are alike.
   */
  repeat({ counts }: Entries, rowCount: number): void {
    this.#rowChanges.set(counts, (this.#rowChanges.get(counts) ?? 0) + rowCount);
  }

  finish(): void {
    const changes = new Map<string, number>();
    for (const [counts, rowCount] of this.#rowChanges)
      for (const name of counts) changes.set(name, (changes.get(name) ?? 0) + rowCount);

    const table = this.#tx.table(COUNTS);
    for (const [name, change] of changes) {
      if (change === 0) continue;
      const key = utf8(name);
      // `readSeqBe` reads an empty array as zero.
      const count = readSeqBe(table.get(key) ?? NO_BYTES) + change;
      if (count === 0) table.delete(key);
      else table.put(key, u64be(count));
    }
  }
}

/** Tells the node which files it must keep. Each is named TABLE/ID/FIELD. */
export function* filesInState(read: StateReader): Iterable<FileRef & { readonly name: Uint8Array }> {
  for (const [key] of read.table(FILES).range())
    yield { ...decodeFileRef(key), name: utf8(decodeUtf8(key, FILE_REF_BYTES).replaceAll("\0", "/")) };
}
