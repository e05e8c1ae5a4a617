/** Converts between JSON values and the words that people type and read: JSON if a word is JSON, and otherwise text. */
import { isRepeated, jsonFormOf } from "@lattice/rpc/reflecting";
import type { FieldInfo } from "@protobuf-ts/runtime";
import { UsageError } from "../errors.ts";
import type { Json } from "./json.ts";
import type { MessageType } from "./message.ts";

/** A double holds every decimal number with this many digits. */
const EXACT_DIGIT_COUNT = 15;

/** Returns the field of a request that takes the words NAME=VALUE. */
export function pairsFieldOf({ fields }: Pick<MessageType, "fields">): FieldInfo | undefined {
  return fields.find((field) => jsonFormOf(field) === "object" && !isRepeated(field));
}

/** Returns undefined if the word is text. Codes such as `007` and `12e34`, and numbers that would be rounded, are text. */
export function jsonOfWord(word: string): Json | undefined {
  if (/^-?\d/.test(word)) return isExactNumber(word) ? Number(word) : undefined;
  if (!/^(true|false|null|".*"|\[.*\]|\{.*\})$/s.test(word)) return undefined;
  try {
    return JSON.parse(word) as Json;
  } catch {
    // Text may start with a quote or a bracket too.
    return undefined;
  }
}

export function valueOfWord(word: string): Json {
  const json = jsonOfWord(word);
  return json === undefined ? word : json;
}

/** The inverse of `valueOfWord`. A text gets quotes if it would be misread or overlooked. */
export function wordOfValue(value: Json): string {
  const isPlain = typeof value === "string" && !/^-?$|^\s|\s$/.test(value) && jsonOfWord(value) === undefined;
  return isPlain ? value : JSON.stringify(value);
}

function isExactNumber(text: string): boolean {
  if (String(Number(text)) === text) return true;
  return /^-?(0|[1-9]\d*)(\.\d+)?$/.test(text) && text.replace(/\D/g, "").length <= EXACT_DIGIT_COUNT;
}

/** Collects the words NAME=VALUE as a JSON object. */
export class Pairs {
  readonly #values = new Map<string, Json | Map<string, Json>>();

  get isEmpty(): boolean {
    return this.#values.size === 0;
  }

  set(name: string, word: string): void {
    if (this.#values.has(name)) throw new UsageError(`${name} is given twice`);
    this.#values.set(name, valueOfWord(word));
  }

  /** `rank.gte=2` is `{"rank": {"gte": 2}}`. */
  setPath(path: string, word: string): void {
    const at = path.lastIndexOf(".");
    if (at < 0) return this.set(path, word);
    const name = path.slice(0, at);
    const inner = path.slice(at + 1);
    const values = this.#values.has(name) ? this.#values.get(name) : new Map<string, Json>();
    if (!(values instanceof Map) || values.has(inner)) throw new UsageError(`${name} is given twice`);
    this.#values.set(name, values.set(inner, valueOfWord(word)));
  }

  text(): string {
    return JSON.stringify(this.#values, (name, value: unknown) => {
      if (value === Infinity || value === -Infinity)
        throw new UsageError(`the number in "${name}" is too large`);
      return value instanceof Map ? Object.fromEntries(value) : value;
    });
  }
}
