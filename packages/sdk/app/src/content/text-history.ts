/**
 * Makes this tab's typing in one rich text part of the team's undo.
 *
 * A step must outlive its editor, whose document also forgets deleted content. So the edits are repeated in a *copy* of
 * the document, in which Yjs can take them back. An undo opens the text for a moment, brings the copy up to date, and
 * writes the result. Open editors get it from the node, like the edit of another member.
 */
import {
  applyUpdate,
  ContentType,
  Doc,
  encodeStateAsUpdate,
  encodeStateVector,
  UndoManager,
  type AbstractType,
  type Item,
  type Transaction,
} from "yjs";
import type { OpenText } from "./rich-text.ts";

/** What one transaction of Yjs has inserted and deleted. */
export type TextEdit = UndoManager["undoStack"][number];

/** The origin of the updates that the copy can take back. */
const TYPED = "typed";

export class TextHistory {
  /** The id of the last write of this tab to the text. */
  #lastWrite: Uint8Array | undefined;
  readonly #copy = new Doc();
  readonly #manager = new UndoManager(this.#copy, {
    trackedOrigins: new Set([TYPED]),
    deleteFilter: mayDelete,
  });
  /** Opens the text, once the node has all earlier edits. */
  readonly #open: () => Promise<OpenText>;

  constructor(open: () => Promise<OpenText>) {
    this.#open = open;
  }

  /** Reports each edit that the app makes in the document, until that is destroyed. */
  track(doc: Doc, onEdit: (edit: TextEdit) => void): void {
    /** Yjs and editors repair a document after an update of others. Nobody has typed those changes. */
    let isReacting = false;
    let isCopyBehind = true;
    doc.on("beforeTransaction", ({ local }) => {
      if (!local) isReacting = true;
      if (isReacting || !isCopyBehind) return;
      isCopyBehind = false;
      this.#catchUpWith(doc);
    });
    doc.on("afterAllTransactions", () => void (isReacting = false));
    doc.on("update", (update: Uint8Array, _origin: unknown, _doc: Doc, { meta }: Transaction) => {
      // Editors of the ProseMirror family mark the changes that no undo should see.
      if (isReacting || meta.get("addToHistory") === false) return void (isCopyBehind = true);
      applyUpdate(this.#copy, update, TYPED);
      const edit = this.#manager.undoStack.pop();
      if (edit !== undefined) onEdit(edit);
    });
  }

  /** Takes edits back, the latest first. Resolves with the edits that would repeat them, when the text is on disk. */
  async revert(edits: readonly TextEdit[]): Promise<TextEdit[]> {
    const { doc, close } = await this.#open();
    try {
      this.#catchUpWith(doc);
      // Yjs applies the insertions of one client only without gaps, and an earlier undo may have been refused.
      this.#copy.clientID = new Doc().clientID;
      const updates: Uint8Array[] = [];
      const collect = (update: Uint8Array): void => void updates.push(update);
      this.#copy.on("update", collect);
      const inverses = edits.flatMap((edit) => this.#revertOne(edit));
      this.#copy.off("update", collect);

      // If the row was deleted or replaced meanwhile, its document lacks what the updates build on, and stays as it is.
      let hasChanged = false;
      doc.on("update", () => void (hasChanged = true));
      for (const update of updates) applyUpdate(doc, update);
      return hasChanged ? inverses.reverse() : [];
    } finally {
      await close();
    }
  }

  noteWrite(id: Uint8Array | undefined): void {
    this.#lastWrite = id;
  }

  /** Resolves with the id of this tab's last write, if the text has no content by anybody. */
  async writeThatLeftBlank(): Promise<Uint8Array | undefined> {
    const { doc, close } = await this.#open();
    const isBlank = [...doc.share.values()].every(isBlankType);
    const write = isBlank ? this.#lastWrite : undefined;
    await close();
    return write;
  }

  #revertOne(edit: TextEdit): TextEdit[] {
    this.#manager.undoStack.push(edit);
    this.#manager.undo();
    return this.#manager.redoStack.splice(0);
  }

  #catchUpWith(doc: Doc): void {
    applyUpdate(this.#copy, encodeStateAsUpdate(doc, encodeStateVector(this.#copy)));
  }
}

/**
 * A paragraph stays if others have typed into it. The only one of a document stays too, because an editor would insert
 * it again, which would be a new step.
 */
function mayDelete({ content, parent, parentSub }: Item): boolean {
  if (!(content instanceof ContentType)) return true;
  const { _item: grandparent, _length: siblingCount } = parent as AbstractType<unknown>;
  const isOnlyParagraph =
    grandparent === null && parentSub === null && siblingCount === 1 && "nodeName" in content.type;
  return content.type._length === 0 && !isOnlyParagraph;
}

/** Empty paragraphs are no content. Attributes are, because an image has nothing else. */
function isBlankType(type: Pick<AbstractType<unknown>, "_start" | "_map">): boolean {
  const items = [...type._map.values()];
  for (let item = type._start; item !== null; item = item.right) items.push(item);
  return items.every(
    ({ deleted, countable, content }) =>
      deleted || !countable || (content instanceof ContentType && isBlankType(content.type)),
  );
}
