/**
 * Lets a newcomer prove that it has an invite, without showing the secret.
 *
 * If no admin is online, any writer can let the newcomer in. That writer must not learn the secret, because it could then
 * admit anybody. So the secret is also the seed of a key pair. The invite in the store has the public key, and the
 * newcomer signs the store's genesis hash and its own identity with the private one. The proof is useless to anyone else.
 */
import {
  concatBytes,
  isIdentityKey,
  sha256,
  sha256Parts,
  SIGNATURE_BYTES,
  signerFromSeed,
  utf8,
  verifySignature,
  type Hash,
  type PubKey,
  type Signer,
} from "@lattice/model";

const CONTEXT = utf8("lattice/redeem/1");

/** Whom a proof admits, and to which store. */
export interface Redemption {
  readonly genesisHash: Hash;
  readonly member: Uint8Array;
}

export function inviteKey(secret: Uint8Array): PubKey {
  return inviteSigner(secret).publicKey;
}

/** The id of the invite that a token belongs to. */
export function inviteId({ secret, isKey }: { secret: Uint8Array; isKey?: boolean }): Hash {
  return isKey === true ? keyInviteId(inviteKey(secret)) : sha256(secret);
}

/** Any member can make an invite that is a key, so it must not choose the id. */
export function keyInviteId(key: Uint8Array): Hash {
  return sha256(key);
}

export function proveInvite(secret: Uint8Array, redemption: Redemption): Uint8Array {
  return inviteSigner(secret).sign(provenBytes(redemption));
}

export function verifyInviteProof(key: Uint8Array, proof: Uint8Array, redemption: Redemption): boolean {
  return (
    isIdentityKey(key) &&
    proof.length === SIGNATURE_BYTES &&
    verifySignature(key, provenBytes(redemption), proof)
  );
}

export function inviteSigner(secret: Uint8Array): Signer {
  return signerFromSeed(inviteSeed(secret));
}

/** It must differ from the hash of the secret, which all members know. */
export function inviteSeed(secret: Uint8Array): Uint8Array {
  return sha256Parts(CONTEXT, secret);
}

function provenBytes({ genesisHash, member }: Redemption): Uint8Array {
  return concatBytes(CONTEXT, sha256Parts(genesisHash, member));
}
