import {
  bytesKey,
  concatBytes,
  isIdentityKey,
  PUBKEY_BYTES,
  SIGNATURE_BYTES,
  verifySignature,
} from "@lattice/model";
import { CONSENT_VERDICTS_MAX } from "../limits.ts";

const verdicts = new Map<string, boolean>();

/** Remembers its verdicts, because each change of the members folds all admissions again. The message must be short. */
export function isSignedBy(key: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  if (key.length !== PUBKEY_BYTES || signature.length !== SIGNATURE_BYTES) return false;
  const name = bytesKey(concatBytes(key, signature, message));
  let verdict = verdicts.get(name);
  if (verdict === undefined) {
    if (verdicts.size >= CONSENT_VERDICTS_MAX) verdicts.clear();
    verdicts.set(name, (verdict = isIdentityKey(key) && verifySignature(key, message, signature)));
  }
  return verdict;
}
