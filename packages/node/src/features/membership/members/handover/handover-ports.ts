import type { Files } from "@lattice/files";
import type { Clock } from "@lattice/model";
import type { Keeping } from "../../../../keeping.ts";
import type { Dialler } from "../../../../reach/dialler.ts";
import type { Inventory } from "../../../../stores/inventory.ts";
import type { Membership } from "../../../../stores/membership.ts";
import type { Startup } from "../../../../stores/startup.ts";
import type { StoreCatalog } from "../../../../stores/store-catalog.ts";
import type { Holdings } from "../../../copies/receipts/holdings.ts";

/** What both sides of a handover need of their node. */
export interface HandoverPorts {
  readonly clock: Clock;
  readonly keeping: Keeping | undefined;
  readonly inventory: Inventory;
  readonly catalog: StoreCatalog;
  readonly startup: Pick<Startup, "whenFamilyOpen">;
  readonly membership: Membership;
  readonly holdings: Holdings;
  readonly files: Files | undefined;
  readonly dialler: Pick<Dialler, "open">;
  /** The names of the allowances that a running handover draws on. */
  readonly busy: Set<string>;
  /** The node closes. */
  readonly signal: AbortSignal;
}
