/** Converts between the values of programs and the bytes that a store keeps. Runs in browsers. */
import { kindOf, tagOf } from "@lattice/model/check-arguments";
import { isStackOverflow, LatticeError } from "@lattice/model/errors";
import { KEY_BYTES_MAX, VALUE_BYTES_MAX } from "./limits.ts";

/** Text and bytes are stored unchanged, everything else as JSON. */
export type MapValue = NonNullable<unknown> | null;

/** Encodes a key or a prefix. Throws `invalid-argument` or `too-large`. */
export function encodeText(what: string, text: unknown): Uint8Array {
  if (typeof text !== "string")
    throw new LatticeError("invalid-argument", `the ${what} must be a string, not ${kindOf(text)}`);
  if (text.length > KEY_BYTES_MAX)
    throw new LatticeError(
      "too-large",
      `the ${what} has ${text.length} characters; at most ${KEY_BYTES_MAX} bytes are allowed`,
    );
  return utf8Of(what, text);
}

/** Throws `invalid-argument` if the text has half of a character, which UTF-8 cannot hold. */
function utf8Of(what: string, text: string): Uint8Array {
  if (/\p{Surrogate}/u.test(text))
    throw new LatticeError("invalid-argument", `the ${what} is not valid text: it has half of a character`);
  return new TextEncoder().encode(text);
}

const decoder = /* @__PURE__ */ new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Returns undefined if the bytes are not valid UTF-8. */
export function decodeText(bytes: Uint8Array): string | undefined {
  try {
    return decoder.decode(bytes);
  } catch {
    return undefined;
  }
}

/**
 * Throws `invalid-argument` if JSON cannot hold the value, and `too-large`. The store checks the size too, but only after
 * the value has been copied to it, which may be in another program or tab.
 */
export function encodeValue(key: string, value: unknown): Uint8Array {
  const content = value instanceof Uint8Array || typeof value === "string" ? value : toJson(key, value);
  checkLength(key, content.length);
  const bytes = typeof content === "string" ? utf8Of(`value of "${key}"`, content) : content;
  checkLength(key, bytes.length);
  return bytes;
}

function checkLength(key: string, length: number): void {
  if (length > VALUE_BYTES_MAX)
    throw new LatticeError(
      "too-large",
      `the value of "${key}" has more than ${VALUE_BYTES_MAX} bytes (512 KiB): split it, or store it as a file`,
    );
}

function toJson(key: string, value: unknown): string {
  const refuse = (why: string, cause?: unknown): LatticeError =>
    new LatticeError("invalid-argument", `cannot store the value of "${key}": ${why}`, { cause });
  let json: string | undefined;
  let leastLength = 0;
  try {
    json = JSON.stringify(value, function (this: unknown, _name: string, part: unknown) {
      // Counting on the way ends the work on a huge value early.
      if (part !== undefined)
        checkLength(key, (leastLength += typeof part === "string" ? part.length + 2 : 1));
      // JSON leaves out fields that are undefined, which reads back as the same.
      if (isJson(part) || (part === undefined && !Array.isArray(this))) return part;
      throw refuse(`JSON has no ${kindOf(part).replace(/^an? /, "")}`);
    }) as string | undefined;
  } catch (error) {
    if (error instanceof LatticeError) throw error;
    if (isStackOverflow(error)) throw refuse("it is nested too deeply: make it flatter", error);
    const [why = ""] = String(error instanceof Error ? error.message : error).split("\n");
    throw refuse(why, error);
  }
  if (json === undefined) throw refuse("JSON has no undefined");
  return json;
}

/** `JSON.stringify` silently writes `null` for NaN, and `{}` for a `Map` or a promise. */
function isJson(part: unknown): boolean {
  if (typeof part === "number") return Number.isFinite(part);
  if (typeof part === "object") return /^(Null|Object|Array|Number|String|Boolean)$/.test(tagOf(part));
  return typeof part === "string" || typeof part === "boolean";
}
