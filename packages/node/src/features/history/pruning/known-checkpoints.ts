/**
 * Reads the checkpoints of a child store, which are ops in the log of its root. It caches them until the root's
 * system ops change.
 */
import { bytesKey, LatticeError, toHex, type Hash } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { Checkpoints, checkpointsIn, systemVersion, type Checkpoint } from "@lattice/kernel/internal/pruning";
import { shortForm } from "@lattice/model/internal/short-form";
import type { StoreCatalog } from "../../../stores/store-catalog.ts";

/** Names the beginning of a history, as if it were a checkpoint. */
const START = "start";
const NAME_DIGITS_MIN = 4;

export class KnownCheckpoints {
  readonly #catalog: StoreCatalog;
  readonly #read = new WeakMap<Store, { version: string; byStore: Map<string, Checkpoints> }>();

  constructor({ catalog }: { catalog: StoreCatalog }) {
    this.#catalog = catalog;
  }

  /** Undefined while the root is closed, or does not know all its system ops. */
  of(store: Store): Checkpoints | undefined {
    return this.below(this.#catalog.rootOf(store)?.store, store.genesisHash);
  }

  /** Like `of`, by the genesis hash of a child. */
  below(root: Store | undefined, child: Hash): Checkpoints | undefined {
    const version = root?.isOpen === true ? systemVersion(root) : undefined;
    if (root === undefined || version === undefined) return undefined;
    let read = this.#read.get(root);
    if (read?.version !== version) {
      read = { version, byStore: checkpointsIn(root) };
      this.#read.set(root, read);
    }
    return read.byStore.get(bytesKey(child)) ?? new Checkpoints();
  }

  /** Finds a checkpoint by the start of its name. Undefined stands for `START`. Throws `not-found`. */
  named(store: Store, text: string): Checkpoint | undefined {
    if (text === START) return undefined;
    const found = this.of(store)
      ?.all()
      .findLast(({ name }) => text.length >= NAME_DIGITS_MIN && toHex(name).startsWith(text.toLowerCase()));
    if (found !== undefined) return found;
    throw new LatticeError(
      "not-found",
      `the store has no checkpoint ${text}; this node is on ${shortName(store.history.snapshot?.ref.name)}`,
    );
  }

  /** The checkpoint that the store's log begins at. Undefined if there is none, or if the root lacks it. */
  own(store: Store): Checkpoint | undefined {
    return this.of(store)?.get(store.history.snapshot?.ref.name);
  }
}

/** The name of a checkpoint for people. */
export function shortName(name: Uint8Array | undefined): string {
  return name === undefined ? START : shortForm(name);
}
