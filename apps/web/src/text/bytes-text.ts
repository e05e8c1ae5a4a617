/**
 * Converts bytes to text, hex or base64, and back.
 *
 * Invariants
 *  1. `readBytes` returns the bytes that were given to `writeBytes` with the same format.
 */
import { decodeUtf8 } from "@lattice/model/internal/untrusted-text";
import { toHex } from "@lattice/model/internal/bytes";
import { fromTypedHex } from "./hex.ts";

export type BytesForm = "text" | "hex" | "base64";
export const BYTES_FORMS: readonly BytesForm[] = ["text", "hex", "base64"];

// Control characters except line breaks and tabs, and characters that change the direction of text.
const UNPRINTABLE =
  /\r(?!\n)|[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f-\u009f\u2028\u2029\u202a-\u202e\u2066-\u2069]/;

/** Returns undefined if the bytes are not printable UTF-8. */
export function printableText(bytes: Uint8Array): string | undefined {
  const text = decodeUtf8(bytes);
  return text === undefined || UNPRINTABLE.test(text) ? undefined : text;
}

/** Returns the most readable format. */
export function naturalForm(bytes: Uint8Array): BytesForm {
  return printableText(bytes) === undefined ? "hex" : "text";
}

/** Returns undefined if the format cannot represent the bytes. */
export function writeBytes(bytes: Uint8Array, form: BytesForm): string | undefined {
  switch (form) {
    case "text":
      return printableText(bytes);
    case "hex":
      return toHex(bytes).replace(/(.{8})(?=.)/g, "$1 ");
    case "base64":
      return toBase64(bytes);
  }
}

/** Returns undefined if the text is invalid. */
export function readBytes(text: string, form: BytesForm): Uint8Array | undefined {
  switch (form) {
    case "text":
      return new TextEncoder().encode(text);
    case "hex":
      return fromTypedHex(text);
    case "base64":
      return fromBase64(text);
  }
}

export function toBase64(bytes: Uint8Array): string {
  let binary = "";
  for (const byte of bytes) binary += String.fromCharCode(byte);
  return btoa(binary);
}

/** Accepts missing padding and the URL-safe alphabet. */
function fromBase64(text: string): Uint8Array | undefined {
  const plain = text.replace(/\s+/g, "").replaceAll("-", "+").replaceAll("_", "/").replace(/=+$/, "");
  try {
    const binary = atob(plain);
    return Uint8Array.from(binary, (character) => character.charCodeAt(0));
  } catch {
    return undefined;
  }
}

/** Formats bytes as one line: as text if possible, otherwise as hex with 0x. Shortens long values. */
export function bytesLine(bytes: Uint8Array, lengthMax = 400): string {
  const head = bytes.length > lengthMax ? bytes.subarray(0, lengthMax) : bytes;
  const text = printableText(head) ?? (head === bytes ? undefined : cutText(head));
  const line = text === undefined ? `0x${toHex(head)}` : text.replace(/\s*[\n\t\r]+\s*/g, " ⏎ ");
  return head === bytes ? line : `${line}…`;
}

/** Tries to omit the last bytes, which may be part of a character. */
function cutText(bytes: Uint8Array): string | undefined {
  for (let cut = 1; cut < 4; cut++) {
    const text = printableText(bytes.subarray(0, bytes.length - cut));
    if (text !== undefined) return text;
  }
  return undefined;
}
