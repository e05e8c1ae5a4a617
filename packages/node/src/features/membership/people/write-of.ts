/**
 * Looks up the write in which a system op came. The system table keeps only the op, its id and its author. Callers need
 * the rest: its position in its author's chain, and its `ordinal`. That is its position in this node's order of
 * arrival, which no author can forge.
 */
import type { Store } from "@lattice/kernel";
import type { HistoryRecord } from "@lattice/kernel/internal";
import type { IntentionId } from "@lattice/model";
import { damagedState } from "@lattice/store";

/** The store must be a root. A root is never pruned, so only damage can lose the write. */
export function writeOf({ history }: Store, id: Uint8Array): HistoryRecord {
  // `local` includes this node's unsent writes, whose ops are in the system table too.
  const write = history.local.get(id as IntentionId);
  if (write === undefined) throw damagedState("it names an intention that is not in the log");
  return write;
}
