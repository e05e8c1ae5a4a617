/**
 * `Write` for changes with `moved_from`, with which an app moves rows to the table of another write rule. It loads on
 * first use.
 *
 * A move keeps the state of each row. A deleted row arrives deleted, with its marks. A hidden row gets a write that no
 * mark covers, so that write also deletes its deleted parent again, which hides it. The request's `relations` ask for
 * that. A change whose source is its own row only edits that row, which gives it the new ids of moved ones.
 */
import { LatticeError } from "@lattice/model";
import { Change_Kind } from "../gen/lattice/rows/v1/rows.ts";
import type * as v1 from "../gen/lattice/rows/v1/rows.ts";
import { shownTextsOf } from "../methods/plain-row.ts";
import { graphOf } from "../parents/hidden.ts";
import { isHidden } from "../parents/hidden-rows.ts";
import { marksFor, uncovered } from "../parents/seen.ts";
import { assertNotHidden } from "../parents/stored-relations.ts";
import { mayWriteRow } from "../rules.ts";
import { REMOVED } from "../state/content.ts";
import { rowKey, SEEN_FIELD, type RowName } from "../state/keys.ts";
import { withoutLenses } from "../state/lens.ts";
import { existenceHeads } from "../state/row-message.ts";
import { StoredRow } from "../state/stored-row.ts";
import { documentName, hasTexts } from "../text/document-name.ts";
import { loadEditing, type Editing } from "../text/load-editing.ts";
import { contentsOf } from "./contents.ts";
import { DraftTree } from "./draft-tree.ts";
import { editFields } from "./edit-fields.ts";
import { isErased } from "./erased.ts";
import { RowDraft } from "./row-draft.ts";
import { submitDrafts, type Context } from "./submit.ts";
import { inOrder } from "./when-linked.ts";

export async function moveBetweenTables(
  context: Context,
  { changes, relations }: v1.WriteRequest,
): Promise<v1.WriteReply> {
  const editing = hasTexts(context.read) ? await loadEditing() : undefined;
  const plan = (): RowDraft[] => new Move(context, relations, editing).run(changes);
  await inOrder(context, () => submitDrafts(context, plan));
  return { undo: [] };
}

class Move {
  readonly #context: Context;
  readonly #relations: readonly v1.Relation[];
  /** Undefined if the store has no rich texts. */
  readonly #editing: typeof Editing | undefined;
  /** By `rowKey`. */
  readonly #drafts = new Map<string, MoveDraft>();

  constructor(context: Context, relations: readonly v1.Relation[], editing: typeof Editing | undefined) {
    this.#context = context;
    this.#relations = relations;
    this.#editing = editing;
  }

