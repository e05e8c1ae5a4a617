/**
 * Plans how to take back some writes to one row. It compares the row now with the one that the store would have had
 * without them, the *earlier* row. Core; no I/O.
 *
 * Later changes stay:
 *
 *   - A field or an element is taken back if it still has what the write gave it, from the same device. That need not be
 *     the very same write, so after reverting a later write, one can revert the one before it too.
 *   - A rich text is taken back if it still has the content that the writes gave it.
 *   - An inserted or restored row is deleted only if it has no other change, and no later row refers to it. Otherwise
 *     it stays whole.
 *   - A deleted row comes back only if no other device has deleted it too.
 */
import { HEAD_COUNT_MAX, readHeads } from "@lattice/kvstore/internal";
import { equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import type { RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import type { Json } from "../query.ts";
import { readCells } from "../state/cells.ts";
import { isElement } from "../state/check-op.ts";
import { contentOf, fileContent, PRESENT, REMOVED, valueOf } from "../state/content.ts";
import { cellKey, cellName, EXISTENCE, NO_ELEMENT, SEEN_FIELD } from "../state/keys.ts";
import { existenceHeads } from "../state/row-message.ts";
import { headsOf, StoredRow, type StoredVersion } from "../state/stored-row.ts";
import { documentName, lastTextWrites, textFieldsOf } from "../text/document-name.ts";
import { isErased } from "./erased.ts";
import { planRestore, restoreText, subjectOf, textUpdateOf, type Plan, type Task } from "./restore-rows.ts";
import { RowDraft } from "./row-draft.ts";

export interface RevertedWrite {
  readonly id: IntentionId;
  readonly author: PubKey;
  readonly row: RowWrite;
}

/** What the latest reverted write of a field or an element has given it. */
interface WrittenCell {
  readonly field: string;
  readonly element: string;
  readonly content: string;
  readonly author: PubKey;
}

/** A reverted write of one cell. */
interface Step {
  readonly id: IntentionId;
  readonly supersedes: readonly Uint8Array[];
}

interface RowTask extends Task {
  /** Whether a row that stays has got a ref to this one since. */
  readonly isReferenced: boolean;
}

/** `writes` are those to one row, latest first. */
export function planRevert(writes: readonly RevertedWrite[], task: RowTask): Plan {
  return new RowRevert(writes, task).plan();
}

class RowRevert {
  readonly #writes: readonly RevertedWrite[];
  readonly #task: RowTask;
  readonly #read: StateReader;
  readonly #earlier: StoredRow;
  readonly #draft: RowDraft;
  /** By `cellName`. */
  readonly #cells = new Map<string, WrittenCell>();
  /** By `cellName`, or `EXISTENCE`. Latest first. */
  readonly #steps = new Map<string, Step[]>();
  /** The items of each earlier array that comes back as a set, by field. */
  readonly #changedSets = new Map<string, Set<string>>();
  #keepsLaterChange = false;
  #hadConflict = false;

  constructor(writes: readonly RevertedWrite[], task: RowTask) {
    this.#writes = writes;
    this.#task = task;
    this.#read = task.context.read;
    this.#earlier = new StoredRow(task.past, writes[0]!.row);
    this.#draft = new RowDraft(this.#read, writes[0]!.row);
    for (const { id, author, row } of writes.toReversed()) {
      this.#addStep(EXISTENCE, { id, supersedes: row.supersedes });
      for (const { field, element, value, file, supersedes } of row.cells) {
        // The marks of a deletion come and go with it.
        if (field === SEEN_FIELD) continue;
        const content = file === undefined ? value : fileContent(file);
        this.#cells.set(cellName({ field, element }), { field, element, content, author });
        this.#addStep(cellName({ field, element }), { id, supersedes });
      }
    }
  }

  plan(): Plan {
    const draft = this.#draft;
    if (!this.#earlier.exists || this.#wasRemovedBetween(EXISTENCE)) this.#revertInsertion();
    else {
      if (!draft.exists && this.#isOnlyDeletedByWrites()) {
        if (!this.#isReplaced()) draft.restore();
        // Reverting an insertion leaves the earlier values, but not the earlier time of creation and rich texts.
        else if (this.#changedCells().length === 0) return planRestore(draft.stored, this.#task);
      }
      if (draft.exists) this.#revertContent();
      else this.#keepsLaterChange = true;
    }
    const write = draft.write();
    const item = {
      subject: subjectOf(draft.stored),
      action: write === undefined ? "unchanged" : this.#action(),
      hadConflict: this.#hadConflict,
      keepsLaterChange: this.#keepsLaterChange,
    } as const;
    return { item, draft, write };
  }

  #action(): "added" | "changed" | "deleted" {
    if (!this.#draft.exists) return "deleted";
    return this.#draft.stored.exists ? "changed" : "added";
  }

  #revertInsertion(): void {
    if (!this.#draft.exists) return;
    this.#keepsLaterChange = this.#task.isReferenced || !this.#hasNothingElse();
    if (this.#keepsLaterChange) return;
    // An insertion over a deleted row has removed that row's fields, which the trash must show again.
    if (this.#earlier.existence !== undefined) this.#revertCells();
    this.#draft.delete();
    // Without its marks, the deleted row would no longer hide its child rows.
    for (const mark of this.#earlier.sets.get(SEEN_FIELD) ?? []) this.#draft.add(SEEN_FIELD, mark);
  }

  #hasNothingElse(): boolean {
    const { stored } = this.#draft;
    const earlierTextWrites = lastTextWrites(this.#task.past, this.#earlier);
    const textFields = textFieldsOf(this.#read, stored);
    return (
      this.#changedCells().every((name) => this.#cells.has(name)) &&
      this.#cells.values().every((cell) => this.#headsOf(cell).every((head) => isWritten(head, cell))) &&
      lastTextWrites(this.#read, stored).every(
        (id, at) =>
          this.#isReverted(id) || includesId(earlierTextWrites, id) || this.#hasWrittenText(textFields[at]!),
      )
    );
  }

  /** Whether a rich text is again as the writes have left it, as it is after the revert of a later edit. */
  #hasWrittenText(field: string): boolean {
    const { stored } = this.#draft;
    const edits = this.#writes
      .toReversed()
      .flatMap(({ author, row }) => row.texts.map((text) => ({ ...text, author })))
      .filter((text) => text.field === field && text.generation === stored.generation);
    // A part of an update cannot be applied alone.
    if (edits.length === 0 || edits.some(({ part }) => part !== undefined)) return false;
    const name = documentName(stored, field);
    return (
      this.#task.editing?.isResultOf({ read: this.#read, name }, { read: this.#task.past, name }, edits) ===
      true
    );
  }

  /** The names of the cells in which the stored row differs from the earlier one. Either may be deleted. */
  #changedCells(): string[] {
    const now = shownCellsOf(this.#draft.stored);
    const earlier = shownCellsOf(this.#earlier);
    return [...now.keys(), ...earlier.keys()].filter((name) => now.get(name) !== earlier.get(name));
  }

  #isOnlyDeletedByWrites(): boolean {
    const latest = this.#writes[0]!;
    // The deletions of an erasure may come from the same device too.
    const mayBeRepeated = latest.row.isDeleted && !isErased(this.#task.context, this.#draft);
    return existenceHeads(this.#read, this.#draft.stored).every(
      ({ id, author }) => this.#isReverted(id) || (mayBeRepeated && equalBytes(author, latest.author)),
    );
  }

  /** Whether a write that stays has inserted another row with this id. */
  #isReplaced(): boolean {
    const { stored } = this.#draft;
    return stored.generation !== this.#earlier.generation && !this.#isReverted(stored.origin.id);
  }

  #revertContent(): void {
    this.#revertCells();
    const { stored } = this.#draft;
    const written = new Set(this.#writes.flatMap(({ row }) => row.texts.map(({ field }) => field)));
    const lastWrites = lastTextWrites(this.#read, stored);
    for (const [at, field] of textFieldsOf(this.#read, stored).entries()) {
      if (!written.has(field)) continue;
      const text = { draft: this.#draft, earlier: this.#earlier, field };
      if (this.#isReverted(lastWrites[at]!) || this.#hasWrittenText(field)) restoreText(text, this.#task);
      else if (textUpdateOf(text, this.#task) !== undefined) this.#keepsLaterChange = true;
    }
  }

  /** A field has a value or elements, but not both. So elements are removed before values are set, and added after. */
  #revertCells(): void {
    const cells = this.#cellsToRevert();
    const elements = cells.filter(({ element }) => element !== NO_ELEMENT);
    for (const cell of elements) if (!this.#hadElement(cell)) this.#revertElement(cell);
    for (const cell of cells) if (cell.element === NO_ELEMENT) this.#revertField(cell);
    for (const cell of elements) if (this.#hadElement(cell)) this.#revertElement(cell);
  }

  /** An array that the writes have turned into a set comes back as elements, if somebody has changed the set since. */
  #cellsToRevert(): WrittenCell[] {
    return [...this.#cells.values()].flatMap((cell) => {
      const items = cell.element === NO_ELEMENT ? this.#earlierItems(cell.field) : [];
      if (items.length === 0 || !this.#isChangedSet(cell)) return cell;
      this.#changedSets.set(cell.field, new Set(items));
      // The items that have become elements have their own cells. The others count as removed elements.
      return items
        .map((element) => ({ ...cell, element }))
        .filter((item) => !this.#cells.has(cellName(item)));
    });
  }

  /** The items of the field's earlier array, as elements. Empty if it had no array. */
  #earlierItems(field: string): string[] {
    const content = this.#earlierContent(field);
    if (!content.startsWith("[") || this.#earlier.sets.has(field)) return [];
    return (valueOf(content) as Json[]).map((item) => JSON.stringify(item)).filter(isElement);
  }

  /** Whether the writes have removed the field's value, and its set no longer has just the elements that they gave it. */
  #isChangedSet({ field, content }: WrittenCell): boolean {
    if (content !== REMOVED || this.#draft.content(field) !== REMOVED) return false;
    const now = this.#draft.elements(field);
    const given = [...this.#cells.values()].filter(
      (cell) => cell.field === field && cell.element !== NO_ELEMENT && cell.content !== REMOVED,
    );
    return now.size !== given.length || given.some(({ element }) => !now.has(element));
  }

  #revertField(cell: WrittenCell): void {
    const { field } = cell;
    const draft = this.#draft;
    const earlier = this.#earlierContent(field);
    const heads = this.#headsOf(cell);
    // If somebody else has written the field at the same time, their value wins.
    const concurrent = heads.find((head) => !isWritten(head, cell));
    const content = concurrent?.content ?? earlier;
    // Setting the field would empty a set that somebody has put there since.
    if (heads.some((head) => isWritten(head, cell)) && draft.elements(field).size === 0) {
      draft.set(field, content, (all) => all.filter((head) => isWritten(head, cell)));
      const hadConflict = earlier !== REMOVED && this.#earlier.fields.get(field)!.register.conflicted;
      this.#hadConflict ||= concurrent === undefined && hadConflict;
      this.#keepsLaterChange ||= concurrent !== undefined;
    } else if (draft.content(field) !== earlier) this.#keepsLaterChange = true;
  }

  #revertElement(cell: WrittenCell): void {
    const { field, element } = cell;
    const draft = this.#draft;
    const hadElement = this.#hadElement(cell);
    if (draft.elements(field).has(element) === hadElement) {
      this.#keepsLaterChange ||= hadElement && this.#isAlsoAddedByOthers(cell);
      return;
    }
    // Changing the set would remove a value that somebody has put there since.
    const isUntouched =
      this.#headsOf(cell).every((head) => isWritten(head, cell)) && draft.content(field) === REMOVED;
    if (!isUntouched) this.#keepsLaterChange = true;
    else if (hadElement) draft.add(field, element);
    else draft.remove(field, element);
  }

  /** The past may have such a concurrent write, so a comparison with the earlier row would not reveal it. */
  #isAlsoAddedByOthers(cell: WrittenCell): boolean {
    const heads = this.#headsOf(cell).filter(({ content }) => content === PRESENT);
    return heads.some((head) => isWritten(head, cell)) && heads.some((head) => !isWritten(head, cell));
  }

  #hadElement({ field, element }: WrittenCell): boolean {
    if (this.#changedSets.get(field)?.has(element) === true) return true;
    const isInPast = this.#earlier.sets.get(field)?.includes(element) === true;
    return isInPast && !this.#wasRemovedBetween(cellName({ field, element }));
  }

  #earlierContent(field: string): string {
    if (this.#wasRemovedBetween(cellName({ field }))) return REMOVED;
    return this.#earlier.fields.get(field)?.content ?? REMOVED;
  }

  /**
   * Whether a write that stays has removed a cell between two reverted ones. The past then still shows the value before
   * all three, because it lacks the write that has replaced that value, and a value wins over a concurrent removal.
   */
  #wasRemovedBetween(name: string): boolean {
    const steps = this.#steps.get(name) ?? [];
    const gapAt = steps.findIndex(({ id }, at) => at > 0 && !includesId(steps[at - 1]!.supersedes, id));
    if (gapAt === -1) return false;
    const replaced = steps.slice(gapAt).flatMap(({ supersedes }) => supersedes);
    const pastHeads = readHeads(readCells(this.#task.past), cellKey(this.#earlier, name), HEAD_COUNT_MAX);
    const heads = pastHeads.filter(({ id }) => !includesId(replaced, id));
    return heads.length > 0 && heads.every(({ value }) => value === undefined);
  }

  #addStep(name: string, step: Step): void {
    this.#steps.set(name, [step, ...(this.#steps.get(name) ?? [])]);
  }

  /** The shown one comes first. */
  #headsOf(cell: WrittenCell): StoredVersion[] {
    return headsOf(this.#read, this.#draft.stored, cellName(cell), HEAD_COUNT_MAX).map((head) => ({
      head,
      content: contentOf(head),
    }));
  }

  #isReverted(id: Uint8Array): boolean {
    return this.#writes.some((write) => equalBytes(write.id, id));
  }
}

function isWritten({ head, content }: StoredVersion, cell: WrittenCell): boolean {
  return content === cell.content && equalBytes(head.author, cell.author);
}

/** The content of each field and element that a row has, by `cellName`. It leaves out the marks of a deletion. */
function shownCellsOf({ fields, sets }: StoredRow): Map<string, string> {
  const cells = new Map<string, string>();
  for (const [field, { content }] of fields) if (content !== REMOVED) cells.set(cellName({ field }), content);
  for (const [field, elements] of sets)
    if (field !== SEEN_FIELD)
      for (const element of elements) cells.set(cellName({ field, element }), PRESENT);
  return cells;
}

function includesId(ids: readonly Uint8Array[], id: Uint8Array): boolean {
  return ids.some((each) => equalBytes(each, id));
}
