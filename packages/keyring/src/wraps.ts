/**
 * Encrypts a key for identities (encryption.md §2). Core.
 *
 * A wrap depends only on the key and its recipient. So whoever holds a key can check that its op has exactly the right wraps.
 */
import {
  BoundedCache,
  bytesKey,
  concatBytes,
  equalBytes,
  sha256Parts,
  signerFromSeed,
  utf8,
  type Hash,
  type PubKey,
} from "@lattice/model";
import type { keys } from "@lattice/proto";
import { ed25519 } from "@noble/curves/ed25519.js";
import { x25519 } from "#primitives";
import { open, seal, type KeyPair } from "./hpke.ts";
import { KEY_BYTES } from "./limits.ts";
import { TAG_BYTES } from "./primitives/primitives.ts";
import { StoreKey } from "./store-key.ts";

/** A device, a recovery key or an invite, as its holder knows it. */
export interface Recipient {
  readonly identity: PubKey;
  readonly pair: KeyPair;
}

const CONTEXT = utf8("lattice/wrap/1");
const HINT_BYTES = 8;
export const WRAP_BYTES: number = HINT_BYTES + KEY_BYTES + KEY_BYTES + TAG_BYTES;
const CONVERTED_CACHED_MAX = 4_096;
const converted = new BoundedCache<Uint8Array>(CONVERTED_CACHED_MAX);

export function recipientOf(seed: Uint8Array): Recipient {
  return { identity: signerFromSeed(seed).publicKey, pair: x25519(ed25519.utils.toMontgomerySecret(seed)) };
}

export function wrap(key: StoreKey, identity: PubKey): Uint8Array {
  const info = infoOf(key.root, key.id, identity);
  const to = converted.getOrCompute(bytesKey(identity), () => ed25519.utils.toMontgomery(identity));
  return concatBytes(
    hintOf(key.id, identity),
    seal(to, key.bytes, { info, entropy: key.derive("wrap", info) }),
  );
}

/** Undefined unless the op has a wrap for this recipient, with the key that its id promises. */
export function unwrap(op: keys.Key, { identity, pair }: Recipient, root: Hash): StoreKey | undefined {
  const found = wrapFor(op, identity);
  const bytes = found && open(pair, found.subarray(HINT_BYTES), { info: infoOf(root, op.id, identity) });
  const key = bytes && new StoreKey(bytes, root);
  return key !== undefined && equalBytes(key.id, op.id) ? key : undefined;
}

/** The first wrap that claims to be for this identity. No other is tried, or one op could cost thousands of attempts. */
export function wrapFor({ id, wraps }: keys.Key, identity: PubKey): Uint8Array | undefined {
  const hint = hintOf(id, identity);
  for (let at = 0; at + WRAP_BYTES <= wraps.length; at += WRAP_BYTES)
    if (equalBytes(wraps.subarray(at, at + HINT_BYTES), hint)) return wraps.subarray(at, at + WRAP_BYTES);
  return undefined;
}

/** An admin can admit an identity that begins like another, so the start of an identity would not do. */
function hintOf(id: Uint8Array, identity: PubKey): Uint8Array {
  return sha256Parts(id, identity).subarray(0, HINT_BYTES);
}

function infoOf(root: Hash, id: Uint8Array, identity: PubKey): Uint8Array {
  return concatBytes(CONTEXT, root, id, identity);
}
