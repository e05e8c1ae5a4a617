/** Says what a write does, for lists of activity. Core; no I/O. */
import type { Effect } from "@lattice/store";
import type { RowsOp, RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { shownName } from "../rules.ts";

export function describe({ rows }: RowsOp): Effect[] {
  return rows.map((row) => {
    const [action, subject] = [actionOf(row), `${shownName(row.table)}/${row.id}`];
    const parts =
      action === "changed" ? [...new Set([...row.cells, ...row.texts].map(({ field }) => field))] : [];
    return parts.length > 0 ? { action, subject, parts } : { action, subject };
  });
}

function actionOf({ isDeleted, birth, supersedes }: RowWrite): string {
  if (isDeleted) return supersedes.length > 0 ? "deleted" : "compacted";
  return birth === undefined ? "changed" : "added";
}
