import * as Y from "yjs";
import { DEPTH_MAX } from "./limits.ts";
import { assertIsVerdict, type Struct, type Update } from "./update.ts";

/**
 * Applies an update that `fits`, and returns what it has changed. Returns undefined if the update has broken the document,
 * which must then be thrown away: Yjs cannot roll back.
 */
export function integrate(doc: Y.Doc, update: Update, bytes: Uint8Array): Uint8Array[] | undefined {
  const changes: Uint8Array[] = [];
  // With a listener, Yjs also encodes the new content, so that content that it cannot encode fails here.
  const note = (change: Uint8Array): void => void changes.push(change);
  doc.on("update", note);
  try {
    Y.applyUpdate(doc, bytes);
    const { store } = doc;
    const isWhole = store.pendingStructs === null && store.pendingDs === null;
    return isWhole && update.structs.every((struct) => isInPlace(struct, doc)) ? changes : undefined;
  } catch (error) {
    assertIsVerdict(error);
    return undefined;
  } finally {
    doc.off("update", note);
  }
}

/** An item that is out of place would break a later, honest update, or take it along when another type is deleted. */
function isInPlace(struct: Struct, { store }: Y.Doc): boolean {
  const item: Struct = Y.getItem(store, struct.id);
  if (!(item instanceof Y.Item)) return true;
  const origins = struct instanceof Y.Item ? [struct.origin, struct.rightOrigin] : [];
  const isSibling = (other: Struct | null): boolean =>
    other === null ||
    (other instanceof Y.Item && other.parent === item.parent && other.parentSub === item.parentSub);
  const neighbours = [item.left, item.right, ...origins.map((id) => id && Y.getItem(store, id))];
  return neighbours.every(isSibling) && depthOf(item) <= DEPTH_MAX;
}

function depthOf(item: Y.Item): number {
  let depth = 0;
  for (let at: Y.Item | null = item; at !== null; at = (at.parent as Y.AbstractType<unknown>)._item) depth++;
  return depth;
}
