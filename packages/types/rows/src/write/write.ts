/** The method `Write`: the changes of an app, as one write. */
import { bytesKey, equalBytes, LatticeError, toHex } from "@lattice/model";
import {
  Change_Kind,
  type Change,
  type Reference,
  type Relation,
  type WriteReply,
  type WriteRequest,
} from "../gen/lattice/rows/v1/rows.ts";
import { parseJson, parseObject } from "../json.ts";
import { checkFieldName, idProblem } from "../names.ts";
import { graphOf } from "../parents/hidden.ts";
import { marksFor, uncovered, type Mark } from "../parents/seen.ts";
import { shownName } from "../rules.ts";
import { isValue, REMOVED, valueOf } from "../state/content.ts";
import { rowKey, SEEN_FIELD, type RowName } from "../state/keys.ts";
import { StoredRow } from "../state/stored-row.ts";
import { contentsOf, elementOf } from "./contents.ts";
import { erasedError, isErased } from "./erased.ts";
import { RowDraft, type Scope } from "./row-draft.ts";
import { submitDrafts, type Context } from "./submit.ts";
import { foreignWrites, undoOf } from "./undo.ts";

export async function write(
  context: Context,
  { changes = [], relations = [] }: Partial<WriteRequest>,
): Promise<WriteReply> {
  let undo: Change[] = [];
  await submitDrafts(context, () => {
    const drafts = new Transaction(context, relations).run(changes);
    undo = undoOf(drafts, context);
    return drafts;
  });
  return { undo };
}

class Transaction {
  readonly #context: Context;
  readonly #relations: readonly Relation[];
  readonly #drafts = new Map<string, RowDraft>();
  /** The erased rows that an undo would have restored. It skips their other changes too. */
  readonly #skipped = new Set<RowDraft>();
  /** The parents that an undo or a redo deletes. */
  readonly #undoneParents = new Set<RowDraft>();

  constructor(context: Context, relations: readonly Relation[]) {
    this.#context = context;
    this.#relations = relations;
  }

