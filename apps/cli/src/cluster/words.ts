/** Parses key ranges, numbers and ids from the command line. */
import { prefixEnd } from "@lattice/model";
import { bytesOfWord } from "../fields/bytes.ts";
import { UsageError } from "../errors.ts";

/** In etcd, this end means "all keys from here on". */
const TO_THE_END = Uint8Array.of(0);
const NOTHING = new Uint8Array(0);

export interface RangeWords {
  readonly key: string;
  readonly end?: string | undefined;
  readonly isPrefix: boolean;
  readonly isFromKey: boolean;
}

export interface KeyRange {
  readonly key: Uint8Array;
  /** Empty for a single key. */
  readonly rangeEnd: Uint8Array;
}

/**
 * Returns the range for a single key, for keys before END, with a prefix, or from a key on. An empty key
 * means the first key.
 */
export function rangeOfWords({ key: word, end, isPrefix, isFromKey }: RangeWords): KeyRange {
  const ways = [end !== undefined, isPrefix, isFromKey].filter(Boolean).length;
  if (ways > 1) throw new UsageError("use only one of END, --prefix and --from-key");
  const key = bytesOfWord(word, "key");
  if (isPrefix) return key.length === 0 ? everything() : { key, rangeEnd: prefixEnd(key) ?? TO_THE_END };
  if (isFromKey) return key.length === 0 ? everything() : { key, rangeEnd: TO_THE_END };
  if (end === undefined) return { key, rangeEnd: NOTHING };
  return { key, rangeEnd: bytesOfWord(end, "end") };
}

function everything(): KeyRange {
  return { key: TO_THE_END, rangeEnd: TO_THE_END };
}

export function wholeNumber(text: string, name: string): bigint {
  if (!/^\d{1,19}$/.test(text)) throw new UsageError(`${name}: "${text}" is not a whole number`);
  return BigInt(text);
}

export function maybeWholeNumber(text: string | undefined, name: string): bigint | undefined {
  return text === undefined ? undefined : wholeNumber(text, name);
}

/** Parses an id, which is written in hex. */
export function idOfWord(text: string, name: string): bigint {
  const digits = text.startsWith("0x") ? text.slice(2) : text;
  if (!/^[0-9a-fA-F]{1,16}$/.test(digits))
    throw new UsageError(`${name}: "${text}" is not an id; ids are hexadecimal`);
  return BigInt(`0x${digits}`);
}

export function idText(id: bigint): string {
  return BigInt.asUintN(64, id).toString(16);
}
