/**
 * Plans how to take back some writes to one row. It compares the row now with the one that the store would have had
 * without them, the *earlier* row. Core; no I/O.
 *
 * Later changes stay:
 *
 *   - A field or an element is taken back if it still has what the write gave it, from the same device. That need not be
 *     the very same write, so after reverting a later write, one can revert the one before it too.
 *   - A rich text is taken back if nobody has edited it since.
 *   - An inserted row is deleted only if it has nothing else. Otherwise it stays whole.
 *   - A deleted row comes back only if nobody else has deleted it too.
 */
import { HEAD_COUNT_MAX, readHeads } from "@lattice/kvstore/internal";
import { equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import type { RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { readCells } from "../state/cells.ts";
import { contentOf, fileContent, REMOVED } from "../state/content.ts";
import { cellKey, cellName, NO_ELEMENT, SEEN_FIELD } from "../state/keys.ts";
import { existenceHeads } from "../state/row-message.ts";
import { StoredRow, type StoredVersion } from "../state/stored-row.ts";
import { lastTextWrites, textFieldsOf } from "../text/document-name.ts";
import { actionOf, restoreText, subjectOf, textUpdateOf, type Plan, type Task } from "./restore-rows.ts";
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

/** `writes` are those to one row, latest first. */
export function planRevert(writes: readonly RevertedWrite[], task: Task): Plan {
  return new RowRevert(writes, task).plan();
}

class RowRevert {
  readonly #writes: readonly RevertedWrite[];
  readonly #task: Task;
  readonly #read: StateReader;
  readonly #earlier: StoredRow;
  readonly #draft: RowDraft;
  /** By `cellName`. */
  readonly #cells = new Map<string, WrittenCell>();
  #keepsLaterChange = false;
  #hadConflict = false;

  constructor(writes: readonly RevertedWrite[], task: Task) {
    this.#writes = writes;
    this.#task = task;
    this.#read = task.context.read;
    this.#earlier = new StoredRow(task.past, writes[0]!.row);
    this.#draft = new RowDraft(this.#read, writes[0]!.row);
    for (const { author, row } of writes.toReversed())
      for (const { field, element, value, file } of row.cells) {
        const content = file === undefined ? value : fileContent(file);
        // The marks of a deletion come and go with it.
        if (field !== SEEN_FIELD)
          this.#cells.set(cellName({ field, element }), { field, element, content, author });
      }
  }

  plan(): Plan {
    const draft = this.#draft;
    if (!this.#earlier.exists) this.#revertInsertion();
    else {
      if (!draft.exists && this.#isOnlyDeletedByWrites()) draft.restore();
      if (draft.exists) this.#revertContent();
      else this.#keepsLaterChange = true;
    }
    const write = draft.write();
    const item = {
      subject: subjectOf(draft.stored),
      action: write === undefined ? "unchanged" : actionOf(this.#earlier, draft.stored),
      hadConflict: this.#hadConflict,
      keepsLaterChange: this.#keepsLaterChange,
    };
    return { item, draft, write };
  }

  #revertInsertion(): void {
    if (!this.#draft.exists) return;
    this.#keepsLaterChange = !this.#hasNothingElse();
    if (this.#keepsLaterChange) return;
    // An insertion over a deleted row has removed that row's fields, which the trash must show again.
    if (this.#earlier.existence !== undefined) this.#revertCells();
    this.#draft.delete();
  }

  #hasNothingElse(): boolean {
    const { stored } = this.#draft;
    const fields = [...stored.fields].filter(([, { content }]) => content !== REMOVED);
    const shownCells = [
      ...fields.map(([field]) => cellName({ field })),
      ...[...stored.sets].flatMap(([field, elements]) =>
        elements.map((element) => cellName({ field, element })),
      ),
    ];
    return (
      shownCells.every((name) => this.#cells.has(name)) &&
      this.#cells.values().every((cell) => this.#headsOf(cell).every((head) => isWritten(head, cell))) &&
      lastTextWrites(this.#read, stored).every((id) => this.#isReverted(id))
    );
  }

  #isOnlyDeletedByWrites(): boolean {
    return existenceHeads(this.#read, this.#draft.stored).every(({ id }) => this.#isReverted(id));
  }

  #revertContent(): void {
    this.#revertCells();
    const { stored } = this.#draft;
    const written = new Set(this.#writes.flatMap(({ row }) => row.texts.map(({ field }) => field)));
    const lastWrites = lastTextWrites(this.#read, stored);
    for (const [at, field] of textFieldsOf(this.#read, stored).entries()) {
      if (!written.has(field)) continue;
      const text = { draft: this.#draft, earlier: this.#earlier, field };
      if (this.#isReverted(lastWrites[at]!)) restoreText(text, this.#task);
      else if (textUpdateOf(text, this.#task) !== undefined) this.#keepsLaterChange = true;
    }
  }

  /** A field has a value or elements, but not both. So elements are removed before values are set, and added after. */
  #revertCells(): void {
    const cells = [...this.#cells.values()];
    const elements = cells.filter(({ element }) => element !== NO_ELEMENT);
    for (const cell of elements) if (!this.#hadElement(cell)) this.#revertElement(cell);
    for (const cell of cells) if (cell.element === NO_ELEMENT) this.#revertField(cell);
    for (const cell of elements) if (this.#hadElement(cell)) this.#revertElement(cell);
  }

  #revertField(cell: WrittenCell): void {
    const { field } = cell;
    const draft = this.#draft;
    const earlier = this.#earlier.fields.get(field);
    const heads = this.#headsOf(cell);
    // If somebody else has written the field at the same time, their value wins.
    const concurrent = heads.find((head) => !isWritten(head, cell));
    const content = concurrent?.content ?? earlier?.content ?? REMOVED;
    // Setting the field would empty a set that somebody has put there since.
    if (heads.some((head) => isWritten(head, cell)) && draft.elements(field).size === 0) {
      draft.set(field, content, (all) => all.filter((head) => isWritten(head, cell)));
      this.#hadConflict ||= concurrent === undefined && earlier?.register.conflicted === true;
    } else if (draft.content(field) !== (earlier?.content ?? REMOVED)) this.#keepsLaterChange = true;
  }

  #revertElement(cell: WrittenCell): void {
    const { field, element } = cell;
    const draft = this.#draft;
    const hadElement = this.#hadElement(cell);
    if (draft.elements(field).has(element) === hadElement) return;
    // Changing the set would remove a value that somebody has put there since.
    const isUntouched =
      this.#headsOf(cell).every((head) => isWritten(head, cell)) && draft.content(field) === REMOVED;
    if (!isUntouched) this.#keepsLaterChange = true;
    else if (hadElement) draft.add(field, element);
    else draft.remove(field, element);
  }

  #hadElement({ field, element }: WrittenCell): boolean {
    return this.#earlier.sets.get(field)?.includes(element) === true;
  }

  /** The shown one comes first. */
  #headsOf(cell: WrittenCell): StoredVersion[] {
    const key = cellKey(this.#draft.stored, cellName(cell));
    return readHeads(readCells(this.#read), key, HEAD_COUNT_MAX).map((head) => ({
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
