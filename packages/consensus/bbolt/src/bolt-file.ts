/** Reads a bbolt file. Reads are synchronous, and keep only the pages from the root to one leaf in memory. */
import { closeSync, openSync } from "node:fs";
import { equalBytes, utf8 } from "@lattice/model";
import { hasMagic } from "./meta.ts";
import { PageReader } from "./page-reader.ts";
import { BUCKET_HEADER_BYTES, readU64, type Row } from "./page.ts";
import { TreeWalk, type Root } from "./tree-walk.ts";

/** Its methods throw `corrupt` when they meet damage. */
export interface Bucket {
  /** In the order of their keys, without nested buckets. Keys and values stay valid. */
  rows(): Iterable<Row>;
  /** Searches by reading the bucket from its start. */
  bucket(name: string): Bucket | undefined;
}

/** `head` has at least the first 20 bytes of a file. */
export function isBoltFile(head: Buffer): boolean {
  return hasMagic(head);
}

export class BoltFile implements Disposable {
  /** The bucket that contains all others. */
  readonly root: Bucket;
  #descriptor: number | undefined;

  /**
   * Throws `corrupt`, or the system's error. Ignores what follows the last page. Takes over the descriptor of a
   * file that is already open; `path` then only names it in errors.
   */
  constructor(path: string, descriptor: number = openSync(path, "r")) {
    this.#descriptor = descriptor;
    try {
      const reader = new PageReader(this.#descriptor, path);
      this.root = new TreeBucket(reader, reader.meta.root);
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** Can be called twice. Buckets must not be read afterwards. */
  close(): void {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

class TreeBucket implements Bucket {
  readonly #reader: PageReader;
  readonly #root: Root;

  constructor(reader: PageReader, root: Root) {
    this.#reader = reader;
    this.#root = root;
  }

  *rows(): Generator<Row> {
    for (const { key, value, isBucket } of new TreeWalk(this.#reader).elements(this.#root))
      if (!isBucket) yield [key, value];
  }

  bucket(name: string): Bucket | undefined {
    const wanted = utf8(name);
    for (const { key, value, isBucket } of new TreeWalk(this.#reader).elements(this.#root)) {
      if (!isBucket || !equalBytes(key, wanted)) continue;
      if (value.length < BUCKET_HEADER_BYTES) throw this.#reader.damaged(`the bucket "${name}" has no root`);
      const bytes = Buffer.from(value);
      const root = readU64(bytes, 0);
      return new TreeBucket(this.#reader, root === 0 ? bytes.subarray(BUCKET_HEADER_BYTES) : root);
    }
    return undefined;
  }
}
