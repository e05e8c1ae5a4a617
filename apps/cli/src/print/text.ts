/**
 * Makes text safe to print. Names, values and messages come from other nodes, and must not move the cursor,
 * change colors or imitate other output.
 */
import { decodeUtf8, escapeCode } from "@lattice/model/internal/untrusted-text";

// C0 and C1 controls, line and paragraph separators, and characters that change the direction of text.
const UNSAFE = /[\u0000-\u001f\u007f-\u009f\u2028\u2029\u202a-\u202e\u2066-\u2069]/;
const UNSAFE_ALL = new RegExp(UNSAFE, "g");
const UNSAFE_BUT_LAYOUT = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u2028\u2029\u202a-\u202e\u2066-\u2069]/;

const ESCAPES: Readonly<Record<string, string>> = { "\n": "\\n", "\t": "\\t", "\r": "\\r" };

/** Like `decodeUtf8`, but also returns undefined for control characters, except line breaks and tabs. */
export function decodePrintable(bytes: Uint8Array): string | undefined {
  const text = decodeUtf8(bytes);
  return text === undefined || UNSAFE_BUT_LAYOUT.test(text) ? undefined : text;
}

/** Returns the text on one line, with unsafe characters escaped. */
export function escapeText(text: string): string {
  return text.replace(UNSAFE_ALL, (character) => ESCAPES[character] ?? escapeCode(character));
}

/** Returns JSON on one line. It escapes the unsafe characters that JSON would allow. */
export function jsonText(value: unknown): string {
  return escapeText(JSON.stringify(value));
}

/** Like `escapeText`, but replaces line breaks by spaces. */
export function oneLine(text: string): string {
  return escapeText(text.trim().replace(/\s*[\r\n]+\s*/g, " "));
}
