/**
 * For release 0.1, which sends every write that it finds. It also rewrites the opening note without the mark for
 * unsent writes. So if the log lists unsent writes and the mark is missing, release 0.1 has sent them since.
 */
import type { TableReader } from "@lattice/storage";
import { hasUnoffered } from "./offered-log.ts";
import { readOpening } from "./opening-note.ts";

export function wasSentSince(meta: TableReader): boolean {
  return !readOpening(meta).isMarked && hasUnoffered(meta);
}
