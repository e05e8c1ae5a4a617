import type { Store } from "@lattice/kernel";

/**
 * The members of a *root*, a store without a parent, as this node knows them. `system` has their keys and the ops about
 * them, `roster` says what each may do, and `author` is this node's key. A `Store` fits this type. A rule takes only
 * this part of it, so it can neither write nor wait, and its test needs no node.
 */
export type RootView = Pick<Store, "system" | "roster" | "author">;
