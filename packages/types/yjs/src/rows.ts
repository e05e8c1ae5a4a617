/** The tables of the store. They hold updates as bytes, so the state does not depend on the version of Yjs. */
import {
  concatBytes,
  damagedState,
  ID_BYTES,
  LatticeError,
  type StateReader,
  type StateTableReader,
} from "@lattice/store";
import { UpdateRow } from "./gen/lattice/yjs/v1/yjs.ts";
import { NAME_BYTES_MAX } from "./limits.ts";

export const UPDATES = "updates";
/** Writes that a revocation has cut. No snapshot replaces them. */
export const CUTS = "cuts";

export interface KeyedRow extends UpdateRow {
  readonly id: Uint8Array;
}

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

export function nameProblem(name: string): string | undefined {
  if (name === "") return "give the name of a document";
  if (encoder.encode(name).length > NAME_BYTES_MAX)
    return `the name of a document may have at most ${NAME_BYTES_MAX} bytes`;
  const isText = name.isWellFormed() && !name.includes("\0");
  return isText ? undefined : "the name of a document must be valid Unicode without a zero byte";
}

export function checkName(name: string): void {
  const problem = nameProblem(name);
  if (problem !== undefined) throw new LatticeError("invalid-argument", problem);
}

export function keyOf(name: string, id: Uint8Array): Uint8Array {
  return concatBytes(encoder.encode(`${name}\0`), id);
}

/** In the order of ids, in which each write follows all that it has seen. */
export function rowsOf(table: StateTableReader, name: string): KeyedRow[] {
  const gte = encoder.encode(`${name}\0`);
  return Array.from(table.range({ gte, lt: keyAfter(name) }), ([key, row]) => ({
    ...decodeRow(row),
    id: new Uint8Array(key.subarray(gte.length)),
  }));
}

/** Yields the ids of all stored updates. A snapshot asks about the cut ones too. */
export function* updateIds(read: StateReader): Iterable<Uint8Array> {
  for (const name of [UPDATES, CUTS])
    for (const [key] of read.table(name).range()) yield key.subarray(-ID_BYTES);
}

export function hasDocument(read: StateReader, name: string): boolean {
  checkName(name);
  const [first] = namesFrom(read, encoder.encode(name));
  return first === name;
}

/** Yields the names of documents in order, from a key on. */
export function* namesFrom(read: StateReader, from: Uint8Array): Iterable<string> {
  for (let gte = from; ;) {
    const [first] = read.table(UPDATES).range({ ...(gte.length > 0 && { gte }), limit: 1 });
    if (first === undefined) return;
    const name = decoder.decode(first[0].subarray(0, first[0].indexOf(0)));
    yield name;
    gte = keyAfter(name);
  }
}

export function keyAfter(name: string): Uint8Array {
  return encoder.encode(`${name}\x01`);
}

function decodeRow(row: Uint8Array): UpdateRow {
  try {
    // Yjs keeps views of the bytes that it reads.
    return UpdateRow.fromBinary(new Uint8Array(row));
  } catch (error) {
    throw damagedState("an update of a document cannot be read", error);
  }
}
