/**
 * Applies a write to the tables. An update adds a row, and a snapshot replaces the rows that its author had seen.
 *
 * Every order of writes gives the same rows. A row is removed if any valid snapshot has seen it, unless it is part of a
 * split update that the snapshot keeps open. Whether a snapshot is valid depends only on the cut writes that it has seen,
 * and their rows are never removed.
 */
import { equalBytes, Refusal, type Op, type Seeing, type StateTx } from "@lattice/store";
import { UpdateRow, type DocumentOp, type Part, type Snapshot } from "./gen/lattice/yjs/v1/yjs.ts";
import { GROUP_BYTES, KEPT_GROUPS_MAX, PART_BYTES_MAX } from "./limits.ts";
import { CUTS, keyOf, nameProblem, rowsOf, UPDATES } from "./rows.ts";

type Write = Op<DocumentOp> & Seeing;

/** The event is the name of the document that has changed. */
export function apply(tx: StateTx, op: Write): string[] {
  const { name, part, snapshot } = checked(op.payload);
  if (snapshot !== undefined && isOutdated(tx, op, snapshot)) return [];
  const isLast = part === undefined || part.index === part.count - 1;
  if (snapshot !== undefined && isLast) dropReplaced(tx, op, snapshot);
  tx.table(UPDATES).put(keyOf(name, op.id), rowOf(op));
  return isLast ? [name] : [];
}

/** Keeps a cut update as tombstones, because later edits in Yjs name the characters beside them, which may be cut ones. */
export function applyCut(tx: StateTx, op: Write): string[] {
  const { name } = checked(op.payload);
  tx.table(CUTS).put(keyOf(name, op.id), rowOf(op));
  return [name];
}

/**
 * A snapshot from before a revocation still contains the writes that were cut, so it is ignored. The rows that it would
 * have replaced have everything else.
 */
function isOutdated(tx: StateTx, op: Write, { cutCount }: Snapshot): boolean {
  return rowsOf(tx.table(CUTS), op.payload.name).filter(({ id }) => op.hasSeen(id)).length !== cutCount;
}

function dropReplaced(tx: StateTx, op: Write, { keptGroups }: Snapshot): void {
  const { name, part: own } = op.payload;
  const kept = own === undefined ? keptGroups : [own.group, ...keptGroups];
  const table = tx.table(UPDATES);
  for (const { id, part } of rowsOf(table, name)) {
    const isKept = part !== undefined && kept.some((group) => equalBytes(group, part.group));
    if (!isKept && op.hasSeen(id)) table.delete(keyOf(name, id));
  }
}

function rowOf({ author, payload: { update, part, snapshot } }: Write): Uint8Array {
  const row = { author, update, isSnapshot: snapshot !== undefined, ...(part && { part }) };
  return UpdateRow.toBinary(row, { writeUnknownFields: false });
}

function checked(payload: DocumentOp): DocumentOp {
  const problem = nameProblem(payload.name) ?? contentProblem(payload);
  if (problem !== undefined) throw new Refusal(problem);
  return payload;
}

function contentProblem({ update, part, snapshot }: DocumentOp): string | undefined {
  if (update.length === 0 || update.length > PART_BYTES_MAX)
    return `the update of one write must have 1 to ${PART_BYTES_MAX} bytes`;
  if (part !== undefined && !isValid(part)) return "the part has no valid group or index";
  return (snapshot?.keptGroups.length ?? 0) > KEPT_GROUPS_MAX
    ? "the snapshot keeps too many groups"
    : undefined;
}

function isValid({ group, index, count }: Part): boolean {
  return group.length === GROUP_BYTES && index < count;
}
