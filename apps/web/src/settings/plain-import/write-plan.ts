/** Carries out a checked import, and offers to take it back. */
import { applyPlan, type Counts, type Target } from "@lattice/transfer";
import { lattice } from "../../connection/lattice.ts";
import { toast } from "../../parts/toast.ts";
import { countOf, countText } from "../../text/numbers.ts";
import { durationText } from "../../text/times.ts";
import type { Planned } from "./check-file.ts";
import { NOUNS, revertText } from "./revert-text.ts";

const STOPPED = "The import stopped, and a part is imported. Import the file again to complete it.";

/** Ends with a toast that offers Undo, even if it fails after it has written a part. */
export async function writePlan(planned: Planned, onProgress: (share: number) => void): Promise<void> {
  const { calls, target, plan } = planned;
  const { counts, conflicts } = await applyPlan(target, plan, {
    onProgress: ({ done }) => onProgress(done.length / plan.changes.length),
  }).catch(async (error: unknown) => {
    if (calls.writes.names.length > 0) await toastWithUndo(STOPPED, planned);
    throw error;
  });
  const [one, many] = NOUNS[target.shape];
  const overtakenCount = conflicts.length - plan.conflicts.length;
  const kept = ` ${countOf(overtakenCount, `${one} keeps`, `${many} keep`)} a change that was made after the preview.`;
  await toastWithUndo(
    `Imported ${countsText(counts, target.shape)}.${overtakenCount > 0 ? kept : ""}`,
    planned,
  );
}

export function countsText(
  { added, changed, unchanged, conflicting }: Counts,
  shape: Target["shape"],
): string {
  const [one, many] = NOUNS[shape];
  const total = countOf(added + changed + unchanged + conflicting, one, many);
  const inConflict = conflicting === 0 ? "" : `, ${countText(conflicting)} in conflict`;
  return `${total}: ${countText(added)} new, ${countText(changed)} changed, ${countText(unchanged)} unchanged${inConflict}`;
}

async function toastWithUndo(text: string, { calls }: Planned): Promise<void> {
  const { writes, options, shape } = calls;
  if (writes.names.length === 0) return toast({ text });
  const way = await writes.wayBack(lattice, options.store);
  if (way.kind === "revert") {
    const undo = async (): Promise<void> => {
      const reply = await lattice.store.revert({ store: options.store, writes: [...way.writes] });
      toast({ text: revertText(reply, shape) });
    };
    return toast({ text, action: { label: "Undo", run: undo } });
  }
  const cause =
    way.kind === "short-window" ? `: the store keeps its history for only ${durationText(way.windowMs)}` : "";
  toast({ text: `${text} This cannot be undone${cause}.` });
}
