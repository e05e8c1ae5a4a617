import { readSheet } from "../../src/files/read-sheet.ts";
import type { Sheet } from "../../src/files/sheet.ts";
import type { ImportOptions } from "../../src/options.ts";
import type { Target } from "../../src/targets/target.ts";

export type Choices = Partial<ImportOptions> & { shape?: Target["shape"] };

export function read(content: string | Uint8Array, { shape, ...choices }: Choices = {}): Sheet {
  const bytes = typeof content === "string" ? Buffer.from(content) : content;
  const nameOption: ImportOptions["nameOption"] = (name, value = "") => `--${name} ${value}`.trim();
  return readSheet(bytes, { format: "csv", nameOption, ...choices }, shape);
}

/** Returns the names of the columns, and then the cells of each line. Throws the first fault. */
export function grid(content: string | Uint8Array, choices?: Choices): unknown[] {
  const { columns, lines, faults } = read(content, choices);
  if (faults[0]) throw new Error(`line ${faults[0].line}: ${faults[0].text}`);
  return [columns, ...lines.map(({ cells }) => cells)];
}
