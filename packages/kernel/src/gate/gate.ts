/**
 * Decides whether a store may be used now. Core.
 *
 * Each kind of block has one source: a function that returns the block while it applies. The kernel sets the sources for what
 * a store knows itself, and a node adds `archived`, `returning`, `restored`, `importing`, `leaving`, `shut-out`,
 * `has-data-child` and `locked`. The gate keeps no state, so it cannot be out of date, and it asks only the sources that
 * matter for an action. No block stops sync.
 */
import type { Block, BlockOf } from "./block.ts";
import { blockError } from "./block-error.ts";

/**
 * The blocks that stop each action. If several apply, the first one is reported. A command of the store type is a `read` and
 * then a `write`. A full disk stops nothing, because only another write shows that the disk works again.
 */
const STOPPED_BY = {
  /** Invites, admits, creates a child store, or moves the content of a file. */
  use: ["archived"],
  read: ["archived", "importing", "needs-update", "rebuilding"],
  /** Accepts the state from before the write that needs newer software. */
  "stale-read": ["archived", "importing", "rebuilding"],
  write: ["importing", "returning", "not-writer", "leaving", "shut-out", "missing-own-writes"],
  /** Adds data or a file, which is also a `write`. A notice, or the empty write of an upgrade, is only a `write`. */
  "add-data": ["has-data-child"],
  /** A node that leaves must still write its step down. */
  "system-write": ["importing", "returning", "not-writer", "missing-own-writes"],
  /** A system write about the node's own person, for which a reader's role is enough. */
  "device-write": ["importing", "returning", "missing-own-writes"],
  /** A system write that no user has asked for. Its writer checks this first, and tries again later. */
  "automatic-write": ["importing", "returning", "not-writer", "missing-own-writes", "restored"],
} as const satisfies Record<string, readonly Block["kind"][]>;

export type Action = keyof typeof STOPPED_BY;

export class Gate {
  readonly #sources = new Map<Block["kind"], () => Block | undefined>();
  #wordsFor: ((block: Block) => string | undefined) | undefined;

  /** Replaces the source of one kind of block. It is called for every action that it can stop, so it must be fast. */
  set<Kind extends Block["kind"]>(kind: Kind, source: (() => BlockOf<Kind> | undefined) | undefined): void {
    if (source === undefined) this.#sources.delete(kind);
    else this.#sources.set(kind, source);
  }

  /** Gives `assert` other words for some blocks, because a store without a node has other remedies. */
  useWords(wordsFor: (block: Block) => string | undefined): void {
    this.#wordsFor = wordsFor;
  }

  /** Returns the block that stops an action; undefined if it is allowed. */
  check(action: Action): Block | undefined {
    for (const kind of STOPPED_BY[action]) {
      const block = this.find(kind);
      if (block !== undefined) return block;
    }
    return undefined;
  }

  /** Throws the error of the block that stops an action. */
  assert(action: Action): void {
    const block = this.check(action);
    if (block !== undefined) throw blockError(block, this.#wordsFor?.(block));
  }

  /** Returns the block of one kind, if it applies now. */
  find<Kind extends Block["kind"]>(kind: Kind): BlockOf<Kind> | undefined {
    return this.#sources.get(kind)?.() as BlockOf<Kind> | undefined;
  }

  /** Returns all blocks that apply now, except `has-data-child`: that is the normal state of a team's root. */
  blocks(): Block[] {
    return [...this.#sources].flatMap(([kind, source]) =>
      kind === "has-data-child" ? [] : (source() ?? []),
    );
  }
}
