/**
 * Frees the content of files that other members hold, without ever removing the last copy.
 *
 * Each file is dropped only after a connected member has *attested* it: it has read its whole copy and found it
 * intact.
 *
 * Invariant: a node stops saying that it holds a file before it asks. So two nodes that drop a file at once never rely on
 * each other.
 */
import { LatticeError, toHex, type FileRef } from "@lattice/model";
import type { Blobs } from "./disk/blobs.ts";
import { keyOf } from "./disk/chunk-list.ts";
import type { Copies } from "./copies/copies.ts";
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
  /** The files that were not dropped, because no connected member attests them. */
  readonly kept: readonly Reference[];
}

export class Dropper {
  readonly #options: DropperOptions;
  /** The keys of the files of each running call. */
  readonly #running = new Set<ReadonlySet<string>>();
  #version = 0;

  constructor(options: DropperOptions) {
    this.#options = options;
  }

  /** Grows whenever `isDropping` may change. */
  get version(): number {
    return this.#version;
  }

  isDropping(key: string): boolean {
    return this.#running.values().some((keys) => keys.has(key));
  }

  /**
   * The files whose last copy may be here: complete ones, and the remains of ones that were complete. An unfinished
   * download is not among them. A part that is set aside counts as present, because it may become readable again.
   */
  async entrusted(): Promise<Reference[]> {
    const { host, blobs, notes } = this.#options;
    const found: Reference[] = [];
    for (const [key, reference] of host.references()) {
      const storedBytes = await blobs.storedBytes(reference.file);
      if (storedBytes === Number(reference.file.size) || (notes.held.has(key) && (storedBytes ?? 0) > 0))
        found.push(reference);
    }
    return found;
  }

  async drop(isChosen: (reference: Reference) => boolean, signal: AbortSignal): Promise<Dropped> {
    const { host, notes, copies, onDropped } = this.#options;
    const chosen = [...host.references().values()].filter(isChosen);
    const keys = new Set(chosen.map(({ file }) => keyOf(file)));
    this.#running.add(keys);
    this.#version += 1;
    const entrusted: Reference[] = [];
    try {
      entrusted.push(...(await this.entrusted()).filter(({ file }) => keys.has(keyOf(file))));
      const unconfirmed = new Set(await copies.unconfirmed(filesOf(entrusted), { attest: true, signal }));
      const kept = entrusted.filter(({ file }) => unconfirmed.has(file));
      const gone = keys.difference(new Set(kept.map(({ file }) => keyOf(file))));
      // A refusal must come before the notes change.
      await this.#unsharedNames(gone);
      for (const key of gone) {
        notes.noteHeld(key, false);
        onDropped(key);
      }
      // A full disk must not keep the node from making room.
      await notes.save().catch(() => undefined);
      return { count: entrusted.length - kept.length, freedBytes: await this.#remove(gone), kept };
    } finally {
      this.#running.delete(keys);
      this.#version += 1;
      await copies.survey(filesOf(entrusted));
    }
  }

  async #remove(gone: ReadonlySet<string>): Promise<number> {
    const { host, free } = this.#options;
    for (;;) {
      const references = host.references();
      const names = await this.#unsharedNames(gone);
      if (host.references() === references) return await free(names);
    }
  }

  /** Leaves out the chunks that other files share. Throws if the list of another file is lost, because that may be any. */
  async #unsharedNames(gone: ReadonlySet<string>): Promise<ReadonlySet<string>> {
    const { host, blobs } = this.#options;
    const references = host.references();
    const groups = Map.groupBy(references.values(), ({ file }) => gone.has(keyOf(file)));
    const names = await blobs.namesOf(filesOf(groups.get(true) ?? []));
    const { names: shared, lostFile } = await blobs.walk(filesOf(groups.get(false) ?? []), { retries: true });
    const unshared = new Set([...blobs.storedNames].filter((name) => names.has(name) && !shared.has(name)));
    if (lostFile !== undefined && unshared.size > 0) throw mayShareChunks(references.get(keyOf(lostFile))!);
    return unshared;
  }
}

function mayShareChunks({ file, names: [name] }: Reference): LatticeError {
  const shown = name === undefined ? toHex(file.hash) : JSON.stringify(new TextDecoder().decode(name));
  return new LatticeError(
    "failed-precondition",
    `nothing was dropped, because the file ${shown} is damaged and may share content with others: read it while a member that holds it is online, or delete it`,
  );
}

function filesOf(references: readonly Reference[]): FileRef[] {
  return references.map(({ file }) => file);
}
