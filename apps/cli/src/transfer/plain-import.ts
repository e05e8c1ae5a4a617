/** Imports one JSON Lines or CSV file. It checks all lines before it writes the first one. */
import { counted, LatticeError, utf8 } from "@lattice/model";
import type { CommandArguments } from "../commands/command.ts";
import type { Context } from "../line/context.ts";
import { quoteWord } from "../line/quote.ts";
import { escapeText } from "../print/text.ts";
import { BatchWriter } from "./batch-writer.ts";
import { readCsv } from "./csv/read-csv.ts";
import type { PlainFormat } from "./format.ts";
import type { InputFile } from "./input-file.ts";
import { KeyValueStore } from "./key-value-store.ts";
import { readJsonLines } from "./read-json-lines.ts";
import { RepeatedKeys } from "./repeated-keys.ts";
import { ResumePoint } from "./resume-point.ts";
import type { RowSource } from "./row-source.ts";
import { StoreCalls } from "./store-calls.ts";
import { StoredEntries } from "./stored-entries.ts";
import { rememberColumns } from "./tables/column-order.ts";
import { readRows } from "./tables/read-rows.ts";
import { Table } from "./tables/table.ts";
import { openText } from "./text-file.ts";

/** Invalid lines that a failing import lists. With `--skip-invalid`, all are listed. */
const LISTED_COUNT_MAX = 20;
/** With other values of these flags, it is another import. */
const READING_FLAGS = ["key", "value", "prefix", "encoding", "delimiter", "header", "decimal"];

export class PlainImport {
  readonly #context: Context;
  readonly #args: CommandArguments;
  readonly #file: InputFile;
  readonly #doubts = new Set<string>();
  /** The lines that a table has refused in the check. */
  readonly #refusedLines = new Set<number>();
  #firstInvalidLine = Infinity;
  #validCount = 0;
  #invalidCount = 0;
  #deletedCount = 0;

  constructor(context: Context, args: CommandArguments, file: InputFile) {
    this.#context = context;
    this.#args = args;
    this.#file = file;
  }

