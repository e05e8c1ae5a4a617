/**
 * Encrypts a recovery phrase for a passkey, so that the passkey can stand in for the words (accounts.md). Pure.
 *
 * A passkey computes a secret, and two values follow from it: the key pair that opens the *box* with the phrase, and a
 * *claim*. Boxes are stored in the person's *account*, their private store. Its *keepers*, the servers that hold a
 * copy, can find the boxes but not open them. A device that signs in shows its claim to a keeper, and gets the box
 * whose *mark* fits. The mark is a hash of the box's content and the claim.
 */
import { deriveKeyPair, open, seal, type KeyPair } from "@lattice/keyring/hpke";
import { equalBytes, SEED_BYTES, sha256Parts, utf8, type Hash, type Random } from "@lattice/model";
import type { account } from "@lattice/proto";
import { entropyOfPhrase, phraseOf } from "../people/phrase/phrase.ts";

export interface Passkey {
  /**
   * The genesis hash, which identifies the account. The passkey stores it in its *user handle*, WebAuthn's field for a
   * user's id.
   */
  readonly genesisHash: Hash;
  /** The output of the passkey's pseudo-random function, which is WebAuthn's extension `prf`. */
  readonly secret: Uint8Array;
}

/**
 * Each hash has its own context, so that none can stand in for another. `BOX_CONTEXT` is that of the mark, and also
 * labels the encryption of the box.
 */
const KEY_CONTEXT = utf8("lattice/passkey-key/1");
const CLAIM_CONTEXT = utf8("lattice/passkey-claim/1");
const BOX_CONTEXT = utf8("lattice/passkey-box/1");

/**
 * Makes a box. Its field `sealed` is the encrypted *entropy* of the phrase: the bytes that the words encode. Those are
 * shorter than the words, and always of the same length.
 */
export function sealForPasskey(phrase: string, passkey: Passkey, random: Random): account.PasskeyBox {
  // This `entropy` is the randomness for HPKE's ephemeral key, and has nothing to do with that of the phrase.
  const options = { info: BOX_CONTEXT, entropy: random.bytes(SEED_BYTES) };
  const sealed = seal(keysOf(passkey).publicKey, entropyOfPhrase(phrase), options);
  return { sealed, mark: markOf(sealed, claimOf(passkey)) };
}

/** Returns the phrase. Undefined if the box belongs to another passkey. */
export function openWithPasskey(sealed: Uint8Array, passkey: Passkey): string | undefined {
  const entropy = open(keysOf(passkey), sealed, { info: BOX_CONTEXT });
  return entropy && phraseOf(entropy);
}

/** The claim is only a hash of the secret, so a keeper can find the box with it, but cannot derive the box's key. */
export function claimOf({ genesisHash, secret }: Passkey): Uint8Array {
  return sha256Parts(CLAIM_CONTEXT, genesisHash, secret);
}

/**
 * Whether the box was made for this claim. A stolen device can write boxes into the account too. But it does not know
 * the claim, so a keeper hands out none of its boxes in place of the true one.
 */
export function isClaimed({ sealed, mark }: account.PasskeyBox, claim: Uint8Array): boolean {
  return equalBytes(mark, markOf(sealed, claim));
}

function markOf(sealed: Uint8Array, claim: Uint8Array): Uint8Array {
  return sha256Parts(BOX_CONTEXT, sealed, claim);
}

function keysOf({ genesisHash, secret }: Passkey): KeyPair {
  return deriveKeyPair(sha256Parts(KEY_CONTEXT, genesisHash, secret));
}
