/**
 * The text of invites and links: a head, then the message and the first four bytes of its SHA-256 in base32 (RFC
 * 4648, lower case, no padding). The checksum distinguishes a mistyped token from an invalid one.
 */
import { concatBytes, equalBytes, sha256 } from "@lattice/model";
import { base32 } from "multiformats/bases/base32";
import { TOKEN_CHARS_MAX } from "./limits.ts";

const CHECKSUM_BYTES = 4;
/** Characters that mail programs and wrong encodings add: spaces, invisible marks and parts of a byte order mark. */
const INVISIBLE = /[\s\p{Cf}\ufffd]+/gu;
/** An app puts its invites after the address of its page. */
const PAGE = /^https?:\/\/[^#]*#/;

export function tokenText(head: string, message: Uint8Array): string {
  return head + base32.baseEncode(concatBytes(message, checksumOf(message)));
}

/** Returns what follows the head; undefined if the text has another head or is too long. */
export function tokenBody(head: string, text: string): string | undefined {
  const trimmed = text.replace(INVISIBLE, "").toLowerCase().replace(PAGE, "");
  return trimmed.startsWith(head) && trimmed.length <= TOKEN_CHARS_MAX
    ? trimmed.slice(head.length)
    : undefined;
}

/** Returns undefined if the body is incomplete or damaged. */
export function tokenMessage<Message>(
  type: { fromBinary(bytes: Uint8Array): Message },
  body: string,
): Message | undefined {
  // The decoder would skip padding.
  if (body.endsWith("=")) return undefined;
  try {
    const bytes = base32.baseDecode(body);
    const message = bytes.subarray(0, -CHECKSUM_BYTES);
    const isWhole = message.length > 0 && equalBytes(checksumOf(message), bytes.subarray(-CHECKSUM_BYTES));
    return isWhole ? type.fromBinary(message) : undefined;
  } catch {
    return undefined;
  }
}

function checksumOf(message: Uint8Array): Uint8Array {
  return sha256(message).subarray(0, CHECKSUM_BYTES);
}
