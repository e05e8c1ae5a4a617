/** Sorts the files of a store by who holds them. Thousands of files make only a few groups, which are cheap to count. */
import type { FileRef } from "@lattice/model";
import type { Notes } from "../notes.ts";
import type { Listing, Stock } from "./stock.ts";

/** Files that are in the same places. */
export interface FileGroup<Holder> {
  /** Never empty. */
  readonly files: readonly FileRef[];
  /** Whether they are complete on this node. */
  readonly isHere: boolean;
  /** Whether they were complete on this node, and now lack chunks. */
  readonly isLost: boolean;
  readonly holders: readonly Holder[];
}

interface Sorted {
  readonly listing: Listing;
  readonly notesVersion: number;
  readonly groups: readonly FileGroup<string>[];
}

export class Census {
  readonly #stock: Stock;
  readonly #notes: Notes;
  #sorted: Sorted | undefined;

  constructor({ stock, notes }: { readonly stock: Stock; readonly notes: Notes }) {
    this.#stock = stock;
    this.#notes = notes;
  }

  /** The holders are those of the notes, in hex. */
  async groups(): Promise<readonly FileGroup<string>[]> {
    const listing = await this.#stock.list();
    const notesVersion = this.#notes.version;
    if (this.#sorted?.listing !== listing || this.#sorted.notesVersion !== notesVersion)
      this.#sorted = { listing, notesVersion, groups: this.#sort(listing) };
    return this.#sorted.groups;
  }

  /** Whether these are the `files` of a group whose holders have not changed since. */
  isCurrent(files: readonly FileRef[]): boolean {
    const sorted = this.#sorted;
    return (
      sorted?.notesVersion === this.#notes.version && sorted.groups.some((group) => group.files === files)
    );
  }

  #sort({ references, complete }: Listing): FileGroup<string>[] {
    const groups = new Map<string, FileGroup<string> & { files: FileRef[] }>();
    for (const [key, { file }] of references) {
      const isHere = complete.has(key);
      const isLost = !isHere && this.#notes.held.has(key);
      const holders = [...(this.#notes.holders.get(key) ?? [])].sort();
      const name = `${isHere} ${isLost} ${holders.join()}`;
      const group = groups.get(name);
      if (group === undefined) groups.set(name, { files: [file], isHere, isLost, holders });
      else group.files.push(file);
    }
    return [...groups.values()];
  }
}
