/**
 * The text of a `$base`. It starts with a letter, so no spreadsheet takes it for a number or a formula. Its checksum
 * needs no key, so a damaged cell is told from that of another table.
 */
import { fromBase64url, toBase64url } from "@exodus/bytes/base64.js";
import { crc32, utf8 } from "@lattice/model";

/** A whole number of 48 bits. */
export type Word = number;

export const WORD_BYTES = 6;

/** Each part is a list of words, with eight letters for each. */
export interface MarkCell {
  /** The same in all lines of an export: the salt's two words, the origin's tag, the sum, and each column's tag. */
  readonly head: string;
  /** The tags of the id, of the row, and of each cell. */
  readonly body: string;
}

const CELL = /^b2\.([\w-]{32,})\.([\w-]{16,})\.[\da-z]+$/;

export function encodeMarkCell({ head, body }: MarkCell): string {
  const text = `b2.${head}.${body}`;
  return `${text}.${crc32(utf8(text)).toString(36)}`;
}

/** Returns undefined if the cell is not as an export has written it. */
export function decodeMarkCell(cell: string): MarkCell | undefined {
  const [, head, body] = CELL.exec(cell) ?? [];
  if (head === undefined || body === undefined) return undefined;
  const hasTagForEachColumn = head.length % 8 === 0 && head.length - 32 === body.length - 16;
  return hasTagForEachColumn && encodeMarkCell({ head, body }) === cell ? { head, body } : undefined;
}

export function encodeWords(words: readonly Word[]): string {
  const view = new DataView(new ArrayBuffer(words.length * WORD_BYTES));
  for (const [at, word] of words.entries()) {
    view.setUint16(at * WORD_BYTES, word / 2 ** 32);
    view.setUint32(at * WORD_BYTES + 2, word);
  }
  return toBase64url(new Uint8Array(view.buffer));
}

export function decodeWords(text: string): Word[] {
  const bytes = fromBase64url(text);
  const words: Word[] = [];
  for (let at = 0; at < bytes.length / WORD_BYTES; at++) words.push(wordAt(bytes, at));
  return words;
}

export function wordAt(bytes: Uint8Array, index: number): Word {
  let word = 0;
  for (let at = 0; at < WORD_BYTES; at++) word = word * 256 + bytes[index * WORD_BYTES + at]!;
  return word;
}
