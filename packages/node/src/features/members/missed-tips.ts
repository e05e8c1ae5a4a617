import type { Store } from "@lattice/kernel";
import { isWithinCut } from "@lattice/kernel/internal";
import { equalBytes, ID_BYTES, type IntentionId, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { CUT_TIPS_MAX } from "@lattice/systemstore";

/** The writes from `seenWrites` that have arrived in this child, and that its cut does not keep yet. */
export function missedTips(
  child: Store,
  { seen, member }: { seen: weaver.SeenWrites | undefined; member: PubKey },
  cut: weaver.CutRow,
): IntentionId[] {
  const tips = seen?.children.find(({ store }) => equalBytes(store, child.id))?.tips ?? [];
  return (tips.slice(0, CUT_TIPS_MAX) as IntentionId[]).filter((id) => {
    // The genesis stays in a pruned log, where no cut can keep it.
    const isWrite = id.length === ID_BYTES && !equalBytes(id, child.history.genesis.intention.id);
    const author = isWrite && child.history.local.get(id)?.intention.author;
    return author && equalBytes(author, member) && !isWithinCut(child, id, cut.tips as IntentionId[]);
  });
}
