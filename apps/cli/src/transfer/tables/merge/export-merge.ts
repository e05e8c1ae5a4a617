/**
 * Decides what an edited export may change in its table, and tells the user what it leaves. It keeps the changes that
 * the table has had since the export, unless a flag says otherwise:
 *
 *   --prefer-file   the file wins each conflict; untouched cells still write nothing
 *   --overwrite     the bases are ignored, so the file sets the table back
 *
 * A base counts only in the table and the row that it came from. Any other line is written whole, such as one that is
 * copied into another table, or one of release 0.5.
 */
import { counted } from "@lattice/model";
import type { CommandArguments } from "../../../commands/command.ts";
import type { Fields } from "../../entry-fields.ts";
import { fieldOf, isField, type RowLine, type RowLines, type StoredRow } from "../row-lines.ts";
import type { Table } from "../table.ts";
import { isSameValue, originOf } from "./base.ts";
import type { Conflict } from "./conflicts.ts";
import { mergeRow, type MergedRow } from "./merge-row.ts";
import { ExportMarks } from "./row-marks.ts";

/** Counts cells or rows of one kind, and keeps the place of the first as an example. */
class Tally {
  count = 0;
  example = "";

  add(line: number, field?: string): void {
    if (this.count++ > 0) return;
    this.example = field === undefined ? `line ${line}` : `"${field}" in line ${line}`;
  }

  /** Returns no note if nothing was counted. */
  notes(noun: string, textOf: (what: string, example: string) => string): string[] {
    const example = this.count === 1 ? this.example : `such as ${this.example}`;
    return this.count === 0 ? [] : [textOf(counted(this.count, noun), example)];
  }
}

export class ExportMerge {
  readonly #table: Table;
  readonly #origin: string;
  readonly #prefersFile: boolean;
  readonly #overwrites: boolean;
  readonly #marks = new ExportMarks();
  readonly #origins = new Set<string>();
  #hasBaseColumn = false;

  readonly #conflicts: Conflict[] = [];
  readonly #deletionNotes: string[] = [];
  /** The values that only the table has changed. */
  readonly #newer = new Tally();
  /** The untouched lines whose rows are gone. */
  readonly #deleted = new Tally();
  /** The cells that win a conflict. */
  readonly #preferred = new Tally();
  /** The values that exported lines without a base replace. */
  readonly #replaced = new Tally();
  /** The exported lines without a base whose rows the table lacks. */
  readonly #restored = new Tally();
  /** A file that fills an empty table is a copy, and brings nothing back. */
  #isTableEmpty = false;

  constructor(table: Table, args: CommandArguments) {
    this.#table = table;
    this.#origin = originOf(table);
    this.#prefersFile = args.has("prefer-file");
    this.#overwrites = args.has("overwrite");
  }

  /** The conflicts that stay as the table has them. Like `notes`, they are complete after `review` and `deletable`. */
  get conflicts(): readonly Conflict[] {
    return this.#conflicts;
  }

  /** Whether the file adds rows that may have been deleted after the export. */
  get mayRestoreRows(): boolean {
    return this.#restored.count > 0 && !this.#isTableEmpty;
  }

