/** Chooses the root store that a folder stands for, if the caller names none. */
import { isUntouched } from "@lattice/handle/host";
import { idText, type LatticeError } from "@lattice/model";
import type { Entry, Node } from "@lattice/node";

export function rootsOf(node: Node): Entry[] {
  return node.entries().filter((entry) => !entry.row.parentHash && !node.isOfAccount(entry));
}

/** Returns one that has moved only if all have. Throws what `several` returns if more than one is in use. */
export function chooseRoot(
  node: Node,
  roots: readonly Entry[],
  several: (ids: readonly string[]) => LatticeError,
): Entry | undefined {
  // A store that the node leaves stays on disk for a while, and gives way to any other, such as its copy.
  const staying = roots.filter(({ row }) => row.leaving === undefined);
  const meant = withoutUntouched(node, staying.length > 0 ? staying : roots);
  const alive = meant.filter((entry) => !node.lifecycle.hasMoved(entry));
  if (alive.length > 1) throw several(alive.map(({ row }) => idText(row.id)));
  return alive[0] ?? meant[0];
}

/** An untouched store gives way to one that was joined. If it has no name, it gives way to any that was used. */
function withoutUntouched(node: Node, roots: readonly Entry[]): readonly Entry[] {
  if (roots.length < 2 || roots.every((entry) => isUntouched(node, entry))) return roots;
  const hasJoined = roots.some(({ row }) => row.inviter !== undefined);
  return roots.filter((entry) => !isUntouched(node, entry) || (!hasJoined && node.storeName(entry) !== ""));
}
