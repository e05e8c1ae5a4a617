import type { Store } from "@lattice/kernel";
import type { HistoryRecord } from "@lattice/kernel/internal";
import type { IntentionId } from "@lattice/model";
import { damagedState } from "@lattice/store";

/** The write of a system op. A root is never pruned, so only damage can lose it. */
export function writeOf({ history }: Store, id: Uint8Array): HistoryRecord {
  const write = history.local.get(id as IntentionId);
  if (write === undefined) throw damagedState("it names an intention that is not in the log");
  return write;
}
