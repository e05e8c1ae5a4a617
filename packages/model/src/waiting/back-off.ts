/**
 * Exponential backoff: the delay before a retry. It is `minMs` before the first, and doubles with each retry that
 * has been made, up to `maxMs`.
 */
export function backOffMs(retryCount: number, { minMs, maxMs }: { minMs: number; maxMs: number }): number {
  return Math.min(maxMs, minMs * 2 ** retryCount);
}
