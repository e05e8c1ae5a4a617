/** The expanded parts that were read last. All stores of a process share it, so that one limit holds for them together. Core. */
import { bytesKey } from "@lattice/model";
import { PART_CACHE_BYTES_MAX } from "../../base/limits.ts";
import type { Snapshot } from "../../log/snapshot.ts";
import type { PartRows } from "./part-rows.ts";

/** The one that was used last comes last. */
const parts = new Map<string, PartRows>();
let bytes = 0;

export function slotOf(storeId: Uint8Array, { hash }: { readonly hash: Uint8Array }): string {
  return bytesKey(storeId) + bytesKey(hash);
}

export function cachedPart(slot: string, read: () => PartRows | undefined): PartRows | undefined {
  const rows = parts.get(slot) ?? read();
  if (rows === undefined) return undefined;
  drop(slot);
  parts.set(slot, rows);
  bytes += rows.bytes;
  while (bytes > PART_CACHE_BYTES_MAX) drop(parts.keys().next().value!);
  return rows;
}

/** The parts are decrypted, and may have rows that are erased. So they must not outlast their reader. */
export function dropParts(storeId: Uint8Array, { manifest }: Snapshot): void {
  for (const part of manifest.parts) drop(slotOf(storeId, part));
}

function drop(slot: string): void {
  bytes -= parts.get(slot)?.bytes ?? 0;
  parts.delete(slot);
}
