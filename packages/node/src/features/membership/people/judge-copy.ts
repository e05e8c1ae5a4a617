/**
 * Decides whether a recovery phrase gets this node into a store when no member can admit it, and it has only a copy,
 * such as an imported backup. `recoverFromCopy` gathers the facts, and acts on the verdict.
 *
 * A *person* is the group of keys of one user. Their phrase opens a *recovery key*, which can admit a device. In an
 * encrypted store, the phrase also gives this node the keys to read it.
 */

export interface CopyFacts {
  /** The copy has ever admitted this node. */
  readonly knowsNode: boolean;
  /** The copy is encrypted, and this node lacks keys to read it. */
  readonly isLocked: boolean;
  /** The phrase belongs to this node's person in the copy. */
  readonly isOwnPhrase: boolean;
  /** The phrase opens a recovery key that still has a role, whichever person it belongs to. */
  readonly opensKey: boolean;
}

export function judgeCopy(copy: CopyFacts): "admit" | "fetch-keys" | "no-help" {
  if (!copy.knowsNode) return copy.opensKey ? "admit" : "no-help";
  // A known node is not admitted again, even if it was removed. But an earlier recovery may have crashed after the
  // admission, and before it had the keys to read the store.
  return copy.isLocked && copy.isOwnPhrase ? "fetch-keys" : "no-help";
}
