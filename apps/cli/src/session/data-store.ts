import { LatticeError } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import type { daemon } from "@lattice/proto";
import type { Context } from "../line/context.ts";
import type { Session } from "./session.ts";
import { dataOf, isInUse } from "./store-family.ts";
import { storeKey } from "./store-key.ts";

/** Returns the store that a command about data reads or writes, if `selected` is the selected one. */
export async function dataStore(context: Context, selected: daemon.Store): Promise<daemon.Store> {
  const store = dataOf(selected);
  if (needsCheck(context.session, store)) {
    await noteChildData(context, store);
    context.session.checkedRoots.add(storeKey(store));
  }
  return store;
}

/** Whether the next command about the data of this store must go through `dataStore`. */
export function needsCheck({ checkedRoots }: Session, store: daemon.Store): boolean {
  return store.encrypted === true && store.parentId.length === 0 && !checkedRoots.has(storeKey(store));
}

/**
 * A root with data of its own hides the child with the team's data, and a page's `create` uses the child "data". Released
 * commands use the root in both cases, so that must stay.
 */
async function noteChildData(context: Context, root: daemon.Store): Promise<void> {
  const { session, storeQuery, signal, output } = context;
  const id = storeKey(root);
  const client = await context.client();
  const pathOf = (name: string): string => `${shortForm(id)}/${name}`;
  const has = async (name: string): Promise<boolean> => {
    try {
      const child = await client.store.resolve({ store: pathOf(name) }, { signal });
      return child.type === root.type && isInUse(child);
    } catch (error) {
      const { code } = LatticeError.from(error);
      if (code === "not-found") return false;
      // Two children with one name must not block their root.
      if (code === "ambiguous") return true;
      throw error;
    }
  };
  for (const ofTeam of ["team-data", "app-tables"])
    if (await has(ofTeam))
      return output.warn(
        `this uses only the data in the team's root store; for the rest, pass --store ${pathOf(ofTeam)}`,
      );
  if ((storeQuery ?? session.options.store) !== id && (await has("data")))
    output.note(`this uses the root store; for its child "data", pass --store ${pathOf("data")}`);
}
