/**
 * The method `Write`, through which apps change rows. It runs a list of changes against *drafts*, which are rows in
 * memory, and submits the result as one write. If one change is refused, nothing is written. The reply has the changes
 * that undo the write.
 *
 * A change with `expected` is *conditional*, as those of an undo or a redo are. It skips whatever others have changed
 * since, instead of failing. A conditional delete *spares* a row in or below which others have written, and none of
 * that row's conditional changes then applies.
 *
 * `seen` lists the ids of writes that the caller knows. An edit with `seen` replaces only those versions of a field and
 * this device's own, so that the others stay as a conflict.
 *
 * `relations` name the fields that refer to a parent row. A request without any gets the stored ones. Deleting a parent
 * does not write its child rows. Instead, it puts *marks* into the parent's set `SEEN_FIELD`. Each mark covers one
 * device's writes up to some point. Readers hide a row below the parent if the marks cover its latest writes, or if the
 * same write as the delete has changed it.
 */
import { bytesKey, equalBytes, LatticeError, retryableImport, toHex } from "@lattice/model";
import {
  Change_Kind,
  type Change,
  type Reference,
  type Relation,
  type WriteReply,
  type WriteRequest,
} from "../gen/lattice/rows/v1/rows.ts";
import { parseObject } from "../json.ts";
import { isCircleTable, notForCirclesError } from "../names.ts";
import { graphOf } from "../parents/hidden.ts";
import type { RowTip } from "../parents/row-graph.ts";
import { marksFor, uncovered, writesOf } from "../parents/seen.ts";
import { hiddenError, namedOrStored } from "../parents/stored-relations.ts";
import { shownName } from "../rules.ts";
import { rowKey, SEEN_FIELD, type RowName } from "../state/keys.ts";
import { StoredRow } from "../state/stored-row.ts";
import { contentsOf } from "./contents.ts";
import { digestOf, digestOfAll } from "./digests.ts";
import { DraftTree } from "./draft-tree.ts";
import { editFields } from "./edit-fields.ts";
import { erasedError, isErased } from "./erased.ts";
import { RowDraft } from "./row-draft.ts";
import { submitDrafts, type Context } from "./submit.ts";
import { undoOf, writesOfOthers } from "./undo.ts";
import { whenLinked } from "./when-linked.ts";

const importMove = retryableImport(() => import("./move-between-tables.ts"));

/** The request is partial because a caller in the same process may leave out a list. */
export async function write(
  context: Context,
  { changes = [], relations: named = [] }: Partial<WriteRequest>,
): Promise<WriteReply> {
  // Only a request with a circle's open name has a lens, and is checked for whether this device is inside.
  for (const { table } of changes.flatMap((change) => [change, change.movedFrom ?? change]))
    if (isCircleTable(table) && !context.read.lensOf?.(table)) throw notForCirclesError();
  if (changes.some(({ movedFrom }) => movedFrom))
    return await (await importMove()).moveBetweenTables(context, { changes, relations: named });

  const relations = namedOrStored(context, named, changes);
  let reply: WriteReply = { undo: [] };
  // The plan runs again if the node first has to fetch a file. The undo must be that of the last run, which is
  // submitted.
  const plan = (): RowDraft[] => {
    const drafts = draftsOf(context, { changes, relations });
    reply = undoOf(drafts, context, relations);
    return drafts;
  };
  await whenLinked(context, { changes, relations }, () => submitDrafts(context, plan));
  return reply;
}

/** A row that is spared can make a delete of its parent spare that too. So this repeats until no further one is. */
export function draftsOf(context: Context, { changes, relations }: WriteRequest): RowDraft[] {
  for (let remaining = changes; ;) {
    const transaction = new Transaction(context, relations);
    const drafts = transaction.run(remaining);
    const { spared } = transaction;
    if (spared.size === 0) return drafts;
    remaining = remaining.filter((change) => !isConditional(change) || !spared.has(rowKey(change)));
  }
}

/** A row that an undo or a redo deletes, with what it may have below it. */
interface UndoneParent {
  readonly digestBelow: Uint8Array | undefined;
  /** The marks of the earlier delete that this one repeats. */
  readonly marks: readonly string[];
}

