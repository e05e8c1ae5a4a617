/** Refuses a move that would leave writes behind in the archived original. */
import { decodeOps, type Store } from "@lattice/kernel";
import { advice, hlcToMs, LatticeError, reason } from "@lattice/model";
import type { Node } from "@lattice/node";

const START = new Uint8Array(0);

export function assertNoLateWrites(node: Node, original: Store, copy: Store): void {
  const copiedMs = hlcToMs(copy.history.genesis.intention.timestamp);
  const names = node
    .familyOf(original)
    .open.flatMap(({ path, store }) => (hasWriteAfter(store, copiedMs) ? path : []));
  // The move itself refuses a store that is no other root.
  if (names.length === 0 || copy === original || copy.parent !== undefined) return;
  throw new LatticeError(
    "failed-precondition",
    reason`writes have reached ${[...new Set(names)].join(", ")} after the copy, which lacks them: copy the store again, or repeat them in the copy and ${advice("force", "force it")}`,
  );
}

function hasWriteAfter({ history: { local } }: Store, sinceMs: number): boolean {
  const range = { since: START, until: local.position() };
  for (let at = local.stepBack(range, START); at && at.wallMs > sinceMs; at = local.stepBack(range, at.next))
    if (decodeOps(at.intention)?.op.oneofKind === "app") return true;
  return false;
}
