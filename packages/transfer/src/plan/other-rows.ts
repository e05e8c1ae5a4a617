/** Decides about the rows that a file lacks. Core; no I/O. */
import { counted, LatticeError } from "@lattice/model";
import type { Row } from "../row.ts";
import type { Change } from "../targets/target.ts";
import type { ReadFile } from "./read-file.ts";

export interface Others {
  readonly deletions: readonly Change[];
  readonly notes: readonly string[];
}

export function decideOthers(file: ReadFile): Others {
  const { target, rows = [], lines, options } = file;
  const taken = new Set(lines.map(({ row }) => row?.id));
  const others = rows.filter(({ id }) => !taken.has(id));
  if (!options.deleteOthers) return { deletions: [], notes: notesOnKept(others.length, file) };

  // Even an admin's file does not speak for the rows of other authors.
  const own = others.filter(({ id }) => id.startsWith(target.ownPrefix));
  if (own.length > 0) assertShown(others, file);
  const foreignCount = others.length - own.length;
  const note = `the table keeps ${counted(foreignCount, "row")} of other authors; ${options.nameOption("deleteOthers")} deletes only yours`;
  return {
    deletions: own.map((before) => ({ kind: "delete", id: before.id, before, set: new Map(), unset: [] })),
    notes: foreignCount > 0 ? [note] : [],
  };
}

function assertShown(others: readonly Row[], { marks, lines, options }: ReadFile): void {
  // An export without any of its lines no longer says where it is from, so it may be from this table.
  const isFromHere = lines.some(({ standing }) => standing === "marked" || standing === "stray");
  const mayBeFromHere = isFromHere || lines.every(({ standing }) => standing === "unnamed");
  if (marks === undefined || options.overwrite || !mayBeFromHere || marks.hasShownAll(others)) return;
  throw new LatticeError(
    "conflict",
    `the file lacks ${counted(others.length, "row")}, and some may have been added or changed since the export, so nothing was imported: export again, or add ${options.nameOption("overwrite")} to set everything back to the file`,
  );
}

/** Rows that the file lacks get a note only if the user may expect them to go. */
function notesOnKept(count: number, { lines, marks, options }: ReadFile): string[] {
  if (lines.some(({ standing }) => standing === "marked"))
    return marks!.lacksLines()
      ? [
          `the table keeps the exported rows that the file lacks; ${options.nameOption("deleteOthers")} deletes them`,
        ]
      : [];
  const addsUnnamed = lines.some(({ standing, row }) => standing === "unnamed" && row === undefined);
  if (count === 0 || !addsUnnamed || options.addAll) return [];
  return [
    `the table keeps ${counted(count, "row")} that the file lacks, and an edited line without an id is a new row; to change rows, edit an export`,
  ];
}
