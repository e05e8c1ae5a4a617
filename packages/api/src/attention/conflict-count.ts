/** Counts the conflicts of any store whose type has a query `Conflicts` that returns pages of `conflicts`. */
import type { Store } from "@lattice/kernel";
import { stateOf } from "@lattice/kernel/internal";
import { counted } from "@lattice/model";
import type { Concern } from "@lattice/rpc/checks";
import { CONFLICT_COUNT_MAX, CONFLICT_PAGES_MAX } from "../limits.ts";

export async function conflictsOf(store: Store, signal: AbortSignal): Promise<Concern[]> {
  if (store.type.methods.get("conflicts")?.kind !== "query") return [];
  const pacer = store.pacer(signal);
  let [count, cursor] = [0, new Uint8Array(0) as Uint8Array];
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
  return count === 0 ? [] : [{ kind: "conflicts", verdict: "warning", count, text }];
}
