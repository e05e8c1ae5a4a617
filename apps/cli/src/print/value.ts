/** Formats a single value for people. */
import {
  type ElementInfo,
  elementOf,
  isIdField,
  isRepeated,
  embeddedJson,
  jsonFormOf,
  timeFormOf,
  valueOf,
} from "@lattice/rpc/reflecting";
import { ScalarType, type FieldInfo } from "@protobuf-ts/runtime";
import { hlcToMs, sizeText, toHex } from "@lattice/model";
import { shortHex } from "@lattice/model/internal/short-form";
import { wordOfValue } from "../fields/json-words.ts";
import { elementToJson, isObject, type Json } from "../fields/json.ts";
import { briefFieldsOf, enumName, isTokenField } from "../fields/names.ts";
import { enumLabel } from "./labels.ts";
import { decodePrintable, escapeText } from "./text.ts";

/** Returns the name of the member with this key, if it is known. */
export type NameOf = (key: Uint8Array) => string | undefined;

export interface ValueOptions {
  /** Shows full ids instead of their first digits. */
  readonly verbose: boolean;
  /** Formats the value as a single line, as in a table. */
  readonly inline: boolean;
  /** Default: text. */
  readonly bytes?: BytesForm;
  /**
   * Called when a long value was shortened. Without this function, values are never shortened; neither are
   * those with `inline: false`.
   */
  readonly onShortened?: (() => void) | undefined;
  /** Replaces the keys in fields named `author`, except with `verbose`. */
  readonly nameOf?: NameOf;
}

/** How many characters of a shortened value are shown. */
const SHOWN_CHARACTERS = 160;
/**
 * Text is shortened only above this length, because people read it; hex and base64 above `SHOWN_CHARACTERS`.
 */
const TEXT_CHARACTERS_MAX = 4 * SHOWN_CHARACTERS;

/** How to show bytes that are not ids. `text` falls back to hex if they are not printable. */
export type BytesForm = "text" | "hex" | "base64";

/** The name of a member, or else the start of its key. */
export function peerName({ name, peer }: { name: string; peer: Uint8Array }): string {
  return escapeText(name) || shortHex(peer);
}

/** Returns an empty text if there is nothing to show. */
export function formatValue(field: FieldInfo, value: unknown, options: ValueOptions): string {
  if (value === undefined || value === null) return "";
  const one = (item: unknown) => formatElement(field, item, options);
  if (field.kind === "map") {
    const entries = Object.entries(value as Record<string, unknown>);
    return entries.map(([key, item]) => `${escapeText(key)}=${one(item)}`).join(", ");
  }
  return isRepeated(field) ? (value as unknown[]).map(one).join(", ") : one(value);
}

export function formatElement(field: FieldInfo, value: unknown, options: ValueOptions): string {
  const element = elementOf(field);
  const brief = options.verbose ? undefined : briefFieldsOf(field);
  if (brief !== undefined) return formatBrief(brief, value as object, options);
  if (jsonFormOf(field) !== undefined) return formatJson(field, value as string, options);
  switch (element.kind) {
    case "message":
      return shortened(escapeText(JSON.stringify(elementToJson(element, value, false))), options);
    case "enum":
      return enumLabel(field, enumName(element, value as number));
    case "scalar":
      return formatScalar(field, value, options);
  }
}

/** Returns the first field, and the others in parentheses. */
function formatBrief(fields: readonly FieldInfo[], message: object, options: ValueOptions): string {
  const [first, ...others] = fields.map((field) => {
    const value = valueOf(message, field);
    return field.name === "size" && typeof value === "bigint"
      ? sizeText(value)
      : formatValue(field, value, options);
  });
  const rest = others.filter((text) => text !== "").join(", ");
  return `${first || "-"}${rest && ` (${rest})`}`;
}

/** Returns an object as NAME=VALUE, as people type it. */
function formatJson(field: FieldInfo, text: string, options: ValueOptions): string {
  const json = embeddedJson(text);
  if (json === undefined) return "";
  if (jsonFormOf(field) !== "object" || !isObject(json))
    return shortened(escapeText(wordOfValue(json)), options);
  const pairText = ([name, value]: [string, Json]): string => {
    const word =
      typeof value === "string" && /[\s=]/.test(value) ? JSON.stringify(value) : wordOfValue(value);
    return shortened(escapeText(`${name}=${word}`), options);
  };
  return Object.entries(json).map(pairText).join(" ");
}

