/** The genesis of an account follows from its phrase, so a recovery needs no link (accounts.md). Pure. */
import { createGenesis, parseGenesis, type Offered, type Store } from "@lattice/kernel";
import { equalBytes, sha256Parts, signerFromSeed, utf8, type Hash } from "@lattice/model";
import type { StoreType } from "@lattice/store";
import { ACCOUNT_TIMESTAMP } from "../people/account-timestamp.ts";
import { keysOfPhrase, secretOfPhrase } from "../people/phrase/phrase.ts";

const SEED_CONTEXT = utf8("lattice/account-key/1");
const NONCE_CONTEXT = utf8("lattice/account-nonce/1");

/** Every node has this type. The root holds no values, because its ledger is in system ops. */
export const ACCOUNT_TYPE = "core:kvstore";

/** That of the account's recovery key, which signs the genesis. */
export function accountSeed(phrase: string): Uint8Array {
  return sha256Parts(SEED_CONTEXT, secretOfPhrase(phrase));
}

/** `type` is the encrypted one. Nothing in the result may depend on the release. */
export function accountGenesis(phrase: string, type: StoreType): Offered & { hash: Hash } {
  return createGenesis({
    type,
    schema: 1,
    signer: signerFromSeed(accountSeed(phrase)),
    hlc: { tick: () => ACCOUNT_TIMESTAMP },
    random: { bytes: (count) => nonceOf(keysOfPhrase(phrase).publicKey, count) },
    isByRecoveryKey: true,
  });
}

/** A thief cannot name another public key, whose phrase would then get into all future teams. */
export function isPhraseKeyOf({ history }: Store, phraseKey: Uint8Array): boolean {
  const { nonce } = parseGenesis(history.genesis.intention);
  return nonce.length >= 16 && equalBytes(nonce, nonceOf(phraseKey, nonce.length));
}

function nonceOf(phraseKey: Uint8Array, byteCount: number): Uint8Array {
  return sha256Parts(NONCE_CONTEXT, phraseKey).slice(0, byteCount);
}
