/**
 * What a remover has seen in the child stores in which it cannot write the cut (people.md §2). The revocation lists that, because
 * an admin may cut before it has these writes.
 */
import { cutTips, type Store } from "@lattice/kernel";
import type { PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { SEEN_CHILDREN_MAX } from "../../limits.ts";

/** Undefined if there are none. */
export function seenWrites(
  children: readonly Store[],
  { member, sinceMs }: { member: PubKey; sinceMs: number | undefined },
): weaver.SeenWrites | undefined {
  const all = children.flatMap((child) => {
    const tips = cutTips(child, member, sinceMs).map(({ intention }) => intention.id);
    return tips.length === 0 ? [] : { store: child.id, tips };
  });
  return all.length === 0 ? undefined : { children: all.slice(0, SEEN_CHILDREN_MAX) };
}
