import type { Random } from "@lattice/model";
import { backOffMs } from "@lattice/model/internal/waiting";

/** Returns between half of the backoff and all of it. The random part keeps two nodes from always trying at the same time. */
export function jitteredBackOffMs(
  failureCount: number,
  { minMs, maxMs, random }: { minMs: number; maxMs: number; random: Random },
): number {
  return backOffMs(failureCount, { minMs, maxMs }) * (0.5 + random.bytes(1)[0]! / 512);
}
