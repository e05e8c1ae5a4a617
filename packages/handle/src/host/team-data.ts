/** A handle has the id of a team, whose data may be in a child store. `resolveTeam` says which, and these wait for it. */
import { openData, teamOf, untilData } from "@lattice/api/internal";
import type { Store } from "@lattice/kernel";
import { idText, LatticeError } from "@lattice/model";
import { openedStore } from "./find-store.ts";
import type { Host } from "./host.ts";
import { untilSynced } from "./waits/until-synced.ts";

/** Like `openedStore`, for the store with the data. It waits while that arrives or switches, however long that takes. */
export async function openedData(host: Host, id: string): Promise<Store> {
  const { node } = host;
  await node.whenReopened(id);
  const own = openedStore(host, id);
  const { root, data } = teamOf(node, node.entryOf(own));
  if (data === root) return own;
  if (data.store === undefined) await untilData(node, id);
  await node.whenReopened(idText(data.row.id));
  return openData(node, id);
}

/**
 * The last step of a join, which itself brings only the root. A device that was a member before opens its copy offline, unless
 * an earlier join has ended before the data arrived.
 */
export async function fetchData(
  host: Host,
  id: string,
  { isNewMember, signal }: { isNewMember: boolean; signal: AbortSignal },
): Promise<void> {
  const { node } = host;
  await untilData(node, id);
  await node.whenAllReopened();
  const { root, data } = teamOf(node, node.resolve(id));
  // The first call about the data says why a child is not open.
  if (data === root || data.store === undefined) return;
  if (!isNewMember && !node.holdings.isBehind(data.store)) return;
  const request = { store: idText(data.row.id), wait: false, withoutFiles: true };
  await untilSynced(host, request, signal).catch((cause: unknown) => {
    if (LatticeError.from(cause).code !== "unavailable") throw cause;
    const text =
      "joined, but the team's data has not arrived: join again when a member or a keeper that has it is online";
    throw new LatticeError("unavailable", text, { cause });
  });
}
