/**
 * Keeps a removed device's honest writes in a team's child stores, when its remover is not an admin or cannot write
 * there now (people.md §2).
 *
 * A *cut* names the last writes of a revoked member that count, and only admins write one in a child store. Those last
 * writes are its *tips*. So if Ben, a writer, removes his phone, an admin's node writes those cuts, perhaps before it
 * has the phone's last writes. Ben's revocation therefore lists the ones that he has seen, and the admin extends its
 * cut when they arrive.
 */
import { cutTips, type Store } from "@lattice/kernel";
import { isWithinCut } from "@lattice/kernel/internal";
import { equalBytes, ID_BYTES, type IntentionId, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { CUT_TIPS_MAX } from "@lattice/systemstore";
import { SEEN_CHILDREN_MAX } from "../../../limits.ts";

/** For the remover: the member's last writes that should stay in each child. Undefined if there are none. */
export function seenWrites(
  children: readonly Store[],
  { member, sinceMs }: { member: PubKey; sinceMs: number | undefined },
): weaver.SeenWrites | undefined {
  const all = children.flatMap((child) => {
    const tips = cutTips(child, member, sinceMs).map(({ intention }) => intention.id);
    return tips.length === 0 ? [] : { store: child.id, tips };
  });
  // The revocation must fit into one write. In any further children, the cut keeps only what the admin has.
  return all.length === 0 ? undefined : { children: all.slice(0, SEEN_CHILDREN_MAX) };
}

/** For an admin: the writes from `seenWrites` that have arrived in this child, and that its cut does not keep yet. */
export function unkeptTips(
  child: Store,
  { seen, member }: { seen: weaver.SeenWrites | undefined; member: PubKey },
  cut: weaver.CutRow,
): IntentionId[] {
  const tips = seen?.children.find(({ store }) => equalBytes(store, child.id))?.tips ?? [];

  // The remover may be hostile, so the number, the form and the author of these ids are checked.
  return (tips.slice(0, CUT_TIPS_MAX) as IntentionId[]).filter((id) => {
    // The store's first write, its *genesis*, is left out. A log whose old writes are replaced by a snapshot still has
    // it, but no cut can keep it there. So the admin would extend its cut again and again.
    const isWrite = id.length === ID_BYTES && !equalBytes(id, child.history.genesis.intention.id);
    if (!isWrite) return false;
    // A write that has not arrived has no author here, and is left for a later call.
    const author = child.history.local.get(id)?.intention.author;
    return author && equalBytes(author, member) && !isWithinCut(child, id, cut.tips as IntentionId[]);
  });
}
