/**
 * A key's signed agreement to belong to a person (people.md §1). Without it, a member could claim the device of another, and its
 * own removal would take that device along.
 */
import {
  concatBytes,
  PUBKEY_BYTES,
  sha256Parts,
  utf8,
  type Hash,
  type PubKey,
  type Signer,
} from "@lattice/model";
import { weaver } from "@lattice/proto";
import { isSignedBy } from "./is-signed-by.ts";

export const KeyKind = weaver.KeyKind;
export type KeyKind = weaver.KeyKind;

const CONTEXT = utf8("lattice/consent/1");
const STANDING_CONTEXT = utf8("lattice/standing-consent/1");

export function signConsent(
  signer: Signer,
  genesisHash: Hash,
  { person, kind }: Omit<weaver.Consent, "signature">,
): weaver.Consent {
  return { person, kind, signature: signer.sign(signedBytes(genesisHash, { person, kind })) };
}

export function verifyConsent(member: Uint8Array, genesisHash: Hash, consent: weaver.Consent): boolean {
  const { person, kind, signature } = consent;
  const isWellFormed = person.length === PUBKEY_BYTES && kind in KeyKind;
  return isWellFormed && isSignedBy(member, signedBytes(genesisHash, consent), signature);
}

/** Lets any key of a person that has `device` add the signer, in any store. Returns the signature of such a consent. */
export function signStandingConsent(signer: Signer, device: PubKey): Uint8Array {
  return signer.sign(concatBytes(STANDING_CONTEXT, device));
}

/** The caller must check that the person has the device. */
export function verifyStandingConsent(
  member: Uint8Array,
  { person, kind, device, signature }: weaver.Consent,
): boolean {
  const isWellFormed =
    person.length === PUBKEY_BYTES && device?.length === PUBKEY_BYTES && kind === KeyKind.UNSPECIFIED;
  return isWellFormed && isSignedBy(member, concatBytes(STANDING_CONTEXT, device), signature);
}

function signedBytes(genesisHash: Hash, { person, kind }: Omit<weaver.Consent, "signature">): Uint8Array {
  return concatBytes(CONTEXT, sha256Parts(genesisHash, person, Uint8Array.of(kind)));
}
