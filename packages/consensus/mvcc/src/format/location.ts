/**
 * The location of a change: its revision and its block in the history. A revision consists of `main`, which
 * clients see, and `sub`, which numbers the changes of a request.
 *
 * Compaction may remove the change, but its location is never reused.
 */
import { VARINT_BYTES_MAX, writeVarint, type VarintReader } from "./varint.ts";

export interface Location {
  readonly main: number;
  readonly sub: number;
  readonly blockMain: number;
  readonly blockSub: number;
}

export const LOCATION_BYTES_MAX = 4 * VARINT_BYTES_MAX;

export function writeLocation(out: Uint8Array, at: number, location: Location): number {
  let next = writeVarint(out, at, location.main);
  next = writeVarint(out, next, location.sub);
  next = writeVarint(out, next, location.main - location.blockMain);
  return writeVarint(out, next, location.blockSub);
}

export function readLocation(reader: VarintReader): Location {
  const main = reader.varint();
  const sub = reader.varint();
  const blockMain = main - reader.varint();
  return { main, sub, blockMain, blockSub: reader.varint() };
}

export function isBefore(a: Location, b: Location): boolean {
  return a.main < b.main || (a.main === b.main && a.sub < b.sub);
}
