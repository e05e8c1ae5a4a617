/** Reads and edits a `Y.Text` without changing the parsed document. */
import { advice, LatticeError, reason } from "@lattice/store";
import * as Y from "yjs";
import type { ParsedDocument } from "./parsed-document.ts";
import { encodeUpdate } from "./update.ts";

const FIELD_DEFAULT = "text";

export interface Insertion {
  readonly field: string;
  readonly text: string;
  /** In code points. Default: the end. */
  readonly position?: number;
}

export function textOf({ doc }: ParsedDocument, field: string): string {
  const name = field || FIELD_DEFAULT;
  if (doc.share.size > 0 && !doc.share.has(name)) {
    const names = [...doc.share.keys()].sort().map((each) => JSON.stringify(each));
    throw new LatticeError(
      "not-found",
      reason`the document has no field "${name}": pass ${advice("field", "the option field", "field")} with one of ${names.join(", ")}`,
    );
  }
  return itemsOf(doc, name).map(lettersOf).join("");
}

/** Returns the update that inserts the text. */
export function insertion({ doc, client }: ParsedDocument, { field, text, position }: Insertion): Uint8Array {
  if (text === "") throw new LatticeError("invalid-argument", "give the text to add");
  const name = field || FIELD_DEFAULT;
  const items = itemsOf(doc, name);
  const [left, right] =
    position === undefined ? [items.at(-1)?.lastId, undefined] : neighbours(items, position);
  const id = Y.createID(client, Y.getState(doc.store, client));
  // In an update, a root type is its name.
  const parent = name as unknown as Y.ID;
  const item = new Y.Item(
    id,
    null,
    left ?? null,
    null,
    right ?? null,
    parent,
    null,
    new Y.ContentString(text),
  );
  return encodeUpdate({ structs: [item], ds: Y.createDeleteSet() });
}

function neighbours(items: readonly Y.Item[], position: number): [Y.ID | undefined, Y.ID | undefined] {
  if (position === 0) return [undefined, items[0]?.id];
  let count = 0;
  for (const [at, item] of items.entries()) {
    const { client, clock } = item.id;
    let offset = 0;
    for (const letter of lettersOf(item)) {
      offset += letter.length;
      if (++count < position) continue;
      const right = offset < item.length ? Y.createID(client, clock + offset) : items[at + 1]?.id;
      return [Y.createID(client, clock + offset - 1), right];
    }
  }
  throw new LatticeError(
    "invalid-argument",
    `the text has ${count} characters: give a position from 0 to ${count}`,
  );
}

/** Includes deleted items. Updates do not say which type a field has, so its content must tell. */
function itemsOf(doc: Y.Doc, name: string): Y.Item[] {
  const type = doc.share.get(name);
  const items: Y.Item[] = [];
  for (let item = type?._start ?? null; item !== null; item = item.right) items.push(item);
  const live = items.filter(({ deleted }) => !deleted);
  const isText = live.length === 0 ? (type?._map.size ?? 0) === 0 : live.some(isTextual);
  if (!isText)
    throw new LatticeError(
      "failed-precondition",
      `the field "${name}" is not a Y.Text: open it in its editor`,
    );
  return items;
}

function isTextual({ content }: Y.Item): boolean {
  return [Y.ContentString, Y.ContentFormat, Y.ContentEmbed].some((kind) => content instanceof kind);
}

function lettersOf({ deleted, content }: Y.Item): string {
  return !deleted && content instanceof Y.ContentString ? content.str : "";
}
