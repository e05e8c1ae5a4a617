/**
 * Lets go of content that other members hold.
 *
 * Invariant: a node stops counting as a holder before it asks. So two nodes that let go at once never rely on each other.
 */
import type { FileRef } from "@lattice/model";
import type { Blobs } from "./blobs.ts";
import { keyOf } from "./chunk-list.ts";
import type { Copies } from "./copies.ts";
import type { Notes } from "./notes.ts";
import type { Reference, StoreHost } from "./store-host.ts";

interface DropperOptions {
  readonly host: StoreHost;
  readonly blobs: Blobs;
  readonly notes: Notes;
  readonly copies: Copies;
  readonly onDropped: (key: string) => void;
  /** Removes blobs, and returns the number of bytes. */
  readonly free: (names: ReadonlySet<string>) => Promise<number>;
}

export interface Dropped {
  readonly count: number;
  readonly freedBytes: number;
  /** They stay, because no connected member vouches for them. */
  readonly kept: readonly Reference[];
}

export class Dropper {
  readonly #options: DropperOptions;
  /** The keys of the files of each running call. */
  readonly #running = new Set<ReadonlySet<string>>();

  constructor(options: DropperOptions) {
    this.#options = options;
  }

  isDropping(key: string): boolean {
    return this.#running.values().some((keys) => keys.has(key));
  }

  /** The files of which this node may have the last chunks. A download that has never ended is not among them. */
  async entrusted(): Promise<Reference[]> {
    const { host, blobs, notes } = this.#options;
    const found: Reference[] = [];
    for (const [key, reference] of host.references()) {
      const heldBytes = await blobs.heldBytes(reference.file);
      if (heldBytes === Number(reference.file.size) || (notes.held.has(key) && (heldBytes ?? 0) > 0))
        found.push(reference);
    }
    return found;
  }

  async drop(isChosen: (reference: Reference) => boolean, signal: AbortSignal): Promise<Dropped> {
    const { host, notes, copies, onDropped } = this.#options;
    const chosen = [...host.references().values()].filter(isChosen);
    const keys = new Set(chosen.map(({ file }) => keyOf(file)));
    this.#running.add(keys);
    const entrusted: Reference[] = [];
    try {
      entrusted.push(...(await this.entrusted()).filter(({ file }) => keys.has(keyOf(file))));
      const unconfirmed = new Set(await copies.unconfirmed(filesOf(entrusted), { vouch: true, signal }));
      const kept = entrusted.filter(({ file }) => unconfirmed.has(file));
      const gone = keys.difference(new Set(kept.map(({ file }) => keyOf(file))));
      for (const key of gone) {
        notes.held.delete(key);
        onDropped(key);
      }
      // A full disk must not keep the node from making room.
      await notes.save().catch(() => undefined);
      return { count: entrusted.length - kept.length, freedBytes: await this.#remove(gone), kept };
    } finally {
      this.#running.delete(keys);
      await copies.survey(filesOf(entrusted));
    }
  }

  /** Spares the chunks that other files share. */
  async #remove(gone: ReadonlySet<string>): Promise<number> {
    const { host, blobs } = this.#options;
    for (;;) {
      const references = host.references();
      const groups = Map.groupBy(references.values(), ({ file }) => gone.has(keyOf(file)));
      const names = await blobs.namesOf(filesOf(groups.get(true) ?? []));
      const shared = await blobs.namesOf(filesOf(groups.get(false) ?? []));
      if (host.references() === references) return await this.#options.free(names.difference(shared));
    }
  }
}

function filesOf(references: readonly Reference[]): FileRef[] {
  return references.map(({ file }) => file);
}
