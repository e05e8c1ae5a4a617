/** Moves a row into another table, for a change with `moved_from`. Core; no I/O. */
import { LatticeError } from "@lattice/model";
import { REMOVED } from "../state/content.ts";
import { SEEN_FIELD } from "../state/keys.ts";
import type { RowDraft } from "./row-draft.ts";

/** Gives `target` the contents of `source`, and deletes that. It does not copy rich texts. */
export function moveInto(target: RowDraft, source: RowDraft): void {
  source.assertExists();
  const { stored } = source;
  if (stored.isCropped) throw new LatticeError("too-large", `${source.label} is too large to move`);

  target.delete();
  target.insert(stored.createdMs);
  for (const [field, { content }] of stored.fields) if (content !== REMOVED) target.set(field, content);
  // The marks of a delete belong to the old row.
  for (const [field, elements] of stored.sets) {
    if (field === SEEN_FIELD) continue;
    target.set(field, REMOVED);
    for (const element of elements) target.add(field, element);
  }
  source.delete();
}

/**
 * Throws if a move would revive a row or change one. Any writer may be able to write the source, and must not reach a
 * protected row through it.
 */
export function assertReplacesNothing(target: RowDraft): void {
  const { exists, existence } = target.stored;
  if (existence === undefined || (exists && target.changes().length === 0)) return;
  const state = exists ? "already exists with other values" : "was deleted";
  throw new LatticeError("already-exists", `${target.label} ${state}`);
}
