import type { Random } from "@lattice/model";
import { NONCE_BYTES } from "./limits.ts";

const POOL_BYTES = 64 * NONCE_BYTES;

/** Hands out each random byte once. Asking the system for one nonce costs almost as much as encrypting a small write. */
export function noncePool(random: Random): Random {
  let left: Uint8Array = new Uint8Array(0);
  return {
    bytes(count) {
      if (left.length < count) left = random.bytes(Math.max(count, POOL_BYTES));
      const taken = left.subarray(0, count);
      left = left.subarray(count);
      return taken;
    },
  };
}
