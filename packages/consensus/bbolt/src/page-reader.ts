/** Reads the pages of an open file, and trusts nothing in them. */
import { fstatSync, readSync } from "node:fs";
import { LatticeError } from "@lattice/model";
import { LIKELY_BYTES_MAX, NODE_BYTES_MAX, PAGE_BYTES_MAX, PAGE_BYTES_MIN } from "./limits.ts";
import { decodeMeta, META_BYTES, META_PAGE_COUNT, type Meta } from "./meta.ts";
import { readHeader } from "./page.ts";

export class PageReader {
  readonly meta: Meta;
  readonly #descriptor: number;
  readonly #path: string;
  /** Neighbours often have the same overflow, and then need only one read. */
  #likelyPages = 1;

  constructor(descriptor: number, path: string) {
    this.#descriptor = descriptor;
    this.#path = path;
    this.meta = this.#latestMeta();
    const has = fstatSync(descriptor).size;
    const needs = this.meta.pageCount * this.meta.pageBytes;
    if (has < needs) throw this.damaged(`it has only ${has} of its ${needs} bytes`);
  }

  /** Returns the page with its overflow. */
  page(id: number): Buffer {
    const { pageBytes, pageCount } = this.meta;
    if (id < META_PAGE_COUNT || id >= pageCount) throw this.damaged(`it has no data page ${id}`);
    const first = this.#readAll(id * pageBytes, Math.min(this.#likelyPages, pageCount - id) * pageBytes);
    const { id: ownId, overflow } = readHeader(first);
    if (ownId !== id) throw this.damaged(`page ${id} has the number ${ownId}`);
    const bytes = (1 + overflow) * pageBytes;
    if (id + overflow >= pageCount) throw this.damaged(`page ${id} continues beyond the end of the file`);
    if (bytes > NODE_BYTES_MAX) throw this.damaged(`page ${id} claims ${bytes} bytes`);
    this.#likelyPages = bytes <= LIKELY_BYTES_MAX ? 1 + overflow : 1;
    return bytes <= first.length ? first.subarray(0, bytes) : this.#readAll(id * pageBytes, bytes);
  }

  damaged(how: string): LatticeError {
    return new LatticeError("corrupt", `${this.#path} is damaged: ${how}; use another copy`);
  }

  #latestMeta(): Meta {
    const first = decodeMeta(this.#read(0, META_BYTES));
    const second = first === undefined ? this.#searchSecondMeta() : this.#secondMeta(first.pageBytes);
    if (first !== undefined && first.transaction >= (second?.transaction ?? 0)) return first;
    if (second === undefined) throw this.damaged("neither of its meta pages is valid");
    return second;
  }

  /** Without the first meta page, the page size is unknown. */
  #searchSecondMeta(): Meta | undefined {
    for (let pageBytes = PAGE_BYTES_MIN; pageBytes <= PAGE_BYTES_MAX; pageBytes *= 2) {
      const meta = this.#secondMeta(pageBytes);
      if (meta !== undefined) return meta;
    }
    return undefined;
  }

  #secondMeta(pageBytes: number): Meta | undefined {
    const meta = decodeMeta(this.#read(pageBytes, META_BYTES));
    return meta?.pageBytes === pageBytes ? meta : undefined;
  }

  #readAll(position: number, length: number): Buffer {
    const bytes = this.#read(position, length);
    if (bytes.length < length) throw this.damaged("it became shorter while it was read");
    return bytes;
  }

  #read(position: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    return bytes.subarray(0, readSync(this.#descriptor, bytes, 0, length, position));
  }
}
