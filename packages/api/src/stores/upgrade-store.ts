/** Implements `StoreService.Upgrade`. */
import type { Store } from "@lattice/kernel";
import type { MemberReadiness, Node } from "@lattice/node";
import { daemon } from "@lattice/proto";
import type { SystemState } from "@lattice/systemstore";

const { MemberReadiness_Readiness: Readiness } = daemon;

const READINESS: Readonly<Record<MemberReadiness["readiness"], daemon.MemberReadiness_Readiness>> = {
  ready: Readiness.READY,
  waiting: Readiness.WAITING,
  unknown: Readiness.UNSPECIFIED,
};

export async function upgradeStore(
  node: Node,
  store: Store,
  isDryRun: boolean,
): Promise<daemon.UpgradeStoreReply> {
  const { schema, level, members } = isDryRun ? node.planUpgrade(store) : await node.upgrade(store);
  const names = node.membersOf(store);
  return {
    schemaFrom: schema.from,
    schemaTo: schema.to,
    levelFrom: level.from,
    levelTo: level.to,
    members: members.map((member) => toReadiness(names, member)),
  };
}

export function toReadiness(
  names: SystemState,
  { peer, readiness }: MemberReadiness,
): daemon.MemberReadiness {
  return { peer, name: names.memberName(peer), readiness: READINESS[readiness] };
}
