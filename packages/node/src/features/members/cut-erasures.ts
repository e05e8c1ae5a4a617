/** Warns of the erasures that a revocation cuts, because an admin must then undo or repeat each (pruning.md §4). */
import type { Store } from "@lattice/kernel";
import { checkpointIn } from "@lattice/kernel/internal";
import { advice, reason, toHex, type Hash, type Reason } from "@lattice/model";
import type { PreviewPorts } from "./preview-cut.ts";
import type { RevocationPlan } from "./revocation-plan.ts";

/** One line for each child store. It must be called before the revocations are written. */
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
      reason`the cut includes an erasure of "${name}" by ${membership.labelOf(root, author)}, so the erased data can come back: after the revocation, an admin must ${advice("diagnose-node", "look for problems")} to undo the erasure or keep it`,
    );
  }
  return [...lines.values()];
}
