/**
 * Finds the encoding of an imported JSON Lines or CSV file, and decodes it.
 *
 * `--encoding` decides, or else the first bytes. Otherwise the file is UTF-8, with one exception: older
 * spreadsheets save Windows-1252. That is assumed only if the file is invalid as UTF-8, has no valid UTF-8
 * character beyond ASCII, and reads like Western text. In any other damaged file, only the damaged lines are
 * invalid.
 */
import { createHash } from "node:crypto";
import { TextDecoder } from "node:util";
import { LatticeError } from "@lattice/model";
import { UsageError } from "../errors.ts";
import type { InputFile } from "./input-file.ts";
import { findMojibake } from "./western-text.ts";

/**
 * The readers of JSON Lines and CSV refuse a longer record, so that they need not hold it in memory. The largest value
 * of a key-value store fits, even if all of it is escaped.
 */
export const RECORD_LENGTH_MAX = 4 << 20;

export interface TextFile {
  /** A hash of the bytes, which recognizes the same file in a later import. */
  readonly digest: string;
  /** Tells the user if the encoding is a guess. */
  readonly notes: readonly string[];
  /** Reads the text from its start. `activity` names the pass in the progress line. */
  parts(activity: string): AsyncIterable<string>;
  /** Returns a problem if part of this text could not be decoded. */
  problemOf(text: string): string | undefined;
}

export async function openText(file: InputFile, wanted: string | undefined): Promise<TextFile> {
  const start = await file.start();
  const known = wanted ?? detectedEncoding(start);
  const assumed = known ?? "utf-8";
  assertText(start, assumed);

  const { digest, isValid, hasWideText } = await scan(file, assumed);
  const isLegacy = known === undefined && !isValid && !hasWideText;
  const encoding = isLegacy ? "windows-1252" : assumed;
  if (isLegacy) await assertWesternText(decodeAll(file.chunks("reading"), encoding));

  const problem = `the text is not valid ${encoding.toUpperCase()}; correct it, or add --encoding`;
  return {
    digest,
    notes: isLegacy ? ["decoded as Windows-1252; --encoding chooses another encoding"] : [],
    parts: (activity) => decodeAll(file.chunks(activity), encoding),
    // The decoder replaces invalid bytes by U+FFFD. In a valid file, that character is real.
    problemOf: (text) => (!isValid && text.includes("\ufffd") ? problem : undefined),
  };
}

/**
 * Binary files have zeros near their start. The bytes are decoded first, because text in UTF-16 has zero bytes too.
 * This is also where an unknown `--encoding` is refused.
 */
function assertText(start: Uint8Array, encoding: string): void {
  const text = decoderOf(encoding).decode(start.subarray(0, 256));
  if (text.includes("\0"))
    throw new LatticeError("invalid-argument", "not a text file: unpack it, or save it as CSV in UTF-8");
}

async function assertWesternText(parts: AsyncIterable<string>): Promise<void> {
  const mojibake = await findMojibake(parts);
  if (mojibake === undefined) return;
  throw new LatticeError(
    "invalid-argument",
    `the text is not UTF-8, and as Windows-1252 it reads "${mojibake}": add --encoding, such as windows-1251, windows-1250, macintosh or shift_jis`,
  );
}

/** Looks for a byte order mark, or for the zero byte that an ASCII character has in UTF-16. */
function detectedEncoding([first, second, third]: Uint8Array): string | undefined {
  if (first === 0xef && second === 0xbb && third === 0xbf) return "utf-8";
  if ((first === 0xff && second === 0xfe) || second === 0) return "utf-16le";
  return (first === 0xfe && second === 0xff) || first === 0 ? "utf-16be" : undefined;
}

function decoderOf(encoding: string): TextDecoder {
  try {
    return new TextDecoder(encoding);
  } catch {
    throw new UsageError(
      `--encoding: "${encoding}" is unknown; examples: utf-8, windows-1250, macintosh, shift_jis`,
    );
  }
}

/** Reads all of the file. `hasWideText` says whether any character beyond ASCII decodes correctly. */
async function scan(
  file: InputFile,
  encoding: string,
): Promise<{ digest: string; isValid: boolean; hasWideText: boolean }> {
  const hash = createHash("sha256");
  // The strict decoder stops at the first error, but `hasWideText` is about all of the file, so it needs a second one.
  const strict = new TextDecoder(encoding, { fatal: true });
  const lenient = new TextDecoder(encoding);
  let isValid = true;
  let hasWideText = false;
  for await (const chunk of file.chunks("reading")) {
    hash.update(chunk);
    isValid &&= decodes(strict, chunk);
    // The range ends before U+FFFD, which replaces invalid bytes.
    hasWideText ||= /[\u0080-\ufffc]/.test(lenient.decode(chunk, { stream: true }));
  }
  return { digest: hash.digest("hex"), isValid: isValid && decodes(strict, undefined), hasWideText };
}

/** An undefined chunk ends the stream, which fails if the last character is cut off. */
function decodes(decoder: TextDecoder, chunk: Uint8Array | undefined): boolean {
  try {
    decoder.decode(chunk, { stream: chunk !== undefined });
    return true;
  } catch {
    // The decoder reports invalid text only by throwing.
    return false;
  }
}

async function* decodeAll(chunks: AsyncIterable<Uint8Array>, encoding: string): AsyncGenerator<string> {
  const decoder = new TextDecoder(encoding);
  for await (const chunk of chunks) yield decoder.decode(chunk, { stream: true });
  // If the file ends within a character, this yields U+FFFD, so that its line counts as damaged.
  yield decoder.decode();
}
