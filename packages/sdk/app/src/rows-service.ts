/**
 * Describes the store type of tables, `core:rows`, to a device. Each call that opens, creates or joins a team passes it
 * as `type`.
 *
 * This is only a description, and not the type itself. Every node of an app has the code of that type already, so the
 * script that calls the node need not import it.
 */
import type { StoreService } from "@lattice/handle";
import { ROWS_TYPE, RowsClient } from "@lattice/rows/client";
import { serviceInfoOf } from "@lattice/store";

export const rowsService: StoreService<RowsClient> = {
  type: ROWS_TYPE,
  service: serviceInfoOf(RowsClient),
  // Live values use some queries too. So the reads that an app awaits call `firstSync` themselves.
  readsAtOnce: true,
  // The methods that write. When another tab takes over the node, open calls are sent again, and these must not run
  // twice. A test compares the list with the type.
  commands: [
    "insert",
    "update",
    "delete",
    "restore",
    "attach",
    "load",
    "write",
    "writeRelated",
    "insertMany",
    "deleteHidden",
    "clearCircle",
    "pushText",
  ],
};
