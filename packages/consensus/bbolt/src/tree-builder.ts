/**
 * Builds the tree of one bucket from sorted elements, from the leaves up. It holds one unfinished page for each
 * level. Pages get their numbers in the order in which they are finished, so they can be written as a stream.
 */
import { assert, compareBytes } from "@lattice/model";
import { ELEMENTS_MAX, KEY_BYTES_MAX, LEAF_FILL_MIN } from "./limits.ts";
import {
  BUCKET_HEADER_BYTES,
  ELEMENT_BYTES,
  HEADER_BYTES,
  NewLeaf,
  PageKind,
  writeBranchElements,
  writeHeader,
  writeU64,
  type BranchElement,
  type LeafElement,
} from "./page.ts";

export interface PageSink {
  readonly pageBytes: number;
  /** Takes a page with this many bytes of content, and returns its number. `fill` writes the elements. */
  add(page: NewPage): number;
}

export interface NewPage {
  readonly kind: number;
  readonly count: number;
  readonly bytes: number;
  readonly fill: (page: Buffer) => void;
}

/** bbolt crashes when it deletes below a branch with fewer children. */
const CHILDREN_MIN = 2;

class Level {
  elements: BranchElement[] = [];
  bytes = HEADER_BYTES;
}

export class TreeBuilder {
  readonly #sink: PageSink;
  readonly #leaf = new NewLeaf();
  /** From the lowest level up. */
  readonly #branches: Level[] = [];
  #lastKey: Uint8Array = new Uint8Array();

  constructor(sink: PageSink) {
    this.#sink = sink;
  }

  add(element: LeafElement): void {
    const { key, value } = element;
    assert(key.length <= KEY_BYTES_MAX, "a key is too long for bbolt");
    assert(compareBytes(key, this.#lastKey) > 0, "the keys of a bucket must ascend, and none may be empty");
    this.#lastKey = key;
    const bytes = ELEMENT_BYTES + key.length + value.length;
    if (this.#isLeafFull(bytes)) this.#finishLeaf();
    this.#leaf.add(element);
  }

  /** Returns the value that stands for the bucket in its parent. Small buckets are inline, as in bbolt. */
  endAsBucket(): Buffer {
    const { count, bytes } = this.#leaf;
    const isInline = this.#branches.length === 0 && bytes <= this.#sink.pageBytes / 4;
    const value = Buffer.alloc(BUCKET_HEADER_BYTES + (isInline ? bytes : 0));
    if (isInline) {
      const page = value.subarray(BUCKET_HEADER_BYTES);
      writeHeader(page, { id: 0, kind: PageKind.LEAF, count, overflow: 0 });
      this.#leaf.writeTo(page);
    } else writeU64(value, this.end(), 0);
    return value;
  }

  /** Returns the root page. */
  end(): number {
    if (this.#branches.length === 0) return this.#writeLeaf();
    this.#finishLeaf();
    for (let height = 0; ; height++) {
      const { elements } = this.#branches[height]!;
      if (height === this.#branches.length - 1) return this.#writeBranch(elements);
      this.#addChild(height + 1, { key: elements[0]!.key, child: this.#writeBranch(elements) });
    }
  }

  #isLeafFull(nextBytes: number): boolean {
    const { count, bytes } = this.#leaf;
    if (count === 0) return false;
    const { pageBytes } = this.#sink;
    const room = Math.ceil(bytes / pageBytes) * pageBytes;
    return count === ELEMENTS_MAX || (bytes + nextBytes > room && bytes >= room * LEAF_FILL_MIN);
  }

  #finishLeaf(): void {
    this.#addChild(0, { key: this.#leaf.firstKey, child: this.#writeLeaf() });
    this.#leaf.clear();
  }

  /** Keeps children back, so that the last page of a level has enough of them too. */
  #addChild(height: number, element: BranchElement): void {
    const level = (this.#branches[height] ??= new Level());
    level.elements.push(element);
    level.bytes += ELEMENT_BYTES + element.key.length;
    const { length } = level.elements;
    if (length < 2 * CHILDREN_MIN || (level.bytes <= this.#sink.pageBytes && length < ELEMENTS_MAX)) return;
    const done = level.elements.splice(0, length - CHILDREN_MIN);
    level.bytes = branchBytes(level.elements);
    this.#addChild(height + 1, { key: done[0]!.key, child: this.#writeBranch(done) });
  }

  #writeLeaf(): number {
    const { count, bytes } = this.#leaf;
    return this.#sink.add({ kind: PageKind.LEAF, count, bytes, fill: (page) => this.#leaf.writeTo(page) });
  }

  #writeBranch(elements: readonly BranchElement[]): number {
    const fill = (page: Buffer): void => writeBranchElements(page, elements);
    return this.#sink.add({
      kind: PageKind.BRANCH,
      count: elements.length,
      bytes: branchBytes(elements),
      fill,
    });
  }
}

function branchBytes(elements: readonly BranchElement[]): number {
  return elements.reduce((sum, { key }) => sum + ELEMENT_BYTES + key.length, HEADER_BYTES);
}
