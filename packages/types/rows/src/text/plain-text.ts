/**
 * Reads and replaces a rich text as plain text, for the command, exports and imports, which have no editor.
 *
 * A rich text is a Yjs document in one of two forms, depending on the app's editor:
 *
 *   letters  the `Y.Text` named "text"
 *   blocks   the `Y.XmlFragment` named "default", whose paragraphs and other blocks become lines
 *
 * A replacement changes only the part between the start and the end that stay equal. So those keep their formatting,
 * and concurrent edits in them survive.
 */
import type { StateReader } from "@lattice/store";
import { readDocument } from "@lattice/yjs/internal/editing";
import * as Y from "yjs";

// The names of the two roots. The editor Tiptap uses "default".
export const TEXT = "text";
export const FRAGMENT = "default";

export interface Replacement {
  /** The name of the document. */
  readonly name: string;
  readonly text: string;
  /**
   * The name of a document that some row has in the same field, if there is one.
   * It shows which of the two forms the app uses.
   */
  readonly sample: string | undefined;
  /** The form of a new document, if the caller knows it. It wins over the sample. */
  readonly hasBlocks?: boolean | undefined;
}

export function readText(read: StateReader, name: string): { text: string; hasBlocks: boolean } {
  const { doc } = readDocument(read, name).parsed;
  return { text: textOfDocument(doc), hasBlocks: doc.share.has(FRAGMENT) };
}

/**
 * Returns the update that gives the document this text, or undefined if it has it. It changes only a copy in memory.
 */
export function plainTextUpdate(read: StateReader, request: Replacement): Uint8Array | undefined {
  const { name, text, sample } = request;
  const { doc } = readDocument(read, name).parsed;
  if (textOfDocument(doc) === text) return undefined;

  // `share` has the roots of a document. One that has any keeps its form. A new one gets the form that the caller
  // names, or else that of the sample, or else letters.
  const isNew = doc.share.size === 0;
  const model = isNew && sample !== undefined ? readDocument(read, sample).parsed.doc : doc;
  const chosenBlocks = isNew ? request.hasBlocks : undefined;
  const hasBlocks = chosenBlocks ?? model.share.has(FRAGMENT);

  return updateFrom(doc, () => {
    if (hasBlocks) replaceBlocks(doc.getXmlFragment(FRAGMENT), text);
    else replaceLetters(doc.getText(TEXT), text);
  });
}

/**
 * Runs `edit`, and returns what it has changed in the document as one update. Undefined if it has changed nothing. The
 * listener is never removed, because callers pass a copy that they then drop.
 */
export function updateFrom(doc: Y.Doc, edit: () => void): Uint8Array | undefined {
  const updates: Uint8Array[] = [];
  doc.on("update", (update: Uint8Array) => {
    updates.push(update);
  });
  edit();
  return updates.length === 0 ? undefined : Y.mergeUpdates(updates);
}

/** If a document has both roots, the blocks count. */
function textOfDocument({ share }: Y.Doc): string {
  const root = share.get(FRAGMENT) ?? share.get(TEXT);
  return root === undefined ? "" : textOf(root);
}

/**
 * Walks Yjs's internal list of items instead of using its public methods. Updates do not say which type a root has, and
 * any member can put any kind of content into it.
 */
function textOf(type: Pick<Y.AbstractType<unknown>, "_start">): string {
  let text = "";
  let hasBlock = false;
  for (let item = type._start; item !== null; item = item.right) {
    const { deleted, content } = item;
    if (deleted) continue;
    if (content instanceof Y.ContentString) text += content.str;
    if (!(content instanceof Y.ContentType)) continue;

    if (content.type instanceof Y.XmlElement) {
      // A block starts a new line after anything, even after an empty block.
      if (hasBlock || text !== "") text += "\n";
      hasBlock = true;
    }
    text += textOf(content.type);
  }
  return text;
}

function replaceLetters(shared: Y.Text, text: string): void {
  const oldText = shared.toJSON();
  // An embed, such as an image, has a position but no letter, so offsets in the plain text would be wrong. A text with
  // embeds is therefore replaced as a whole.
  const hasEmbeds = oldText.length !== shared.length;
  // Comparing code points keeps the edit from splitting an emoji. Yjs counts code units, so the kept parts are joined
  // again to measure them.
  const before = hasEmbeds ? [] : Array.from(oldText);
  const after = Array.from(text);
  const { startCount, endCount } = commonEnds(before, after);
  const startLength = after.slice(0, startCount).join("").length;
  const endLength = after.slice(after.length - endCount).join("").length;

  shared.delete(startLength, shared.length - startLength - endLength);
  shared.insert(startLength, text.slice(startLength, text.length - endLength));
}

/** Keeps the blocks at both ends whose lines are all equal. Each line between them becomes a paragraph. */
function replaceBlocks(fragment: Y.XmlFragment, text: string): void {
  // An empty text has no blocks, and not one empty paragraph.
  const lines = text === "" ? [] : text.split("\n");
  // A block such as a list has several lines. Any member can also put a node here that is not an element. It gets the
  // line `undefined`, which equals no real line, so it is replaced.
  const linesByBlock = fragment
    .toArray()
    .map((block) => (block instanceof Y.XmlElement ? textOf(block).split("\n") : [undefined]));
  const { startCount, endCount } = commonEnds(linesByBlock.flat(), lines);
  const keptAtStart = blocksWithin(linesByBlock, startCount);
  const keptAtEnd = blocksWithin(linesByBlock.toReversed(), endCount);

  const newLines = lines.slice(keptAtStart.flat().length, lines.length - keptAtEnd.flat().length);
  fragment.delete(keptAtStart.length, fragment.length - keptAtStart.length - keptAtEnd.length);
  fragment.insert(keptAtStart.length, newLines.map(paragraphOf));
}

/**
 * Returns the first blocks that together have at most this many lines.
 * A block whose lines are only partly equal cannot be kept.
 */
function blocksWithin(linesByBlock: readonly unknown[][], lineCountMax: number): unknown[][] {
  const blocks: unknown[][] = [];
  let lineCount = 0;
  for (const lines of linesByBlock) {
    lineCount += lines.length;
    if (lineCount > lineCountMax) break;
    blocks.push(lines);
  }
  return blocks;
}

function paragraphOf(line: string): Y.XmlElement {
  const paragraph = new Y.XmlElement("paragraph");
  if (line !== "") paragraph.insert(0, [new Y.XmlText(line)]);
  return paragraph;
}

/** Counts the equal items at the start of two lists, and then those at their end. The two parts do not overlap. */
export function commonEnds(
  a: readonly unknown[],
  b: readonly unknown[],
): { startCount: number; endCount: number } {
  const length = Math.min(a.length, b.length);
  let startCount = 0;
  while (startCount < length && a[startCount] === b[startCount]) startCount++;
  let endCount = 0;
  while (startCount + endCount < length && a.at(-1 - endCount) === b.at(-1 - endCount)) endCount++;
  return { startCount, endCount };
}
