/**
 * Lets a guest notice that its acknowledged writes are gone. With each one, the owner names this device's latest write on disk
 * in that store. A later owner that lacks it runs on an older copy of the folder, however that got there.
 */
import type { Call } from "@lattice/handle";
import { idText } from "@lattice/model";
import type { Node } from "@lattice/node";
import type { Store, Tip } from "@lattice/kernel";
import { assertInPlace, entriesOf, replacedError, type NodeInFolder } from "./in-place.ts";

export interface SavedWrites {
  /** The id that the write has named. */
  readonly store: string;
  /** By the id of a store. A team has two. */
  readonly tips: Readonly<Record<string, readonly Tip[]>>;
}

/** Undefined if the write names no store. */
export function savedBy(node: Node, { argument }: Call): SavedWrites | undefined {
  const { store, parent } = (argument ?? {}) as Record<string, unknown>;
  const id = store ?? parent;
  if (typeof id !== "string") return undefined;
  const tips = openStoresOf(node, id).map(
    (each) => [idText(each.id), each.history.local.durableTips(node.self)] as const,
  );
  return { store: id, tips: Object.fromEntries(tips) };
}

/** Throws `failed-precondition` unless the folder has these writes. A store that was deleted or does not open has its own error. */
export function assertSaved(running: NodeInFolder, all: readonly SavedWrites[]): void {
  for (const { store: id, tips } of all) {
    assertInPlace(running, id);
    for (const [each, saved] of Object.entries(tips)) {
      const store = openStoresOf(running.node, each).find((open) => idText(open.id) === each);
      if (store !== undefined && !saved.every((tip) => store.history.local.holds(tip)))
        throw replacedError(running.dataDirectory);
    }
  }
}

function openStoresOf(node: Node, id: string): Store[] {
  return entriesOf(node, id).flatMap(({ store }) => (store?.isOpen === true ? store : []));
}
