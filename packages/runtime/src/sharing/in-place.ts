/** Tells whether the files of a running node are still those in its folder. */
import { idText, LatticeError } from "@lattice/model";
import type { Entry, Node } from "@lattice/node";
import { assertLmdbInPlace } from "@lattice/storage";
import { dataPaths } from "../data-directory.ts";

export interface NodeInFolder {
  readonly node: Node;
  readonly dataDirectory: string;
}

/** A node that has stepped down has no open files that could still show it. */
const errorByNode = new WeakMap<Node, LatticeError>();

/** Throws `failed-precondition` if the list of stores, or the store or team with this id, was deleted or replaced. */
export function assertInPlace(running: NodeInFolder, store: string): void {
  const error = replacementIn(running, store);
  if (error !== undefined) throw error;
}

/**
 * A copy over a folder keeps its lock files, so their holder stays the owner although it can save nothing more. It must step down for
 * the next program. That program's arrival is the right moment, because until then the copy may still be under way.
 */
export function stepDownIfReplaced(
  runtime: NodeInFolder & { close(): Promise<void> },
  guests: { pause(): void },
): void {
  const error = replacementIn(runtime);
  if (error === undefined) return;
  errorByNode.set(runtime.node, error);
  guests.pause();
  // This program gets the same error when it calls `close` itself.
  runtime.close().catch(() => undefined);
}

export function replacedError(folder: string): LatticeError {
  const text = `${folder} was deleted or replaced while in use, and may lack the latest writes: open it again`;
  return new LatticeError("failed-precondition", text, { details: { cause: "replaced" } });
}

export function isReplacedError(error: unknown): boolean {
  return LatticeError.from(error).details["cause"] === "replaced";
}

/** The store with this id, and its data child if it is a team. Empty if the node has no such store. */
export function entriesOf(node: Node, id: string): Entry[] {
  const entry = node.entries().find(({ row }) => idText(row.id) === id);
  return [entry ?? [], (entry && node.dataChildOf(entry)) ?? []].flat();
}

/** Without an id, it checks all stores. */
function replacementIn({ dataDirectory, node }: NodeInFolder, id?: string): LatticeError | undefined {
  if (errorByNode.has(node)) return errorByNode.get(node);
  const entries = id === undefined ? node.entries() : entriesOf(node, id);
  try {
    assertLmdbInPlace(dataPaths(dataDirectory).inventory);
    for (const { store } of entries) store?.assertInPlace();
  } catch (error) {
    return isReplacedError(error) ? LatticeError.from(error) : undefined;
  }
  return entries.find(({ replaced }) => replaced !== undefined)?.replaced;
}
