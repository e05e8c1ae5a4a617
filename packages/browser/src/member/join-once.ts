import { equalBytes } from "@lattice/model";
import type { Entry, JoinStep, Node } from "@lattice/node";
import { assertType, infoOf, openedStore, type StoreInfo } from "./find-store.ts";

export interface JoinRequest {
  readonly invite: string;
  readonly type: string;
  readonly name: string | undefined;
}

export interface JoinProgress {
  readonly stage: JoinStep["stage"];
  /** The number of writes that have arrived. */
  readonly writeCount: number;
}

/** Joins unless the page is a member already. The last step has the store. */
export async function* joinOnce(
  node: Node,
  { invite, type, name }: JoinRequest,
  signal: AbortSignal,
): AsyncIterable<JoinProgress & { readonly store?: StoreInfo }> {
  const known = node.storeOfInvite(invite);
  if (name !== undefined && name !== node.name) await node.setName(name);
  try {
    if (known === undefined || !isMember(node, known))
      for await (const { stage, intentionCount } of node.join(invite, { signal }))
        if (stage !== "done") yield { stage, writeCount: intentionCount };
  } finally {
    // A wrong type explains every other error.
    const entry = node.storeOfInvite(invite);
    if (entry !== undefined) assertType(entry, type);
  }
  const store = infoOf(node, node.storeOfInvite(invite)!);
  yield { stage: "done", writeCount: openedStore(node, store.id).log.head.wseq, store };
}

/** An earlier attempt may have been interrupted, and a page that was removed can be invited again. */
function isMember(node: Node, { store, row }: Entry): boolean {
  if (store === undefined) return true;
  const isStranded = row.isReturning === true && store.system.memberCount() === 1;
  const isListed = store.system.members().some(({ key }) => equalBytes(key, node.self));
  return isListed && !isStranded && !node.departures.isOutside(store);
}
