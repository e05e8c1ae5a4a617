/**
 * Measures, encodes and decodes UTF-8. Core; no I/O.
 *
 * The limits of tables are in bytes, and keys and values are stored as UTF-8. So these functions run for each cell of
 * an import and each row of a scan. All their special cases are for speed, and give the same result as the general way.
 */
import { utf8 } from "@lattice/model";

const BEYOND_ASCII = /[^\0-\x7f]/;
/** A UTF-16 code unit takes at most this many bytes in UTF-8. */
const BYTES_PER_UNIT_MAX = 3;
/** Up to this many code units, a loop is faster than calling a regular expression. */
const SHORT_UNIT_COUNT = 16;
/** Up to this many bytes, a loop is faster than calling a `TextDecoder`. */
const SHORT_BYTES = 12;

/** `ignoreBOM` keeps a byte order mark at the start as part of the text. By default, a decoder drops it. */
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** Whether a text has at most `bytesMax` bytes in UTF-8. Most texts are so short that they need no counting. */
export function fitsInBytes(text: string, bytesMax: number): boolean {
  return byteCountMax(text) <= bytesMax || byteCount(text) <= bytesMax;
}

export function byteCountMax(text: string): number {
  return BYTES_PER_UNIT_MAX * text.length;
}

/**
 * The length of a text in UTF-8, without encoding it. It requires valid Unicode, as names and canonical JSON are: a
 * lone surrogate counts as two bytes here, but is encoded as three.
 */
export function byteCount(text: string): number {
  let count = text.length;
  // A text in ASCII has one byte for each code unit.
  if (count > SHORT_UNIT_COUNT && !BEYOND_ASCII.test(text)) return count;

  // Each code unit has been counted as one byte, so the loop adds only the further ones.
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    if (unit < 0x80) continue;
    // A surrogate is half of a character of four bytes.
    const hasTwoBytes = unit < 0x800 || (unit & 0xf800) === 0xd800;
    count += hasTwoBytes ? 1 : 2;
  }
  return count;
}

/** Encodes a text into `out`, which must have room for it from `from` on. Returns the number of bytes. */
export function writeUtf8(text: string, out: Uint8Array, from: number): number {
  // Copying ASCII letter by letter saves an array for its encoding.
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    if (unit >= 0x80) {
      const bytes = utf8(text);
      out.set(bytes, from);
      return bytes.length;
    }
    out[from + at] = unit;
  }
  return text.length;
}

/** Decodes the bytes from `from` up to, but without, `to`. */
export function decodeUtf8(bytes: Uint8Array, from = 0, to: number = bytes.length): string {
  if (to - from <= SHORT_BYTES) {
    let text = "";
    for (let at = from; at < to && bytes[at]! < 0x80; at++) text += String.fromCharCode(bytes[at]!);
    const isAscii = text.length === to - from;
    if (isAscii) return text;
  }
  // If all bytes are wanted, this saves creating a view.
  return decoder.decode(to - from === bytes.length ? bytes : bytes.subarray(from, to));
}
