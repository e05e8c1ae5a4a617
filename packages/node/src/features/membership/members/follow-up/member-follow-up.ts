/**
 * Finishes, without being asked, what changes of membership have left open (weaver.md §7). The members are listed in a
 * *root* store, and its children share them. A *cut* names a revoked member's last writes that count in one store.
 *
 *   revokeBlindDevices   removes a device that is a member only because of a promotion concurrent with a removal
 *   childCuts.follow     applies the revocations of a root in its child stores
 *   departures.advance   takes the next step if this node is leaving
 *
 * Each step finds out by itself whether anything is due. So this feature calls them at every event that may matter, and
 * at each tick, which repeats those that have failed. The node logs an error of a handler.
 */
import type { Store } from "@lattice/kernel";
import type { Random } from "@lattice/model";
import type { NodeFeature } from "../../../../feature.ts";
import type { Connector } from "../../../../sessions/connector.ts";
import type { Startup } from "../../../../stores/startup.ts";
import type { StoreCatalog } from "../../../../stores/store-catalog.ts";
import { revokeBlindDevices } from "./blind-grants.ts";
import type { ChildCuts } from "../child-cuts.ts";
import type { Departures } from "../departures.ts";

interface MemberFollowUpOptions {
  readonly random: Random;
  readonly catalog: StoreCatalog;
  readonly connector: Connector;
  readonly startup: Startup;
  readonly childCuts: ChildCuts;
  readonly departures: Departures;
}

export function memberFollowUp(options: MemberFollowUpOptions): NodeFeature {
  const { random, catalog, connector, startup, childCuts, departures } = options;
  const follow = (store: Store): Promise<unknown> => {
    const steps: Promise<void>[] = [];
    if (store.parent === undefined) steps.push(revokeBlindDevices(store, random));
    // These two look at a root together with its children, which may not be open yet during the start.
    if (startup.isDone) steps.push(childCuts.follow(store), departures.advance(store));
    return Promise.all(steps);
  };
  return {
    // A new child lacks the cuts of all earlier revocations, so its creator waits for this step. A creation makes none
    // of the other steps due.
    onCreated: (store) => childCuts.follow(store),
    onSystemChanged: follow,
    // A cut waits until this node has all earlier writes of the member, which a session in sync may have brought. A
    // session that has ended may have been refused, which shows a leaving node that its peer knows it is out.
    onSessionSame: ({ store }) => follow(store),
    onSessionEnded: ({ store }) => follow(store),
    // Catches up on changes that arrived during the start. A store that is not in sync with a peer may be stale, so it
    // should neither get a cut nor be deleted right away. It waits for a session or the next tick.
    onStarted: () =>
      Promise.all(connector.sessions().flatMap(({ store, isSame }) => (isSame ? follow(store) : []))),
    onTick: () => Promise.all(catalog.open().map(follow)),
  };
}
