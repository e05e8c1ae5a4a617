/**
 * Encodes buckets as a bbolt file, as a stream. The first pages say where the root is and how long the file
 * is, so the rows are read twice: `measureBolt` only counts pages, and `encodeBolt` fills them.
 *
 *   meta | meta | an empty freelist | the tree of each bucket | the tree of the root
 */
import { assert, compareBytes, utf8 } from "@lattice/model";
import { PAGE_BYTES_DEFAULT, PIECE_BYTES_MIN } from "./limits.ts";
import { encodeMeta, isPageSize, META_PAGE_COUNT } from "./meta.ts";
import { HEADER_BYTES, PageKind, writeHeader, type Row } from "./page.ts";
import { TreeBuilder, type NewPage, type PageSink } from "./tree-builder.ts";

export interface BucketSource {
  readonly name: string;
  /** Must yield the same rows each time, in the order of their keys. A row may overwrite the value before it. */
  readonly rows: () => Iterable<Row>;
}

export interface BoltLayout {
  readonly pageBytes: number;
  readonly root: number;
  /** The size of the file. */
  readonly bytes: number;
}

const FREELIST_PAGE = META_PAGE_COUNT;

/** Pauses after each page, and yields the bytes so far. */
export function* measureBolt(
  buckets: readonly BucketSource[],
  pageBytes: number = PAGE_BYTES_DEFAULT,
): Generator<number, BoltLayout> {
  assert(isPageSize(pageBytes), "invalid page size");
  const pages = new NumberedPages(pageBytes);
  const steps = build(buckets, pages);
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return { pageBytes, root: value, bytes: pages.count * pageBytes };
    yield pages.count * pageBytes;
  }
}

/**
 * Yields the file in pieces of whole pages. `layout` is what `measureBolt` returned for the same buckets. With
 * `reusesPiece`, each piece overwrites the one before it.
 */
export function* encodeBolt(
  buckets: readonly BucketSource[],
  layout: BoltLayout,
  { reusesPiece = false }: { readonly reusesPiece?: boolean } = {},
): Generator<Uint8Array> {
  const { pageBytes, root, bytes } = layout;
  const pageCount = bytes / pageBytes;
  for (let transaction = 0; transaction < META_PAGE_COUNT; transaction++)
    yield encodeMeta({ pageBytes, root, pageCount, transaction }, FREELIST_PAGE);
  const pages = new FilledPages(pageBytes);
  const steps = build(buckets, pages);
  for (;;) {
    const { done, value } = steps.next();
    if (done === true || pages.bytes >= PIECE_BYTES_MIN)
      yield reusesPiece ? pages.take() : Buffer.from(pages.take());
    if (done !== true) continue;
    assert(value === root && pages.count === pageCount, "the rows changed after they were measured");
    return;
  }
}

/** Pauses when it has finished pages. Returns the root page. */
function* build(buckets: readonly BucketSource[], pages: NumberedPages): Generator<void, number> {
  pages.add({ kind: PageKind.FREELIST, count: 0, bytes: HEADER_BYTES, fill: () => {} });
  const root = new TreeBuilder(pages);
  for (const { name, rows } of buckets.toSorted((a, b) => compareBytes(utf8(a.name), utf8(b.name)))) {
    const tree = new TreeBuilder(pages);
    for (const [key, value] of rows()) {
      const { count } = pages;
      tree.add({ key, value, isBucket: false });
      if (pages.count > count) yield;
    }
    root.add({ key: utf8(name), value: tree.endAsBucket(), isBucket: true });
  }
  return root.end();
}

class NumberedPages implements PageSink {
  readonly pageBytes: number;
  count: number = META_PAGE_COUNT;

  constructor(pageBytes: number) {
    this.pageBytes = pageBytes;
  }

  add({ bytes }: NewPage): number {
    const id = this.count;
    this.count += Math.ceil(bytes / this.pageBytes);
    return id;
  }
}

class FilledPages extends NumberedPages {
  #buffer = new ArrayBuffer(0);
  /** Since the last `take`. */
  bytes = 0;

  /** Returns a view, which the next page overwrites. */
  take(): Uint8Array {
    const piece = new Uint8Array(this.#buffer, 0, this.bytes);
    this.bytes = 0;
    return piece;
  }

  override add(content: NewPage): number {
    const id = super.add(content);
    const length = this.count - id;
    const at = this.bytes;
    this.bytes += length * this.pageBytes;
    if (this.bytes > this.#buffer.byteLength) this.#buffer = this.#buffer.transfer(2 * this.bytes);
    const page = Buffer.from(this.#buffer, at, this.bytes - at).fill(0, content.bytes);
    writeHeader(page, { id, kind: content.kind, count: content.count, overflow: length - 1 });
    content.fill(page);
    return id;
  }
}
