/**
 * The token of an invite: `lattice1`, then the message and the first four bytes of its SHA-256 in base32 (RFC
 * 4648, lower case, no padding). The checksum distinguishes a mistyped token from an invalid one.
 */
import {
  equalBytes,
  isHash,
  isIdentityKey,
  LatticeError,
  sha256,
  concatBytes,
  type Hash,
  type PubKey,
} from "@lattice/model";
import { sync } from "@lattice/proto";
import {
  EXPIRES_MS_MAX,
  SECRET_BYTES,
  TOKEN_ADDRESSES_MAX,
  TOKEN_CHARS_MAX,
  TOKEN_HELPERS_CHARS_MAX,
  TOKEN_HELPERS_MAX,
} from "./limits.ts";
import { roleName, type Role } from "./roles.ts";

const HEAD = "lattice1";
const CHECKSUM_BYTES = 4;
/** Characters that mail programs and wrong encodings add: spaces, invisible marks and parts of a byte order mark. */
const INVISIBLE = /[\s\p{Cf}\ufffd]+/gu;
const ALPHABET = "abcdefghijklmnopqrstuvwxyz234567";

/** The content of a token. */
export interface InviteToken {
  readonly genesisHash: Hash;
  readonly inviter: PubKey;
  readonly addresses: readonly string[];
  readonly secret: Uint8Array;
  readonly role: Role;
  readonly expiresMs: number;
  /** Other members that a newcomer can turn to, best first. */
  readonly helpers?: readonly InviteHelper[];
}

export interface InviteHelper {
  readonly peer: PubKey;
  readonly addresses: readonly string[];
  /** An admin can admit. Other members can only relay. */
  readonly admits: boolean;
}

/** Includes as many helpers and addresses as fit. */
export function encodeInviteToken(token: InviteToken): string {
  for (const helpers = token.helpers?.slice(0, TOKEN_HELPERS_MAX) ?? []; helpers.length > 0; helpers.pop()) {
    const text = encodeToken(token, token.addresses.slice(0, TOKEN_ADDRESSES_MAX), helpers);
    if (text.length <= TOKEN_HELPERS_CHARS_MAX) return text;
  }
  for (let count = Math.min(token.addresses.length, TOKEN_ADDRESSES_MAX); ; count--) {
    const text = encodeToken(token, token.addresses.slice(0, count), []);
    if (count === 0 || text.length <= TOKEN_CHARS_MAX) return text;
  }
}

function encodeToken(token: InviteToken, addresses: string[], helpers: readonly InviteHelper[]): string {
  const entries = helpers.map((helper) => ({
    ...helper,
    addresses: helper.addresses.slice(0, TOKEN_ADDRESSES_MAX),
  }));
  const message = sync.InviteToken.toBinary({
    genesisHash: token.genesisHash,
    inviter: token.inviter,
    addresses,
    secret: token.secret,
    role: token.role,
    expiresMs: BigInt(token.expiresMs),
    admins: entries.filter(({ admits }) => admits),
    relays: entries.filter(({ admits }) => !admits),
  });
  return HEAD + encodeBase32(concatBytes(message, sha256(message).subarray(0, CHECKSUM_BYTES)));
}

/** Throws `invite-invalid` if the token is incomplete or damaged. */
export function decodeInviteToken(text: string): InviteToken {
  const trimmed = text.replace(INVISIBLE, "").toLowerCase();
  if (!trimmed.startsWith(HEAD) || trimmed.length > TOKEN_CHARS_MAX) {
    throw new LatticeError("invite-invalid", `this is not an invite: invites start with "${HEAD}"`);
  }
  const bytes = decodeBase32(trimmed.slice(HEAD.length));
  const damaged = new LatticeError(
    "invite-invalid",
    "the invite is incomplete or damaged: copy all of it, or ask for a new one",
  );
  if (bytes === undefined || bytes.length <= CHECKSUM_BYTES) throw damaged;
  const message = bytes.subarray(0, -CHECKSUM_BYTES);
  if (!equalBytes(sha256(message).subarray(0, CHECKSUM_BYTES), bytes.subarray(-CHECKSUM_BYTES)))
    throw damaged;
  return checkFields(parseMessage(message, damaged), damaged);
}

function parseMessage(message: Uint8Array, damaged: LatticeError): sync.InviteToken {
  try {
    return sync.InviteToken.fromBinary(message);
  } catch {
    throw damaged;
  }
}

function checkFields(token: sync.InviteToken, damaged: LatticeError): InviteToken {
  const { genesisHash, inviter, secret, role } = token;
  const expiresMs = Number(token.expiresMs);
  if (!isHash(genesisHash) || !isIdentityKey(inviter) || secret.length !== SECRET_BYTES) throw damaged;
  if (roleName(role) === "" || token.addresses.length > TOKEN_ADDRESSES_MAX) throw damaged;
  if (expiresMs > EXPIRES_MS_MAX) throw damaged;
  const helpers = [...token.admins, ...token.relays].map(({ peer, addresses }, at) => {
    if (at >= TOKEN_HELPERS_MAX || !isIdentityKey(peer) || addresses.length > TOKEN_ADDRESSES_MAX)
      throw damaged;
    return { peer, addresses, admits: at < token.admins.length };
  });
  return {
    genesisHash,
    inviter,
    secret,
    role,
    addresses: token.addresses,
    expiresMs,
    ...(helpers.length > 0 && { helpers }),
  };
}

function encodeBase32(bytes: Uint8Array): string {
  let text = "";
  let buffer = 0;
  let bits = 0;
  for (const byte of bytes) {
    buffer = (buffer << 8) | byte;
    bits += 8;
    while (bits >= 5) {
      bits -= 5;
      text += ALPHABET[(buffer >> bits) & 31];
    }
    buffer &= (1 << bits) - 1;
  }
  return bits === 0 ? text : text + ALPHABET[(buffer << (5 - bits)) & 31];
}

/** Returns undefined if the text has invalid characters or extra bits that are not zero. */
function decodeBase32(text: string): Uint8Array | undefined {
  const out: number[] = [];
  let buffer = 0;
  let bits = 0;
  for (const character of text) {
    const value = ALPHABET.indexOf(character);
    if (value < 0) return undefined;
    buffer = (buffer << 5) | value;
    bits += 5;
    if (bits < 8) continue;
    bits -= 8;
    out.push(buffer >> bits);
    buffer &= (1 << bits) - 1;
  }
  return bits < 5 && buffer === 0 ? Uint8Array.from(out) : undefined;
}
