/** The pause before a node tries again to reach another one. It doubles with each failure. */
import type { Random } from "@lattice/model";
import { backOffMs } from "@lattice/model/internal/waiting";

const BYTE_VALUE_COUNT = 256;

/** Returns between half of the backoff and all of it. The random part keeps two nodes from always trying at the same time. */
export function jitteredBackOffMs(
  failureCount: number,
  { minMs, maxMs, random }: { minMs: number; maxMs: number; random: Random },
): number {
  const fraction = random.bytes(1)[0]! / BYTE_VALUE_COUNT;
  return backOffMs(failureCount, { minMs, maxMs }) * (0.5 + fraction / 2);
}
