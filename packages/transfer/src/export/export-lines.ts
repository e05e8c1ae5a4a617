import { LatticeError } from "@lattice/model";
import { cellsOfRow } from "../cells/export-cells.ts";
import { jsonText } from "../cells/json.ts";
import { csvCells, csvLine } from "../files/write-csv.ts";
import { cellOfName, QUOTED_BASE } from "../files/names.ts";
import { MarkWriter } from "../marks/mark-writer.ts";
import type { Json, Row } from "../row.ts";
import { writeShape } from "../shapes/write-shape.ts";
import type { Target } from "../targets/target.ts";

/** The memory for the lines of a target that is read only once, and about what a line takes besides its text. */
const KEPT_BYTES_MAX = 128 << 20;
const OVERHEAD_BYTES = 80;

export interface ExportOptions {
  readonly format: "csv" | "tsv" | "jsonl";
  /** Leaves out `$base`, and leaves cells as they are even if a spreadsheet would run them as formulas. */
  readonly bare?: boolean;
}

export interface ExportPart {
  /** Whole lines. */
  readonly text: string;
  /** The number of rows up to and including this part. */
  readonly count: number;
}

interface LineWriter {
  readonly header: string;
  /** Returns the line up to its `$base`. */
  startOf(row: Row): string;
  /** A `$base` has no character that needs quotes or an escape. */
  endOf(base: string): string;
}

/** A line that waits for the sum of all rows. */
interface Draft {
  readonly start: string;
  readonly markBody: string;
}

type Drafter = (rows: readonly Row[]) => Draft[];

/**
 * Yields an export page by page, so it need not fit into memory. The marks have a sum of all rows, so it reads
 * a large target twice. It writes no byte order mark.
 */
export async function* exportLines(target: Target, options: ExportOptions): AsyncGenerator<ExportPart> {
  // A misspelled name must not give an empty file.
  await target.assertExists?.();
  const columns = new Set((await target.columns()).keys());
  const [key] = options.bare ? [] : await target.markKeys();
  const marks = key && new MarkWriter(key, { columns });
  const isCsv = options.format !== "jsonl";
  const writer = isCsv ? csvWriter(target, [...columns], options) : jsonWriter(target);
  const draftsOf: Drafter = (rows) => {
    if (isCsv || marks !== undefined) assertCovered(rows, columns);
    return rows.map((row) => ({ start: writer.startOf(row), markBody: marks?.bodyOf(row) ?? "" }));
  };
  const kept = marks && (await sumRows(target, marks, draftsOf));
  if (isCsv) yield { text: writer.header, count: 0 };

  let count = 0;
  for await (const drafts of kept ?? draftPages(target, draftsOf)) {
    count += drafts.length;
    const lines = drafts.map(({ start, markBody }) => start + writer.endOf(marks?.cellOf(markBody) ?? ""));
    yield { text: lines.join(""), count };
  }
}

/** Returns the drafts of all pages, unless they take too much memory. */
async function sumRows(target: Target, marks: MarkWriter, draftsOf: Drafter): Promise<Draft[][] | undefined> {
  let pages: Draft[][] | undefined = [];
  let bytes = 0;
  for await (const rows of target.rows(undefined, { versions: false })) {
    for (const row of rows) marks.add(row);
    pages?.push(draftsOf(rows));
    for (const { start, markBody } of pages?.at(-1) ?? [])
      bytes += OVERHEAD_BYTES + start.length + markBody.length;
    if (bytes > KEPT_BYTES_MAX) pages = undefined;
  }
  return pages;
}

async function* draftPages(target: Target, draftsOf: Drafter): AsyncGenerator<Draft[]> {
  for await (const rows of target.rows(undefined, { versions: false })) yield draftsOf(rows);
}

/** A field without a column would be lost in silence. */
function assertCovered(rows: readonly Row[], columns: ReadonlySet<string>): void {
  if (rows.some(({ fields }) => fields.keys().some((name) => !columns.has(name))))
    throw new LatticeError("conflict", "the table got a new field during the export: try again");
}

function csvWriter(target: Target, fields: readonly string[], { format, bare }: ExportOptions): LineWriter {
  const delimiter = format === "tsv" ? "\t" : ",";
  const shape = writeShape(target.shape);
  const names = shape?.columns ?? ["id", ...fields, "$created", "$kinds"];
  const guards = { guards: !bare };
  return {
    header: `${csvCells(names.map(cellOfName), delimiter)}${bare ? "" : delimiter + QUOTED_BASE}\r\n`,
    startOf: (row) => csvCells(shape?.cellsOf(row, guards) ?? cellsOfRow(row, names, guards), delimiter),
    endOf: (base) => csvLine(bare ? [] : ["", base], delimiter),
  };
}

function jsonWriter(target: Target): LineWriter {
  const shape = writeShape(target.shape);
  return {
    header: "",
    startOf: (row) => jsonText(shape?.objectOf(row) ?? objectOf(row)).slice(0, -1),
    endOf: (base) => (base === "" ? "}\n" : `,"$base":"${base}"}\n`),
  };
}

function objectOf({ id, fields, created, kinds }: Row): Record<string, Json> {
  return {
    id,
    ...Object.fromEntries(fields),
    ...(created !== undefined && { $created: created }),
    ...(kinds !== undefined && kinds.size > 0 && { $kinds: Object.fromEntries(kinds) }),
  };
}
