import type { Entry, NodeCore } from "@lattice/node";

/**
 * Whether a root store has nothing that anybody would miss: no write, invite, other member, keeper or child. A program that
 * starts without its invite makes such a store, which must not stand in the way of the one that it joins later.
 */
export function isUntouched(node: NodeCore, entry: Entry): boolean {
  const { store } = entry;
  if (store === undefined || entry.row.inviter !== undefined || !node.hasNoData(entry)) return false;
  const { system } = store;
  const others = [system.invites(), system.children(), node.keepersOf(store)];
  return (
    system.memberCount() === 1 &&
    others.every(({ length }) => length === 0) &&
    node.lifecycle.closureOf(entry) === undefined
  );
}
