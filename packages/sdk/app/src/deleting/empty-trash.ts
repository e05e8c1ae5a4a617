import { LatticeError } from "@lattice/model";
import type { TeamParts } from "../team-parts.ts";
import type { Team } from "../team.ts";

/** It refuses early if the erasure cannot work, because restoring a parent does not bring deleted rows back. */
export async function emptyTrash(
  parts: TeamParts,
  options: Parameters<Team["emptyTrash"]>[0] = {},
): Promise<void> {
  const { store, tablesStore, relations } = parts;
  await parts.flush();
  const { role } = parts.people.me();
  if (role !== "admin" && role !== "owner")
    throw new LatticeError("permission-denied", "only admins may empty the trash: ask one");
  if (tablesStore.id === store.id)
    throw new LatticeError(
      "failed-precondition",
      "the team has no window, so its trash cannot be erased: team.copy() leaves the trash out",
    );
  // Another member may have restored a parent.
  if (options.force !== true) await tablesStore.synced({ wait: false, signal: options.signal });
  await tablesStore.client.deleteHidden({ relations });
  await tablesStore.erase(options);
}
