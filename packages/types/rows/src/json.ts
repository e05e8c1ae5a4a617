/**
 * Checks and parses JSON that comes from a request or from another member. Core; no I/O.
 *
 * Tables store each value as *canonical* JSON, which is what `JSON.stringify` writes. So equal values have equal texts,
 * and nodes can compare them without parsing. Every node must give the same verdict on a text, whatever its engine.
 */
import { isStackOverflow, LatticeError } from "@lattice/model";
import { BRACKET_COUNT_MAX, VALUE_DEPTH_MAX } from "./limits.ts";
import type { Json } from "./query.ts";

export type JsonObject = Readonly<Record<string, Json>>;

/**
 * For speed, this accepts most values without parsing them. It matches:
 *
 *   - a text without control characters, quotes, backslashes, or code units from the surrogates on
 *   - a whole number that is not negative, of up to 15 digits
 *   - a number from 1 on with a fraction, of up to 15 digits; a double keeps that many, so no shorter text has its value
 *   - a boolean
 */
const SIMPLE_VALUE = /^(?:"[ !#-[\]-\ud7ff]*"|0|[1-9]\d{0,14}|[1-9]\d{0,8}\.\d{0,5}[1-9]|true|false)$/;
/**
 * The pattern is not tried on texts with more code units, because an engine may run out of stack if the `*` repeats
 * very often.
 */
const SIMPLE_UNIT_COUNT_MAX = 1024;

/** Whether `JSON.stringify` would write this text. Malformed or too deeply nested JSON gives false. */
export function isCanonical(text: string): boolean {
  if (text.length <= SIMPLE_UNIT_COUNT_MAX && SIMPLE_VALUE.test(text)) return true;
  if ((text[0] === "[" || text[0] === "{") && measure(text).depth > VALUE_DEPTH_MAX) return false;
  try {
    // The line above checks the depth only if a bracket comes first. So a text that starts with white space must not
    // reach the parser. It is not canonical anyway.
    return text[0]! > " " && JSON.stringify(JSON.parse(text)) === text;
  } catch (error) {
    if (isStackOverflow(error)) throw error;
    // The text is not JSON.
    return false;
  }
}

/**
 * Parses an object of values, such as the fields of a row. An empty text is an empty object. `what` names the text in
 * errors.
 */
export function parseObject(text: string, what: string): JsonObject {
  if (text === "") return {};
  // The limit is for each value, so the object around them adds one level.
  const value = parseJson(text, what, VALUE_DEPTH_MAX + 1);
  if (isObject(value)) return value;
  throw new LatticeError("invalid-argument", `${what} must be a JSON object, such as {"title":"Hello"}`);
}

/**
 * Parses a value from a request. Errors name `VALUE_DEPTH_MAX`, because `depthMax` is higher only by the object around
 * the values.
 */
export function parseJson(text: string, what: string, depthMax: number = VALUE_DEPTH_MAX): Json {
  // For speed, the depth is counted only if it can be too great. That needs a bracket after the first character, and
  // two characters for each level.
  const hasInnerBrackets = text.includes("[", 1) || text.includes("{", 1);
  const mayBeTooDeep = hasInnerBrackets && text.length > 2 * depthMax;
  const { depth, bracketCount } = mayBeTooDeep ? measure(text) : { depth: 0, bracketCount: 0 };
  if (depth > depthMax)
    throw new LatticeError(
      "too-large",
      `a value in ${what} is nested more than ${VALUE_DEPTH_MAX} levels deep`,
    );
  if (bracketCount > BRACKET_COUNT_MAX)
    throw new LatticeError("too-large", `${what} may have at most ${BRACKET_COUNT_MAX} arrays and objects`);

  let value: Json;
  try {
    value = JSON.parse(text) as Json;
  } catch (cause) {
    throw new LatticeError("invalid-argument", `${what} must be valid JSON`, { cause });
  }
  if (hasOnlyFiniteNumbers(value)) return value;
  throw new LatticeError("invalid-argument", `a number in ${what} is too large: write it as a text`);
}

export function isObject(value: Json): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** A number such as 1e999 is parsed as Infinity, which would then be stored as null. */
function hasOnlyFiniteNumbers(value: Json): boolean {
  if (typeof value === "number") return Number.isFinite(value);
  return typeof value !== "object" || value === null || Object.values(value).every(hasOnlyFiniteNumbers);
}

/**
 * Counts the opening brackets and their levels. It does not parse, because the depth at which a parser fails differs
 * between machines.
 */
function measure(text: string): { depth: number; bracketCount: number } {
  let bracketCount = 0;
  let depth = 0;
  let deepest = 0;
  let isInQuotes = false;
  for (let at = 0; at < text.length; at++) {
    const letter = text[at];
    if (letter === '"') {
      isInQuotes = !isInQuotes;
    } else if (isInQuotes) {
      // The letter after a backslash is escaped, and may be a quote.
      if (letter === "\\") at += 1;
    } else if (letter === "[" || letter === "{") {
      bracketCount += 1;
      depth += 1;
      deepest = Math.max(deepest, depth);
    } else if (letter === "]" || letter === "}") {
      depth -= 1;
    }
  }
  return { depth: deepest, bracketCount };
}
