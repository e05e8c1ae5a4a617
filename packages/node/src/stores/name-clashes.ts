/** Says which stores share a name. Members name stores without asking each other, so no name is refused. */
import { advice, formatStoreId, reason, type Reason, type StoreId } from "@lattice/model";
import { childrenOf, type ChildStore } from "./children/child-stores.ts";
import type { Entry, StoreCatalog } from "./store-catalog.ts";

/** The part of `Lifecycle` that this class needs. The name of a destroyed or moved store is free again. */
interface Lifecycle {
  isDestroyed(entry: Entry): boolean;
  hasMoved(entry: Entry): boolean;
}

export class NameClashes {
  readonly #catalog: StoreCatalog;
  readonly #lifecycle: Lifecycle;

  constructor({ catalog, lifecycle }: { catalog: StoreCatalog; lifecycle: Lifecycle }) {
    this.#catalog = catalog;
    this.#lifecycle = lifecycle;
  }

  /** To be called when a store has got its name. Returns a line if other stores have that name too. */
  of(entry: Entry): Reason[] {
    const catalog = this.#catalog;
    const name = catalog.nameOf(entry);
    const path = catalog.pathOf(entry);
    const parent = catalog.parentOf(entry.row);
    if (name === "") return [];
    const siblings = (parent && this.#childrenByName(parent).get(name)) ?? [];
    if (siblings.length > 1) return [sharedPath(path, siblings)];
    const alive = catalog
      .entries()
      .filter((each) => !this.#lifecycle.isDestroyed(each) && !this.#lifecycle.hasMoved(each));
    const namesakes = alive.filter((each) => catalog.pathOf(each) === path).map(({ row }) => row);
    if (namesakes.length > 1) return [sharedPath(path, namesakes)];
    const paths = alive.filter((each) => catalog.nameOf(each) === name).map((each) => catalog.pathOf(each));
    if (paths.length < 2) return [];
    const way = paths.includes(name) ? "its id" : "its path";
    return [`${paths.length} stores are named "${name}" (${paths.join(", ")}): select one by ${way}`];
  }

  /** One line for each name that several children of one store have, in all stores or in those from `top` down. */
  amongSiblings(top?: Entry): Reason[] {
    const parents = top === undefined ? this.#catalog.entries() : this.#catalog.subtree(top);
    return parents
      .flatMap((parent) => [...this.#childrenByName(parent).values()])
      .flatMap((same) => (same.length > 1 ? sharedPath(same[0]!.path, same) : []));
  }

  #childrenByName(parent: Entry): Map<string, ChildStore[]> {
    const byName = new Map<string, ChildStore[]>();
    if (this.#lifecycle.isDestroyed(parent)) return byName;
    for (const child of childrenOf(parent, this.#catalog))
      if (child.name !== "" && child.status !== "destroyed")
        byName.set(child.name, [...(byName.get(child.name) ?? []), child]);
    return byName;
  }
}

function sharedPath(path: string, stores: readonly { readonly id: StoreId }[]): Reason {
  const ids = stores.map(({ id }) => formatStoreId(id)).join(", ");
  return reason`${stores.length} stores are named "${path}" (${ids}): ${advice("rename-store", "rename one of them")}`;
}
