/**
 * The text of invites and links: a head, then the message and the first four bytes of its SHA-256 in base32 (RFC
 * 4648, lower case, no padding). The checksum distinguishes a mistyped token from an invalid one.
 */
import { concatBytes, equalBytes, sha256 } from "@lattice/model";
import { TOKEN_CHARS_MAX } from "./limits.ts";

const CHECKSUM_BYTES = 4;
/** Characters that mail programs and wrong encodings add: spaces, invisible marks and parts of a byte order mark. */
const INVISIBLE = /[\s\p{Cf}\ufffd]+/gu;
const ALPHABET = "abcdefghijklmnopqrstuvwxyz234567";

export function tokenText(head: string, message: Uint8Array): string {
  return head + encodeBase32(concatBytes(message, checksumOf(message)));
}

/** Returns what follows the head; undefined if the text has another head or is too long. */
export function tokenBody(head: string, text: string): string | undefined {
  const trimmed = text.replace(INVISIBLE, "").toLowerCase();
  return trimmed.startsWith(head) && trimmed.length <= TOKEN_CHARS_MAX
    ? trimmed.slice(head.length)
    : undefined;
}

/** Returns undefined if the body is incomplete or damaged. */
export function tokenMessage<Message>(
  type: { fromBinary(bytes: Uint8Array): Message },
  body: string,
): Message | undefined {
  const bytes = decodeBase32(body);
  if (bytes === undefined || bytes.length <= CHECKSUM_BYTES) return undefined;
  const message = bytes.subarray(0, -CHECKSUM_BYTES);
  if (!equalBytes(checksumOf(message), bytes.subarray(-CHECKSUM_BYTES))) return undefined;
  try {
    return type.fromBinary(message);
  } catch {
    return undefined;
  }
}

function checksumOf(message: Uint8Array): Uint8Array {
  return sha256(message).subarray(0, CHECKSUM_BYTES);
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
