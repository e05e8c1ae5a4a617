/** Turns sorted rows into the chunks of a run, in short turns and with one chunk in memory. */
import { systemClock } from "@lattice/model";
import { pause } from "@lattice/model/internal/waiting";
import { MERGE_TURN_MS, type FileLimits } from "../../limits.ts";
import type { ChunkContent, Extent, Segment } from "./chunk.ts";
import { encodeFilter, hashKey } from "./key-filter.ts";
import { encodePage, type Entry } from "./page.ts";

export interface RunSource {
  readonly tables: Iterable<readonly [table: string, entries: Iterable<Entry>]>;
  /** Whether an earlier run may have the row. If not, its deletion is left out. */
  readonly isBelow: (table: string, key: string) => boolean;
}

const CLOCK_ENTRY_COUNT = 64;

/**
 * Passes all chunks but the last to `save`. The last one has the small tables, and may be empty. It is small itself, so
 * it comes with the records at each start, and the many tables with a few rows cost no reads.
 */
export async function encodeRun(
  { tables, isBelow }: RunSource,
  { pageBytes, chunkBytes, smallTableBytes }: FileLimits,
  save: (chunk: ChunkContent) => Promise<void>,
): Promise<ChunkContent> {
  const last = new ChunkWriter(pageBytes);
  let chunk = new ChunkWriter(pageBytes);
  let count = 0;
  let turnMs = performance.now();
  for (const [table, entries] of tables) {
    const waiting: Entry[] = [];
    let tableBytes = 0;
    for (const entry of entries) {
      if (entry[1] !== undefined || isBelow(table, entry[0])) {
        waiting.push(entry);
        tableBytes += bytesOf(entry);
      }
      if (tableBytes > smallTableBytes) chunk.add(table, waiting.splice(0));
      if (chunk.bytes >= chunkBytes) {
        await save(chunk.finish());
        chunk = new ChunkWriter(pageBytes);
      }
      if (++count % CLOCK_ENTRY_COUNT === 0 && performance.now() - turnMs > MERGE_TURN_MS) {
        await pause(systemClock, 0);
        turnMs = performance.now();
      }
    }
    last.add(table, waiting);
  }
  const rest = chunk.finish();
  if (rest.bytes > 0) await save(rest);
  return last.finish();
}

/** A page has two numbers for each row. */
function bytesOf([key, value]: Entry): number {
  return 8 + key.length + (value?.length ?? 0);
}

class ChunkWriter {
  readonly #pageBytesMax: number;
  readonly #pages: Uint8Array[] = [];
  readonly #segments: Segment[] = [];
  /** The current segment. */
  #table = "";
  #first = "";
  #index: Entry[] = [];
  #hashes: number[] = [];
  /** The current page. */
  #entries: Entry[] = [];
  #pageBytes = 0;
  bytes = 0;

  constructor(pageBytesMax: number) {
    this.#pageBytesMax = pageBytesMax;
  }

  add(table: string, entries: readonly Entry[]): void {
    if (table !== this.#table) this.#endSegment();
    for (const entry of entries) {
      if (this.#hashes.length === 0) {
        this.#table = table;
        this.#first = entry[0];
      }
      this.#hashes.push(hashKey(entry[0]));
      this.#entries.push(entry);
      this.#pageBytes += bytesOf(entry);
      if (this.#pageBytes >= this.#pageBytesMax) this.#endPage();
    }
  }

  finish(): ChunkContent {
    this.#endSegment();
    const data = new Uint8Array(this.bytes);
    let at = 0;
    for (const page of this.#pages) {
      data.set(page, at);
      at += page.length;
    }
    // A key that is a slice of its page would keep all keys of the page in memory.
    return { segments: structuredClone(this.#segments), bytes: this.bytes, data };
  }

  #endSegment(): void {
    if (this.#entries.length > 0) this.#endPage();
    if (this.#index.length === 0) return;
    const index = this.#put([["", encodeFilter(this.#hashes)], ...this.#index]);
    this.#segments.push({ table: this.#table, first: this.#first, last: this.#index.at(-1)![0], index });
    this.#index = [];
    this.#hashes = [];
  }

  #endPage(): void {
    const extent = Uint32Array.from(this.#put(this.#entries));
    this.#index.push([this.#entries.at(-1)![0], new Uint8Array(extent.buffer)]);
    this.#entries = [];
    this.#pageBytes = 0;
  }

  #put(entries: readonly Entry[]): Extent {
    const page = encodePage(entries);
    this.#pages.push(page);
    return [this.bytes, (this.bytes += page.length)];
  }
}
