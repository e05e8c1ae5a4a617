/**
 * A key's signed agreement to belong to a person (people.md §1). Without it, a member could claim the device of another, and its
 * own removal would take that device along.
 */
import {
  bytesKey,
  concatBytes,
  isIdentityKey,
  PUBKEY_BYTES,
  sha256Parts,
  SIGNATURE_BYTES,
  utf8,
  verifySignature,
  type Hash,
  type Signer,
} from "@lattice/model";
import { weaver } from "@lattice/proto";
import { CONSENT_VERDICTS_MAX } from "../limits.ts";

export const KeyKind = weaver.KeyKind;
export type KeyKind = weaver.KeyKind;

const CONTEXT = utf8("lattice/consent/1");
/** Each change of the members folds all admissions again. A verdict depends only on its key here. */
const verdicts = new Map<string, boolean>();

export function signConsent(
  signer: Signer,
  genesisHash: Hash,
  { person, kind }: Omit<weaver.Consent, "signature">,
): weaver.Consent {
  return { person, kind, signature: signer.sign(signedBytes(genesisHash, { person, kind })) };
}

export function verifyConsent(member: Uint8Array, genesisHash: Hash, consent: weaver.Consent): boolean {
  const { person, kind, signature } = consent;
  const isWellFormed =
    member.length === PUBKEY_BYTES && person.length === PUBKEY_BYTES && signature.length === SIGNATURE_BYTES;
  if (!isWellFormed || !(kind in KeyKind)) return false;
  const key = bytesKey(concatBytes(member, genesisHash, person, signature, Uint8Array.of(kind)));
  let verdict = verdicts.get(key);
  if (verdict === undefined) {
    if (verdicts.size >= CONSENT_VERDICTS_MAX) verdicts.clear();
    verdict = isIdentityKey(member) && verifySignature(member, signedBytes(genesisHash, consent), signature);
    verdicts.set(key, verdict);
  }
  return verdict;
}

function signedBytes(genesisHash: Hash, { person, kind }: Omit<weaver.Consent, "signature">): Uint8Array {
  return concatBytes(CONTEXT, sha256Parts(genesisHash, person, Uint8Array.of(kind)));
}
