/**
 * Puts together the parts that every node has, and closes them. `NodeCore` and `Node` are the faces that callers see.
 *
 * The steps in `assembly` follow the floors of this package, from low to high (see its README). Each step gets what the earlier ones
 * have made, and gives each part an object with only what that part needs. The few calls in the other direction go through `Later`.
 */
import { makeDataParts, type DataParts } from "./assembly/data-parts.ts";
import type { Later } from "./assembly/later-parts.ts";
import { listFeatures } from "./assembly/list-features.ts";
import { makeMemberParts, type MemberParts } from "./assembly/member-parts.ts";
import { makePorts, type NodePorts, type PartOptions } from "./assembly/node-ports.ts";
import { makeSessionParts, type SessionParts } from "./assembly/session-parts.ts";
import { makeStoreParts, type StoreParts } from "./assembly/store-parts.ts";
import { makeTopParts, type TopParts } from "./assembly/top-parts.ts";
import type { NodeFeature } from "./feature.ts";

export interface NodeOptions extends PartOptions {
  /** Puts more features before those of encryption and the account, for a keeper, a test or an experiment. */
  readonly extraFeatures?: ((parts: NodeParts) => NodeFeature | NodeFeature[]) | undefined;
}

/** All parts of a node. No part gets this. It is for the node itself, and for what callers add with `extraFeatures` and `service`. */
export interface NodeParts extends NodePorts, StoreParts, SessionParts, DataParts, MemberParts, TopParts {
  /** Closes the sessions, then the transport, then the stores. */
  close(): Promise<void>;
}

/** Opens no store yet. */
export function assembleNode(options: NodeOptions): NodeParts {
  // A call before `parts` has its value throws a `ReferenceError`.
  const later: Later = () => parts;

  const ports = makePorts(options);
  const withStores = { ...ports, ...makeStoreParts(ports, later) };
  const withSessions = { ...withStores, ...makeSessionParts(withStores) };
  const withData = { ...withSessions, ...makeDataParts(withSessions, later) };
  const withMembers = { ...withData, ...makeMemberParts(withData, later) };
  const parts: NodeParts = { ...withMembers, ...makeTopParts(withMembers), close: () => close(parts) };

  parts.features.add(...listFeatures(parts));
  return parts;
}

async function close(parts: NodeParts): Promise<void> {
  const { stores, startup, maintenance, events, features, connector, transport, inventory } = parts;

  const giving = parts.handovers.whenGiven();
  if (giving !== undefined) await giving;
  stores.end();
  const opening = startup.stop();
  const stopped = maintenance.close();
  events.close();

  await Promise.all([features.stop(), connector.close()]);
  features.close();
  await transport.close();

  try {
    await Promise.all([opening, stopped]);
    await stores.close();
  } finally {
    await inventory.close();
  }
}
