/** For releases 0.2 and 0.3, which give a cut in a root no effect. A state of level 4 that they have written must be folded again. */
import { compareBytes } from "@lattice/model";
import { KEEP_LEVEL, LEVEL_BASE } from "../agreed.ts";
import type { SystemState } from "../system-state.ts";
import { VoidReason } from "../void-reasons.ts";

export function hasMisplacedCuts(root: SystemState): boolean {
  const raise = root.raises().find(({ schema }) => schema >= LEVEL_BASE + KEEP_LEVEL);
  if (raise === undefined) return false;
  return Iterator.from(root.ops()).some(
    (at) =>
      at.op.op.oneofKind === "cut" && at.void === VoidReason.misplaced && compareBytes(at.id, raise.id) > 0,
  );
}
