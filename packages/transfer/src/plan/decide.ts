/**
 * Decides what one line writes, once its values and its row are known. Core; no I/O.
 *
 *   line      the row lacks the value         the row has another value       there is no row
 *   marked    as for another value            an edit is written, unless      an edit is a conflict
 *                                             the row's cell has changed too
 *   named     written                         refused, unless there is a key  added
 *   unnamed   written in a gained column      the row keeps it                added
 *   stray     refused                         refused                         added
 *
 * With `overwrite`, every line except a stray one writes all its values.
 */
import { isSameSet, isSameValue } from "../cells/json.ts";
import type { ImportOptions } from "../options.ts";
import { valueText } from "../quote.ts";
import type { Json, Row, Schema } from "../row.ts";
import type { Change, Target } from "../targets/target.ts";
import { mayBeConverted } from "./lines.ts";
import type { CellConflict } from "./plan.ts";
import type { ReadLine } from "./read-values.ts";

export const STRAY_BASE =
  'the cell "$base" belongs to another row: sort all columns together, or empty that cell';

interface Rules extends ImportOptions {
  /** The columns that the file has gained since it has made the rows of its lines. */
  readonly gained: readonly string[];
  readonly schema: Schema;
  readonly shape: Target["shape"];
}

/** How a line was treated, if the user may expect something else. */
export interface Remark {
  readonly kind:
    | "newer-kept"
    | "row-gone"
    | "file-preferred"
    | "row-differs"
    | "empty-ignored"
    | "lack-ignored";
  readonly field?: string;
}

export interface Verdict {
  readonly line: number;
  readonly change?: Change | undefined;
  readonly conflicts?: readonly CellConflict[];
  readonly remarks?: readonly Remark[];
  /** Why the line is refused. It then has nothing else. */
  readonly fault?: string;
  /** Whether the only fault is that the line would replace a value. */
  readonly wouldReplace?: boolean;
}

interface Difference {
  readonly field: string;
  readonly file: Json | undefined;
  readonly table: Json | undefined;
}

export function decide(line: ReadLine, rules: Rules): Verdict {
  const differences = differencesOf(line, rules.schema);
  if (line.standing === "stray") return decideStray(line, differences, rules);
  if (line.standing === "marked" && !rules.overwrite)
    return line.row === undefined ? decideDeleted(line, rules) : decideEdits(line, differences, rules);
  if (line.row === undefined || rules.overwrite) return writing(line, differences);
  return line.standing === "named"
    ? decideNamed(line, differences, rules)
    : decideRepeated(line, differences, rules);
}

function decideEdits(line: ReadLine, differences: readonly Difference[], { preferFile }: Rules): Verdict {
  const {
    untouched = [],
    edited = [],
    both = [],
  } = Object.groupBy(differences, ({ field, file, table }) => {
    if (wasShown(line, field, file)) return "untouched";
    return wasShown(line, field, table) ? "edited" : "both";
  });
  const removed = (line.lacked ?? [])
    .filter((field) => !wasShown(line, field, undefined))
    .map((field) => ({ field }));
  const kept = [...remarks("newer-kept", untouched), ...remarks("lack-ignored", removed)];
  if (preferFile)
    return { ...writing(line, [...edited, ...both]), remarks: [...kept, ...remarks("file-preferred", both)] };
  return { ...writing(line, edited), remarks: kept, conflicts: conflicts(line, "cell-changed", both) };
}

function decideDeleted(line: ReadLine, { preferFile, schema }: Rules): Verdict {
  const cells = Array.from(line.values, ([field, file]) => ({ field, file, table: undefined }));
  const edits = cells.filter(({ field, file }) => !wasShown(line, field, file));
  if (edits.length === 0) return { line: line.number, remarks: [{ kind: "row-gone" }] };
  // The row comes back whole, and not only with its edited cells.
  if (preferFile)
    return { ...writing(line, differencesOf(line, schema)), remarks: remarks("file-preferred", edits) };
  return { line: line.number, conflicts: conflicts(line, "row-deleted", edits) };
}

