/** An operator's leave for one account to add teams. A token carries it, signed, and it is valid for one keeper only. */
import {
  concatBytes,
  LatticeError,
  SIGNATURE_BYTES,
  utf8,
  verifySignature,
  type PubKey,
  type Signer,
} from "@lattice/model";
import { encodeKeeperToken } from "@lattice/node/internal/keeper";
import { keepers } from "@lattice/proto";

export type Grant = keepers.KeeperGrant;

/** Where a keeper is. */
export interface KeeperAddress {
  readonly identity: PubKey;
  readonly addresses: readonly string[];
}

const CONTEXT = utf8("lattice/keeper-grant/1");
const NOTHING = new Uint8Array(0);

/** Without a grant, the token is only of use to those on the allow list. */
export function makeToken(
  { identity, addresses }: KeeperAddress,
  signed?: { grant: Grant; tokenKey: Signer },
): string {
  const grant = signed === undefined ? NOTHING : keepers.KeeperGrant.toBinary(signed.grant);
  const signature = signed?.tokenKey.sign(concatBytes(CONTEXT, identity, grant)) ?? NOTHING;
  return encodeKeeperToken({ identity, addresses: [...addresses], grant, signature });
}

/** Takes untrusted input. Throws `permission-denied`. */
export function verifyGrant(
  { grant: bytes, signature }: Pick<keepers.KeepRequest, "grant" | "signature">,
  { identity, tokenKey, nowMs }: { identity: PubKey; tokenKey: PubKey; nowMs: number },
): Grant {
  const signed = concatBytes(CONTEXT, identity, bytes);
  if (signature.length !== SIGNATURE_BYTES || !verifySignature(tokenKey, signed, signature))
    throw new LatticeError("permission-denied", "its operator has not signed this token: ask for a new one");
  const grant = decodeGrant(bytes);
  if (grant.expiresMs > nowMs) return grant;
  throw new LatticeError("permission-denied", "the token has expired: ask the operator for a new one");
}

/** Does not check the signature. */
export function decodeGrant(bytes: Uint8Array): Grant {
  return keepers.KeeperGrant.fromBinary(bytes);
}
