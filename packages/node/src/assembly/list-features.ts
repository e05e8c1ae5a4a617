/**
 * The features that every node has. Their order is that of their handlers, of their first frames in a session, and of their
 * findings. It is independent of the floors. `Node` and `NodeCore.run` add further features after these.
 */
import { PresenceExtension } from "@lattice/sync";
import type { NodeFeature } from "../feature.ts";
import { filesFeature } from "../features/copies/files/files-feature.ts";
import { dataChildGuard } from "../features/membership/account/data-store.ts";
import { AdminWatch } from "../features/membership/lockout/admin-watch.ts";
import { CutFindings } from "../features/membership/members/follow-up/cut-findings.ts";
import { memberFollowUp } from "../features/membership/members/follow-up/member-follow-up.ts";
import { keysFirst } from "../features/secrecy/circles/keys-first.ts";
import { pushTrees } from "../sessions/push-trees.ts";
import { sessionEvents } from "../sessions/session-events.ts";
import { SystemChanges } from "../stores/system-changes.ts";
import type { DataParts } from "./data-parts.ts";
import type { MemberParts } from "./member-parts.ts";
import type { NodePorts } from "./node-ports.ts";
import type { SessionParts } from "./session-parts.ts";
import type { StoreParts } from "./store-parts.ts";
import type { TopParts } from "./top-parts.ts";

export function listFeatures(
  parts: NodePorts & StoreParts & SessionParts & DataParts & MemberParts & TopParts,
): NodeFeature[] {
  const { clock, random, logged, features, events } = parts;
  const { inventory, catalog, stores, adoption, membership, startup, connector } = parts;
  const { account, upgrades, holdings, fetchModes, files, childCuts, departures, soleKeys } = parts;
  return [
    new SystemChanges({ catalog, inventory, adoption, membership, features, logged }),
    { detach: (store) => connector.drop(store) },
    parts.totals,
    parts.lifecycle,
    dataChildGuard(catalog),
    parts.reach,
    { extend: (session) => new PresenceExtension(session) },
    parts.receipts,
    { extend: (session) => keysFirst(session, parts) },
    pushTrees({ clock }),
    parts.clockRepair,
    upgrades,
    parts.migration,
    parts.admissions,
    parts.people,
    parts.retirements,
    parts.returns,
    departures,
    new CutFindings({ account, catalog, clock, membership }),
    parts.handovers,
    parts.clockWarnings,
    memberFollowUp({ random, catalog, connector, startup, childCuts, departures }),
    soleKeys,
    new AdminWatch({ account, clock, catalog, connector, holdings, inventory, soleKeys }),
    parts.lastSeen,
    parts.peerStates,
    filesFeature({ files, fetchModes }),
    sessionEvents({ events, membership, connector, peerStates: parts.peerStates }),
    parts.rebuildHolds,
    { onTick: () => stores.retryFailed() },
    adoption,
    parts.listings,
    parts.pruning,
    parts.partialJoins,
  ];
}
