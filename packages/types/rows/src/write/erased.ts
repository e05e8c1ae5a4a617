/** Recognizes a row that an erasure has emptied. Core; no I/O. */
import { LatticeError } from "@lattice/model";
import { hasValues } from "../parents/trash.ts";
import { rowKey } from "../state/keys.ts";
import { existenceHeads } from "../state/row-message.ts";
import type { RowDraft } from "./row-draft.ts";
import type { Context } from "./submit.ts";

/**
 * A row may never have had values, such as one with only a rich text. So it also needs the trace of `prepareErasure`: a further deletion,
 * which replaces no write or is covered by a checkpoint.
 */
export function isErased({ read, op }: Context, { stored, exists }: RowDraft): boolean {
  if (exists || stored.exists || !stored.existence?.loserCount || hasValues(stored)) return false;
  return existenceHeads(read, stored).some(
    ({ id }) =>
      !op(id)?.payload.rows.some((row) => rowKey(row) === rowKey(stored) && row.supersedes.length > 0),
  );
}

export function erasedError({ label }: RowDraft): LatticeError {
  return new LatticeError("not-found", `${label} is erased, so it cannot be restored: insert a new row`);
}
