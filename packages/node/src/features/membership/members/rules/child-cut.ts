/**
 * Decides how an admin's node applies a member's removal, or lower role, in one child store of a team, and when it is
 * safe to do so (weaver.md §7). `ChildCuts` gathers the facts, and writes. Core.
 *
 * The *root* store lists the members, and its children share them. In each child, a revoked member's writes count until
 * an admin writes a *cut* there, which names the last ones that stay. A cut keeps only what its author has, so one in
 * an incomplete copy would erase the member's past.
 */
import type { PubKey } from "@lattice/model";
import type { RootView } from "../../people/root-view.ts";
import { includesBytes } from "../key-checks.ts";
import type { Revocation } from "../revocations.ts";

interface Child {
  readonly id: Uint8Array;
  /** The admins that have written a cut for the revocation there. Undefined if none has. */
  readonly cutBy: readonly Uint8Array[] | undefined;
  /** This node's copy may hold invented writes, so it must not vouch for an earlier cut; see `ChildCopy`. */
  readonly mayGoBack: boolean;
}

/**
 * Several cuts of one revocation add up: a write stays if any of them keeps it.
 *
 * - `write`: the child has no cut yet, and none is on its way.
 * - `extend`: a present admin has written one. This node adds the writes that the revoker had seen and that have
 *   arrived since, which erases nothing.
 * - `repeat`: only former admins have written one. A former admin can still extend cuts unless its own cut is judged
 *   earlier. The cuts of present admins are judged first, so this node signs each such cut again.
 */
type CutDuty = "none" | "write" | "extend" | "repeat";

/** `author` is this node. `name` identifies the revocation in all stores, and `by` is the key that has written it. */
export function cutDutyOf(
  { system, roster, author }: RootView,
  { name, by, children }: Pick<Revocation, "name" | "by" | "children">,
  { id, cutBy, mayGoBack }: Child,
): CutDuty {
  // Nobody may choose their own cut, so a cut has no effect if a revocation of that name is against its author. A
  // hostile admin can reuse such a name for another member. This node would then write its cut again and again.
  if (includesBytes(system.standingOf(author)?.revocations ?? [], name)) return "none";

  const isAdmin = (key: Uint8Array): boolean => roster.can(key as PubKey, "admin");
  if (cutBy?.some(isAdmin)) return "extend";
  if (cutBy !== undefined) return mayGoBack ? "none" : "repeat";

  // The revoker lists the children in which it has written the cut itself, so that cut is on its way. If this node is
  // the revoker, a crash has lost it instead. A *recovery key*, which a recovery phrase opens, has no node. So its
  // person's devices count as the revoker.
  const isOwn = includesBytes([author, ...system.recoveryKeysOf(author)], by);
  const isInTransit = !isOwn && isAdmin(by) && includesBytes(children, id);
  return isInTransit ? "none" : "write";
}

/** What this node knows of its copy of a child, with regard to one revoked member. */
export interface ChildCopy {
  /** It has all of this node's own writes, and has applied the cuts so far. */
  readonly isWhole: boolean;
  /**
   * Its old writes were replaced by a snapshot, but the admin's op that has approved that no longer counts. So it may
   * go back to the log before the snapshot. A thief may have invented the writes in the snapshot, and a cut that relies
   * on them would then erase the real ones.
   */
  readonly mayGoBack: boolean;
  /** It has a *late* write: one of the member that is dated at or after the revocation's time. */
  readonly hasLateWrite: boolean;
  /** Its sessions with peers. One is *live* once it has caught up. */
  readonly sessions: readonly { readonly isLive: boolean }[];
  /** It was never fetched, or others have confirmed writes of the member that are not here. */
  readonly mayLackWrites: boolean;
}

/**
 * Whether the copy has all writes that a cut should keep. A doubtful copy waits. That is safe without a late write,
 * because nothing is to be cut yet.
 */
export function completenessOf(copy: ChildCopy): "certain" | "likely" | "doubtful" {
  if (!copy.isWhole || copy.mayGoBack) return "doubtful";
  // An author's writes arrive in order, so a copy with a late write has all earlier ones too.
  if (copy.hasLateWrite) return "certain";
  // One live session is enough. Without any session, `mayLackWrites` decides.
  const isCatchingUp = copy.sessions.length > 0 && copy.sessions.every(({ isLive }) => !isLive);
  return isCatchingUp || copy.mayLackWrites ? "doubtful" : "likely";
}
