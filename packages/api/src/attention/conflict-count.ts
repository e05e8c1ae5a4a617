/** Counts the conflicts of any store whose type has a query `Conflicts` that returns pages of `conflicts`. */
import type { Store } from "@lattice/kernel";
import { stateOf } from "@lattice/kernel/internal";
import { counted, LatticeError, reason, reasonOf } from "@lattice/model";
import type { Finding } from "@lattice/model/internal/finding";
import { CONFLICT_COUNT_MAX, CONFLICT_PAGES_MAX } from "../limits.ts";

/** A query that needs an argument or a role refuses with one of these codes. It is not a list for everyone. */
const REFUSALS = new Set(["invalid-argument", "not-found", "permission-denied"]);

/** A failure of the query is one more concern, so that it hides no other. */
export async function conflictsOf(store: Store, signal: AbortSignal): Promise<Finding[]> {
  if (store.type.methods.get("conflicts")?.kind !== "query") return [];
  try {
    return await countConflicts(store, signal);
  } catch (error) {
    signal.throwIfAborted();
    if (REFUSALS.has(LatticeError.from(error).code)) return [];
    const text = reason`its conflicts could not be counted: ${reasonOf(error)}`;
    return [{ check: "unchecked", verdict: "warning", text }];
  }
}

async function countConflicts(store: Store, signal: AbortSignal): Promise<Finding[]> {
  const pacer = store.pacer(signal);
  let count = 0;
  let cursor = new Uint8Array(0) as Uint8Array;
  for (let page = 0; page < CONFLICT_PAGES_MAX && count < CONFLICT_COUNT_MAX; page++) {
    if (page > 0) await pacer.pause();
    const request = { limit: CONFLICT_COUNT_MAX - count, cursor };
    const reply: { conflicts?: unknown; next?: unknown } = await stateOf(store).call("conflicts", request, {
      signal,
    });
    if (!Array.isArray(reply.conflicts)) return [];
    count += reply.conflicts.length;
    cursor = reply.next instanceof Uint8Array ? reply.next : new Uint8Array(0);
    if (cursor.length === 0) break;
  }
  const text = `${cursor.length > 0 ? "at least " : ""}${counted(count, "conflict")}`;
  return count === 0 ? [] : [{ check: "conflicts", verdict: "warning", count, text }];
}
