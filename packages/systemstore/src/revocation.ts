/** Names revocations, and signs the notice with which a reader leaves. */
import {
  concatBytes,
  equalBytes,
  isIdentityKey,
  sha256Parts,
  SIGNATURE_BYTES,
  utf8,
  verifySignature,
  type Hash,
  type Signer,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { NONCE_BYTES } from "./limits.ts";
import { Role } from "./roles.ts";

const CONTEXT = utf8("lattice/leave/1");

/** Other ops refer to a revocation by this name, because its id changes if its author corrects a wrong clock. */
export function revocationName(by: Uint8Array, nonce: Uint8Array): Uint8Array {
  return sha256Parts(by, nonce).slice(0, NONCE_BYTES);
}

/** Whether the field `after` of an op contains this name. */
export function isNamedIn(after: Uint8Array, name: Uint8Array): boolean {
  for (let at = 0; at < after.length; at += NONCE_BYTES)
    if (equalBytes(after.subarray(at, at + NONCE_BYTES), name)) return true;
  return false;
}

export function signNotice(signer: Signer, genesisHash: Hash, nonce: Uint8Array): weaver.StepDown {
  const signature = signer.sign(noticeBytes(genesisHash, nonce));
  return { member: signer.publicKey, role: Role.UNSPECIFIED, nonce, signature };
}

export function verifyNotice(
  { member, role, nonce, signature }: weaver.StepDown,
  genesisHash: Hash,
): boolean {
  if (role !== Role.UNSPECIFIED || nonce.length !== NONCE_BYTES || signature.length !== SIGNATURE_BYTES)
    return false;
  return isIdentityKey(member) && verifySignature(member, noticeBytes(genesisHash, nonce), signature);
}

function noticeBytes(genesisHash: Hash, nonce: Uint8Array): Uint8Array {
  return concatBytes(CONTEXT, sha256Parts(genesisHash, nonce));
}
