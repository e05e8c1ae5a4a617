/** Converts a request to command-line arguments; the inverse of `parseArguments`. */
import { elementOf, isIdField, isRepeated, valueOf } from "@lattice/rpc/reflecting";
import { ScalarType, type FieldInfo } from "@protobuf-ts/runtime";
import { toHex } from "@lattice/model";
import { decodePrintable } from "../print/text.ts";
import { positionalFields } from "./arguments.ts";
import { pairsFieldOf } from "./json-words.ts";
import { elementToJson } from "./json.ts";
import { isBool, isPopulated, type MessageType } from "./message.ts";
import { fieldSpellings, kebabCase } from "./names.ts";

/** Returns the words without quotes. */
export function wordsOf(type: MessageType, message: object): string[] {
  const words: string[] = [];
  const positional = positionalFields(type);
  const gap = positional.findIndex((field) => isRepeated(field) || !isPopulated(message, field));
  const bare = new Set(gap < 0 ? positional : positional.slice(0, gap));
  // While a position is open, `name=WORD` could fill it.
  const isShort = gap < 0 && pairsFieldOf(type) === undefined;
  for (const field of [...bare, ...type.fields.filter((each) => !bare.has(each))]) {
    if (!isPopulated(message, field)) continue;
    for (const word of wordsOfField(field, valueOf(message, field))) {
      words.push(
        bare.has(field) && isSafe(word, type) ? word : named(field, word, isShort && !bare.has(field)),
      );
    }
  }
  return words;
}

/** Returns bytes in a form that can be typed: as text if they are one printable line. */
export function wordOfBytes(bytes: Uint8Array): string {
  const text = decodePrintable(bytes);
  if (text === undefined || /[\n\t\ufffd]/.test(text)) return `hex:${toHex(bytes)}`;
  return /^(text:|hex:|base64:|@|--|-$)/.test(text) ? `text:${text}` : text;
}

function wordsOfField(field: FieldInfo, value: unknown): string[] {
  const one = (item: unknown) => wordOf(field, item);
  if (field.kind === "map")
    return Object.entries(value as Record<string, unknown>).map(([key, item]) => `${key}=${one(item)}`);
  return isRepeated(field) ? (value as unknown[]).map(one) : [one(value)];
}

function wordOf(field: FieldInfo, value: unknown): string {
  const element = elementOf(field);
  if (element.kind === "scalar" && element.T === ScalarType.BYTES) {
    return isIdField(field) ? toHex(value as Uint8Array) : wordOfBytes(value as Uint8Array);
  }
  const json = elementToJson(element, value, false);
  return typeof json === "object" ? JSON.stringify(json) : String(json);
}

/** Whether the word cannot be mistaken for a flag or a named field. */
function isSafe(word: string, type: MessageType): boolean {
  const name = word.slice(0, Math.max(0, word.indexOf("=")));
  if (name !== "" && !word.startsWith("{") && pairsFieldOf(type) !== undefined) return false;
  return !word.startsWith("--") && !type.fields.some((field) => fieldSpellings(field).includes(name));
}

function named(field: FieldInfo, word: string, isShort: boolean): string {
  const name = kebabCase(field.name);
  if (isBool(field) && !isRepeated(field)) return word === "true" ? `--${name}` : `--no-${name}`;
  return `${isShort ? "" : "--"}${name}=${word}`;
}
