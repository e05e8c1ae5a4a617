/**
 * The rows of all sets: one for each addition that no later write has seen. An element is in its set while it has one.
 *
 *   name ‖ 00 ‖ element ‖ 00 ‖ id of the write → nothing
 */
import { concatBytes, ID_BYTES, type StateRange, type StateReader } from "@lattice/store";

export const TABLE = "additions";

const ENCODER = new TextEncoder();
const DECODER = new TextDecoder("utf-8", { ignoreBOM: true });
const NOTHING = new Uint8Array(0);

/** A name, and perhaps an element of that set. */
type Path = readonly string[];

export function keyOf(path: Path, id: Uint8Array = NOTHING): Uint8Array {
  return concatBytes(ENCODER.encode(path.map((part) => `${part}\0`).join("")), id);
}

export function rangeOf(path: Path): StateRange {
  return path.length === 0 ? {} : { gte: keyOf(path), lt: endOf(path) };
}

export function readKey(key: Uint8Array): { name: string; element: string; id: Uint8Array } {
  const [name = "", element = ""] = DECODER.decode(key.subarray(0, -ID_BYTES)).split("\0");
  return { name, element, id: key.subarray(-ID_BYTES) };
}

export function has(read: StateReader, path: Path): boolean {
  return Array.from(read.table(TABLE).range({ ...rangeOf(path), limit: 1 })).length > 0;
}

/** Yields the names of all sets for an empty path, or the elements of one set. */
export function* partsBelow(read: StateReader, path: Path, after?: string): Generator<string> {
  for (let last = after; ; yield last) {
    const from = last === undefined ? {} : { gte: endOf([...path, last]) };
    const [row] = read.table(TABLE).range({ ...rangeOf(path), ...from, limit: 1 });
    if (row === undefined) return;
    last = readKey(row[0])[path.length === 0 ? "name" : "element"];
  }
}

function endOf(path: Path): Uint8Array {
  return keyOf(path).with(-1, 1);
}
