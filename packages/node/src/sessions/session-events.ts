import type { SyncSession } from "@lattice/sync";
import type { NodeEventKind, NodeEvents } from "../events.ts";
import type { NodeFeature } from "../feature.ts";
import type { Membership } from "../stores/membership.ts";
import type { Connector } from "./connector.ts";

/** Publishes the events of a node that are about its sessions. */
export function sessionEvents(parts: {
  events: NodeEvents;
  membership: Membership;
  connector: Connector;
}): NodeFeature {
  const { events, membership, connector } = parts;
  const publish = ({ store, peer }: SyncSession, kind: NodeEventKind, text: (name: string) => string): void =>
    events.publish({ kind, text: text(membership.labelOf(store, peer)), storeId: store.id, peer });
  return {
    onSessionStarted: (session) => publish(session, "peer-connected", (name) => `${name} is connected`),
    onSessionSame: (session) => publish(session, "synced", (name) => `in sync with ${name}`),
    onSessionEnded: (session) => {
      if (connector.session(session.store, session.peer) === undefined)
        publish(session, "peer-disconnected", (name) => `${name} has disconnected`);
    },
  };
}
