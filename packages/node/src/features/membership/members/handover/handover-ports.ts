import type { Files } from "@lattice/files";
import type { Clock } from "@lattice/model";
import type { Keeping } from "../../../../keeping.ts";
import type { Dialler } from "../../../../reach/dialler.ts";
import type { Inventory } from "../../../../stores/inventory.ts";
import type { Membership } from "../../../../stores/membership.ts";
import type { Startup } from "../../../../stores/startup.ts";
import type { StoreCatalog } from "../../../../stores/store-catalog.ts";
import type { Holdings } from "../../../copies/receipts/holdings.ts";

/**
 * What both sides need of their node in a *handover*: a removed device's delivery of its last writes. See `Handovers`.
 */
export interface HandoverPorts {
  readonly clock: Clock;
  /** Only a *keeper* has this: a server that stores the encrypted data of teams. */
  readonly keeping: Keeping | undefined;
  /** Saves how much each removed person has handed over. */
  readonly inventory: Inventory;
  /** The stores of this node. */
  readonly catalog: StoreCatalog;
  /** Waits until a store and all its children are open. */
  readonly startup: Pick<Startup, "whenFamilyOpen">;
  readonly membership: Membership;
  /** Knows which members have a copy of a store. */
  readonly holdings: Holdings;
  /** Undefined if this node stores no files. */
  readonly files: Files | undefined;
  readonly dialler: Pick<Dialler, "open">;
  /**
   * The `Allowance.name` of each handover that this node is taking now. It serves one device of a person at a time, or
   * two could spend the same bytes of the limit that they share.
   */
  readonly busy: Set<string>;
  /** Aborts when the node closes. */
  readonly signal: AbortSignal;
}
