/**
 * Ed25519 identities and signatures (weaver.md §1).
 *
 * Signatures are valid according to ZIP215, which gives the same result everywhere.
 */
import { isSmallOrder, keyPair, verifyZip215 } from "#ed25519";
import { BoundedCache } from "./collections/bounded-cache.ts";
import { bytesKey, toHex } from "./bytes.ts";
import { IDENTITY_VERDICTS_MAX } from "./ed25519/limits.ts";

/** An Ed25519 public key of 32 bytes. It identifies an author, a node or a peer. */
export type PubKey = Uint8Array & { readonly "~public key": true };

export const PUBKEY_BYTES = 32;
export const SEED_BYTES = 32;
export const SIGNATURE_BYTES = 64;

/** Signs with one identity without revealing its seed. */
export interface Signer {
  readonly publicKey: PubKey;
  sign(message: Uint8Array): Uint8Array;
}

export function signerFromSeed(seed: Uint8Array): Signer {
  const pair = keyPair(seed);
  const publicKey = pair.publicKey as PubKey;
  return {
    publicKey,
    sign(message) {
      const signature = pair.sign(message);
      verdicts?.set(verdictKey(publicKey, message, signature), true);
      return signature;
    },
  };
}

/** Verifies untrusted input according to ZIP215. Never throws. */
export function verifySignature(key: PubKey, message: Uint8Array, signature: Uint8Array): boolean {
  if (signature.length !== SIGNATURE_BYTES || key.length !== PUBKEY_BYTES) return false;
  if (verdicts === undefined) return isValid(key, message, signature);
  return verdicts.getOrCompute(verdictKey(key, message, signature), () => isValid(key, message, signature));
}

const VERDICT_CACHE_COUNT_MAX = 1 << 16;
let verdicts: BoundedCache<boolean> | undefined;

/**
 * Remembers the signatures that this thread makes or verifies, until the returned function is called. No
 * verdict changes. It is for simulations, in which many nodes in one thread verify the same signatures.
 */
export function cacheSignatureVerdicts(): () => void {
  verdicts = new BoundedCache(VERDICT_CACHE_COUNT_MAX);
  return () => (verdicts = undefined);
}

/** The result is unique, because only the last part varies in length. */
function verdictKey(key: PubKey, message: Uint8Array, signature: Uint8Array): string {
  return bytesKey(key) + bytesKey(signature) + bytesKey(message);
}

/** A malformed key or signature is invalid. */
function isValid(key: PubKey, message: Uint8Array, signature: Uint8Array): boolean {
  try {
    return verifyZip215(key, message, signature);
  } catch {
    return false;
  }
}

const identityKeys = new BoundedCache<boolean>(IDENTITY_VERDICTS_MAX);

/**
 * Whether a key can be an identity: a point on the curve in canonical encoding, and not of small order,
 * because anybody could sign for those.
 */
export function isIdentityKey(key: Uint8Array): key is PubKey {
  if (key.length !== PUBKEY_BYTES) return false;
  return identityKeys.getOrCompute(bytesKey(key), () => {
    try {
      return !isSmallOrder(key);
    } catch {
      return false;
    }
  });
}

export function formatPubKey(key: PubKey): string {
  return toHex(key);
}
