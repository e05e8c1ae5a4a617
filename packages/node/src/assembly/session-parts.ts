/** The step of `assembleNode` that makes the parts in `sessions` and `reach`. They find peers, and keep a session with each. */
import { SYNC_PROTOCOL } from "@lattice/sync";
import { Reach } from "../reach/reach.ts";
import { Connector } from "../sessions/connector.ts";
import { LastSeen } from "../sessions/last-seen.ts";
import { partnersOf } from "../sessions/partners.ts";
import { SessionTotals } from "../sessions/session-totals.ts";
import type { NodePorts } from "./node-ports.ts";
import type { StoreParts } from "./store-parts.ts";

export interface SessionParts {
  readonly totals: SessionTotals;
  readonly connector: Connector;
  readonly lastSeen: LastSeen;
  readonly reach: Reach;
}

export function makeSessionParts(earlier: NodePorts & StoreParts): SessionParts {
  const { options, signer, clock, random, transport, keeping, logged, features } = earlier;
  const { inventory, catalog, repairs, stores, membership, startup } = earlier;

  const partners = partnersOf({ catalog, stores, membership, startup, repairs, logged, keeping });
  const totals = new SessionTotals();
  const connector: Connector = new Connector({
    ...partners,
    transport,
    clock,
    random,
    features,
    logged,
    // The next two parts need the connector, which needs them to choose whom to dial, and to dial.
    seenMs: (peer) => lastSeen.ms(peer),
    isPage: (peer) => keeping !== undefined || reach.book.isPage(peer),
    dial: (peer, how) => reach.dialler.open(peer, SYNC_PROTOCOL, how),
  });
  const lastSeen = new LastSeen({ clock, inventory, connector, logged });
  const reach = new Reach({
    transport,
    signer,
    clock,
    random,
    inventory,
    connector,
    keeping,
    rootStores: partners,
    relayQuotaBytes: options.relayQuotaBytes,
  });

  return { totals, connector, lastSeen, reach };
}
