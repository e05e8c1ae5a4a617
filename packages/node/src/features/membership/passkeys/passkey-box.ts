/** Seals a phrase for the secret that a passkey computes (accounts.md). Pure. */
import { deriveKeyPair, open, seal, type KeyPair } from "@lattice/keyring/hpke";
import { equalBytes, SEED_BYTES, sha256Parts, utf8, type Hash, type Random } from "@lattice/model";
import type { account } from "@lattice/proto";
import { entropyOfPhrase, phraseOf } from "../people/phrase/phrase.ts";

export interface Passkey {
  /** That of the account, from the passkey's user handle. */
  readonly genesisHash: Hash;
  /** The output of its PRF. */
  readonly secret: Uint8Array;
}

const KEY_CONTEXT = utf8("lattice/passkey-key/1");
const CLAIM_CONTEXT = utf8("lattice/passkey-claim/1");
const BOX_CONTEXT = utf8("lattice/passkey-box/1");

export function sealForPasskey(phrase: string, passkey: Passkey, random: Random): account.PasskeyBox {
  const options = { info: BOX_CONTEXT, entropy: random.bytes(SEED_BYTES) };
  const sealed = seal(keysOf(passkey).publicKey, entropyOfPhrase(phrase), options);
  return { sealed, mark: markOf(sealed, claimOf(passkey)) };
}

/** Undefined if the box belongs to another passkey. */
export function openWithPasskey(sealed: Uint8Array, passkey: Passkey): string | undefined {
  const entropy = open(keysOf(passkey), sealed, { info: BOX_CONTEXT });
  return entropy && phraseOf(entropy);
}

/** It finds the box, but does not open it. */
export function claimOf({ genesisHash, secret }: Passkey): Uint8Array {
  return sha256Parts(CLAIM_CONTEXT, genesisHash, secret);
}

/** A stolen device does not know the claim, so it cannot hide the box behind false ones. */
export function isClaimed({ sealed, mark }: account.PasskeyBox, claim: Uint8Array): boolean {
  return equalBytes(mark, markOf(sealed, claim));
}

function markOf(sealed: Uint8Array, claim: Uint8Array): Uint8Array {
  return sha256Parts(BOX_CONTEXT, sealed, claim);
}

function keysOf({ genesisHash, secret }: Passkey): KeyPair {
  return deriveKeyPair(sha256Parts(KEY_CONTEXT, genesisHash, secret));
}
