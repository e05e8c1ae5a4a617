/** Huge requests are not in the history, and nobody watches their keys. But the checker must know of every revision. */
import type { RecordedOperation } from "../history.ts";
import type { SeenRevisions } from "./seen-revisions.ts";

const CLIENT = 97;

/** Returns a put for each revision that no client was told of as its own, and no watcher saw. */
export function unwatchedWrites(
  known: readonly RecordedOperation[],
  seen: SeenRevisions,
): RecordedOperation[] {
  const answered = known.filter(({ result }) => result !== undefined);
  const byRevision = Map.groupBy(answered, ({ result }) => result!.revision);
  const revisions = [...byRevision.keys()].sort((a, b) => a - b);
  const writes: RecordedOperation[] = [];
  let revision = 2;
  let calledAt = 0;
  for (const next of revisions) {
    const operations = byRevision.get(next)!;
    // A write comes after all calls that saw an earlier revision, and before all answers with its own or a later one.
    const returnedAt = Math.max(calledAt, ...operations.map((each) => each.returnedAt!));
    for (; revision <= next; revision++) {
      if (seen.changes.has(revision) || (revision === next && operations.some(hasWritten))) continue;
      const op = { type: "put", key: "~", value: String(revision) } as const;
      writes.push({ client: CLIENT, op, result: { type: "put", revision }, calledAt, returnedAt });
    }
    calledAt = Math.max(calledAt, ...operations.map((each) => each.calledAt));
  }
  return writes;
}

function hasWritten({ result }: RecordedOperation): boolean {
  const answers = result!.type === "txn" ? result!.answers : [result!];
  return answers.some((each) => each.type === "put" || (each.type === "delete" && each.deletedCount > 0));
}
