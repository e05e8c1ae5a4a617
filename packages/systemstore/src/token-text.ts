/** The text of invites and links: a head, then a message with its checksum in base32. */
import { concatBytes } from "@lattice/model";
import { tokensIn } from "@lattice/model/internal/pasted";
import { checksumOf, messageOf, wholeToken } from "@lattice/model/internal/whole-token";
import { base32 } from "multiformats/bases/base32";

export function tokenText(head: string, message: Uint8Array): string {
  return head + base32.baseEncode(concatBytes(message, checksumOf(message)));
}

/** Returns what follows the head of a pasted token: empty if it is damaged, and undefined if it has another head. */
export function tokenBody(head: string, text: string): string | undefined {
  const whole = wholeToken(text) ?? head;
  return tokensIn(text)[0]?.head === head ? whole.slice(head.length) : undefined;
}

/** Returns undefined if the body is incomplete or damaged. */
export function tokenMessage<Message>(
  type: { fromBinary(bytes: Uint8Array): Message },
  body: string,
): Message | undefined {
  const message = messageOf(body);
  try {
    return message && type.fromBinary(message);
  } catch {
    return undefined;
  }
}
