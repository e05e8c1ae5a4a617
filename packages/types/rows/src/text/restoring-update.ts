/** Gives a rich text the content of another one, such as its own past, with its formatting. */
import type { StateReader } from "@lattice/store";
import { readDocument } from "@lattice/yjs/internal/editing";
import * as Y from "yjs";
import { commonEnds, FRAGMENT, TEXT } from "./plain-text.ts";

interface Place {
  readonly read: StateReader;
  readonly name: string;
}

type Block = Y.XmlElement | Y.XmlText;

/** A letter or an embed, with its formatting. */
interface Piece {
  readonly insert: unknown;
  readonly attributes?: object;
}

/** Returns the update, or undefined if the two are equal. It keeps the start and the end that they share. */
export function restoringUpdate(present: Place, wanted: Place): Uint8Array | undefined {
  const [doc, model] = [present, wanted].map(({ read, name }) => readDocument(read, name).parsed.doc) as [
    Y.Doc,
    Y.Doc,
  ];
  const updates: Uint8Array[] = [];
  doc.on("update", (update: Uint8Array) => void updates.push(update));
  if (doc.share.has(TEXT) || model.share.has(TEXT)) copyLetters(doc.getText(TEXT), model.getText(TEXT));
  if (doc.share.has(FRAGMENT) || model.share.has(FRAGMENT))
    copyBlocks(doc.getXmlFragment(FRAGMENT), model.getXmlFragment(FRAGMENT));
  return updates.length === 0 ? undefined : Y.mergeUpdates(updates);
}

function copyLetters(text: Y.Text, model: Y.Text): void {
  const before = piecesOf(text);
  const after = piecesOf(model);
  const [start, end] = commonEnds(before.map(jsonOf), after.map(jsonOf));
  const lengthOf = (pieces: readonly Piece[]): number =>
    pieces.reduce((sum, { insert }) => sum + (typeof insert === "string" ? insert.length : 1), 0);
  const added: Piece[] = [];
  for (const { insert, attributes = {} } of after.slice(start, after.length - end)) {
    const last = added.at(-1);
    if (
      typeof insert === "string" &&
      typeof last?.insert === "string" &&
      jsonOf(last.attributes) === jsonOf(attributes)
    )
      added[added.length - 1] = { insert: last.insert + insert, attributes };
    else added.push({ insert: insert instanceof Y.AbstractType ? insert.clone() : insert, attributes });
  }
  const retain = lengthOf(before.slice(0, start));
  text.delete(retain, lengthOf(before.slice(start, before.length - end)));
  if (added.length > 0) text.applyDelta([{ retain }, ...added]);
}

function copyBlocks(fragment: Y.XmlFragment, model: Y.XmlFragment): void {
  const before = fragment.toArray();
  const after = model.toArray();
  const [start, end] = commonEnds(before.map(jsonOf), after.map(jsonOf));
  fragment.delete(start, before.length - start - end);
  const added = after.slice(start, after.length - end).filter((block) => block instanceof Y.AbstractType);
  if (added.length > 0)
    fragment.insert(
      start,
      added.map((block) => block.clone() as Block),
    );
}

function piecesOf(text: Y.Text): Piece[] {
  return (text.toDelta() as Piece[]).flatMap((piece) =>
    typeof piece.insert === "string" ? Array.from(piece.insert, (insert) => ({ ...piece, insert })) : piece,
  );
}

function jsonOf(value: unknown): string {
  return JSON.stringify(value);
}
