/**
 * The check and the messages for a node that cannot leave or lower its own role (weaver.md §7). The store that lists a
 * team's members, its *root*, must keep an owner, because only an owner can make another one, or destroy the store.
 *
 * The node checks that before it starts. But two owners can leave at the same time, each relying on the other. The
 * later of the two then stays an owner, and gets a warning.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, LatticeError, reason, type Reason } from "@lattice/model";
import { teamName } from "../../../stores/store-name.ts";

/**
 * Throws `failed-precondition` if this node, `root.author`, is the only owner. With `isPerson`, the whole person gives
 * up the role, so its other devices do not count.
 */
export function assertNotLastOwner(root: Store, { isPerson = false } = {}): void {
  if (root.roster.isLastOwner(root.author, { isPerson }))
    throw new LatticeError(
      "failed-precondition",
      coded("only-owner", { team: teamName(root) }, reason`this node is the only owner: ${remedy(root)}`),
    );
}

/** For a node that has become the last owner while it was leaving. */
export function stayWarning(root: Store): Reason {
  return coded(
    "only-owner",
    { team: teamName(root) },
    reason`this node has not left the store, because it is now the only owner: ${remedy(root, ", then leave again")}`,
  );
}

/**
 * A person who is alone in the store has nobody to make an owner. `nextStep` is left out then, because nothing follows
 * a destruction.
 */
function remedy({ system, author }: Store, nextStep = ""): Reason {
  const isOnlyPerson = system.memberKeys().length === system.devicesOf(author).length;
  return isOnlyPerson
    ? reason`${advice("destroy", "destroy the store to end it")}`
    : reason`${advice("name-owner", "make another member an owner first")}${nextStep}`;
}
