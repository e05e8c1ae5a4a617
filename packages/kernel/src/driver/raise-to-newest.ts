/** Brings a store to the level and the schema at which new stores start (weaver.md §9). */
import { STORE_LEVEL } from "@lattice/systemstore";
import { isBuiltIn } from "../base/is-built-in.ts";
import type { Store } from "./store.ts";

/**
 * Only an admin can do this. It writes nothing if the store is up to date. The level is raised before this returns, even
 * if the schema of an encrypted store must wait for a key.
 */
export async function raiseToNewest(store: Store): Promise<void> {
  await Promise.all([
    lacksLevel(store) && store.raise({ level: STORE_LEVEL }),
    lacksSchema(store) && store.raise({ schema: store.type.schema }),
  ]);
}

export function isNewest(store: Store): boolean {
  return !lacksLevel(store) && !lacksSchema(store);
}

function lacksLevel({ system }: Store): boolean {
  return system.levelNow() < STORE_LEVEL;
}

/** A user's own type keeps its schema, because only its admins know when all members have the new code. */
function lacksSchema({ system, type }: Store): boolean {
  return isBuiltIn(type) && system.schemaNow() < type.schema;
}
