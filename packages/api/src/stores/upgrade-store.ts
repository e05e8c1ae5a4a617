/** Implements `StoreService.Upgrade`. */
import type { Store } from "@lattice/kernel";
import { LatticeError } from "@lattice/model";
import type { Node } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import { PEOPLE_LEVEL, REVOCATION_LEVEL, TICKET_LEVEL } from "@lattice/systemstore";
import { toReadiness } from "../members/role-reply.ts";

const LEVELS: readonly number[] = [REVOCATION_LEVEL, PEOPLE_LEVEL, TICKET_LEVEL];

const GAINS = [
  [REVOCATION_LEVEL, "members can be removed, and stores archived"],
  [PEOPLE_LEVEL, "a member can add and remove its own devices, without an admin"],
  [PEOPLE_LEVEL, "any member lets an invited newcomer in, with its full role"],
  [PEOPLE_LEVEL, "those who join from then on can return with a recovery phrase"],
  [TICKET_LEVEL, "one invite can admit a group, and nobody who has seen an invite outranks its user"],
  [TICKET_LEVEL, "a member can add a recovery phrase at any time, and replace one"],
] as const;

export async function upgradeStore(
  node: Node,
  store: Store,
  { dryRun, level: levelMax }: Omit<daemon.UpgradeStoreRequest, "store">,
): Promise<daemon.UpgradeStoreReply> {
  if (levelMax !== undefined && !LEVELS.includes(levelMax))
    throw new LatticeError(
      "invalid-argument",
      `there is no level ${levelMax}: choose ${LEVELS.join(", ").replace(/, (?=\d$)/, " or ")}`,
    );
  const limit = { levelMax };
  const { schema, level, members } = dryRun
    ? node.planUpgrade(store, limit)
    : await node.upgrade(store, limit);
  const names = node.membersOf(store);
  return {
    schemaFrom: schema.from,
    schemaTo: schema.to,
    levelFrom: level.from,
    levelTo: level.to,
    gains: GAINS.filter(([at]) => level.from < at && at <= level.to).map(([, text]) => text),
    members: members.map((member) => ({
      ...toReadiness(names, member),
      ...(!names.isMember(member.peer) && { name: node.labelOf(store, member.peer) }),
    })),
  };
}
