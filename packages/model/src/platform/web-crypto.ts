/**
 * Checks signatures with Web Crypto, which is several times as fast as a script, and never accepts what ZIP215 rejects.
 *
 * Web Crypto checks [S]B = R + [k]A, and ZIP215 checks eight times that equation, so the first implies the second. But engines
 * differ in how they read A, R and S: WebKit on Linux accepts S + L for S. So they get only values with one reading.
 */
import { coordinatesOf } from "#ed25519";
import { bytesKey } from "../bytes.ts";
import { BoundedCache } from "../collections/bounded-cache.ts";
import { isIdentityKey, SIGNATURE_BYTES } from "../keys.ts";
import { readU64le } from "./little-endian.ts";
import { KEY_CACHE_COUNT_MAX } from "../ed25519/limits.ts";

const SIGN_BIT = 1n << 255n;
const P = SIGN_BIT - 19n;
const L = (1n << 252n) + 27742317777372353535851937790883648493n;

const importedKeys = new BoundedCache<ReturnType<typeof crypto.subtle.importKey> | undefined>(
  KEY_CACHE_COUNT_MAX,
);

/** True means valid. False means that `verifySignature` must decide. Never rejects. */
export async function confirmSignature(
  key: Uint8Array,
  message: Uint8Array,
  signature: Uint8Array,
): Promise<boolean> {
  if (!isCanonical(signature)) return false;
  try {
    const imported = await importedKeys.getOrCompute(bytesKey(key), () =>
      isOrdinary(key)
        ? crypto.subtle.importKey("raw", new Uint8Array(key), "Ed25519", false, ["verify"])
        : undefined,
    );
    if (imported === undefined) return false;
    return await crypto.subtle.verify(
      "Ed25519",
      imported,
      new Uint8Array(signature),
      new Uint8Array(message),
    );
  } catch {
    // This browser has no Ed25519.
    return false;
  }
}

/** WebKit on Linux crashes on a key with a short coordinate. One in 2^61 honest keys has one. */
function isOrdinary(key: Uint8Array): boolean {
  if (!isIdentityKey(key)) return false;
  const { x, y } = coordinatesOf(key);
  return [x, P - x, y, P - y].every((value) => value >> 192n > 0n);
}

/** If y is 1 or -1, x is 0, and both signs name the same R. */
function isCanonical(signature: Uint8Array): boolean {
  if (signature.length !== SIGNATURE_BYTES) return false;
  let both = 0n;
  for (let at = SIGNATURE_BYTES - 8; at >= 0; at -= 8) both = (both << 64n) | readU64le(signature, at);
  const y = both % SIGN_BIT;
  const s = both >> 256n;
  return y > 1n && y < P - 1n && s < L;
}
