/** The node's own services for changes of the members, as one device runs them. */
import type { Store } from "@lattice/kernel";
import {
  ChildCuts,
  RoleChanges,
  type ChildCutsOptions,
  type RoleChangesOptions,
} from "@lattice/node/internal/people";
import type { Key, Turn } from "./cast.ts";

export interface Services {
  readonly root: Store;
  readonly child: Store;
  readonly roles: RoleChanges;
  readonly childCuts: ChildCuts;
}

const ignore = (): Promise<void> => Promise.resolve();

export async function servicesOf({ cast, random }: Turn, device: Key): Promise<Services> {
  const site = cast.siteOf(device);
  await site.settle();
  const [root, child] = [site.view(site.root, device.signer()), site.view(site.child, device.signer())];
  // These stand in for the rest of a node that is in sync and has no peers with older software.
  const ports: unknown = {
    clock: cast.clock,
    random,
    catalog: {
      openRootOf: () => root,
      rootOf: () => ({ store: root }),
      below: () => [child],
      entryOf: () => undefined,
      nameOf: () => "",
    },
    connector: { sessions: () => [{ isSame: true }], retryNow: () => undefined },
    membership: {
      of: () => root.system,
      labelOf: (_: Store, key: Uint8Array) => cast.key(key).name,
      peersOf: () => [],
    },
    receipts: { of: () => undefined },
    upgrades: { fenceOf: () => 0, plan: () => ({ members: [] }), raiseFence: ignore, raiseLevel: ignore },
  };
  const childCuts = new ChildCuts(ports as ChildCutsOptions);
  return { root, child, childCuts, roles: new RoleChanges({ ...(ports as RoleChangesOptions), childCuts }) };
}
