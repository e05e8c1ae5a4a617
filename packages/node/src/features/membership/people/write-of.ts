/**
 * Looks up the write that has carried a *system op*, such as an admission or a removal. The system table keeps only the
 * op, its id and its author. Callers need the rest: the write's position among its author's writes, and its `ordinal`.
 * That is its position in this node's order of arrival, which no author can forge.
 */
import type { Store } from "@lattice/kernel";
import type { HistoryRecord } from "@lattice/kernel/internal";
import type { IntentionId } from "@lattice/model";
import { damagedState } from "@lattice/store";

/** The store must be a *root*, one without a parent. A root never deletes old writes, so only damage can lose one. */
export function writeOf({ history }: Store, id: Uint8Array): HistoryRecord {
  // `local` includes the writes of this node that no peer has seen yet, whose ops are in the system table too.
  const write = history.local.get(id as IntentionId);
  if (write === undefined) throw damagedState("it names an intention that is not in the log");
  return write;
}
