/** Describes a step of undo, so that an app can name it on its buttons. */
import { rowsV1 } from "@lattice/rows/client";
import type { TableSchema } from "../schema/table-schema.ts";

/** What a step has done. A transaction is described by its first change. */
export interface UndoStep {
  /** The name that the app has given to the transaction. */
  readonly name?: string;
  /** The call that the step stands for. Typing is an `update`, also in a rich text. */
  readonly action: "insert" | "update" | "upsert" | "delete" | "restore";
  /** The name of the table in the app's schema. */
  readonly table: string;
  /** The id of the row. */
  readonly id: string;
  /** The fields that an `update` has changed. */
  readonly fields: readonly string[];
}

const Kind = rowsV1.Change_Kind;

const ACTION_BY_KIND: Partial<Record<rowsV1.Change_Kind, UndoStep["action"]>> = {
  [Kind.INSERT]: "insert",
  [Kind.UPSERT]: "upsert",
  [Kind.DELETE]: "delete",
  [Kind.RESTORE]: "restore",
};

export function undoStepOf(schema: TableSchema, change: rowsV1.Change): UndoStep {
  const action = ACTION_BY_KIND[change.kind] ?? "update";
  const stored = action === "update" ? fieldsOf(change) : [];
  const fields = stored.flatMap((field) => schema.fieldCalled(field) ?? []);
  return { action, table: schema.name, id: change.id, fields };
}

function fieldsOf({ fields, unset, files, sets }: rowsV1.Change): string[] {
  const values = JSON.parse(fields || "{}") as object;
  return [...Object.keys(values), ...unset, ...[...files, ...sets].map(({ field }) => field)];
}
