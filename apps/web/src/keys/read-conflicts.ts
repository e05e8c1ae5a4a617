/** Loads one page of conflicts. That takes several calls if the node has to skip many keys with equal values. */
import type { StoreMethods } from "../data/store-methods.ts";
import type { Conflict, ConflictsReply } from "../value/kv-messages.ts";

const PAGE_CONFLICTS = 100;

export interface ConflictsPage extends Pick<ConflictsReply, "conflicts" | "next"> {
  readonly callCount: number;
}

export async function readConflicts(
  methods: Pick<StoreMethods, "call">,
  { prefix, cursor }: { readonly prefix: Uint8Array; readonly cursor: Uint8Array },
  signal: AbortSignal,
): Promise<ConflictsPage> {
  const conflicts: Conflict[] = [];
  for (let next = cursor, callCount = 1; ; callCount++) {
    const request = { prefix, limit: PAGE_CONFLICTS - conflicts.length, cursor: next };
    const reply = await methods.call<ConflictsReply>("Conflicts", request, { signal });
    conflicts.push(...reply.conflicts);
    next = reply.next;
    if (!reply.partial) return { conflicts, next, callCount };
  }
}