class Transaction {
  /** The `rowKey` of each row that conditional changes must leave. If there are any, the drafts are invalid. */
  readonly spared = new Set<string>();
  readonly #context: Context;
  readonly #relations: readonly Relation[];
  /** By `rowKey`. It also has the rows that were only looked at, whose drafts write nothing. */
  readonly #drafts = new Map<string, RowDraft>();
  /**
   * The rows that an undo could not restore, because an erasure has emptied them. Their further changes are skipped.
   */
  readonly #erased = new Set<RowDraft>();
  readonly #undoneParents = new Map<RowDraft, UndoneParent>();
  readonly #tree: DraftTree;

  constructor(context: Context, relations: readonly Relation[]) {
    this.#context = context;
    this.#relations = relations;
    this.#tree = new DraftTree(context, relations, this.#drafts);
  }

  /** Returns the drafts to submit. */
  run(changes: readonly Change[]): RowDraft[] {
    const unresolved: { readonly from: RowDraft; readonly to: Reference }[] = [];
    for (const change of changes) {
      const draft = this.#draft(change);
      if (this.#erased.has(draft)) continue;
      const editsFields = this.#changeExistence(draft, change);
      if (!editsFields) continue;

      editFields(draft, change, this.#context.author);
      for (const to of change.references) if (!this.#draft(to).exists) unresolved.push({ from: draft, to });
    }

    // A change may refer to a row that a later one inserts, so a reference fails only now.
    for (const { from, to } of unresolved) {
      if (this.#draft(to).exists) continue;
      throw new LatticeError(
        "not-found",
        `"${shownName(to.table)}" has no row "${to.id}", to which ${from.label} refers`,
      );
    }

    for (const [{ stored }, parent] of this.#undoneParents)
      if (this.#hasNewWorkBelow(stored, parent)) this.spared.add(rowKey(stored));

    for (const change of changes) this.#keepHidden(change);

    return [...this.#drafts.values()].filter((draft) => !this.#wouldHideSharedRow(draft));
  }

  /** A hidden row counts as deleted, so a change of it fails, and a conditional one is skipped. */
  #keepHidden(change: Change): void {
    const parent = this.#tree.hidingParentOf(this.#draft(change));
    if (parent === undefined) return;
    if (!isConditional(change)) throw hiddenError(change, parent);
    this.spared.add(rowKey(change));
  }

  #draft(name: RowName): RowDraft {
    const key = rowKey(name);
    if (!this.#drafts.has(key)) this.#drafts.set(key, new RowDraft(this.#context.read, name));
    return this.#drafts.get(key)!;
  }

  /**
   * Inserts, deletes or restores the row. Returns whether the caller must then apply the change's fields. The results
   * of `beginUpdate` and `#restore` mean the same.
   */
  #changeExistence(draft: RowDraft, change: Change): boolean {
    switch (change.kind) {
      case Change_Kind.UPDATE:
        return beginUpdate(draft, change);
      case Change_Kind.INSERT:
        // With a conditional insertion, an app repeats one that may not have been saved. It applies only to a row that
        // was never written, so it never reverses somebody's delete.
        if (isConditional(change) && (draft.exists || draft.isDeleted)) return false;
        insertWithDefaults(draft, change);
        return true;
      case Change_Kind.UPSERT:
        if (!draft.exists) insertWithDefaults(draft, change);
        return true;
      case Change_Kind.DELETE:
        this.#delete(draft, change);
        return false;
      case Change_Kind.RESTORE:
        return this.#restore(draft, change);
      default:
        throw new LatticeError(
          "unimplemented",
          `this node knows no change of kind ${String(change.kind)}: update it`,
        );
    }
  }

  #delete(draft: RowDraft, change: Change): void {
    if (isConditional(change) && this.#hasNewWork(draft, change)) this.spared.add(rowKey(change));
    else draft.delete();

    // A row that was already deleted gets marks too. So by deleting it again, a user hides the child rows that have
    // arrived since.
    if (draft.isDeleted) this.#markChildRows(draft, change);
  }

  /** Whether a row has other contents than expected, or a write of another device that `seen` does not list. */
  #hasNewWork(draft: RowDraft, { expected, seen }: Change): boolean {
    if (expected?.digest !== undefined && !equalBytes(expected.digest, digestOf(draft))) return true;
    const seenIds = new Set(seen?.ids.map(bytesKey));
    return writesOfOthers(draft.stored, this.#context).some((id) => !seenIds.has(bytesKey(id)));
  }

  /**
   * The marks alone would not do, because undoing and redoing the user's own steps writes the rows again. The hash
   * alone would not do either, because it also differs if a row has only left.
   */
  #hasNewWorkBelow(parent: RowName, { digestBelow, marks }: UndoneParent): boolean {
    if (digestBelow === undefined) return false;
    const { read } = this.#context;
    const rows = this.#tree.rowsBelow(parent);
    const tips = rows.flatMap(({ stored }) => writesOf(read, stored).tips);
    return uncovered(marks, tips).length > 0 && !equalBytes(digestBelow, digestOfAll(read, rows));
  }

  #restore(draft: RowDraft, change: Change): boolean {
    if (!draft.isDeleted) return false;
    // An erased row would come back without its values.
    if (isErased(this.#context, draft)) {
      if (!isConditional(change)) throw erasedError(draft);
      this.#erased.add(draft);
      return false;
    }
    draft.restore();
    return true;
  }

  /**
   * Gives a deleted row the marks that cover the *tips* of all rows below it, which are their latest writes. Tips that
   * its present marks cover need no new ones.
   */
  #markChildRows(draft: RowDraft, change: Change): void {
    if (!this.#tree.canHaveChildren(draft.stored)) return;
    const marks = [...draft.elements(SEEN_FIELD)];
    const isUndoOrRedo = isConditional(change);
    if (isUndoOrRedo) this.#undoneParents.set(draft, { digestBelow: change.expected?.digestBelow, marks });

    const graph = graphOf(this.#context, this.#relations);
    const tips = uncovered(marks, graph.tipsBelow(draft.stored));
    for (const mark of marksFor(isUndoOrRedo ? this.#onlyOwnWork(tips) : tips)) draft.add(SEEN_FIELD, mark);
  }

  /**
   * An undo or a redo must hide no work of others, so it covers only this device's tips. A mark also covers all earlier
   * writes of its device. So if somebody else has also written a row, its tip and all later ones are left out.
   */
  #onlyOwnWork(tips: readonly RowTip[]): RowTip[] {
    const context = this.#context;
    const thisDevice = toHex(context.author);
    const own = tips.filter(({ device }) => device === thisDevice).sort((a, b) => a.seq - b.seq);
    const firstShared = own.find(
      ({ row }) => writesOfOthers(new StoredRow(context.read, row), context).length > 0,
    );
    return own.filter(({ seq }) => seq < (firstShared?.seq ?? Infinity));
  }

  /**
   * Whether a row is below a parent that an undo deletes, and others have written it too. The undo must not change such
   * a row, because a delete hides the rows that its own write changes.
   */
  #wouldHideSharedRow(draft: RowDraft): boolean {
    if (this.#undoneParents.size === 0 || !draft.exists) return false;
    // The loop also visits what it adds to the set, and so walks up through all ancestors, each once.
    const ancestors = new Set([draft]);
    for (const ancestor of ancestors) {
      if (this.#undoneParents.has(ancestor)) return writesOfOthers(draft.stored, this.#context).length > 0;
      for (const parent of this.#tree.parentsOf(ancestor)) ancestors.add(this.#draft(parent));
    }
    return false;
  }
}

function isConditional({ expected }: Change): boolean {
  return expected !== undefined;
}

/** Returns whether the update applies. A missing row is an error, except for a conditional update, which skips it. */
function beginUpdate(draft: RowDraft, change: Change): boolean {
  if (!isConditional(change)) draft.assertExists();
  if (draft.exists) return true;
  // Deleting a deleted row again only adds marks. The undo of that removes them, and so must update a deleted row.
  return draft.isDeleted && change.sets.some(({ field }) => field === SEEN_FIELD);
}

/** The change's own fields are set afterwards, so they win over the defaults. */
function insertWithDefaults(draft: RowDraft, { defaults = "" }: Change): void {
  draft.insert();
  if (defaults === "") return;
  for (const [field, content] of contentsOf({ values: parseObject(defaults, "the defaults") }))
    draft.set(field, content);
}
