import type { rowsV1 } from "@lattice/rows/client";
import type { Reverted } from "./undo-history.ts";

/** Reads the node's reply to an undo or a redo of rows. `typing` has the written changes, if their step was typing. */
export function revertedRows(
  { undo, isUndoTooLarge = false }: rowsV1.WriteReply,
  typing: readonly rowsV1.Change[] | undefined,
): Reverted<rowsV1.Change> {
  return { undo, isComplete: isUndoTooLarge || (typing !== undefined && cancelOut(typing)) };
}

/** Whether typing has left its fields as they were, as a letter and a backspace do. The latest inverse comes first. */
function cancelOut(inverses: readonly rowsV1.Change[]): boolean {
  const before = new Map<string, unknown>();
  const after = new Map<string, unknown>();
  for (const { fields, expected } of inverses) {
    const earlier = JSON.parse(fields) as Record<string, unknown>;
    const typed = JSON.parse(expected!.fields) as Record<string, unknown>;
    for (const [field, value] of Object.entries(typed)) {
      before.set(field, earlier[field]);
      if (!after.has(field)) after.set(field, value);
    }
  }
  return [...after].every(([field, value]) => before.get(field) === value);
}
