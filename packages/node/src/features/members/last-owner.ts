import type { Store } from "@lattice/kernel";
import { advice, LatticeError, reason } from "@lattice/model";

/** Throws `failed-precondition` if the store would have no owner without this node, or without its person. */
export function assertNotLastOwner(root: Store, { isPerson = false } = {}): void {
  const { system, roster, author } = root;
  if (!roster.isLastOwner(author, { isPerson })) return;
  const remedy =
    system.memberKeys().length === system.devicesOf(author).length
      ? advice("destroy", "destroy the store to end it")
      : advice("name-owner", "make another member an owner first");
  throw new LatticeError("failed-precondition", reason`this node is the only owner: ${remedy}`);
}
