import type { daemon } from "@lattice/proto";
import type { Context } from "../line/context.ts";
import { storeKey } from "./store-key.ts";

/** Whether this node has never been a member of an open root store, as after the import of somebody else's export. */
export async function isStrangerTo({ client, signal }: Context, root: daemon.Store): Promise<boolean> {
  if (root.problem !== "" || root.outside === true) return false;
  const { peers } = await (await client()).store.listPeers({ store: storeKey(root) }, { signal });
  return !peers.some(({ self }) => self);
}
