/**
 * Reads the entries of a key-value store from an imported CSV file.
 *
 * The keys come from the column that `--key` names, or else from "key" or "id", or else from the first
 * column. The values come from the column that `--value` names, or else from the only other column. If there
 * are several others, each value is a JSON object of them all.
 */
import type { CommandArguments } from "../../commands/command.ts";
import { findKeyName, toRow, type Row } from "../entry-fields.ts";
import type { RowSource } from "../row-source.ts";
import type { TextFile } from "../text-file.ts";
import { CsvFile, type CsvLine } from "./csv-file.ts";
import { unguardFormulas } from "./formulas.ts";

export async function readCsv(
  text: TextFile,
  args: CommandArguments,
  format: "csv" | "tsv",
): Promise<RowSource> {
  const file = await CsvFile.open(text, args, { format, isTable: false });
  const { names, header } = file.layout;
  const namedKey = file.column(args.value("key")) ?? findKeyName(names);
  const key = namedKey ?? names[0]!;
  const value = file.column(args.value("value")) ?? onlyOtherColumn(names, key);
  const mapping = { key, value, prefix: args.value("prefix") ?? "" };
  // Without a header, the columns have no names that the note could show.
  if (namedKey === undefined && header !== undefined)
    file.notes.push(`the keys come from the column "${key}"; --key chooses another`);

  // Numbers are rewritten only in values, never in keys. The column "value_base64" shows that the file is an export.
  const isInValue = (name: string): boolean => name !== key && (value === undefined || name === value);
  await file.findDecimalCommas(isInValue, { isExport: names.includes("value_base64") });

  const rowOf = ({ line, cells, caveat }: CsvLine): Row => {
    const row = toRow(line, unguardFormulas(cells), mapping);
    // A row has only one caveat. One about its key or fields takes precedence over one about its quotes.
    return "problem" in row ? row : { ...row, caveat: row.caveat ?? caveat };
  };
  return {
    notes: file.notes,
    isSheetExport: names.includes("value_base64"),
    // If the first column is only a guess, repeated keys show that the guess is wrong.
    uniqueKey: namedKey === undefined ? key : undefined,
    async *rows(activity) {
      for await (const lines of file.lines(activity))
        yield lines.map((each) => ("problem" in each ? each : rowOf(each)));
    },
  };
}

/** An export has "key_base64" and "value_base64" too, which count as their plain columns. */
function onlyOtherColumn(names: readonly string[], key: string): string | undefined {
  const others = new Set(names.map((name) => name.replace(/^(key|value)_base64$/, "$1")));
  others.delete(key);
  return others.size === 1 ? [...others][0] : undefined;
}
