/**
 * Finds the store that has a team's tables, when the team is opened or exported.
 *
 * A *window* is the time after which a snapshot replaces old writes, and only a child store can have one. So the tables
 * are in the team's root store, or in its child `app-tables` if the team has a window.
 */
import type { StoreHandle } from "@lattice/handle";
import { LatticeError } from "@lattice/model";
import type { RowsClient } from "@lattice/rows/client";
import { rowsService } from "./rows-service.ts";
import type { AppSchema } from "./team.ts";

export const TABLES_CHILD = "app-tables";

/**
 * Returns `root` itself, or a new handle of the child, which the caller must close. If the team has no tables yet and
 * the app has a `window`, it creates the child. Tables that exist stay where they are, or a version of the app with
 * another `window` would hide all rows.
 */
export async function tablesStoreOf(
  root: StoreHandle<RowsClient>,
  { window, signal }: Pick<AppSchema, "window"> & { readonly signal: AbortSignal | undefined },
): Promise<StoreHandle<RowsClient>> {
  const child = await root.dataChild({ signal });
  if (child !== undefined) return child;
  if (window === undefined) return root;

  // The type of a client's options does not allow an undefined `signal`.
  const { tables: tablesInRoot } = await root.client.tables({}, signal && { signal });
  if (tablesInRoot.length > 0) return root;

  // Only admins can create the child. Its id is derived from its name, so admins who do that while apart get one store.
  return await root
    .child(TABLES_CHILD, { type: rowsService, create: true, window, signal })
    .catch((cause: unknown) => {
      if (LatticeError.from(cause).code !== "permission-denied") throw cause;
      throw new LatticeError(
        "failed-precondition",
        "the team has no tables yet: an admin must open the app first",
        { cause },
      );
    });
}
