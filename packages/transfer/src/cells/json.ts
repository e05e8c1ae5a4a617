/** Reads, writes and compares JSON. */
import { escapeCode } from "@lattice/model/internal/untrusted-text";
import type { Json } from "../row.ts";

/** A double holds every decimal number with this many digits, and a spreadsheet keeps no more. */
export const EXACT_DIGIT_COUNT = 15;

/** Control characters except tab and line feed, separators of lines, marks of direction, and lone surrogates. */
const UNPRINTABLE = /(?![\t\n])[\p{Cc}\p{Cs}\u2028\u2029\u202a-\u202e\u2066-\u2069]/gu;

/** Returns undefined if the text is not JSON. Codes such as `12e34`, and numbers that would be rounded, are not. */
export function jsonOfText(text: string): Json | undefined {
  if (/^-?\d/.test(text)) return isExactNumber(text) ? Number(text) : undefined;
  if (!/^(true|false|null|".*"|\[.*\]|\{.*\})$/s.test(text)) return undefined;
  try {
    return JSON.parse(text) as Json;
  } catch {
    // Text may start with a quote or a bracket too.
    return undefined;
  }
}

/** Returns undefined unless the text is exactly how JavaScript writes a number. */
export function numberOfText(text: string): number | undefined {
  const number = Number(text);
  return Number.isFinite(number) && String(number) === text ? number : undefined;
}

function isExactNumber(text: string): boolean {
  if (numberOfText(text) !== undefined) return true;
  return /^-?(0|[1-9]\d*)(\.\d+)?$/.test(text) && text.replace(/\D/g, "").length <= EXACT_DIGIT_COUNT;
}

/** Returns JSON on one line, without characters that could mislead a terminal. */
export function jsonText(value: unknown): string {
  const text = JSON.stringify(value);
  return typeof value === "number" ? text : text.replace(UNPRINTABLE, escapeCode);
}

/** Removes the quotes of JSON, if the text has them. */
export function unquoted(text: string): string {
  const json = text.startsWith('"') ? jsonOfText(text) : undefined;
  return typeof json === "string" ? json : text;
}

/** Returns a text as it is, and any other value as JSON. */
export function textOf(value: Json): string {
  return typeof value === "string" ? value : JSON.stringify(value);
}

export function isPrintable(text: string): boolean {
  return text.search(UNPRINTABLE) < 0;
}

/** Whether two values are written alike, so the order of the names in an object counts. */
export function isSameJson(a: Json | undefined, b: Json | undefined): boolean {
  return a === b || (typeof a === "object" && JSON.stringify(a) === JSON.stringify(b));
}

/** Ignores the order of the names in an object, because tools that rewrite JSON change it. */
export function isSameValue(a: Json | undefined, b: Json | undefined): boolean {
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return a === b;
  const these = Object.entries(a);
  const those = new Map(Object.entries(b));
  const hasSameForm = Array.isArray(a) === Array.isArray(b) && these.length === those.size;
  return hasSameForm && these.every(([name, value]) => isSameValue(value, those.get(name)));
}

/** A set has no order, and an empty one is the same as no value. */
export function isSameSet(a: Json = [], b: Json = []): boolean {
  if (!Array.isArray(a) || !Array.isArray(b)) return isSameValue(a, b);
  const elementsOf = (list: readonly Json[]): Set<string> =>
    new Set(list.map((each) => JSON.stringify(each)));
  const these = elementsOf(a);
  const those = elementsOf(b);
  return these.size === those.size && these.difference(those).size === 0;
}

export interface WrittenNumber {
  readonly name: string;
  readonly value: number;
  readonly digits: string;
}

/** Returns the numbers of a JSON text as it spells them, because a double rounds long ones, such as 64-bit ids. */
export function writtenNumbers(json: string): WrittenNumber[] {
  const numbers: WrittenNumber[] = [];
  JSON.parse(json, (name, value: unknown, context?: { source: string }) => {
    if (typeof value === "number") numbers.push({ name, value, digits: context?.source ?? String(value) });
    return value;
  });
  return numbers;
}
