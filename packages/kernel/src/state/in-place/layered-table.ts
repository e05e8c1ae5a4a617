/**
 * A table whose stored rows lie above parts of a snapshot, and hide those with the same key. Core.
 *
 * It has no tombstones. Before a row of a part is deleted, that part is copied to the stored rows.
 */
import { compareBytes, equalBytes } from "@lattice/model";
import { partitionPoint } from "@lattice/model/internal/partition-point";
import type { Range, Row, Table } from "@lattice/storage";
import type { PartRows } from "./part-rows.ts";

export interface PlacedPart {
  readonly first: Uint8Array;
  readonly last: Uint8Array;
  rows(): PartRows;
  /** Takes it out of the table. */
  remove(): void;
}

export interface Layer {
  /** In the order of their keys, which do not overlap. */
  parts(): readonly PlacedPart[];
  /** Of the whole table. */
  count(): number;
}

export class LayeredTable implements Table {
  readonly #stored: Table;
  readonly #layer: Layer;

  constructor(stored: Table, layer: Layer) {
    this.#stored = stored;
    this.#layer = layer;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.#stored.get(key) ?? this.#find(key)?.value;
  }

  has(key: Uint8Array): boolean {
    return this.#stored.has(key) || this.#find(key) !== undefined;
  }

  count(): number {
    return this.#layer.count();
  }

  range(range: Range = {}): Iterable<Row> {
    const stored = this.#stored.range(range);
    const parts = this.#layer.parts();
    return parts.length === 0 ? stored : merged(stored[Symbol.iterator](), parts, range);
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.#stored.put(key, value);
  }

  delete(key: Uint8Array): boolean {
    const part = this.#find(key)?.part;
    if (part !== undefined) {
      const rows = part.rows();
      for (let at = 0; at < rows.count; at++)
        if (!this.#stored.has(rows.key(at))) this.#stored.put(rows.key(at), rows.value(at));
      part.remove();
    }
    return this.#stored.delete(key);
  }

  #find(key: Uint8Array): { part: PlacedPart; value: Uint8Array } | undefined {
    const parts = this.#layer.parts();
    const part = parts[partitionPoint(0, parts.length, (at) => compareBytes(parts[at]!.last, key) < 0)];
    if (part === undefined || compareBytes(part.first, key) > 0) return undefined;
    const rows = part.rows();
    const found = partitionPoint(0, rows.count, (at) => compareBytes(rows.key(at), key) < 0);
    return equalBytes(rows.key(found), key) ? { part, value: rows.value(found) } : undefined;
  }
}

function* merged(stored: Iterator<Row>, parts: readonly PlacedPart[], range: Range): Generator<Row> {
  const step = range.reverse === true ? -1 : 1;
  const nextPlaced = rowsIn(parts, range);
  const nextStored = (): Row | undefined => stored.next().value as Row | undefined;
  let above: Row | undefined;
  let below: Row | undefined;
  try {
    for (let left = range.limit ?? Infinity, order = 0; left > 0; left--) {
      if (order <= 0) above = nextStored();
      if (order >= 0) below = nextPlaced();
      order = above === undefined ? 1 : below === undefined ? -1 : step * compareBytes(above[0], below[0]);
      const row = order > 0 ? below : above;
      if (row === undefined) return;
      yield row;
    }
  } finally {
    stored.return?.();
  }
}

/** Returns a function that gives the next row. It reads a part only when its turn comes. */
function rowsIn(parts: readonly PlacedPart[], { gt, gte, lt, lte, reverse }: Range): () => Row | undefined {
  const isBeforeStart = (key: Uint8Array): boolean =>
    gt ? compareBytes(key, gt) <= 0 : gte !== undefined && compareBytes(key, gte) < 0;
  const isBeforeEnd = (key: Uint8Array): boolean =>
    lt ? compareBytes(key, lt) < 0 : lte === undefined || compareBytes(key, lte) <= 0;
  let fromPart = partitionPoint(0, parts.length, (at) => isBeforeStart(parts[at]!.last));
  let toPart = partitionPoint(0, parts.length, (at) => isBeforeEnd(parts[at]!.first));
  let rows: PartRows;
  let from = 0;
  let to = 0;
  return () => {
    while (from >= to) {
      if (fromPart >= toPart) return undefined;
      rows = parts[reverse ? --toPart : fromPart++]!.rows();
      from = partitionPoint(0, rows.count, (at) => isBeforeStart(rows.key(at)));
      to = partitionPoint(0, rows.count, (at) => isBeforeEnd(rows.key(at)));
    }
    const at = reverse ? --to : from++;
    return [rows.key(at), rows.value(at)];
  };
}
