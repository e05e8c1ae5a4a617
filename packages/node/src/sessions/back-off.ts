import type { Random } from "@lattice/model";

/** Doubles with each failure. The random part keeps two nodes from always trying at the same time. */
export function backOffMs(
  failureCount: number,
  { minMs, maxMs, random }: { minMs: number; maxMs: number; random: Random },
): number {
  return Math.min(maxMs, minMs * 2 ** failureCount) * (0.5 + random.bytes(1)[0]! / 512);
}
