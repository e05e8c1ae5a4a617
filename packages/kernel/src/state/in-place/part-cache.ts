/** The expanded parts that were read last. All stores of a process share it, so that one limit holds for them together. Core. */
import { equalBytes } from "@lattice/model";
import { PART_CACHE_BYTES_MAX } from "../../base/limits.ts";
import type { PartRows } from "./part-rows.ts";

export interface PartName {
  /** Names the store and the number of the part, so that a new snapshot displaces the one before. */
  readonly slot: string;
  readonly hash: Uint8Array;
}

/** The one that was used last comes last. */
const parts = new Map<string, { readonly hash: Uint8Array; readonly rows: PartRows }>();
let bytes = 0;

export function cachedPart({ slot, hash }: PartName, read: () => PartRows | undefined): PartRows | undefined {
  const known = parts.get(slot);
  const rows = known !== undefined && equalBytes(known.hash, hash) ? known.rows : read();
  if (rows === undefined) return undefined;
  drop(slot);
  parts.set(slot, { hash, rows });
  bytes += rows.bytes;
  while (bytes > PART_CACHE_BYTES_MAX) drop(parts.keys().next().value!);
  return rows;
}

function drop(slot: string): void {
  bytes -= parts.get(slot)?.rows.bytes ?? 0;
  parts.delete(slot);
}
