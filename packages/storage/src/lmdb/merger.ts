/**
 * Merges the overlay of a storage into its LMDB file, in this thread or in another one. A merge is one transaction, and only one
 * runs at a time.
 */
import { LatticeError } from "@lattice/model";
import { THREAD_START_FACTOR } from "../limits.ts";
import { mergeInBackground } from "./background-merge.ts";
import { PAGE_BYTES } from "./journal/journal-frame.ts";
import type { Journal } from "./journal/journal.ts";
import type { LmdbFile } from "./lmdb-file.ts";
import type { OverlayTable } from "./overlay/overlay-table.ts";

/** To estimate the size of a merge: a row changes a leaf and a branch or a leaf of checksums, and LMDB writes data of its own. */
const PAGES_PER_ROW = 2;
export const MERGE_BYTES_MIN = 128 << 10;

/** What all storages of this process have merged in place. Infinite once one has needed the other thread. */
let mergedBytes = 0;

export interface MergerOptions {
  readonly file: LmdbFile;
  readonly tables: readonly OverlayTable[];
  readonly hasViews: () => boolean;
  /** See `LmdbStorageOptions`. */
  readonly overlayBytesMax: number;
  readonly inPlaceBytesMax: number;
}

export class Merger {
  readonly #options: MergerOptions;
  /** The size of the overlay at which the next merge is tried. It rises after a failed merge. */
  #dueBytes: number;
  /**
   * How much more may be merged in this thread before another one takes over. Infinite once that thread has failed: a
   * bundled program may lack its file.
   */
  #inPlaceBytesLeft: number;
  #fault: LatticeError | undefined;
  #background: Promise<unknown> | undefined;

  constructor(options: MergerOptions) {
    this.#options = options;
    this.#dueBytes = options.overlayBytesMax;
    this.#inPlaceBytesLeft = options.inPlaceBytesMax;
  }

  /** The error of the last merge. */
  get fault(): LatticeError | undefined {
    return this.#fault;
  }

  /** Resolves when the other thread has ended its merge; undefined if there is none. */
  get background(): Promise<unknown> | undefined {
    return this.#background;
  }

  get bytesPending(): number {
    return this.#options.tables.reduce((sum, table) => sum + table.overlay.bytes, 0);
  }

  get isDue(): boolean {
    return this.bytesPending >= this.#dueBytes;
  }

  /** Whether any rows wait for a merge, also those of one that has failed. */
  get hasRows(): boolean {
    return this.#options.tables.some(({ layers }) => layers.some(({ size }) => size > 0));
  }

  /** Makes the next merge due at any size. */
  makeDue(): void {
    this.#dueBytes = 0;
  }

  /** Whether the next merge is worth another thread. One that may fail stays here, where its caller learns of it at once. */
  get prefersBackground(): boolean {
    if (this.#fault !== undefined || this.bytesPending <= this.#inPlaceBytesLeft) return false;
    const { file, inPlaceBytesMax } = this.#options;
    const isShort = this.bytesPending <= inPlaceBytesMax;
    if (isShort && mergedBytes < THREAD_START_FACTOR * inPlaceBytesMax) return false;
    if (file.damage !== undefined || !file.isInPlace) return false;
    const bytes = this.#mergeBytesMax();
    return file.hasPlenty(bytes) && file.canGrowBy(bytes);
  }

  /**
   * Merges in this thread, and starts the journal again. Returns false if that failed. Nothing has changed then, and the next
   * merge is due when the overlay has grown. Throws if the disk cannot even be read.
   */
  tryMerge(journal: Journal | undefined): boolean {
    const { file, tables } = this.#options;
    try {
      this.#prepare();
      file.write(journal?.generation ?? file.generation, () => {
        for (const table of tables) table.writeToBase();
      });
    } catch (error) {
      if (!this.#succeededDespite(error, journal)) return false;
    }
    this.#inPlaceBytesLeft -= this.bytesPending;
    mergedBytes += this.bytesPending;
    for (const table of tables) table.mergeDone();
    this.#merged(journal);
    return true;
  }

  /** Like `tryMerge`, in the other thread. It covers what was written before the call, which stays frozen if it fails. */
  async tryMergeInBackground(journal: Journal | undefined): Promise<boolean> {
    this.#inPlaceBytesLeft = 0;
    mergedBytes = Infinity;
    try {
      await this.#freezeAndMerge(journal);
    } catch (error) {
      this.#inPlaceBytesLeft = Infinity;
      if (!this.#succeededDespite(error, journal)) return false;
    }
    for (const table of this.#options.tables) table.forgetFrozen();
    this.#merged(journal);
    return true;
  }

  /** Merges in the other thread, for a storage that never undoes a finished transaction. If it rejects, it can be repeated. */
  async checkpoint(): Promise<void> {
    const { tables } = this.#options;
    this.#prepare();
    try {
      await this.#freezeAndMerge(undefined);
    } catch (error) {
      for (const table of tables) table.thaw();
      throw error;
    }
    for (const table of tables) table.forgetFrozen();
  }

  async #freezeAndMerge(journal: Journal | undefined): Promise<void> {
    const { file, tables } = this.#options;
    const changes = new Map(tables.flatMap((table) => table.freeze()));
    try {
      const merged = file.lend((stamp) =>
        mergeInBackground({ path: file.path, stamp, generation: journal?.generation, changes }),
      );
      // The next line handles the error.
      this.#background = merged.catch(() => {});
      await merged;
    } catch (error) {
      file.noteFault(LatticeError.from(error));
      throw error;
    } finally {
      this.#background = undefined;
      file.refresh();
    }
  }

  /** A merge that reports an error may be on disk. Its generation counts then, so later frames in the old journal would not. */
  #succeededDespite(error: unknown, journal: Journal | undefined): boolean {
    this.#fault = LatticeError.from(error);
    this.#dueBytes = this.bytesPending + this.#options.overlayBytesMax / 4;
    const generation = this.#options.file.settle();
    return generation !== undefined && generation === journal?.generation;
  }

  #merged(journal: Journal | undefined): void {
    journal?.restart();
    this.#dueBytes = this.#options.overlayBytesMax;
    this.#fault = undefined;
  }

  #prepare(): void {
    const { file, hasViews } = this.#options;
    if (file.damage !== undefined) throw file.damage;
    file.assertInPlace();
    file.reserve(this.#mergeBytesMax());
    file.recover({ hasViews: hasViews() });
  }

  /** LMDB rewrites every page that it touches: at most the existing ones, plus new ones. */
  #mergeBytesMax(): number {
    const layers = this.#options.tables.flatMap((table) => table.layers);
    const rows = layers.reduce((sum, { size }) => sum + size, 0);
    const touched = Math.min(this.#options.file.bytes, rows * PAGES_PER_ROW * PAGE_BYTES);
    return touched + layers.reduce((sum, { bytes }) => sum + 2 * bytes, MERGE_BYTES_MIN);
  }
}
