import type { daemon } from "@lattice/proto";
import type { Context } from "../line/context.ts";
import type { Session } from "./session.ts";
import { dataOf, isInUse } from "./store-family.ts";
import { storeKey } from "./store-key.ts";

/** Returns the store that a command about data reads or writes, if `selected` is the selected one. */
export async function dataStore(context: Context, selected: daemon.Store): Promise<daemon.Store> {
  const store = dataOf(selected);
  if (needsCheck(context.session, store)) await notePageData(context, store);
  return store;
}

/** Whether the next command about the data of this store must go through `dataStore`. */
export function needsCheck({ checkedRoots }: Session, store: daemon.Store): boolean {
  return store.encrypted === true && store.parentId.length === 0 && !checkedRoots.has(storeKey(store));
}

/**
 * A page's `create` keeps a team's data in the child "data". Released commands use the root of such a team, so that must
 * stay. A full id asks for exactly one store, and needs no note.
 */
async function notePageData(context: Context, root: daemon.Store): Promise<void> {
  const { session, storeQuery, signal, output } = context;
  const id = storeKey(root);
  session.checkedRoots.add(id);
  if ((storeQuery ?? session.options.store) === id) return;
  const [client, path] = [await context.client(), `${id.slice(0, 8)}/data`];
  // Most roots have no such child, and the command itself reports a node that does not answer.
  const child = await client.store.resolve({ store: path }, { signal }).catch(() => undefined);
  if (child?.type === root.type && isInUse(child))
    output.note(`this uses the root store; for its child "data", pass --store ${path}`);
}