function formatScalar(field: FieldInfo, value: unknown, options: ValueOptions): string {
  const { T: type } = elementOf(field) as ElementInfo & { kind: "scalar" };
  if (type === ScalarType.BYTES) return formatBytes(field, value as Uint8Array, options);
  if (type === ScalarType.STRING) {
    const text = value as string;
    if (options.inline) return shortened(escapeText(text), options);
    return text.split("\n").map(escapeText).join("\n");
  }
  const time = timeFormOf(field);
  return time === undefined ? String(value) : formatTime(BigInt(value as bigint), time);
}

export function formatTime(value: bigint, form: "ms" | "hlc"): string {
  const ms = form === "hlc" ? hlcToMs(value) : Number(value);
  if (ms === 0) return "";
  const date = new Date(ms);
  return Number.isNaN(date.getTime()) ? String(value) : date.toISOString();
}

function formatBytes(field: FieldInfo, bytes: Uint8Array, options: ValueOptions): string {
  const isBinaryToken = isTokenField(field) && decodePrintable(bytes) === undefined;
  if (isBinaryToken && (options.bytes ?? "text") === "text") return formatForInput(bytes);
  if (!isIdField(field)) return bytesText(bytes, options);
  if (options.verbose) return toHex(bytes);
  return (/(^|_)authors?$/.test(field.name) ? options.nameOf?.(bytes) : undefined) ?? shortHex(bytes);
}

type BytesOptions = Pick<ValueOptions, "inline" | "bytes" | "onShortened">;

/** Formats bytes as requested; by default, as text if they are printable, otherwise as hex. */
export function bytesText(bytes: Uint8Array, options: BytesOptions): string {
  const { inline, onShortened, bytes: form = "text" } = options;
  if (!inline || onShortened === undefined) return wholeText(bytes, options);
  const isText = form === "text" && decodePrintable(bytes) !== undefined;
  if (isText && bytes.length <= TEXT_CHARACTERS_MAX) return wholeText(bytes, options);
  const shown = isText
    ? escapeText(beginningOf(bytes))
    : wholeText(bytes.subarray(0, SHOWN_CHARACTERS), options);
  if (!isText && bytes.length <= SHOWN_CHARACTERS && shown.length <= SHOWN_CHARACTERS) return shown;
  onShortened();
  return `${cut(shown)}… (${bytes.length} bytes)`;
}

/** Decodes only the part that may be shown. An incomplete last character is dropped. */
function beginningOf(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes.subarray(0, TEXT_CHARACTERS_MAX), { stream: true });
}

function shortened(text: string, { inline, onShortened }: BytesOptions): string {
  if (!inline || onShortened === undefined || text.length <= TEXT_CHARACTERS_MAX) return text;
  onShortened();
  return `${cut(text)}… (${text.length} characters)`;
}

/** Never splits a surrogate pair. */
function cut(text: string): string {
  const isHalf = /[\ud800-\udbff]/.test(text[SHOWN_CHARACTERS - 1] ?? "");
  return text.slice(0, isHalf ? SHOWN_CHARACTERS - 1 : SHOWN_CHARACTERS);
}

function wholeText(bytes: Uint8Array, options: Pick<ValueOptions, "inline" | "bytes">): string {
  if (options.bytes === "hex") return toHex(bytes);
  if (options.bytes === "base64") return Buffer.from(bytes).toString("base64");
  const text = decodePrintable(bytes);
  if (text === undefined) return `0x${toHex(bytes)}`;
  return options.inline ? escapeText(text) : text;
}

/** Returns bytes, such as a cursor, in the form in which they can be typed. */
export function formatForInput(bytes: Uint8Array): string {
  const text = decodePrintable(bytes);
  return text !== undefined && /^[\w./-]+$/.test(text) ? text : `hex:${toHex(bytes)}`;
}