  async run(format: PlainFormat): Promise<void> {
    const { output } = this.#context;
    const calls = await StoreCalls.open(this.#context);
    const table = Table.find(calls, this.#args, this.#file.path);
    const writtenCount = await this.#file.named(
      table === undefined ? this.#import(new KeyValueStore(calls), format) : this.#importRows(table, format),
    );
    const counts = {
      total_count: this.#validCount,
      written_count: writtenCount,
      invalid_count: this.#invalidCount,
      ...(table && { table: table.name }),
      ...(this.#args.has("delete-others") && { deleted_count: this.#deletedCount }),
    };
    if (output.json) return output.document({ file: this.#file.path, format, store: calls.id, ...counts });
    const verb = this.#args.has("dry-run") ? "would import" : "imported";
    const skipped =
      this.#invalidCount === 0 ? "" : `, without ${counted(this.#invalidCount, "invalid line")}`;
    const what = table ? counted(this.#validCount, "row") : counted(this.#validCount, "entry", "entries");
    const place = table ? ` into ${table.name}${changesText(table.counts)}` : "";
    const deleted = this.#args.has("delete-others")
      ? `, and ${this.#args.has("dry-run") ? "delete" : "deleted"} ${counted(this.#deletedCount, "other row")}`
      : "";
    output.line(escapeText(`${verb} ${what} from ${this.#file.name}${place}${skipped}${deleted}`));
  }

  /** A table writes no row that it already has, so an interrupted import needs no resume point. */
  async #importRows(table: Table, format: PlainFormat): Promise<number> {
    const args = this.#args;
    const text = await openText(this.#file, args.value("encoding"));
    const source = await readRows({ text, args, table }, format);
    for (const note of [...text.notes, ...source.notes]) this.#note(note);
    // Browsers and file managers number the copies of a file.
    const original = args.value("table") === undefined ? /^(.+?) ?\(\d+\)$/.exec(table.name)?.[1] : undefined;
    if (original !== undefined)
      this.#note(`the table is named like the file; for "${original}", pass --table ${quoteWord(original)}`);
    const checker = new BatchWriter(
      { write: (entries) => table.check(entries, { allowsNew: args.has("new") }) },
      { written: () => undefined, refused: (line, error) => this.#onRefusedInCheck(line, error) },
    );
    await this.#check(source, checker).catch((error: unknown) => {
      if (
        LatticeError.from(error).details["unknown"] === "table" &&
        (args.value("table") ?? original) === undefined
      )
        this.#note("the table is named like the file; --table chooses another");
      throw error;
    });
    this.#deletedCount = source.obsolete.length;
    if (args.has("dry-run")) return 0;
    const writer = new BatchWriter(table, {
      written: () => undefined,
      refused: (line, error) => this.#onRefused(line, error),
    });
    for await (const rows of source.rows("importing"))
      await writer.add(
        rows.filter((row) => "entry" in row).filter(({ line }) => !this.#refusedLines.has(line)),
      );
    await writer.finish();
    if (source.columns !== undefined) await rememberColumns(table, source.columns);
    await table.delete(source.obsolete);
    return table.counts.inserted + table.counts.updated;
  }

  /** A mistake in a name or a kind of value is usually in every line, and the way out is the same for all. */
  #onRefusedInCheck(line: number, error: LatticeError): void {
    const { unknown } = error.details;
    const message = error.message.replace(/^row 1: /, "");
    if (unknown !== undefined && (unknown !== "kind" || !this.#args.has("skip-invalid")))
      throw new LatticeError(error.code, `nothing was imported: line ${line}: ${message}`, {
        details: error.details,
      });
    this.#refusedLines.add(line);
    this.#validCount--;
    this.#reportInvalid(line, message);
  }

  /** Returns the number of entries that it wrote. */
  async #import(store: KeyValueStore, format: PlainFormat): Promise<number> {
    const args = this.#args;
    const text = await openText(this.#file, args.value("encoding"));
    const source = await (format === "jsonl" ? readJsonLines(text, args) : readCsv(text, args, format));
    for (const note of [...text.notes, ...source.notes]) this.#note(note);
    await this.#check(source);
    if (args.has("dry-run")) return 0;
    const identity = [store.id, text.digest, format, ...READING_FLAGS.map((flag) => args.value(flag))];
    return this.#write(source, store, new ResumePoint(this.#context.session.options.dataDirectory, identity));
  }

  async #check(source: RowSource, checker?: BatchWriter): Promise<void> {
    const keys = new RepeatedKeys();
    for await (const rows of source.rows("checking")) {
      for (const row of rows) {
        if ("problem" in row) this.#reportInvalid(row.line, row.problem);
        else {
          keys.add(row.entry.key);
          this.#validCount++;
          if (row.doubt !== undefined) this.#noteOnce(row.line, row.doubt);
        }
      }
      await checker?.add(rows.filter((row) => "entry" in row));
    }
    await checker?.finish();
    if (this.#invalidCount > 0 && (this.#validCount === 0 || !this.#args.has("skip-invalid"))) {
      const more = this.#invalidCount === 1 ? "is" : `and ${this.#invalidCount - 1} more are`;
      const remedy = this.#validCount === 0 ? "check the format" : "correct the file, or add --skip-invalid";
      throw new LatticeError(
        "invalid-argument",
        `line ${this.#firstInvalidLine} ${more} invalid, so nothing was imported: ${remedy}`,
      );
    }
    const lines = await keys.example(source.rows("checking"));
    if (lines === undefined) return;
    const place = `as in lines ${lines.join(" and ")}`;
    if (source.uniqueKey === undefined)
      return this.#warn(`keys repeat, ${place}; the last line of each key counts`);
    throw new LatticeError(
      "invalid-argument",
      `the column "${source.uniqueKey}" has duplicates, ${place}: choose the column of the ${checker ? "ids" : "keys"} with --key`,
    );
  }

  async #write(source: RowSource, store: KeyValueStore, resume: ResumePoint): Promise<number> {
    const doneLine = await this.#doneLine(source, store, resume);
    if (doneLine > 0) this.#note(`resuming after line ${doneLine}; --restart imports all lines again`);
    const writer = new BatchWriter(store, {
      written: (line) => resume.write(line),
      refused: (line, error) => this.#onRefused(line, error),
    });
    for await (const rows of source.rows("importing"))
      await writer.add(rows.filter((row) => "entry" in row).filter(({ line }) => line > doneLine));
    await writer.finish();
    resume.remove();
    return writer.writtenCount;
  }

  /** Any later write may have replaced imported rows, even one from an earlier file of the same command. */
  async #doneLine(source: RowSource, store: KeyValueStore, resume: ResumePoint): Promise<number> {
    const confirmedLine = this.#args.has("restart") ? 0 : resume.read();
    if (confirmedLine === 0) return 0;
    const stored = await StoredEntries.read(store.pages(utf8(this.#args.value("prefix") ?? "")));
    return stored.lastMatchingLine(source.rows("comparing"), confirmedLine);
  }

  #onRefused(line: number, { code, message }: LatticeError): void {
    if (!this.#args.has("skip-invalid"))
      throw new LatticeError(
        code,
        `line ${line}: ${message}; earlier lines are imported: correct it, or add --skip-invalid`,
      );
    this.#validCount--;
    this.#reportInvalid(line, message);
  }

  #reportInvalid(line: number, problem: string): void {
    this.#invalidCount++;
    this.#firstInvalidLine = Math.min(this.#firstInvalidLine, line);
    if (this.#invalidCount <= LISTED_COUNT_MAX || this.#args.has("skip-invalid"))
      this.#warn(`line ${line}: ${problem}`);
  }

  #noteOnce(line: number, doubt: string): void {
    if (!this.#doubts.has(doubt)) this.#note(`line ${line}: ${doubt}`);
    this.#doubts.add(doubt);
  }

  /** Programs need to know about guesses too, and `--json` hides notes. */
  #note(text: string): void {
    const { output } = this.#context;
    if (output.json) this.#warn(text);
    else output.note(escapeText(`${this.#file.name}: ${text}`));
  }

  #warn(text: string): void {
    this.#context.output.warn(`${this.#file.name}: ${text}`);
  }
}

function changesText({ inserted, updated, unchanged }: Table["counts"]): string {
  return updated + unchanged === 0 ? "" : ` (${inserted} new, ${updated} changed, ${unchanged} unchanged)`;
}
