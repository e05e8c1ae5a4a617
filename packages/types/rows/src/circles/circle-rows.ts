/** Finds circles and their rows in the state, without knowing their tables. Core; no I/O. */
import { LatticeError, utf8, type PubKey } from "@lattice/model";
import type { StateRange, StateReader } from "@lattice/store";
import type { Circle, Circles } from "@lattice/store/internal/circles";
import type { CircleAddress } from "../gen/lattice/rows/v1/rows.ts";
import { CELLS, rangeUnder, rowNameOf, type RowName } from "../state/keys.ts";
import { scanBatch, type Batch } from "../state/scan.ts";
import { decodeUtf8 } from "../utf8.ts";
import { parseStoredCircleTable, prefixOf } from "./stored-name.ts";

export function circleAt(circles: Circles, address: CircleAddress | undefined): Circle {
  const { name = "", people = [] } = address ?? {};
  if (name !== "" && people.length > 0)
    throw new LatticeError("invalid-argument", "give either the name of a circle or its people, not both");
  return circles.get(people.length > 0 ? { people: people as PubKey[] } : { name });
}

/** Yields the rows that exist, in all tables of the circle. The caller may pause or write after each batch. */
export function* batchesIn(read: StateReader, { id }: Circle): Iterable<RowName[]> {
  for (let range: StateRange | undefined = rangeOf(prefixOf(id)); range !== undefined;) {
    const batch: Batch = scanBatch(read, range);
    yield batch.rows.filter(({ exists }) => exists).map((row) => ({ table: row.table, id: row.id }));
    range = batch.rest;
  }
}

/** The circles that have rows, even if all of those are deleted. */
export function writtenCircleIds(read: StateReader): Uint8Array[] {
  const ids: Uint8Array[] = [];
  const range = rangeOf("$");
  for (let { gte } = range; ;) {
    const [first] = read.table(CELLS).range({ ...range, gte, limit: 1 });
    if (first === undefined) return ids;
    const { table } = rowNameOf(decodeUtf8(first[0]));
    const circleId = parseStoredCircleTable(table)?.circleId;
    if (circleId !== undefined) ids.push(circleId);
    gte = circleId === undefined ? rangeUnder(table).lt : rangeOf(prefixOf(circleId)).lt;
  }
}

/** The keys that start with a text. They are UTF-8, which has no byte 0xff. */
function rangeOf(prefix: string): { readonly gte: Uint8Array; readonly lt: Uint8Array } {
  return { gte: utf8(prefix), lt: Uint8Array.of(...utf8(prefix), 0xff) };
}
