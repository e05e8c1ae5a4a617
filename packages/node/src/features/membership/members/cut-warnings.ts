/** What the author of a revocation should know before it is written. */
import type { Store } from "@lattice/kernel";
import { checkpointIn, listNames } from "@lattice/kernel/internal";
import {
  advice,
  coded,
  equalBytes,
  reason,
  toHex,
  type Hash,
  type PubKey,
  type Reason,
} from "@lattice/model";
import type { Connector } from "../../../sessions/connector.ts";
import { teamName } from "../../../stores/store-name.ts";
import type { PreviewPorts } from "./preview-cut.ts";
import type { RevocationPlan } from "./revocation-plan.ts";

/** One line for each child store with an erasure that the revocations cut (pruning.md §4). */
export function cutErasures(
  root: Store,
  plan: RevocationPlan,
  { catalog, membership }: PreviewPorts,
): Reason[] {
  const lines = new Map<string, Reason>();
  for (const { id, author, op } of root.system.ops()) {
    const checkpoint = checkpointIn(op);
    if (checkpoint?.isErasure !== true || !plan.cutsAdminOp({ id, author })) continue;
    const [child, hex] = [checkpoint.store as Hash, toHex(checkpoint.store)];
    const entry = catalog.byGenesis(child);
    const name = (entry ? catalog.nameOf(entry) : root.system.child(child)?.alias) || hex.slice(0, 8);
    lines.set(
      hex,
      reason`the cut includes an erasure of "${name}" by ${membership.labelOf(root, author)}, so the erased data comes back if an archive has it: to keep it erased, ${advice("erase", "erase the past")} again afterwards`,
    );
  }
  return [...lines.values()];
}

/** Names the members and keepers that may have confirmed writes of the targets that this node lacks. */
export function unseenWarnings(
  root: Store,
  targets: readonly PubKey[],
  { membership, connector }: PreviewPorts & { readonly connector: Connector },
): Reason[] {
  const { roster, author } = root;
  const isAway = (peer: PubKey): boolean => connector.session(root, peer)?.isLive !== true;
  const writers = targets.filter(
    (key) => root.system.isMember(key) && roster.can(key, "write") && !equalBytes(key, author) && isAway(key),
  );
  const away = membership
    .peersOf(root)
    .filter((peer) => isAway(peer) && !targets.some((key) => equalBytes(key, peer)));
  if (writers.length === 0 || away.length === 0) return [];
  // Keepers come last, and matter most.
  const namesOf = (keys: readonly PubKey[]): string =>
    listNames(keys.map((key) => membership.labelOf(root, key)));
  const [holders, names] = [namesOf(away.toReversed()), namesOf(writers)];
  const keep = advice("keep-writes", "keep them", toHex(writers[0]!).slice(0, 8));
  return [
    coded(
      "members-offline",
      { team: teamName(root) },
      reason`not connected: ${holders}; writes of ${names} that have reached only them are cut, even those from before the removal or its time. If such earlier ones turn up, this node warns, and you can ${keep}`,
    ),
  ];
}
