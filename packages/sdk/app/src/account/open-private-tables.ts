/**
 * Implements `app.account.open()`, which opens the tables that only a person's own devices have.
 *
 * An account is built like a team of one person: a root store, and a child with the tables. So the result is an
 * ordinary `Team`, and only its public type `PrivateTables` hides the calls about members.
 */
import { Handle } from "@lattice/handle";
import { teamOver } from "../open-team.ts";
import { rowsService } from "../rows-service.ts";
import { tableSchemasOf } from "../schema/table-schema.ts";
import type { TeamOptions } from "../team-options.ts";
import type { AppSchema, Team } from "../team.ts";
import { withCalls } from "./device-calls.ts";

/** Resolves to undefined if the device has no account. `options` are those of the app's teams. */
export async function openPrivateTables(
  tables: AppSchema["tables"],
  options: TeamOptions,
): Promise<Team | undefined> {
  const schemas = tableSchemasOf(tables);
  return await withCalls(options.device, async (calls, share) => {
    const opened = await calls.request("openAccount", rowsService.type);
    if (!opened) return undefined;

    // Each handle gets a share of its own, which keeps the node running after `withCalls`.
    const [rootInfo, tablesInfo] = opened;
    const store = new Handle(share.another(rowsService), rootInfo, rowsService);
    const tablesStore = new Handle(share.another(rowsService), tablesInfo, rowsService);
    // A keeper that was restored from a backup may have lost teams, and needs a new token to take each back. While this
    // handle is open, it supplies those for all teams of the device, even if none of them is open.
    if (options.keeperToken !== undefined) store.renewKeepersWith(options.keeperToken);

    // The schema of presence, the stores of the app's own types, circles and the preview of a page are only for teams.
    return await teamOver(
      { store, tablesStore },
      {
        ...options,
        schemas,
        presence: undefined,
        addStores: undefined,
        addCircles: undefined,
        previews: undefined,
      },
    );
  });
}
