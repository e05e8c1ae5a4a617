/** One message in HPKE's base mode (RFC 9180), with X25519, HKDF-SHA256 and ChaCha20-Poly1305. */
import { concatBytes, utf8 } from "@lattice/model";
import { expand, extract } from "@noble/hashes/hkdf.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { x25519 } from "#primitives";
// Its messages are small, and not every build of node:crypto has this cipher.
import { decrypt, encrypt } from "./primitives/noble.ts";
import type { Aead, KeyPair } from "./primitives/primitives.ts";

export type { KeyPair };

/** Both sides must give the same. */
interface Binding {
  readonly info: Uint8Array;
  readonly aad?: Uint8Array;
}

const KEY_BYTES = 32;
const NONCE_BYTES = 12;
const NOTHING = new Uint8Array(0);
const VERSION = utf8("HPKE-v1");
const KEM = labeled(concatBytes(utf8("KEM"), Uint8Array.of(0, 0x20)));
const SUITE = labeled(concatBytes(utf8("HPKE"), Uint8Array.of(0, 0x20, 0, 1, 0, 3)));

export function deriveKeyPair(material: Uint8Array): KeyPair {
  return x25519(KEM.expand(KEM.extract(NOTHING, "dkp_prk", material), "sk", NOTHING)(KEY_BYTES));
}

/** Returns the encapsulated key, followed by the ciphertext. `entropy` must be 32 random bytes. */
export function seal(
  recipient: Uint8Array,
  message: Uint8Array,
  { entropy, ...binding }: Binding & { readonly entropy: Uint8Array },
): Uint8Array {
  const { agree, publicKey } = deriveKeyPair(entropy);
  const aead = aeadOf(agree(recipient), concatBytes(publicKey, recipient), binding);
  return concatBytes(publicKey, encrypt(aead, message));
}

/** Undefined if the message is for another key or binding, or was changed. */
export function open(
  { agree, publicKey }: KeyPair,
  sealed: Uint8Array,
  binding: Binding,
): Uint8Array | undefined {
  const sender = sealed.subarray(0, KEY_BYTES);
  let shared: Uint8Array;
  try {
    shared = agree(sender);
  } catch {
    // The key of the sender is invalid.
    return undefined;
  }
  return decrypt(aeadOf(shared, concatBytes(sender, publicKey), binding), sealed.subarray(KEY_BYTES));
}

function aeadOf(shared: Uint8Array, keys: Uint8Array, { info, aad }: Binding): Aead {
  const agreed = KEM.expand(KEM.extract(NOTHING, "eae_prk", shared), "shared_secret", keys)(KEY_BYTES);
  const hashes = [SUITE.extract(NOTHING, "psk_id_hash", NOTHING), SUITE.extract(NOTHING, "info_hash", info)];
  const context = concatBytes(Uint8Array.of(0), ...hashes);
  const secret = SUITE.extract(agreed, "secret", NOTHING);
  const key = SUITE.expand(secret, "key", context)(KEY_BYTES);
  return { key, nonce: SUITE.expand(secret, "base_nonce", context)(NONCE_BYTES), aad };
}

interface Labeled {
  extract(salt: Uint8Array, label: string, material: Uint8Array): Uint8Array;
  expand(key: Uint8Array, label: string, info: Uint8Array): (length: number) => Uint8Array;
}

function labeled(suite: Uint8Array): Labeled {
  return {
    extract: (salt, label, material) =>
      extract(sha256, concatBytes(VERSION, suite, utf8(label), material), salt),
    expand: (key, label, info) => (length) =>
      expand(sha256, key, concatBytes(Uint8Array.of(0, length), VERSION, suite, utf8(label), info), length),
  };
}
