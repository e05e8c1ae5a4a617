/**
 * Reads one column of a CSV file. Each cell is as exported, or another spelling of what was exported, or possible damage,
 * or else an edit. Every cell of a file that is not an export is an edit.
 */
import { counted } from "@lattice/model";
import type { Fault, ImportOptions } from "../options.ts";
import { quoted } from "../quote.ts";
import type { Json } from "../row.ts";
import { LEFT_OUT, Unreadable, type Cell, type Column, type ReadColumn } from "./column.ts";
import { isDamage, isError, isLoss } from "./damage.ts";
import { declaredType, EditReader } from "./edit-reader.ts";
import { valueOfExported } from "./export-cells.ts";
import { isSameJson, unquoted } from "./json.ts";
import { lacksPoint, originalsOf, spells } from "./readings.ts";

type Reading = ReadColumn["values"][number];

/** The reading of a cell that is not as exported, until it has one. */
const CHANGED = Symbol("changed");

export function readColumn(column: Column, options: ImportOptions): ReadColumn {
  return new ColumnReader(column, options).read();
}

class ColumnReader {
  readonly #column: Column;
  readonly #options: ImportOptions;
  readonly #declared: "text" | "number" | undefined;
  readonly #missing: ReadonlySet<string>;
  readonly #faults: Fault[] = [];
  readonly #respelled: Cell[] = [];
  readonly #leftOut: Cell[] = [];
  #keepsPoints: boolean | undefined;

  constructor(column: Column, options: ImportOptions) {
    this.#column = column;
    this.#options = options;
    this.#declared = declaredType(column, options);
    this.#missing = new Set(this.#declared === "text" || column.isText ? [] : options.missing);
  }

  read(): ReadColumn {
    const { cells } = this.#column;
    const known = cells.map((cell) => this.#readUnchanged(cell));
    const changed = cells.filter((_cell, at) => known[at] === CHANGED);
    const edits = new EditReader(changed, this.#column, this.#options);
    const values = known.map((value, at) =>
      value === CHANGED ? this.#readChanged(cells[at]!, edits) : value,
    );
    return { values, faults: this.#faults, notes: [...edits.notes, ...this.#notes()] };
  }

  #readUnchanged(cell: Cell): Reading | typeof CHANGED {
    const { text, stored, hint, wasShown } = cell;
    if (this.#mayBeAsExported(cell)) {
      const value = this.#column.isText ? text : valueOfExported(text, hint);
      if (text === stored || isSameJson(value, stored)) return stored;
      if (wasShown?.(value)) return value;
    }
    return this.#missing.size > 0 && this.#missing.has(text.trim()) ? undefined : CHANGED;
  }

  /** A cell of an export is read like any other if the options ask for another type than the stored value has. */
  #mayBeAsExported(cell: Cell): boolean {
    if (!isOfExport(cell)) return false;
    if (this.#declared === undefined || !this.#options.new || this.#column.isText) return true;
    return typeof cell.stored !== (this.#declared === "text" ? "number" : "string");
  }

  #readChanged(cell: Cell, edits: EditReader): Reading {
    const { text, stored } = cell;
    const original = text !== "" && this.#mayBeAsExported(cell) ? this.#originalOf(cell) : undefined;
    if (original !== undefined) {
      this.#respelled.push(cell);
      return original;
    }
    const value = edits.read(cell);
    if (stored !== undefined && !isOfExport(cell) && this.#isStored(cell, value)) return stored;
    if (this.#options.converted !== "store" && this.#mayBeDamaged(cell)) return this.#refuseDamage(cell);
    return value instanceof Unreadable ? this.#refuse(cell, value.reason) : value;
  }

  /** Returns the exported value, if the cell is a spelling of it. */
  #originalOf({ text, stored, wasShown }: Cell): Json | undefined {
    if (wasShown !== undefined && !wasShown(stored))
      for (const value of originalsOf(text))
        if (wasShown(value) && (value === text || this.#spells(text, value))) return value;
    return stored !== undefined && this.#spells(text, stored) ? stored : undefined;
  }

  #spells(text: string, value: Json): boolean {
    if (!lacksPoint(text, value)) return spells(text, value);
    // A spreadsheet that has made 125 of `0.125` has done so with all such cells.
    this.#keepsPoints ??=
      this.#options.decimal === "point" || this.#column.cells.some((cell) => /^-?0\.\d{3}$/.test(cell.text));
    return !this.#keepsPoints;
  }

  /** Whether a cell of another file has the stored value. If it has several readings, any of them counts. */
  #isStored({ text, stored }: Cell, value: Json | undefined | Unreadable): boolean {
    if (value instanceof Unreadable) return spells(text, stored!);
    // An export that has lost its last columns still has the quotes around a formula.
    return (
      isSameJson(value, stored) || (text !== stored && !this.#column.isText && unquoted(text) === stored)
    );
  }

  #mayBeDamaged(cell: Cell): boolean {
    const { text, stored } = cell;
    if (stored === undefined) return cell.wasShown !== undefined && isError(text);
    if (this.#mayBeAsExported(cell)) return isDamage(text, stored);
    return text !== "" && isLoss(text, stored);
  }

  #refuseDamage(cell: Cell): Reading {
    const { converted, nameOption } = this.#options;
    if (converted === "keep") {
      this.#leftOut.push(cell);
      return LEFT_OUT;
    }
    const origin = cell.stored === undefined ? "a formula" : quoted(cell.stored);
    const remedy = `${nameOption("converted", "keep")} leaves such cells out, and ${nameOption("converted", "store")} takes them as edits`;
    return this.#refuse(cell, `may be an edit, or what a spreadsheet has made of ${origin}; ${remedy}`);
  }

  #refuse({ line, text }: Cell, reason: string): Reading {
    this.#faults.push({ line, text: `${quoted(text)} in column ${quoted(this.#column.name)} ${reason}` });
    return LEFT_OUT;
  }

  #notes(): string[] {
    return [
      ...this.#noteOn(this.#respelled, "with only another spelling of the exported value"),
      ...this.#noteOn(this.#leftOut, `that ${this.#options.nameOption("converted", "keep")} leaves out`),
    ];
  }

  #noteOn(cells: readonly Cell[], what: string): string[] {
    if (cells.length === 0) return [];
    const { text, line } = cells[0]!;
    const count = counted(cells.length, "cell");
    return [
      `column ${quoted(this.#column.name)} has ${count} ${what}, such as ${quoted(text)} in line ${line}`,
    ];
  }
}

function isOfExport({ hint, wasShown }: Cell): boolean {
  return hint !== undefined || wasShown !== undefined;
}
