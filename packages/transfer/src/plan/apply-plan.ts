import { refusal } from "../refusal.ts";
import type { Change, Target } from "../targets/target.ts";
import type { Conflict, Outcome, Plan } from "./plan.ts";

const COUNTS = { add: "added", change: "changed", delete: "deleted" } as const;
/**
 * Deletions go last, so that a failed import deletes nothing. Changes go first, so that after an interruption the rows
 * show which columns a file has gained; see line-matcher.ts.
 */
const ORDER = { change: 0, add: 1, delete: 2 } as const;

export interface ApplyOptions {
  /** Called after each batch, so that a caller knows what is written even if a later batch fails. */
  readonly onProgress?: (outcome: Outcome) => void;
}

/** Writes a plan in batches. If it is interrupted, a new plan for the same file has the rest. */
export async function applyPlan(
  target: Target,
  plan: Plan,
  { onProgress }: ApplyOptions = {},
): Promise<Outcome> {
  if (plan.refusal !== undefined) throw refusal(plan.refusal);
  const done: Change[] = [];
  const conflicts: Conflict[] = [...plan.conflicts];
  const counts = { ...plan.counts, added: 0, changed: 0, deleted: 0 };
  const outcome = { done, counts, conflicts };

  for await (const batch of target.write(plan.changes.toSorted((a, b) => ORDER[a.kind] - ORDER[b.kind]))) {
    for (const change of batch.done) {
      done.push(change);
      counts[COUNTS[change.kind]]++;
    }
    for (const { kind, id } of batch.overtaken) {
      conflicts.push({ kind: "row-overtaken", id });
      if (kind !== "delete") counts.conflicting++;
    }
    onProgress?.(outcome);
  }
  if (plan.columns !== undefined) await target.rememberColumns?.(plan.columns);
  return outcome;
}
