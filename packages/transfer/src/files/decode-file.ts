/** Text is UTF-8, or what a byte order mark or the user says. Nothing is guessed. */
import {
  getBOMEncoding,
  legacyHookDecode,
  normalizeEncoding,
  TextDecoder,
} from "@exodus/bytes/encoding-browser.js";
import type { ImportOptions } from "../options.ts";
import { refusal } from "../refusal.ts";

export interface TextFile {
  readonly text: string;
  /** Returns the fault of a part of the text that has undecodable bytes. */
  readonly faultOf: (part: string) => string | undefined;
}

/** The decoder writes this character for invalid bytes. */
const REPLACEMENT = "\ufffd";

export function decodeFile(bytes: Uint8Array, options: ImportOptions): TextFile {
  const { encoding = "utf-8", nameOption } = options;
  if ((normalizeEncoding(encoding) ?? "replacement") === "replacement")
    throw refusal(
      `${nameOption("encoding", encoding)} is unknown; examples: windows-1252, macintosh, shift_jis`,
    );

  const text = legacyHookDecode(bytes, encoding);
  // Workbooks, archives and unmarked UTF-16 have zeros near their start.
  const zeroAt = text.slice(0, 256).indexOf("\0");
  if (zeroAt >= 0)
    throw refusal(
      `line ${lineAt(text, zeroAt)} has a zero byte, so this is not a text file: unpack it, or save it as CSV in UTF-8; for UTF-16, add ${nameOption("encoding", "utf-16le")}`,
    );

  const marked = getBOMEncoding(bytes);
  const used = marked ?? encoding;
  if (!text.includes(REPLACEMENT) || isValid(bytes, used)) return { text, faultOf: () => undefined };
  const fault = `the text is not valid ${used.toUpperCase()}: ${marked ? "correct it" : otherEncodings(bytes, options)}`;
  // The cause is rarely in single lines, and undecodable names would mislead the checks of the layout.
  if (!options.skipInvalid) throw refusal(fault, lineAt(text, text.indexOf(REPLACEMENT)));
  return { text, faultOf: (part) => (part.includes(REPLACEMENT) ? fault : undefined) };
}

/** Any bytes are valid Windows-1252, so only a person who sees some words can tell whether that is the encoding. */
function otherEncodings(bytes: Uint8Array, { nameOption }: ImportOptions): string {
  const at = bytes.findIndex((byte) => byte > 0x7f);
  const around = legacyHookDecode(bytes.subarray(Math.max(0, at - 20), at + 4096), "windows-1252");
  const words = [...new Set(around.match(/\w{0,20}\P{ASCII}[\w\P{ASCII}]{0,20}/gu))].slice(0, 5).join(" ");
  return `add ${nameOption("encoding", "windows-1252")} if "${words}" is spelled right, or else name another encoding, such as windows-1250, windows-1251, macintosh or shift_jis`;
}

function lineAt(text: string, offset: number): number {
  const ends = text.slice(0, offset).matchAll(/\r\n?|\n/g);
  let line = 1;
  while (!ends.next().done) line++;
  return line;
}

/** In a valid file, the replacement character is content, which an export must bring back. */
function isValid(bytes: Uint8Array, encoding: string): boolean {
  try {
    new TextDecoder(encoding, { fatal: true }).decode(bytes);
    return true;
  } catch {
    // The decoder reports invalid bytes only by throwing.
    return false;
  }
}