  /** Returns the drafts to submit. */
  run(changes: readonly v1.Change[]): RowDraft[] {
    for (const change of changes) this.#apply(change);
    const written = changes.map((change) => this.#draft(change)).filter((draft) => draft.write());
    for (const parent of this.#deletedAbove(written)) this.#deleteAgain(parent);
    return [...this.#drafts.values()];
  }

  #apply(change: v1.Change): void {
    const { kind, movedFrom: from } = change;
    const target = this.#draft(change);
    const source = from && this.#draft(from);
    if (source === target && kind === Change_Kind.UPDATE) return this.#edit(target, change);
    if (source !== undefined && from?.table !== change.table) {
      if (kind === Change_Kind.DELETE) return this.#moveDeleted(target, source, change);
      if (kind === Change_Kind.INSERT || kind === Change_Kind.UPSERT)
        return this.#moveExisting(target, source, change);
    }
    throw new LatticeError(
      "invalid-argument",
      "each change of a move needs moved_from: a row of another table, or for an update its own row",
    );
  }

  #edit(draft: MoveDraft, change: v1.Change): void {
    if (!draft.isDeleted) draft.assertExists();
    // Without relations, the edit would bring a hidden row back.
    if (this.#relations.length === 0) assertNotHidden(this.#context, draft.stored);
    editFields(draft, change, this.#context.author);
    if (draft.isDeleted && draft.changes().length > 0) this.#deleteAgain(draft);
  }

  /** The source gets no marks, so the rows below it stay. */
  #moveExisting(target: MoveDraft, source: MoveDraft, change: v1.Change): void {
    source.assertExists();
    this.#copy(target, source, change);
    if (change.kind === Change_Kind.INSERT) assertReplacesNothing(target);
    source.delete();
  }

  /** An earlier move leaves its source deleted too, so a target that was ever written stays as it is. */
  #moveDeleted(target: MoveDraft, source: MoveDraft, change: v1.Change): void {
    const wasWritten = new StoredRow(withoutLenses(this.#context.read), change).existence !== undefined;
    if (wasWritten || !source.isDeleted || isErased(this.#context, source)) return;
    this.#copy(target, source, change);
    target.delete();
    for (const mark of source.elements(SEEN_FIELD)) target.add(SEEN_FIELD, mark);
    target.writeDeletion(this.#context);
  }

  /** A table with a rule can have no rich text, so each becomes its plain text. */
  #copy(target: MoveDraft, { stored, label }: MoveDraft, change: v1.Change): void {
    if (stored.isCropped) throw new LatticeError("too-large", `${label} is too large to move`);
    target.delete();
    target.insert(stored.createdMs);
    for (const [field, { content }] of stored.fields) if (content !== REMOVED) target.set(field, content);
    for (const [field, elements] of stored.sets) {
      // A row that exists can have the marks of a delete that has lost against an edit.
      if (field === SEEN_FIELD) continue;
      target.set(field, REMOVED);
      for (const element of elements) target.add(field, element);
    }
    for (const [field, content] of contentsOf({ values: this.#plainTextsOf(stored) }))
      target.set(field, content);
    editFields(target, change, this.#context.author);
  }

  #plainTextsOf(row: StoredRow): Record<string, string> {
    const { read } = this.#context;
    const textOf = (field: string): string => {
      if (this.#editing !== undefined) return this.#editing.readText(read, documentName(row, field)).text;
      throw new LatticeError("unavailable", "a row got a rich text during its move: try again");
    };
    return Object.fromEntries(shownTextsOf(read, row).map((field) => [field, textOf(field)]));
  }

  /** Leaves out the parents that this device may not write. The rows below those become orphans. */
  #deletedAbove(rows: readonly MoveDraft[]): MoveDraft[] {
    const { role, author, person = author } = this.#context;
    // `submit` refuses the write of a reader.
    if (role === "reader") return [];
    const tree = new DraftTree(this.#context, this.#relations);
    // The loop also visits what it adds to the set, and so walks up through all ancestors, each once.
    const reached = new Set(rows.filter(({ exists }) => exists));
    for (const row of reached) for (const parent of tree.parentsOf(row)) reached.add(this.#draft(parent));
    return [...reached].filter(
      ({ isDeleted, stored }) => isDeleted && mayWriteRow(stored, { role, people: [person] }),
    );
  }

  /** The new deletion replaces the last one. So the rows that only its write has hidden need marks now. */
  #deleteAgain(parent: MoveDraft): void {
    parent.writeDeletion(this.#context);
    if (this.#relations.length === 0) return;
    const graph = graphOf(this.#context, this.#relations);
    const tips = uncovered(parent.elements(SEEN_FIELD), graph.tipsBelow(parent.stored));
    const hidden = graph.hiddenAtOnce();
    const marks = marksFor(tips.filter(({ row }) => isHidden(hidden, row)));
    // A mark also covers all earlier writes of its device.
    const ofOrphans = tips.filter(({ row }) => !isHidden(hidden, row));
    if (uncovered(marks, ofOrphans).length < ofOrphans.length)
      throw new LatticeError(
        "conflict",
        `the move would hide the orphans of ${parent.label}: move or delete those first`,
      );
    for (const mark of marks) parent.add(SEEN_FIELD, mark);
  }

  #draft(name: RowName): MoveDraft {
    const key = rowKey(name);
    if (!this.#drafts.has(key)) this.#drafts.set(key, new MoveDraft(this.#context.read, name));
    return this.#drafts.get(key)!;
  }
}

/** An ordinary draft writes nothing for a row that exists neither before nor after. */
class MoveDraft extends RowDraft {
  #deletion: v1.RowWrite | undefined;

  writeDeletion({ read }: Context): void {
    const { table, id, existence } = this.stored;
    const supersedes = existence ? existenceHeads(read, this.stored).map((head) => head.id) : [];
    this.#deletion = { table, id, isDeleted: true, supersedes, cells: [], texts: [] };
  }

  override get staysAbsent(): boolean {
    return this.#deletion === undefined && super.staysAbsent;
  }

  override write(): v1.RowWrite | undefined {
    return super.write() ?? this.#deletion;
  }
}

/**
 * Throws if a move would revive a row or change one. Any writer may be able to write the source, and must not reach a
 * protected row through it.
 */
function assertReplacesNothing(target: RowDraft): void {
  const { exists, existence } = target.stored;
  if (existence === undefined || (exists && target.changes().length === 0)) return;
  const state = exists ? "already exists with other values" : "was deleted";
  throw new LatticeError("already-exists", `${target.label} ${state}`);
}
