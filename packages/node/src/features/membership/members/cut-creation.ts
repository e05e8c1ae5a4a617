/**
 * Recognizes a child store whose creation a revocation has undone (weaver.md §7).
 *
 * An admin creates a child with a `ChildAdd` op in its parent. Say Ben does that on Tuesday, and Ann removes him as of
 * Monday. The op is then *cut*: it is void, and the parent no longer lists the child. Nodes may still have the child,
 * with writes that users want. So they treat it as archived, and an import accepts it. The void op is the only
 * remaining link from the parent to it.
 */
import { decodeIntention, equalBytes, type Hash, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { VoidReason, type SystemState } from "@lattice/systemstore";

export interface CutCreation {
  readonly author: PubKey;
  readonly childAdd: weaver.ChildAdd;
}

/**
 * `child` is the hash of the child's first write, its *genesis*. Undefined if the parent lists that child, as after an
 * admin has added it again, or if no `ChildAdd` for it is cut.
 */
export function cutCreation(parent: SystemState, child: Hash): CutCreation | undefined {
  if (parent.child(child) !== undefined) return undefined;
  for (const { author, op: systemOp, void: voidReason } of parent.ops()) {
    const { op } = systemOp;
    if (voidReason !== VoidReason.cut || op.oneofKind !== "childAdd") continue;
    // For a malformed genesis, the result is a text that says what is wrong.
    const genesis = decodeIntention(op.childAdd.genesisBody);
    if (typeof genesis !== "string" && equalBytes(genesis.hash, child))
      return { author, childAdd: op.childAdd };
  }
  return undefined;
}
