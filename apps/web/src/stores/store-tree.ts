/** Arranges stores as a tree, with child stores below their parents. */
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { shownText } from "../text/shown-text.ts";

export interface StoreBranch {
  readonly store: daemon.Store;
  readonly id: string;
  readonly depth: number;
}

const TITLE_ID_DIGITS = 8;

/** Returns the name, or the first digits of the id. */
export function storeTitle(store: daemon.Store): string {
  return store.name === "" ? toHex(store.id).slice(0, TITLE_ID_DIGITS) : shownText(store.name);
}

/** Returns the stores in display order. A store with an unknown parent becomes a root. */
export function storeTree(stores: readonly daemon.Store[]): readonly StoreBranch[] {
  const known = new Set(stores.map((store) => toHex(store.id)));
  const byParent = Map.groupBy(stores, (store) => {
    const parent = toHex(store.parentId);
    return known.has(parent) ? parent : "";
  });
  const lines: StoreBranch[] = [];
  const add = (parent: string, depth: number): void => {
    for (const store of byParent.get(parent) ?? []) {
      const id = toHex(store.id);
      lines.push({ store, id, depth });
      add(id, depth + 1);
    }
  };
  add("", 0);
  return lines;
}

/** Returns the root above a store, or the store itself. */
export function rootOf(stores: readonly daemon.Store[], id: string): daemon.Store | undefined {
  const store = stores.find((each) => toHex(each.id) === id);
  return store && (rootOf(stores, toHex(store.parentId)) ?? store);
}
