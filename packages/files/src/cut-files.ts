/**
 * Adds the files of cut writes to those that the state refers to.
 *
 * An admin can make a cut write count later, and its author may be the only one with the content. So a node that holds such a
 * file treats it like any other: it keeps it, counts it, backs it up and passes it on. A node that lacks it does not miss it,
 * because the author may never come back.
 */
import type { Blobs } from "./disk/blobs.ts";
import type { Notes } from "./notes.ts";
import type { Reference, StoreHost } from "./store-host.ts";

type References = ReadonlyMap<string, Reference>;

interface Joined {
  readonly ofState: References;
  readonly added: readonly [string, Reference][];
  readonly all: References;
}

export class CutFiles {
  readonly #host: StoreHost;
  readonly #notes: Notes;
  /** The files that a member has asked this node to keep, by `keyOf`. */
  readonly #asked = new Set<string>();
  #joined: Joined | undefined;

  constructor(host: StoreHost, notes: Notes) {
    this.#host = host;
    this.#notes = notes;
  }

  /** See `StoreHost.references`. */
  references(): References {
    const ofState = this.#host.references();
    const isKept = (key: string): boolean => this.#notes.held.has(key) || this.#asked.has(key);
    const added = [...(this.#host.cutReferences?.() ?? [])].filter(
      ([key]) => isKept(key) && !ofState.has(key),
    );
    if (added.length === 0) return ofState;

    const last = this.#joined;
    const isSame =
      last?.ofState === ofState &&
      last.added.length === added.length &&
      added.every(([, reference], at) => reference === last.added[at]![1]);
    if (isSame) return last.all;
    this.#joined = { ofState, added, all: new Map([...ofState, ...added]) };
    return this.#joined.all;
  }

  noteAsked(key: string): void {
    if (this.#host.cutReferences?.().has(key) === true) this.#asked.add(key);
  }

  forget(key: string): void {
    this.#asked.delete(key);
  }

  /** Finds the files whose content has come while their write was cut, as with a handover or an import. */
  async noteHeld(blobs: Blobs): Promise<void> {
    if (blobs.isEmpty) return;
    for (const [key, { file }] of this.#host.cutReferences?.() ?? [])
      if (!this.#notes.held.has(key) && (await blobs.isComplete(file))) this.#notes.noteHeld(key, true);
  }
}
