/** The node's own services for changes of the members, as one device runs them. */
import type { Store } from "@lattice/kernel";
import {
  ChildCuts,
  RoleChanges,
  type ChildCutsOptions,
  type RoleChangesOptions,
} from "@lattice/node/internal/people";
import { checkpointsAt } from "./archives.ts";
import type { Turn } from "./cast.ts";
import { namesOf, type Key } from "./key.ts";

export interface Services {
  readonly root: Store;
  /** Empty if the device does not hold the child. Another admin must then write its cuts. */
  readonly children: readonly Store[];
  readonly roles: RoleChanges;
  readonly childCuts: ChildCuts;
}

export async function withServices<T>(
  { cast, random }: Turn,
  { user, holdsChild = true }: { user: Key; holdsChild?: boolean },
  use: (services: Services) => Promise<T>,
): Promise<T> {
  const site = cast.siteOf(user);
  const root = site.view(user.signer);
  await site.settle();
  // Only admins write to the child here.
  const isOpen = holdsChild && (!root.roster.can(root.author, "admin") || (await site.seat(user)));
  const children = isOpen ? [site.child] : [];
  // These stand in for the rest of a node that is in sync.
  const ports: unknown = {
    clock: cast.clock,
    random,
    catalog: {
      openRootOf: () => root,
      rootOf: () => ({ store: root }),
      below: () => children,
      entryOf: (store: Store) => ({ store, row: { type: store.type } }),
      parentOf: () => undefined,
      byGenesis: () => undefined,
      nameOf: () => "",
      pathOf: () => "",
    },
    connector: {
      sessions: () => [],
      session: () => undefined,
      retryNow: () => undefined,
    },
    account: {
      seniorPhrase: (_: Store, phrase: string) => phrase,
      lostPhrases: () => [],
      newerPhrases: () => [],
    },
    features: { emit: async () => undefined },
    holdings: { isFetched: () => true },
    // Deeds of their own go back to an earlier checkpoint.
    pruning: {
      checkpoint: (_: Store, name: Uint8Array | undefined) => checkpointsAt(site).get(name),
      undo: async (store: Store) => ({ store, isSound: false, lines: [] }),
    },
    membership: {
      of: () => root.system,
      labelOf: (_: Store, key: Uint8Array) => cast.key(key).name,
      peersOf: () => [],
      keepersOf: () => [],
    },
    receipts: { of: () => undefined },
  };
  const childCuts = new ChildCuts(ports as ChildCutsOptions);
  const roles = new RoleChanges({ ...(ports as RoleChangesOptions), childCuts });
  const isBlind = cast.cipherOf(user)?.hasKeys() === false;
  try {
    return await use({ root, children, childCuts, roles });
  } finally {
    const added = site.noteWrites();
    if (isBlind) cast.chronicle.blindCuts.push(...added.filter(({ op }) => op?.oneofKind === "cut"));
    if (added.length > 0) cast.tell(user, `writes cuts: ${namesOf(added)}`);
  }
}
