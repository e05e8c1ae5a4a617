/**
 * Publishes an event of the node when a peer connects, is in sync or disconnects, for people and programs that
 * watch. It also warns of members that must be updated before they can connect.
 */
import type { Store } from "@lattice/kernel";
import type { PubKey } from "@lattice/model";
import { OUTDATED, type SyncSession } from "@lattice/sync";
import type { NodeEventKind, NodeEvents } from "../events.ts";
import type { NodeFeature } from "../feature.ts";
import type { Membership } from "../stores/membership.ts";
import type { Connector } from "./connector.ts";

export function sessionEvents(parts: {
  events: NodeEvents;
  membership: Membership;
  connector: Connector;
  peerStates: { isDifferent(store: Store, peer: PubKey): boolean };
}): NodeFeature {
  const { events, membership, connector, peerStates } = parts;
  const publish = ({ store, peer }: SyncSession, kind: NodeEventKind, text: (name: string) => string): void =>
    events.publish({ kind, text: text(membership.labelOf(store, peer)), storeId: store.id, peer });
  return {
    // Keepers have a warning of their own, and a child store has the members of its root.
    findings: (store) =>
      (store.parent === undefined ? connector.refusals(store, OUTDATED) : [])
        .filter(({ peer }) => !membership.isKeeper(store, peer))
        .map(({ peer, message }) => `${membership.labelOf(store, peer)} needs an update: ${message}`),
    onSessionStarted: (session) => publish(session, "peer-connected", (name) => `${name} is connected`),
    onSessionSame: (session) => {
      const isDifferent = peerStates.isDifferent(session.store, session.peer);
      publish(session, "synced", (name) =>
        isDifferent ? `${name} has the same writes but a different state` : `in sync with ${name}`,
      );
    },
    onSessionEnded: (session) => {
      // If a newer session has replaced this one, the peer is still connected.
      if (connector.session(session.store, session.peer) === undefined)
        publish(session, "peer-disconnected", (name) => `${name} has disconnected`);
    },
  };
}
