/** A rich text as people read and write it: the `Y.Text` "text", or the `Y.XmlFragment` "default" with a line for each block. */
import type { StateReader } from "@lattice/store";
import { readDocument } from "@lattice/yjs/internal/editing";
import * as Y from "yjs";

export const TEXT = "text";
export const FRAGMENT = "default";

export interface Replacement {
  readonly name: string;
  readonly text: string;
  /** Another document of the same field. It shows which of the two forms the app uses. */
  readonly sample: string | undefined;
  /** The form of a new document, if the caller knows it. */
  readonly hasBlocks?: boolean | undefined;
}

export function readText(read: StateReader, name: string): { text: string; hasBlocks: boolean } {
  const { doc } = readDocument(read, name).parsed;
  return { text: textIn(doc), hasBlocks: doc.share.has(FRAGMENT) };
}

/** Returns the update that gives the document this text, or undefined if it has it. It keeps the parts that are equal. */
export function plainTextUpdate(read: StateReader, request: Replacement): Uint8Array | undefined {
  const { name, text, sample } = request;
  const { doc } = readDocument(read, name).parsed;
  if (textIn(doc) === text) return undefined;
  const model = doc.share.size > 0 || sample === undefined ? doc : readDocument(read, sample).parsed.doc;
  const updates: Uint8Array[] = [];
  doc.on("update", (update: Uint8Array) => void updates.push(update));
  const isChosen = doc.share.size === 0 && request.hasBlocks !== undefined;
  if (isChosen ? request.hasBlocks : model.share.has(FRAGMENT))
    replaceBlocks(doc.getXmlFragment(FRAGMENT), text);
  else replaceLetters(doc.getText(TEXT), text);
  return updates.length === 0 ? undefined : Y.mergeUpdates(updates);
}

function textIn({ share }: Y.Doc): string {
  const root = share.get(FRAGMENT) ?? share.get(TEXT);
  return root === undefined ? "" : textOf(root);
}

/** Walks the items, because updates do not say which type a root has, and any member can put anything into it. */
function textOf(type: Pick<Y.AbstractType<unknown>, "_start">): string {
  let text = "";
  let blockCount = 0;
  for (let item = type._start; item !== null; item = item.right) {
    const { deleted, content } = item;
    if (deleted) continue;
    if (content instanceof Y.ContentString) text += content.str;
    if (!(content instanceof Y.ContentType)) continue;
    if (content.type instanceof Y.XmlElement && (blockCount++ > 0 || text !== "")) text += "\n";
    text += textOf(content.type);
  }
  return text;
}

function replaceLetters(shared: Y.Text, text: string): void {
  const old = shared.toJSON();
  // An embed has a position but no letter.
  const before = old.length === shared.length ? Array.from(old) : [];
  const after = Array.from(text);
  const [start, end] = commonEnds(before, after);
  const kept = after.slice(0, start).join("");
  const keptEnd = after.slice(after.length - end).join("");
  shared.delete(kept.length, shared.length - kept.length - keptEnd.length);
  shared.insert(kept.length, text.slice(kept.length, text.length - keptEnd.length));
}

function replaceBlocks(fragment: Y.XmlFragment, text: string): void {
  const lines = text === "" ? [] : text.split("\n");
  // A block such as a list has several lines.
  const blocks = fragment
    .toArray()
    .map((block) => (block instanceof Y.XmlElement ? textOf(block).split("\n") : [undefined]));
  const [startMax, endMax] = commonEnds(blocks.flat(), lines);
  const start = wholeBlocks(blocks, startMax);
  const end = wholeBlocks(blocks.toReversed(), endMax);
  fragment.delete(start.length, fragment.length - start.length - end.length);
  fragment.insert(
    start.length,
    lines.slice(start.flat().length, lines.length - end.flat().length).map(paragraphOf),
  );
}

/** The first blocks, up to this many lines. */
function wholeBlocks(blocks: readonly unknown[][], lineCount: number): unknown[][] {
  let left = lineCount;
  return blocks.filter(({ length }) => (left -= length) >= 0);
}

function paragraphOf(line: string): Y.XmlElement {
  const paragraph = new Y.XmlElement("paragraph");
  if (line !== "") paragraph.insert(0, [new Y.XmlText(line)]);
  return paragraph;
}

/** Counts the equal items at the start, and then those at the end. */
export function commonEnds(a: readonly unknown[], b: readonly unknown[]): [start: number, end: number] {
  const length = Math.min(a.length, b.length);
  let start = 0;
  let end = 0;
  while (start < length && a[start] === b[start]) start++;
  while (start + end < length && a.at(-1 - end) === b.at(-1 - end)) end++;
  return [start, end];
}
