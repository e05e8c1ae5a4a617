import type { TeamParts } from "../team-parts.ts";

/** Until a write outside the `Writer` ends, the status counts it, and `flush`, `confirmed` and `close` wait for it. */
export async function countAsUnsaved(parts: TeamParts, written: Promise<unknown>): Promise<void> {
  // Only the caller gets the error, because a saving step must not reject.
  const saved = Promise.allSettled([written]).then(parts.noteUnsaved());
  const save = (): Promise<void> => saved;
  parts.savingSteps.add(save);
  await saved;
  parts.savingSteps.delete(save);
  await written;
}
