/**
 * Gives the refusals of a deleted or archived team a problem code. A store's gate speaks only of stores, and does not
 * know that its root is a team or an account.
 */
import type { Store } from "@lattice/kernel";
import { blockReason } from "@lattice/kernel/internal";
import { coded, idText, LatticeError, reasonOf, type Reason } from "@lattice/model";
import type { NodeCore } from "@lattice/node";

/** Returns any other error as it is. */
export function explainEnd(node: NodeCore, store: Store, error: unknown): unknown {
  const { code, details } = LatticeError.from(error);
  const isEnd = details["block"] === "archived" && store.isOpen;
  const why = isEnd ? whyEnded(node, store, reasonOf(error)) : undefined;
  return why === undefined ? error : new LatticeError(code, why, { details, cause: error });
}

export function assertNotDeleted(node: NodeCore, store: Store): void {
  const why = whyDeleted(node, store);
  if (why !== undefined) throw new LatticeError("failed-precondition", why);
}

/** Undefined unless the root of the store is destroyed. */
export function whyDeleted(node: NodeCore, store: Store): Reason | undefined {
  const block = node.rootOf(store).gate.find("archived");
  return block?.cause === "destroyed" ? whyEnded(node, store, blockReason(block)) : undefined;
}

/** Undefined if the root is in use, because the end of a child does not end its team. */
function whyEnded(node: NodeCore, store: Store, said: Reason): Reason | undefined {
  const root = node.rootOf(store);
  const block = root.gate.find("archived");
  if (block === undefined) return undefined;
  const isDeleted = block.cause === "destroyed";
  if (node.isOfAccount(node.entryOf(root)))
    return coded(isDeleted ? "account-deleted" : "account-ended", {}, said);
  const team = root.system.name();
  return isDeleted
    ? coded("team-deleted", { team, id: idText(root.id) }, said)
    : coded("team-archived", { team }, said);
}
