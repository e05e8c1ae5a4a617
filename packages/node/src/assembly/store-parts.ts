/** The step of `assembleNode` that makes the parts in `stores`. They list, open and close the stores, and know their members. */
import { Adoption } from "../stores/adoption.ts";
import { RootClocks } from "../stores/clocks/root-clocks.ts";
import { Drafts } from "../stores/drafts.ts";
import { Inventory } from "../stores/inventory.ts";
import { Listings } from "../stores/listings.ts";
import { MaintenanceTasks } from "../stores/maintenance-tasks.ts";
import { Membership, type KeeperSource } from "../stores/membership.ts";
import { NodeName } from "../stores/node-name.ts";
import { Repairs } from "../stores/repairs.ts";
import { Startup } from "../stores/startup.ts";
import { StoreCatalog } from "../stores/store-catalog.ts";
import { Stores } from "../stores/stores.ts";
import type { Later } from "./later-parts.ts";
import type { NodePorts } from "./node-ports.ts";

export interface StoreParts {
  readonly inventory: Inventory;
  readonly name: NodeName;
  readonly catalog: StoreCatalog;
  readonly clocks: RootClocks;
  readonly repairs: Repairs;
  readonly stores: Stores;
  readonly adoption: Adoption;
  readonly membership: Membership;
  readonly startup: Startup;
  readonly drafts: Drafts;
  readonly listings: Listings;
  readonly maintenance: MaintenanceTasks;
}

export function makeStoreParts(ports: NodePorts, later: Later): StoreParts {
  const { options, self, signer, clock, random, placeOf, types, keeping, logged, features, events } = ports;

  const inventory = new Inventory(options.inventory, logged, options.secrets);
  const name = new NodeName({ self, inventory });
  const catalog = new StoreCatalog((id) => inventory.storeName(id));
  const clocks = new RootClocks({ catalog, clock });
  const repairs = new Repairs({ catalog, clock });
  const stores = new Stores({
    placeOf,
    catalog,
    clocks,
    inventory,
    signer,
    clock,
    random,
    types,
    keeping,
    repairs,
    events,
    features,
    logged,
    // An encrypted store opens with a type that decrypts its writes.
    encryption: { typeOf: (plain, root) => later().encryption.typeOf(plain, root) },
  });
  const adoption = new Adoption({ catalog, inventory, stores, keeping, logged });
  const membership = new Membership({ self, clock, catalog, stores, keeping, keepers: laterKeepers(later) });
  const startup = new Startup({
    clock,
    transport: ports.transport,
    inventory,
    catalog,
    stores,
    adoption,
    features,
    logged,
    // Once all stores are open, the start completes a redating that a crash has interrupted.
    clockRepair: { resume: () => later().clockRepair.resume() },
  });
  const drafts = new Drafts({ placeOf, inventory, catalog, stores, events, logged });
  const listings = new Listings({ catalog, inventory, repairs, features });
  const maintenance = new MaintenanceTasks();

  return {
    inventory,
    name,
    catalog,
    clocks,
    repairs,
    stores,
    adoption,
    membership,
    startup,
    drafts,
    listings,
    maintenance,
  };
}

/** Keepers are in no roster, but they are peers of a store too. */
function laterKeepers(later: Later): KeeperSource {
  const keepers = (): KeeperSource => later().encryption.keepers;
  return {
    identitiesOf: (store) => keepers().identitiesOf(store),
    partingFrom: (store) => keepers().partingFrom(store),
    listeningTo: (store) => keepers().listeningTo(store),
    isFormer: (root, key) => keepers().isFormer(root, key),
  };
}
