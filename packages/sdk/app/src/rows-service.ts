import type { StoreService } from "@lattice/handle";
import { ROWS_TYPE, RowsClient } from "@lattice/rows/client";
import { serviceInfoOf } from "@lattice/store";

/** Every node has the code of `core:rows`, so an app needs only its client. */
export const rowsService: StoreService<RowsClient> = {
  type: ROWS_TYPE,
  service: serviceInfoOf(RowsClient),
  commands: [
    "insert",
    "update",
    "delete",
    "restore",
    "attach",
    "load",
    "write",
    "writeRelated",
    "deleteHidden",
    "pushText",
  ],
};
