/** Reads JSON that nobody has checked. Core; no I/O. */
import { LatticeError } from "@lattice/model";
import { VALUE_DEPTH_MAX } from "./limits.ts";
import type { Json } from "./query.ts";

export type JsonObject = Readonly<Record<string, Json>>;

/** Most values: texts that need no escapes, small whole numbers and booleans. */
const PLAIN = /^(?:"[ !#-[\]-\ud7ff]*"|0|[1-9]\d{0,14}|true|false)$/;
/** An engine may run out of stack if a pattern repeats very often. */
const PLAIN_UNIT_COUNT_MAX = 1024;

/** Whether `JSON.stringify` would write this text, so that equal values have equal texts. Malformed JSON gives false. */
export function isCanonical(text: string): boolean {
  if (text.length <= PLAIN_UNIT_COUNT_MAX && PLAIN.test(text)) return true;
  if ((text[0] === "[" || text[0] === "{") && depthOf(text) > VALUE_DEPTH_MAX) return false;
  try {
    return text[0]! > " " && JSON.stringify(JSON.parse(text)) === text;
  } catch {
    return false;
  }
}

/** An empty text is an empty object. `what` names the text in errors. */
export function parseObject(text: string, what: string): JsonObject {
  if (text === "") return {};
  const value = parseJson(text, what, VALUE_DEPTH_MAX + 1);
  if (isObject(value)) return value;
  throw new LatticeError("invalid-argument", `${what} must be a JSON object, such as {"title":"Hello"}`);
}

export function parseJson(text: string, what: string, depthMax: number = VALUE_DEPTH_MAX): Json {
  const isFlat = !text.includes("[", 1) && !text.includes("{", 1);
  if (text.length > 2 * depthMax && !isFlat && depthOf(text) > depthMax)
    throw new LatticeError(
      "too-large",
      `a value in ${what} is nested more than ${VALUE_DEPTH_MAX} levels deep`,
    );
  let value: Json;
  try {
    value = JSON.parse(text) as Json;
  } catch (cause) {
    throw new LatticeError("invalid-argument", `${what} must be valid JSON`, { cause });
  }
  if (isFinite(value)) return value;
  throw new LatticeError("invalid-argument", `a number in ${what} is too large: write it as a text`);
}

export function isObject(value: Json): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function isFinite(value: Json): boolean {
  if (typeof value === "number") return Number.isFinite(value);
  return typeof value !== "object" || value === null || Object.values(value).every(isFinite);
}

/** Does not parse, because the depth at which a parser fails differs between machines. */
function depthOf(text: string): number {
  let depth = 0;
  let deepest = 0;
  let isInText = false;
  for (let at = 0; at < text.length; at++) {
    const letter = text[at];
    if (letter === '"') isInText = !isInText;
    else if (isInText) at += Number(letter === "\\");
    else if (letter === "[" || letter === "{") deepest = Math.max(deepest, ++depth);
    else if (letter === "]" || letter === "}") depth -= 1;
  }
  return deepest;
}
