/** Says what the Undo of an import has done, and what it could not bring back. */
import type { daemon } from "@lattice/proto";
import type { Target } from "@lattice/transfer";
import { countOf } from "../../text/numbers.ts";

export const NOUNS = { table: ["row", "rows"], keys: ["key", "keys"], log: ["entry", "entries"] } as const;

type Counts = Pick<
  daemon.RevertReply,
  "addedCount" | "changedCount" | "deletedCount" | "keptCount" | "conflictCount" | "missingFileCount"
>;

export function revertText(reply: Counts, shape: Target["shape"]): string {
  const [one, many] = NOUNS[shape];
  const { keptCount, conflictCount, missingFileCount } = reply;
  const count = countOf(reply.addedCount + reply.changedCount + reply.deletedCount, one, many);
  // The count of rows would include the one that keeps the order of the columns, which the user does not know.
  const sentences = [`Took back ${shape === "table" ? "the import" : count}.`];
  if (keptCount > 0) sentences.push(`${countOf(keptCount, `${one} keeps`, `${many} keep`)} another change.`);
  if (conflictCount > 0)
    sentences.push(
      `${countOf(conflictCount, `${one} had a conflict, and gets`, `${many} had conflicts, and get`)} only the value that was shown.`,
    );
  if (missingFileCount > 0)
    sentences.push(`${countOf(missingFileCount, "file is", "files are")} not available.`);
  return sentences.join(" ");
}
