/**
 * Ed25519 identities and signatures (weaver.md §1).
 *
 * Signatures are valid according to ZIP215, which gives the same result everywhere. Native libraries differ
 * in edge cases, but they never accept what ZIP215 rejects. So the fast native library runs first, and the
 * slower implementation checks again what it rejects.
 */
import { createHash, createPrivateKey, createPublicKey, sign, verify, type KeyObject } from "node:crypto";
import { hashes, Point, verify as nobleVerify } from "@noble/ed25519";
import { BoundedCache } from "./bounded-cache.ts";
import { bytesKey, toHex } from "./bytes.ts";

/** An Ed25519 public key of 32 bytes. It identifies an author, a node or a peer. */
export type PubKey = Uint8Array & { readonly "~public key": true };

export const PUBKEY_BYTES = 32;
export const SEED_BYTES = 32;
export const SIGNATURE_BYTES = 64;

const PKCS8_HEAD = Buffer.from("302e020100300506032b657004220420", "hex");
const SPKI_HEAD = Buffer.from("302a300506032b6570032100", "hex");

hashes.sha512 = (message: Uint8Array) => new Uint8Array(createHash("sha512").update(message).digest());

/** Signs with one identity without revealing its seed. */
export interface Signer {
  readonly publicKey: PubKey;
  sign(message: Uint8Array): Uint8Array;
}

export function signerFromSeed(seed: Uint8Array): Signer {
  const key = createPrivateKey({
    key: Buffer.concat([PKCS8_HEAD, seed]),
    format: "der",
    type: "pkcs8",
  });
  const spki = createPublicKey(key).export({ format: "der", type: "spki" });
  const publicKey = new Uint8Array(spki.subarray(SPKI_HEAD.length)) as PubKey;
  return {
    publicKey,
    sign(message) {
      const signature = new Uint8Array(sign(null, message, key));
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

function isValid(key: PubKey, message: Uint8Array, signature: Uint8Array): boolean {
  const native = nativeKey(key);
  if (native !== undefined && verify(null, message, native, signature)) return true;
  try {
    return nobleVerify(signature, message, key, { zip215: true });
  } catch {
    return false;
  }
}

/** The number of parsed keys in the cache. Stores have few members. */
const KEY_CACHE_COUNT_MAX = 1024;
const parsedKeys = new BoundedCache<KeyObject | undefined>(KEY_CACHE_COUNT_MAX);
const identityKeys = new BoundedCache<boolean>(KEY_CACHE_COUNT_MAX);

function nativeKey(key: PubKey): KeyObject | undefined {
  return parsedKeys.getOrCompute(bytesKey(key), () => {
    try {
      return createPublicKey({ key: Buffer.concat([SPKI_HEAD, key]), format: "der", type: "spki" });
    } catch {
      return undefined;
    }
  });
}

/**
 * Whether a key can be an identity: a point on the curve in canonical encoding, and not of small order,
 * because anybody could sign for those.
 */
export function isIdentityKey(key: Uint8Array): key is PubKey {
  if (key.length !== PUBKEY_BYTES) return false;
  return identityKeys.getOrCompute(bytesKey(key), () => {
    try {
      return !Point.fromBytes(key, false).isSmallOrder();
    } catch {
      return false;
    }
  });
}

export function formatPubKey(key: PubKey): string {
  return toHex(key);
}
