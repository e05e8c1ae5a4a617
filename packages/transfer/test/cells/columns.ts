/** Builds columns as an import does, and reads them. */
import { LEFT_OUT, type Cell, type Column } from "../../src/cells/column.ts";
import { cellsOfRow, kindsOfCell } from "../../src/cells/export-cells.ts";
import { isSameJson } from "../../src/cells/json.ts";
import { readColumn } from "../../src/cells/read-column.ts";
import type { ImportOptions } from "../../src/options.ts";
import type { Json } from "../../src/row.ts";

export type Choices = Partial<ImportOptions & Pick<Column, "name" | "kinds" | "sample" | "isText">>;
export type Value = Json | undefined;

export interface Result {
  /** What the store has afterwards, if it takes every value that is not untouched. */
  readonly values: Value[];
  readonly faults: string;
  readonly notes: string;
}

export function exported(value: Value): { text: string; hint: Json } {
  const row = { id: "r", fields: new Map(value === undefined ? [] : [["v", value]]) };
  const [text, kinds] = cellsOfRow(row, ["v", "$kinds"], { guards: true });
  return { text: text!, hint: kindsOfCell(kinds!)!.get("v") ?? null };
}

export function readForeign(
  texts: readonly string[],
  choices: Choices = {},
  stored: readonly Value[] = [],
): Result {
  return read(
    texts.map((text, at) => ({ line: at + 2, text, stored: stored[at] })),
    choices,
  );
}

/** `shown` is what the export has shown, and `stored` what the store has now. Further texts are new lines. */
export function readExport(
  shown: readonly Value[],
  texts: readonly string[],
  {
    stored = shown,
    hasMarks = true,
    ...choices
  }: Choices & { stored?: readonly Value[]; hasMarks?: boolean } = {},
): Result {
  const cells = texts.map((text, at) => ({
    line: at + 2,
    text,
    stored: stored[at],
    hint: choices.isText ? null : exported(shown[at]).hint,
    wasShown: hasMarks && at < shown.length ? (value: Value) => isSameJson(value, shown[at]) : undefined,
  }));
  return read(cells, choices);
}

function read(cells: readonly Cell[], choices: Choices): Result {
  const sample = cells.flatMap(({ stored }) => (stored === undefined ? [] : [stored]));
  const kinds = [...new Set(sample.map((value) => typeof value))];
  const { values, faults, notes } = readColumn(
    { name: "v", delimiter: ",", kinds, sample, cells, ...choices },
    { format: "csv", nameOption: (name, value) => `<${name} ${value}>`, ...choices },
  );
  return {
    values: values.map((value, at) => {
      const { stored, wasShown } = cells[at]!;
      return value === LEFT_OUT || (wasShown?.(value) && !choices.overwrite) ? stored : value;
    }),
    faults: faults.map(({ text }) => text).join("\n"),
    notes: notes.join("\n"),
  };
}
