/**
 * Decides who moves which writes from a team's root store into its *data child* (data-child.md). Core.
 *
 * Users see only the data in that child store, but programs of release 0.6 could write to the root. A *move* copies
 * such writes into the child, and leaves a note there that names them.
 *
 * A store type that has `loadMove` *merges* the root's values into the child. For any other type, the move *repeats*
 * each write in the child, as if it were new.
 */
import type { MovedOp, StoreType } from "@lattice/store";

/**
 * Whether a type can merge or repeat. A write cannot be repeated if it names earlier writes by id (`replaceIds`), or if
 * its effect depends on what its author had seen (`tracksSeen`). Both differ in the child.
 */
export function canMove(type: Pick<StoreType, "loadMove" | "tracksSeen" | "replaceIds">): boolean {
  return type.loadMove !== undefined || (type.tracksSeen !== true && type.replaceIds === undefined);
}

export interface NodeFacts {
  /** This node's role allows writes to the child. */
  readonly mayWrite: boolean;
  /** This node has fetched only a part of the root or of the child so far. */
  readonly isPartial: boolean;
  /** The store's type merges, and does not repeat. */
  readonly merges: boolean;
  /**
   * This node is the child's *caretaker*: the one admin device that prunes its history. A move uses it as its single
   * writer.
   */
  readonly isCaretaker: boolean;
}

export function turnOf({ mayWrite, isPartial, merges, isCaretaker }: NodeFacts): "now" | "later" | "never" {
  if (!mayWrite) return "never";
  // A partly fetched child may lack the notes of earlier moves, so their writes would move again.
  if (isPartial) return "later";
  // Two nodes that repeat a write while apart would double it, so only one may. A merge repairs doubles, so any writer
  // may merge.
  return merges || isCaretaker ? "now" : "never";
}

export interface WriteFacts {
  /** The write is *cut*: the removal of its author has taken away its effect in the root. */
  readonly isCut: boolean;
  /** A move has undone the write in the child already. */
  readonly isTakenBack: boolean;
  /** How many moves have copied the write. It is more than one if nodes have moved it while apart. */
  readonly moveCount: number;
  /** The store's type merges, and does not repeat. */
  readonly merges: boolean;
}

/**
 * Says why a move must look at a write of the root: it is `due` to be copied, was `doubled`, or is `cut`, so that its
 * copy must be taken back. Only a merge can repair the last two. A cut write counts even if it has never moved, because
 * it may have hidden an older value from an earlier move.
 */
export function kindOf(write: WriteFacts): MovedOp<object>["kind"] | undefined {
  if (write.isCut) return write.merges && !write.isTakenBack ? "cut" : undefined;
  if (write.moveCount === 0) return "due";
  return write.merges && write.moveCount > 1 ? "doubled" : undefined;
}

/** `blocked`: a store cannot be used now, or the child's *schema*, the agreed version of its type, is too low. */
export type Outcome = "done" | "blocked" | "lacks-files";

/**
 * Picks the writes that can move now. A write waits until this node has its files, and until the child has the schema
 * that it needs. An admin that has always been alone in the team need not wait for the schema, because its write raises
 * that.
 */
export function readyWrites<Write extends { readonly lacksFile: boolean; readonly neededSchema: number }>(
  writes: readonly Write[],
  child: { readonly schema: number; readonly isSoleAdmin: boolean },
): { ready: Write[]; outcome: Outcome } {
  const ready = writes.filter(
    ({ lacksFile, neededSchema }) => !lacksFile && (neededSchema <= child.schema || child.isSoleAdmin),
  );
  if (ready.length === writes.length) return { ready, outcome: "done" };
  return { ready, outcome: writes.some(({ lacksFile }) => lacksFile) ? "lacks-files" : "blocked" };
}