  get notes(): string[] {
    return [
      ...this.#newer.notes(
        "value",
        (what, example) =>
          `the table keeps ${what} that changed after the export (${example}); --overwrite sets such values back`,
      ),
      ...this.#deleted.notes(
        "row",
        (what, example) =>
          `the table has lost ${what} since the export (${example}); --overwrite brings such rows back`,
      ),
      ...this.#preferred.notes("conflict", (what, example) => `the file wins ${what} (${example})`),
      ...this.#replaced.notes(
        "value",
        (what, example) =>
          `the file replaces ${what} (${example}) that may be newer than the export; only a CSV export of this table, with its column $base, keeps newer values`,
      ),
      ...(this.mayRestoreRows
        ? this.#restored.notes(
            "row",
            (what, example) =>
              `the file adds ${what} (${example}) that may have been deleted after the export; only a CSV export of this table, with its column $base, leaves such rows out`,
          )
        : []),
      ...this.#deletionNotes,
    ];
  }

  /** Compares all exported lines with their rows, before anything is written. */
  async review(file: RowLines): Promise<void> {
    if (this.#overwrites) return;
    this.#hasBaseColumn = file.hasBaseColumn;
    for await (const part of file.lines("merging")) {
      const lines = part.filter((line) => "fields" in line);
      const exported = lines.filter(({ fields }) => file.isExport || fields["$created"] !== undefined);
      const rows = await this.#table.rows(exported.flatMap(({ id }) => id ?? []));
      for (const line of exported)
        this.#reviewLine(line, line.id === undefined ? undefined : rows.get(line.id));
    }
    if (this.#restored.count > 0) this.#isTableEmpty = (await this.#table.count()) === 0;
  }

  /** Returns the fields to send for a line, or undefined if it changes nothing. */
  fieldsOf(line: RowLine, stored: StoredRow | undefined): Fields | undefined {
    return (this.#merged(line, stored) ?? line).fields;
  }

  /** Takes the rows that the file lacks, and returns the ids of those that `--delete-others` may delete. */
  deletable(rows: readonly StoredRow[]): string[] {
    // A file whose lines are all deleted no longer says where it is from, so it may be from this table.
    const isFromHere = this.#origins.has(this.#origin) || (this.#hasBaseColumn && this.#origins.size === 0);
    if (!isFromHere) return rows.map((row) => row["id"] as string);

    const { shown, changed, added, uncertain } = this.#marks.classify(rows);
    if (added.length > 0)
      this.#deletionNotes.push(
        `the table keeps ${counted(added.length, "row")} added after the export; --overwrite deletes such rows too`,
      );
    for (const id of uncertain) this.#conflicts.push({ kind: "row-uncertain", id });
    if (this.#prefersFile) return [...shown, ...changed];
    for (const id of changed) this.#conflicts.push({ kind: "row-changed", id });
    return shown;
  }

  #reviewLine(line: RowLine, stored: StoredRow | undefined): void {
    const { base } = line;
    if (base !== undefined) this.#origins.add(base.origin);
    if (base?.origin === this.#origin) this.#marks.add(base);

    const merged = this.#merged(line, stored);
    if (merged === undefined) {
      for (const field of replacedFields(line.fields, stored)) this.#replaced.add(line.line, field);
      const wasExported = line.id !== undefined && line.fields["$created"] !== undefined;
      if (wasExported && base === undefined && stored === undefined) this.#restored.add(line.line);
      return;
    }
    for (const field of merged.newer) this.#newer.add(line.line, field);
    if (stored === undefined && merged.conflicts.length === 0) this.#deleted.add(line.line);
    const kind = stored === undefined ? "row-deleted" : "cell-changed";
    for (const cell of merged.conflicts)
      if (this.#prefersFile) this.#preferred.add(line.line, cell.field);
      else this.#conflicts.push({ kind, id: line.id!, line: line.line, ...cell });
  }

  /** Returns undefined if the line has no base that counts. */
  #merged({ id, base, fields }: RowLine, stored: StoredRow | undefined): MergedRow | undefined {
    if (this.#overwrites || base?.origin !== this.#origin || base.id !== id) return undefined;
    return mergeRow({ base, fields, stored }, { prefersFile: this.#prefersFile });
  }
}

function replacedFields(fields: Fields, stored: StoredRow | undefined): string[] {
  return Object.keys(fields).filter((field) => {
    const before = fieldOf(stored, field);
    if (!isField(field) || before === undefined) return false;
    // JSON Lines keeps the digits of a number, and parsing them makes `3.50` equal to 3.5.
    const value = fields[field];
    return value === undefined || !isSameValue(JSON.parse(JSON.stringify(value)), before);
  });
}
