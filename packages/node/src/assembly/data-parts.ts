/**
 * The step of `assembleNode` that makes the lowest features, which look after the data of a store: its schema and its times, who
 * holds its writes and files, and how a damaged or lost copy comes back.
 */
import type { Files } from "@lattice/files";
import { CopyGuard } from "../features/copies/custody/copy-guard.ts";
import { Custody } from "../features/copies/custody/custody.ts";
import { HolderChanges } from "../features/copies/custody/holder-changes.ts";
import { PartialJoins } from "../features/copies/custody/partial-joins.ts";
import { FetchModes } from "../features/copies/files/fetch-modes.ts";
import { Holdings } from "../features/copies/receipts/holdings.ts";
import { Receipts } from "../features/copies/receipts/receipts.ts";
import { ClockRepair } from "../features/health/clocks/clock-repair.ts";
import { ClockWarnings } from "../features/health/clocks/clock-warnings.ts";
import { Upgrades } from "../features/health/upgrade/upgrade.ts";
import { RebuildHolds } from "../features/history/recovery/rebuild-holds.ts";
import { Rebuilds } from "../features/history/recovery/rebuilds.ts";
import { Returns } from "../features/history/recovery/returns.ts";
import type { Later } from "./later-parts.ts";
import type { NodePorts } from "./node-ports.ts";
import type { SessionParts } from "./session-parts.ts";
import type { StoreParts } from "./store-parts.ts";

export interface DataParts {
  readonly upgrades: Upgrades;
  readonly clockRepair: ClockRepair;
  readonly clockWarnings: ClockWarnings;
  readonly holderChanges: HolderChanges;
  readonly receipts: Receipts;
  readonly holdings: Holdings;
  readonly fetchModes: FetchModes;
  /** Undefined if this node keeps no content of files. */
  readonly files: Files | undefined;
  readonly copyGuard: CopyGuard;
  readonly custody: Custody;
  readonly partialJoins: PartialJoins;
  readonly rebuilds: Rebuilds;
  readonly rebuildHolds: RebuildHolds;
  readonly returns: Returns;
}

export function makeDataParts(earlier: NodePorts & StoreParts & SessionParts, later: Later): DataParts {
  const { options, self, signer, clock, random, transport, placeOf, receiptsSaveMs, logged, features } =
    earlier;
  const { inventory, name, catalog, clocks, repairs, stores, adoption, membership, startup } = earlier;
  const { connector, lastSeen, reach, totals } = earlier;

  const clockRepair = new ClockRepair({ clock, catalog, connector, clocks, inventory, startup });
  const clockWarnings = new ClockWarnings({ catalog, clocks, membership, clockRepair });

  const holderChanges = new HolderChanges();
  const receipts = new Receipts({
    receiptsSaveMs,
    signer,
    clock,
    inventory,
    catalog,
    membership,
    features,
    holderChanges,
    logged,
  });
  const upgrades = new Upgrades({
    self,
    membership,
    inventory,
    schemaByReceipt: (store, member) => receipts.exchangeOf(store).book.states.schemaOf(member),
  });
  const memberPorts = { clock, catalog, connector, membership, receipts };
  const holdings = new Holdings({ ...memberPorts, inventory, lastSeen });

  const fetchModes: FetchModes = new FetchModes({
    catalog,
    stores,
    membership,
    transport,
    // The files ask for the mode of a store, and must hear when it changes.
    wakeFiles: (store) => files?.wake(store),
  });
  const quotas = () => later().encryption.keepers.quotas;
  const files = options.openFiles?.({
    ...memberPorts,
    random,
    logged,
    transport,
    holderChanges,
    fetchModes,
    reach,
    totals,
    // A keeper may refuse files that do not fit in its quota.
    encryption: {
      keepers: {
        quotas: { noteUnfitFiles: (store, keeper, unfit) => quotas().noteUnfitFiles(store, keeper, unfit) },
      },
    },
  });

  const copyGuard = new CopyGuard({
    ...memberPorts,
    inventory,
    repairs,
    files,
    // The log of a pruned store alone may not be a whole copy.
    pruning: { gapOf: (store) => later().pruning.gapOf(store) },
    // This device may be the only one that has a key of a circle.
    passCircleKeysOn: (root) => later().encryption.offerCircleKeys(root),
  });
  const custody = new Custody({
    ...memberPorts,
    adoption,
    repairs,
    holdings,
    holderChanges,
    files,
    // A sync can bring a checkpoint, after which the store is opened again.
    pruning: { settled: (store) => later().pruning.settled(store) },
    // The copy status of a keeper says whether it is full.
    quotas: {
      isFull: (family, keeper) => quotas().isFull(family, keeper),
      outageOf: (family, keeper) => quotas().outageOf(family, keeper),
    },
  });

  const rebuilds = new Rebuilds({ placeOf, clock, random, catalog, inventory, stores, repairs });
  const rebuildHolds = new RebuildHolds({ catalog, stores, membership });
  const returns = new Returns({ ...memberPorts, stores, adoption, rebuildHolds, name, logged });

  return {
    upgrades,
    clockRepair,
    clockWarnings,
    holderChanges,
    receipts,
    holdings,
    fetchModes,
    files,
    copyGuard,
    custody,
    partialJoins: new PartialJoins({
      ...memberPorts,
      stores,
      pruning: { warnings: (store) => later().pruning.warnings(store) },
    }),
    rebuilds,
    rebuildHolds,
    returns,
  };
}
