/** Finds the encoding of a text file and decodes it. */
import { createHash } from "node:crypto";
import { TextDecoder } from "node:util";
import { LatticeError } from "@lattice/model";
import { UsageError } from "../errors.ts";
import type { InputFile } from "./input-file.ts";
import { findMojibake } from "./western-text.ts";

/** Longer records are not held in memory. The largest value fits even if all of it is escaped. */
export const RECORD_LENGTH_MAX = 4 << 20;

export interface TextFile {
  /** A hash of the bytes. */
  readonly digest: string;
  /** Guesses, one line each. */
  readonly notes: readonly string[];
  parts(activity: string): AsyncIterable<string>;
  /** Returns a problem if part of this text could not be decoded. */
  problemOf(text: string): string | undefined;
}

/** Without a byte order mark, a file is Windows-1252 only if none of it looks like UTF-8, and it reads like Western text. */
export async function openText(file: InputFile, wanted: string | undefined): Promise<TextFile> {
  const start = await file.start();
  const known = wanted ?? detectedEncoding(start);
  if (
    decoderOf(known ?? "utf-8")
      .decode(start.subarray(0, 256))
      .includes("\0")
  )
    throw new LatticeError("invalid-argument", "not a text file: unpack it, or save it as CSV in UTF-8");
  const { digest, isValid, hasWideText } = await scan(file, known ?? "utf-8");
  const isLegacy = known === undefined && !isValid && !hasWideText;
  const encoding = isLegacy ? "windows-1252" : (known ?? "utf-8");
  const mojibake = isLegacy ? await findMojibake(decodeAll(file.chunks("reading"), encoding)) : undefined;
  if (mojibake !== undefined)
    throw new LatticeError(
      "invalid-argument",
      `the text is not UTF-8, and as Windows-1252 it reads "${mojibake}": add --encoding, such as windows-1251, windows-1250, macintosh or shift_jis`,
    );
  const problem = `the text is not valid ${encoding.toUpperCase()}; correct it, or add --encoding`;
  return {
    digest,
    notes: isLegacy ? ["decoded as Windows-1252; --encoding chooses another encoding"] : [],
    parts: (activity) => decodeAll(file.chunks(activity), encoding),
    problemOf: (text) => (!isValid && text.includes("\ufffd") ? problem : undefined),
  };
}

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

async function scan(
  file: InputFile,
  encoding: string,
): Promise<{ digest: string; isValid: boolean; hasWideText: boolean }> {
  const hash = createHash("sha256");
  const strict = new TextDecoder(encoding, { fatal: true });
  const lenient = new TextDecoder(encoding);
  let isValid = true;
  let hasWideText = false;
  for await (const chunk of file.chunks("reading")) {
    hash.update(chunk);
    isValid &&= decodes(strict, chunk);
    hasWideText ||= /[\u0080-\ufffc]/.test(lenient.decode(chunk, { stream: true }));
  }
  return { digest: hash.digest("hex"), isValid: isValid && decodes(strict, undefined), hasWideText };
}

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
  yield decoder.decode();
}
