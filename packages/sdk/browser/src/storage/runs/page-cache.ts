/** The pages that were read last. It is large during a burst of reads, such as a first sync, and then shrinks. */
import { LatticeError } from "@lattice/model";
import { CACHE_IDLE_MS, CACHE_IDLE_SHARE } from "../../limits.ts";
import type { Chunk, Extent } from "./chunk.ts";
import { Page } from "./page.ts";
import { blobReader } from "./read-blob.ts";
import type { RunCopies } from "./run-copies.ts";

/** Throws `corrupt` or `internal`. */
export type ReadPage = (chunk: Chunk, extent: Extent) => Page;

export class PageCache {
  readonly #readBlob = blobReader();
  readonly #bytesMax: number;
  /** Pages by the id of their run and their offset in it. */
  readonly #byRun = new Map<number, Map<number, Page>>();
  /** Oldest first. */
  #queue: (readonly [id: number, offset: number])[] = [];
  #bytes = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;
  readonly copies: RunCopies | undefined;

  constructor(bytesMax: number, copies?: RunCopies) {
    this.#bytesMax = bytesMax;
    this.copies = copies;
  }

  get readsBlobs(): boolean {
    return this.#readBlob !== undefined;
  }

  readonly read: ReadPage = (chunk, extent) => {
    const id = chunk.seq[0];
    const offset = chunk.seq[1] + extent[0];
    const known = this.#byRun.get(id)?.get(offset);
    if (known !== undefined) return known;
    const page = this.copies?.read(chunk, extent) ?? new Page(this.#slice(chunk, extent));
    this.#byRun.set(id, (this.#byRun.get(id) ?? new Map<number, Page>()).set(offset, page));
    this.#queue.push([id, offset]);
    this.#bytes += page.bytes;
    this.#shrink(this.#bytesMax);
    clearTimeout(this.#timer);
    const idleBytes = this.#bytesMax * CACHE_IDLE_SHARE;
    if (this.#bytes > idleBytes) this.#timer = setTimeout(() => this.#shrink(idleBytes), CACHE_IDLE_MS);
    return page;
  };

  /** Removes the pages and the copy of a run. */
  drop(id: number): void {
    for (const page of this.#byRun.get(id)?.values() ?? []) this.#bytes -= page.bytes;
    this.#byRun.delete(id);
    this.#queue = this.#queue.filter(([each]) => each !== id);
    this.copies?.remove(id);
  }

  /** For one pass over a run: reads whole chunks, and keeps only the current one. */
  scanner(): ReadPage {
    let current: Chunk | undefined;
    let bytes: Uint8Array | undefined;
    return (chunk, extent) => {
      const page = this.copies?.read(chunk, extent);
      if (page !== undefined) return page;
      if (chunk !== current) {
        current = chunk;
        bytes = this.#slice(chunk, [0, chunk.bytes]);
      }
      return new Page(bytes!.subarray(...extent));
    };
  }

  #slice({ data }: Chunk, extent: Extent): Uint8Array {
    // A view would keep a chunk in memory after a merge has replaced it.
    if (!(data instanceof Blob)) return data.slice(...extent);
    try {
      return new Uint8Array(this.#readBlob!(data.slice(...extent)));
    } catch (cause) {
      throw new LatticeError("internal", "the browser cannot read its copy of a store", { cause });
    }
  }

  #shrink(bytesMax: number): void {
    while (this.#bytes > bytesMax) {
      const [id, offset] = this.#queue.shift()!;
      const pages = this.#byRun.get(id)!;
      this.#bytes -= pages.get(offset)!.bytes;
      pages.delete(offset);
    }
  }
}
