import type { IntentionId } from "@lattice/model";
import { CUT_TIPS_MAX } from "./limits.ts";
import type { ChainPosition } from "./standing.ts";

/** What the fold needs to know of the log. The answers depend only on the named intentions and their ancestors. */
export interface Ancestry {
  /** Whether all of these are parents of the intention. */
  cites(id: IntentionId, parents: readonly Uint8Array[]): boolean;
  positionOf(id: IntentionId): ChainPosition;
  /** Whether a snapshot has replaced this op. Its verdict is then final, and the other methods cannot be asked about it. */
  isCovered?(id: IntentionId): boolean;
  /** Leaves out those parents of the intention that a snapshot has replaced. */
  uncovered?(id: IntentionId, parents: readonly Uint8Array[]): readonly Uint8Array[];
}

/**
 * A cut may name only parents of its intention, because only those are certain to be in the log of every node that has
 * the cut.
 */
export function isSoundCut(ancestry: Ancestry, id: IntentionId, tips: readonly Uint8Array[]): boolean {
  return tips.length <= CUT_TIPS_MAX && ancestry.cites(id, tips);
}
