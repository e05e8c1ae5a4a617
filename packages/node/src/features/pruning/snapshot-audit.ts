/** Compares a store's snapshot with this node's archive, and says what a person should know of the result (pruning.md §7). */
import { advice, reason, type Reason } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { archivesOf, auditSnapshot, withArchive } from "@lattice/kernel/pruning";
import type { ChildCuts } from "../members/child-cuts.ts";
import { shortName } from "./known-checkpoints.ts";
import type { FindingSources } from "./pruning-findings.ts";

export interface Audit {
  readonly problems: Reason[];
  readonly warnings: Reason[];
}

/** Needs the store's turn. */
export async function audit(
  store: Store,
  { known, archives, membership, childCuts }: FindingSources & { readonly childCuts: ChildCuts },
  signal?: AbortSignal,
): Promise<Audit> {
  if (store.history.snapshot === undefined) return { problems: [], warnings: [] };
  const own = known.own(store);
  const basis = shortName(own?.basis?.name);
  const archive = (await archives.review(store)).findLast(
    ({ checkpoint }) => shortName(checkpoint?.name) === basis,
  );
  const verdict =
    own === undefined || archive === undefined || childCuts.lacksCut(store)
      ? "unknown"
      : await withArchive(archivesOf(store.place!), archive.switchedMs, (old) =>
          auditSnapshot(store, old, signal),
        );
  if (verdict === "same") return { problems: [], warnings: [] };
  if (verdict === "unknown")
    return {
      problems: [],
      warnings: ["the snapshot: this node cannot compare it with the writes that it has replaced"],
    };
  const author = membership.labelOf(store, own!.author);
  const repair = advice("prune", "go back to the checkpoint before", basis);
  return {
    problems: [
      reason`the snapshot by ${author} has other data than the writes that it has replaced: revoke ${author} if the key was stolen, and ${repair} within one window`,
    ],
    warnings: [],
  };
}
