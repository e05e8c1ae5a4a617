/**
 * Derives the genesis of an account's root store from the recovery phrase (accounts.md). Pure.
 *
 * A *genesis* is the first write of a store, and its hash identifies that store.
 *
 * An ordinary genesis has a random nonce and the present time. Here the phrase fixes the signer and the nonce, and the
 * time is a constant. So a recovery needs no link to know which store to ask for, and two devices that create the
 * account separately get the same store.
 */
import { createGenesis, parseGenesis, type Offered, type Store } from "@lattice/kernel";
import {
  decodeIntention,
  equalBytes,
  sha256Parts,
  signerFromSeed,
  utf8,
  type Hash,
  type Intention,
} from "@lattice/model";
import type { StoreType } from "@lattice/store";
import { ACCOUNT_TIMESTAMP } from "../people/account-timestamp.ts";
import { keysOfPhrase, secretOfPhrase } from "../people/phrase/phrase.ts";

const SEED_CONTEXT = utf8("lattice/account-key/1");
const NONCE_CONTEXT = utf8("lattice/account-nonce/1");
/** An account's nonce has this length. A shorter one proves too little: an empty one would fit every key. */
const NONCE_BYTES_MIN = 16;

/** Every node has this store type. The store holds no values, because the account's records are system ops. */
export const ACCOUNT_TYPE = "core:kvstore";
export const ACCOUNT_STORE_NAME = "my-account";

/** The seed of the account's recovery key, which signs the genesis. */
export function accountSeed(phrase: string): Uint8Array {
  return sha256Parts(SEED_CONTEXT, secretOfPhrase(phrase));
}

/**
 * `type` is the encrypted form of `ACCOUNT_TYPE`. Every release must compute the same bytes, or a phrase would lose its
 * account.
 */
export function accountGenesis(phrase: string, type: StoreType): Offered & { hash: Hash } {
  return createGenesis({
    type,
    // The default is the type's own schema, which a later release may raise.
    schema: 1,
    signer: signerFromSeed(accountSeed(phrase)),
    hlc: { tick: () => ACCOUNT_TIMESTAMP },
    // The nonce follows from the public key, so that `isPhraseKeyOf` can check it without the phrase.
    random: { bytes: (count) => nonceOf(keysOfPhrase(phrase).publicKey, count) },
    // The signer is not a device, but the key that admits the first one. A key can remove only the younger keys of its
    // person, so the phrase can remove every device, and no device can remove the phrase.
    isByRecoveryKey: true,
  });
}

/**
 * Whether this is the public key of the account's phrase. Devices read that key from a note in the account, and add it
 * to each new team. A thief could note the key of their own phrase, to get into all future teams. That fails here,
 * because the nonce of the genesis is a hash of the true key.
 */
export function isPhraseKeyOf({ history }: Store, phraseKey: Uint8Array): boolean {
  return isGenesisOfPhrase(history.genesis.intention, phraseKey);
}

/** Like `isPhraseKeyOf`, for a root of which this node has only the genesis. */
export function isGenesisOfPhrase(genesis: Intention, phraseKey: Uint8Array): boolean {
  const { nonce } = parseGenesis(genesis);
  return nonce.length >= NONCE_BYTES_MIN && equalBytes(nonce, nonceOf(phraseKey, nonce.length));
}

/** For the encoded genesis in an export. Throws `invalid-argument` if the phrase is mistyped. */
export function isAccountOfPhrase(genesisBody: Uint8Array, phrase: string): boolean {
  const { publicKey } = keysOfPhrase(phrase);
  const genesis = decodeIntention(genesisBody);
  return typeof genesis !== "string" && isGenesisOfPhrase(genesis, publicKey);
}

function nonceOf(phraseKey: Uint8Array, byteCount: number): Uint8Array {
  return sha256Parts(NONCE_CONTEXT, phraseKey).slice(0, byteCount);
}
