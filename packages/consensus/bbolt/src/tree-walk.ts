/**
 * Reads the tree of one bucket in the order of its keys. It ends on every file: keys must ascend, and a walk
 * reads no more pages than the file has.
 */
import { compareBytes } from "@lattice/model";
import { DEPTH_MAX, NODE_BYTES_MAX } from "./limits.ts";
import type { PageReader } from "./page-reader.ts";
import { HEADER_BYTES, PageKind, readChild, readHeader, readLeafElement, type LeafElement } from "./page.ts";

/** A page number, or the page of an inline bucket. */
export type Root = number | Buffer;

interface OpenBranch {
  readonly id: number;
  readonly page: Buffer;
  readonly count: number;
  next: number;
}

export class TreeWalk {
  readonly #reader: PageReader;
  readonly #path: OpenBranch[] = [];
  #bytesLeft: number;
  #lastKey: Uint8Array = new Uint8Array();

  constructor(reader: PageReader) {
    this.#reader = reader;
    this.#bytesLeft = reader.meta.pageCount * reader.meta.pageBytes;
  }

  *elements(root: Root): Generator<LeafElement> {
    if (typeof root !== "number") return yield* this.#leaf(root, "an inline bucket");
    for (let id: number | undefined = root; id !== undefined; id = this.#nextChild()) {
      const page = this.#visit(id);
      const { kind, count } = readHeader(page);
      if (kind === PageKind.BRANCH) this.#enter({ id, page, count, next: 0 });
      else yield* this.#leaf(page, `page ${id}`);
    }
  }

  #visit(id: number): Buffer {
    const page = this.#reader.page(id);
    this.#bytesLeft -= page.length;
    if (this.#bytesLeft < 0) throw this.#reader.damaged("its pages are used more than once");
    return page;
  }

  #enter(branch: OpenBranch): void {
    const reader = this.#reader;
    const path = this.#path;
    if (path.some(({ id }) => id === branch.id))
      throw reader.damaged(`page ${branch.id} leads back to itself`);
    if (branch.count === 0) throw reader.damaged(`page ${branch.id} is a branch without children`);
    path.push(branch);
    const heldBytes = path.reduce((sum, { page }) => sum + page.length, 0);
    if (path.length > DEPTH_MAX || heldBytes > NODE_BYTES_MAX)
      throw reader.damaged(`page ${branch.id} has too many branches above it`);
  }

  #nextChild(): number | undefined {
    for (let branch = this.#path.at(-1); branch !== undefined; branch = this.#path.at(-1)) {
      if (branch.next === branch.count) {
        this.#path.pop();
        continue;
      }
      const child = readChild(branch.page, branch.next++);
      if (child === undefined) throw this.#reader.damaged(`page ${branch.id} has an entry beyond its end`);
      return child;
    }
    return undefined;
  }

  *#leaf(page: Buffer, name: string): Generator<LeafElement> {
    const reader = this.#reader;
    const header = page.length < HEADER_BYTES ? undefined : readHeader(page);
    if (header?.kind !== PageKind.LEAF) throw reader.damaged(`${name} is neither a branch nor a leaf`);
    let bytesLeft = page.length;
    for (let index = 0; index < header.count; index++) {
      const element = readLeafElement(page, index);
      if (element === undefined) throw reader.damaged(`${name} has an entry beyond its end`);
      bytesLeft -= element.key.length + element.value.length;
      if (bytesLeft < 0) throw reader.damaged(`the entries of ${name} overlap`);
      if (compareBytes(element.key, this.#lastKey) <= 0)
        throw reader.damaged(`the keys of ${name} are out of order`);
      this.#lastKey = element.key;
      yield element;
    }
  }
}
