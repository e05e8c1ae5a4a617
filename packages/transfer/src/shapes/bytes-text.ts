/**
 * Keys, their values and the entries of logs are bytes, and a row has texts. Bytes that are plain text stand for
 * themselves. All others, and the empty value, become a sign and their base64. So each has exactly one text, which is
 * never empty.
 */
import { fromBase64, toBase64 } from "@exodus/bytes/base64.js";
import { equalBytes, toHex, utf8 } from "@lattice/model/internal/bytes";
import { refusal } from "../refusal.ts";

/** The one field of a key or an entry. */
export const VALUE = "value";

const SIGN = "\ufffd";
/** Stands for the value of a key that has a file. */
export const A_FILE = `${SIGN}(a file)`;
/** U+FFFD looks like damage. Control characters except tab and line feed do not survive editors. */
const NOT_PLAIN = /[^\P{Cc}\t\n]|\ufffd|^$/u;
/** It gives U+FFFD for what is not UTF-8. */
const DECODER = new TextDecoder("utf-8", { ignoreBOM: true });

export function textOfBytes(bytes: Uint8Array): string {
  const text = DECODER.decode(bytes);
  return NOT_PLAIN.test(text) ? SIGN + toBase64(bytes) : text;
}

/** Returns the text for the UTF-8 of a cell. */
export function textOfPlain(cell: string): string {
  return NOT_PLAIN.test(cell) ? textOfBytes(utf8(cell)) : cell;
}

/** Invalid base64 is kept, because a spreadsheet may have cut it. `bytesOfText` refuses it, if it is to be written. */
export function textOfBase64(cell: string): string {
  const bytes = bytesOfBase64(cell);
  return bytes === undefined ? SIGN + cell : textOfBytes(bytes);
}

export function bytesOfText(text: string): Uint8Array {
  const encoded = base64In(text);
  const bytes = encoded === undefined ? utf8(text) : bytesOfBase64(encoded);
  if (bytes === undefined) throw refusal("the base64 of the line is not valid");
  return bytes;
}

/** Returns undefined for plain text. */
export function base64In(text: string): string | undefined {
  return text.startsWith(SIGN) ? text.slice(SIGN.length) : undefined;
}

/** Padding may be missing. Returns undefined if the text is not base64. */
export function bytesOfBase64(encoded: string): Uint8Array | undefined {
  try {
    return fromBase64(encoded, { padding: "both" });
  } catch {
    return undefined;
  }
}

/** Returns a key or a value for people: bytes that are not UTF-8 are in hex. The caller escapes control characters. */
export function shownText(text: string): string {
  const encoded = base64In(text);
  const bytes = encoded === undefined ? undefined : bytesOfBase64(encoded);
  if (bytes === undefined) return encoded ?? text;
  const decoded = DECODER.decode(bytes);
  return equalBytes(utf8(decoded), bytes) ? decoded : `0x${toHex(bytes)}`;
}
