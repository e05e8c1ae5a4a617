import type { Signer } from "@lattice/model";
import type { Transport } from "@lattice/net";
import type { Logged } from "../../../error-log.ts";
import type { Features } from "../../../feature.ts";
import type { LastSeen } from "../../../sessions/last-seen.ts";
import type { Adoption } from "../../../stores/adoption.ts";
import type { Repairs } from "../../../stores/repairs.ts";
import type { Startup } from "../../../stores/startup.ts";
import type { StoreFactory } from "../lifecycle/store-factory.ts";
import type { Custody } from "../../copies/custody/custody.ts";
import type { CopyGuard } from "../../copies/custody/copy-guard.ts";
import type { Admissions } from "../admitting/admissions.ts";
import type { JoinPorts } from "../joining/joining.ts";
import type { AskPorts } from "../../secrecy/keepers/ask-keeper.ts";
import type { Lifecycle } from "../lifecycle/lifecycle.ts";
import type { Departures } from "../members/departures.ts";
import type { RoleChangesOptions } from "../members/role-changes.ts";
import type { Inventory } from "../../../stores/inventory.ts";
import type { Pruning } from "../../history/pruning/pruning.ts";

/**
 * The parts of a node that an account uses, called its *ports*. An account joins teams (`JoinPorts`), changes their
 * members (`RoleChangesOptions`), and asks servers to store copies (`AskPorts`). So it also has the ports of those
 * three operations, and passes them on.
 */
export type AccountPorts = JoinPorts &
  RoleChangesOptions &
  AskPorts & {
    readonly signer: Signer;
    readonly transport: Transport;
    readonly inventory: Inventory;
    readonly features: Features;
    readonly startup: Startup;
    readonly adoption: Adoption;
    readonly repairs: Repairs;
    readonly factory: StoreFactory;
    readonly admissions: Admissions;
    readonly custody: Custody;
    readonly copyGuard: CopyGuard;
    readonly departures: Departures;
    readonly lifecycle: Lifecycle;
    readonly pruning: Pruning;
    readonly lastSeen: LastSeen;
    readonly logged: Logged;
  };
