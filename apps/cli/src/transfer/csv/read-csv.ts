/** Reads entries from a CSV file. */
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
  const named = file.column(args.value("key")) ?? findKeyName(names);
  const key = named ?? names[0]!;
  const value = file.column(args.value("value")) ?? onlyOtherColumn(names, key);
  const mapping = { key, value, prefix: args.value("prefix") ?? "" };
  if (named === undefined && header !== undefined)
    file.notes.push(`the keys come from the column "${key}"; --key chooses another`);
  await file.findDecimalCommas((name) => name !== key && name === (value ?? name), {
    isExport: names.includes("value_base64"),
  });
  const rowOf = ({ line, cells, doubt }: CsvLine): Row => {
    const row = toRow(line, unguardFormulas(cells), mapping);
    return "problem" in row ? row : { ...row, doubt: row.doubt ?? doubt };
  };
  return {
    notes: file.notes,
    uniqueKey: named === undefined ? key : undefined,
    async *rows(activity) {
      for await (const lines of file.lines(activity))
        yield lines.map((each) => ("problem" in each ? each : rowOf(each)));
    },
  };
}

function onlyOtherColumn(names: readonly string[], key: string): string | undefined {
  const others = new Set(names.map((name) => name.replace(/^(key|value)_base64$/, "$1")));
  others.delete(key);
  return others.size === 1 ? [...others][0] : undefined;
}
