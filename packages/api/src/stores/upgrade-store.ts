/** Implements `StoreService.Upgrade`. */
import type { Store } from "@lattice/kernel";
import type { Node, Upgrade } from "@lattice/node";
import type { daemon } from "@lattice/proto";

/** The values of `MemberReadiness.Readiness`. Importing them would bring all message classes into pages. */
const READINESS = { unknown: 0, ready: 1, waiting: 2 } as const;

/** Takes the stores of `openBoth`. The reply is about the one whose schema is oldest. */
export async function upgradeStore(
  node: Node,
  stores: readonly Store[],
  { dryRun, acceptChanges }: Omit<daemon.UpgradeStoreRequest, "store">,
): Promise<daemon.UpgradeStoreReply> {
  const store = stores[0]!;
  const upgrades: Upgrade[] = [];
  for (const each of stores)
    upgrades.push(dryRun ? node.planUpgrade(each) : await node.upgrade(each, { acceptChanges }));
  const { schema, members } = upgrades.reduce((a, b) => (b.schema.from < a.schema.from ? b : a));
  const names = node.membersOf(store);
  return {
    schemaFrom: schema.from,
    schemaTo: schema.to,
    members: members.map(({ peer, readiness }) => ({
      peer,
      name: names.isMember(peer) ? names.memberName(peer) : node.labelOf(store, peer),
      readiness: READINESS[readiness],
    })),
  };
}
