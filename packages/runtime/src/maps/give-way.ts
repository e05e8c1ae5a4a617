/**
 * Lets an untouched map give way to the map of an invite.
 *
 * The old map stays as it is until the join has succeeded, so a failure or a kill loses nothing. If a kill leaves both,
 * `chooseRoot` ignores the untouched one, and the next opening with the invite deletes it.
 */
import { isUntouched } from "@lattice/handle/host";
import { equalBytes } from "@lattice/model";
import type { Entry, Node } from "@lattice/node";

/** Returns false if another handle has used the map meanwhile. A map with a name was made on purpose, so it is only ignored. */
export async function giveWay(node: Node, { row }: Entry): Promise<boolean> {
  const map = node.entries().find((entry) => equalBytes(entry.row.id, row.id));
  if (map === undefined) return true;
  if (!isUntouched(node, map)) return false;
  if (node.storeName(map) !== "") return true;
  await node.departures.whileWritesPause(
    async () => void (await node.forget(map, { force: true })),
    map.store,
  );
  return true;
}