function decideNamed(line: ReadLine, differences: readonly Difference[], rules: Rules): Verdict {
  if (rules.key !== undefined) return writing(line, differences);
  const { filled = [], emptied = [], replaced = [] } = Object.groupBy(differences, effectOf);
  if (replaced.length === 0) return { ...writing(line, filled), remarks: remarks("empty-ignored", emptied) };
  const { field, file, table } = replaced[0]!;
  const [id, old, fresh] = [line.id, table, file].map((each) => valueText(each, rules.shape));
  const fault = `"${field}" of ${id} is ${old}, and the line would replace it with ${fresh}: add ${rules.nameOption("overwrite")} to allow that`;
  return { line: line.number, fault, wouldReplace: true };
}

/** The line has been imported before, so it must not undo later edits of its row. */
function decideRepeated(line: ReadLine, differences: readonly Difference[], { gained }: Rules): Verdict {
  const { filled = [], kept = [] } = Object.groupBy(differences, (each) =>
    each.table === undefined && gained.includes(each.field) ? "filled" : "kept",
  );
  return { ...writing(line, filled), remarks: remarks("row-differs", kept.slice(0, 1)) };
}

/** Any cell of the line may belong to another row, so it changes no row. It may be a copy with a new id, though. */
function decideStray(line: ReadLine, differences: readonly Difference[], rules: Rules): Verdict {
  const { number, row, id, isCopy } = line;
  if (row !== undefined)
    return differences.length === 0 ? { line: number } : { line: number, fault: STRAY_BASE };
  if (isCopy || !mayBeConverted(id!) || rules.converted === "store") return writing(line, differences);
  if (rules.converted === "keep") return { line: number };
  const [keep, store] = ["keep", "store"].map((value) => rules.nameOption("converted", value));
  const fault = `the id ${valueText(id, rules.shape)} is not the exported one, and a spreadsheet may have converted it: ${keep} leaves the line out, and ${store} adds it`;
  return { line: number, fault };
}

function differencesOf({ values, row, kinds }: ReadLine, schema: Schema): Difference[] {
  const differences: Difference[] = [];
  for (const [field, file] of values) {
    const table = row?.fields.get(field);
    const kind = row?.kinds?.get(field) ?? kinds?.get(field);
    // A row without the field has no kind for it, so that of the column counts.
    const isSet =
      kind === undefined ? table === undefined && schema.get(field)?.includes("set") : kind === "set";
    if (!(isSet ? isSameSet(file, table) : isSameValue(file, table)))
      differences.push({ field, file, table });
  }
  return differences;
}

function effectOf({ file, table }: Difference): "filled" | "emptied" | "replaced" {
  if (table === undefined) return "filled";
  return file === undefined ? "emptied" : "replaced";
}

function wasShown({ mark, id }: ReadLine, field: string, value: Json | undefined): boolean {
  return mark!.hasShown(id!, field, value);
}

function writing(
  { number: line, id, row, kinds, created }: ReadLine,
  writes: readonly Difference[],
): Verdict {
  if (row !== undefined && writes.length === 0) return { line };
  const set = new Map(
    writes.flatMap(({ field, file }) => (file === undefined ? [] : [[field, file] as const])),
  );
  const unset = writes.filter(({ file }) => file === undefined).map(({ field }) => field);
  const common = { line, set, unset, kinds: kindsOf(kinds, set) };
  const change: Change =
    row === undefined
      ? { kind: "add", id: id!, created, ...common }
      : { kind: "change", id: row.id, before: row, ...common };
  return { line, change };
}

function kindsOf(kinds: Row["kinds"], set: Row["fields"]): Row["kinds"] {
  const used = [...(kinds ?? [])].filter(([field]) => set.has(field));
  return used.length === 0 ? undefined : new Map(used);
}

function conflicts(line: ReadLine, kind: CellConflict["kind"], cells: readonly Difference[]): CellConflict[] {
  return cells.map((cell) => ({ kind, id: line.id!, line: line.number, ...cell }));
}

function remarks(kind: Remark["kind"], cells: readonly { field: string }[]): Remark[] {
  return cells.map(({ field }) => ({ kind, field }));
}
