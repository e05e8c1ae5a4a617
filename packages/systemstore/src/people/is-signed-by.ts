import {
  bytesKey,
  concatBytes,
  isIdentityKey,
  PUBKEY_BYTES,
  SIGNATURE_BYTES,
  verifyIntention,
  verifySignature,
  type Intention,
} from "@lattice/model";
import { CONSENT_VERDICTS_MAX } from "../limits.ts";

const verdicts = new Map<string, boolean>();

/** Remembers its verdicts, because each change of the members folds all admissions again. The message must be short. */
export function isSignedBy(key: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  if (key.length !== PUBKEY_BYTES || signature.length !== SIGNATURE_BYTES) return false;
  const name = bytesKey(concatBytes(key, signature, message));
  return remembered(`message ${name}`, () => isIdentityKey(key) && verifySignature(key, message, signature));
}

/** Like `isSignedBy`, for the genesis of a child store. */
export function isSignedByAuthor({ author, hash }: Intention, signature: Uint8Array): boolean {
  if (signature.length !== SIGNATURE_BYTES) return false;
  const name = bytesKey(concatBytes(author, signature, hash));
  return remembered(
    `intention ${name}`,
    () => isIdentityKey(author) && verifyIntention(author, hash, signature),
  );
}

function remembered(name: string, verify: () => boolean): boolean {
  let verdict = verdicts.get(name);
  if (verdict === undefined) {
    if (verdicts.size >= CONSENT_VERDICTS_MAX) verdicts.clear();
    verdicts.set(name, (verdict = verify()));
  }
  return verdict;
}