  /** A change may also refer to a row that a later one inserts. */
  run(changes: readonly Change[]): RowDraft[] {
    const open: (readonly [from: RowDraft, to: Reference])[] = [];
    for (const change of changes) {
      const draft = this.#draft(change);
      if (this.#skipped.has(draft) || !this.#begin(draft, change)) continue;
      this.#edit(draft, change);
      for (const to of change.references) if (!this.#draft(to).exists) open.push([draft, to]);
    }
    for (const [from, to] of open) {
      if (this.#draft(to).exists) continue;
      throw new LatticeError(
        "not-found",
        `"${shownName(to.table)}" has no row "${to.id}", to which ${from.label} refers`,
      );
    }
    return [...this.#drafts.values()].filter((draft) => !this.#wouldHideSharedRow(draft));
  }

  /** A delete hides the rows that its own write changes. So an undo leaves those of others as they are. */
  #wouldHideSharedRow(draft: RowDraft): boolean {
    if (this.#undoneParents.size === 0 || !draft.exists) return false;
    const above = new Set([draft]);
    for (const each of above) {
      if (this.#undoneParents.has(each)) return foreignWrites(draft.stored, this.#context).length > 0;
      for (const { table, field, parent } of this.#relations) {
        const content = each.exists && table === each.stored.table ? each.content(field) : REMOVED;
        const id = isValue(content) ? valueOf(content) : undefined;
        if (typeof id === "string" && idProblem(id) === undefined)
          above.add(this.#draft({ table: parent, id }));
      }
    }
    return false;
  }

  #draft(name: RowName): RowDraft {
    const key = rowKey(name);
    if (!this.#drafts.has(key)) this.#drafts.set(key, new RowDraft(this.#context.read, name));
    return this.#drafts.get(key)!;
  }

  /** Returns whether the change goes on to the fields. */
  #begin(draft: RowDraft, { kind, sets, seen, expected, defaults = "" }: Change): boolean {
    switch (kind) {
      case Change_Kind.UPDATE:
        if (expected === undefined) draft.assertExists();
        // An undo also takes back the marks of a second delete.
        return draft.exists || (draft.isDeleted && sets.some(({ field }) => field === SEEN_FIELD));
      case Change_Kind.INSERT:
      case Change_Kind.UPSERT:
        if (expected !== undefined && kind === Change_Kind.INSERT && (draft.exists || draft.isDeleted))
          return false;
        if (kind === Change_Kind.UPSERT && draft.exists) return true;
        draft.insert();
        if (defaults === "") return true;
        for (const [field, content] of contentsOf({ values: parseObject(defaults, "the defaults") }))
          draft.set(field, content);
        return true;
      case Change_Kind.DELETE: {
        const known = new Set(seen?.ids.map(bytesKey));
        const others = expected === undefined ? [] : foreignWrites(draft.stored, this.#context);
        if (others.every((id) => known.has(bytesKey(id)))) draft.delete();
        if (draft.isDeleted) this.#noteSeen(draft, expected !== undefined);
        return false;
      }
      case Change_Kind.RESTORE:
        if (!draft.isDeleted) return false;
        if (isErased(this.#context, draft)) {
          if (expected === undefined) throw erasedError(draft);
          this.#skipped.add(draft);
          return false;
        }
        draft.restore();
        return true;
      default:
        throw new LatticeError(
          "unimplemented",
          `this node knows no change of kind ${String(kind)}: update it`,
        );
    }
  }

  #noteSeen(draft: RowDraft, isUndo: boolean): void {
    if (!this.#relations.some(({ parent }) => parent === draft.stored.table)) return;
    if (isUndo) this.#undoneParents.add(draft);
    const graph = graphOf(this.#context, this.#relations);
    const tips = uncovered(draft.elements(SEEN_FIELD), graph.tipsBelow(draft.stored));
    for (const mark of marksFor(isUndo ? this.#ownWork(tips) : tips)) draft.add(SEEN_FIELD, mark);
  }

  /** An undo or a redo hides no new work of others. A mark covers all earlier writes, so it ends before the first shared row. */
  #ownWork(tips: readonly (Mark & { readonly row: RowName })[]): Mark[] {
    const context = this.#context;
    const self = toHex(this.#context.author);
    const own = tips.filter(({ device }) => device === self).sort((a, b) => a.seq - b.seq);
    const shared = own.find(({ row }) => foreignWrites(new StoredRow(context.read, row), context).length > 0);
    return own.filter(({ seq }) => seq < (shared?.seq ?? Infinity));
  }

  #edit(draft: RowDraft, { kind, fields, files, unset, sets, seen, expected }: Change): void {
    const contents = contentsOf({ values: parseObject(fields, "the fields"), files, unset });
    const wanted =
      expected &&
      contentsOf({ values: parseObject(expected.fields, "the expected fields"), files: expected.files });
    const ofSeen = seen && seenScope(seen.ids, this.#context.author);
    const set = (field: string, content: string): void => {
      if (wanted === undefined) return draft.set(field, content, ofSeen);
      const shown = wanted.get(field) ?? REMOVED;
      if (draft.content(field) !== shown || draft.elements(field).size > 0) return;
      draft.set(field, content, ofSeen ?? ((heads) => heads.filter((head) => head.content === shown)));
    };
    // In this order, one change can turn a value into a set, or a set into a value.
    for (const field of new Set(unset)) set(field, REMOVED);
    for (const { field, add, remove } of sets) {
      checkFieldName(field);
      const parsed = (element: string): string =>
        elementOf(field, parseJson(element, `an element of "${field}"`));
      for (const element of remove) draft.remove(field, parsed(element));
      // An app may repeat an upsert at each start, which must not write each time.
      for (const element of add) draft[kind === Change_Kind.UPDATE ? "renew" : "add"](field, parsed(element));
    }
    for (const [field, content] of contents) if (content !== REMOVED) set(field, content);
  }
}

/** Readers get equal heads as one version, so seeing one is seeing all. */
function seenScope(ids: readonly Uint8Array[], author: Uint8Array): Scope {
  const known = new Set(ids.map(bytesKey));
  return (heads) => {
    const seen = new Set(
      heads.filter(({ head }) => known.has(bytesKey(head.id))).map(({ content }) => content),
    );
    return heads.filter(({ head, content }) => seen.has(content) || equalBytes(head.author, author));
  };
}
