/**
 * Helps to show names and values that come from other nodes. The command and the node's page each decide
 * which characters are unsafe, because a terminal and a browser are misled by different ones.
 */
import { cutText } from "./cut-text.ts";

/** Two such names make an invite at most 164 characters longer, which matters for its QR code. */
const INVITE_NAME_BYTES_MAX = 48;

const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Returns undefined if the bytes are not UTF-8. Encoding the text gives exactly these bytes. */
export function decodeUtf8(bytes: Uint8Array): string | undefined {
  try {
    return decoder.decode(bytes);
  } catch {
    // The decoder reports invalid text only by throwing.
    return undefined;
  }
}

/** Writes one UTF-16 code unit as an escape of JSON, such as `\u001b`. */
export function escapeCode(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

/**
 * Quotes a word for sh, bash, zsh and fish, if necessary. Backslashes stay outside of the quotes, because fish reads
 * them as escapes inside. zsh expands a word that starts with "=", and fish one that starts with "%".
 */
export function shellWord(word: string): string {
  if (/^(?![=%])[\p{L}\p{N}_@%+:,./=-]+$/u.test(word)) return word;
  return `'${word.replace(/['\\]/g, "'\\$&'")}'`;
}

/**
 * Returns a name as an invite may show it: one short line, without characters that are invisible or reorder the text
 * around them. The two joiners stay, because Persian and emoji need them. Undefined if nothing visible is left.
 */
export function nameInInvite(name = ""): string | undefined {
  const line = name
    .replace(/(?![\u200c\u200d])[\p{Cf}\p{Cs}]/gu, "")
    .replace(/[\s\p{Cc}]+/gu, " ")
    .trim();
  const encoder = new TextEncoder();
  const shown = cutText(line, INVITE_NAME_BYTES_MAX, (character) => encoder.encode(character).length);
  return /[^ \p{DI}]/u.test(shown) ? shown : undefined;
}
