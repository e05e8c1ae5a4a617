/**
 * Checks that the admin who has written a checkpoint did not forge its snapshot (pruning.md §7). It compares the
 * snapshot with the old log, which this node keeps for a while as an archive. `Pruning.verify` calls it.
 */
import { advice, reason, type Reason } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { archivesOf, auditSnapshot, withArchive } from "@lattice/kernel/internal/pruning";
import type { ChildCuts } from "../../membership/members/child-cuts.ts";
import { shortName } from "./known-checkpoints.ts";
import type { FindingSources } from "./pruning-findings.ts";

/** Needs the store's turn. Undefined if it finds nothing, also if this node cannot tell. */
export async function audit(
  store: Store,
  { known, archives, membership, childCuts }: FindingSources & { readonly childCuts: ChildCuts },
  signal?: AbortSignal,
): Promise<Reason | undefined> {
  const own = known.own(store);
  const basis = shortName(own?.basis?.name);
  const archive = (await archives.review(store)).findLast(
    ({ checkpoint }) => shortName(checkpoint?.name) === basis,
  );
  if (own === undefined || archive === undefined || childCuts.lacksCut(store)) return undefined;
  const verdict = await withArchive(archivesOf(store.place!), archive.switchedMs, (old) =>
    auditSnapshot(store, old, signal),
  );
  if (verdict !== "different") return undefined;
  const author = membership.labelOf(store, own.author);
  const repair = advice("prune", "go back to the checkpoint before", basis);
  return reason`the snapshot by ${author} has other data than the writes that it has replaced: revoke ${author} if the key was stolen, and ${repair} within one window`;
}
